package host

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/benchctl/benchctl/internal/deploy/machine"
	"github.com/benchctl/benchctl/internal/deploy/prereq"
	"github.com/benchctl/benchctl/internal/deploy/process"
	"github.com/benchctl/benchctl/internal/deploy/tempdir"
)

// This is the Host for the local machine. Its nodes listen on the loopback interface.
var This = NewLocal(About{Address: "127.0.0.1", Here: true})

// local is the machine that this process runs on.
type local struct {
	about   About
	address atomic.Pointer[string] // if set, replaces about.Address

	mu        sync.Mutex
	closed    bool
	dirs      map[string]*managedDir
	processes map[*localProcess]bool
	ports     map[int]bool
	listeners map[int]net.Listener // test listeners, by port
	// idleReapers maps each reaper without a tree to the janitor that waits for it, which may be nil.
	idleReapers map[*process.Reaper]*janitor

	usage struct { // state kept between Usage calls
		sync.Mutex
		of     *machine.Processes
		looked time.Time
	}
}

var (
	_ DiskSizer = (*local)(nil)
	_ Surveyor  = (*local)(nil)
)

// NewLocal returns the local machine as a host with the given name and address.
func NewLocal(about About) Host {
	return &local{
		about:       about,
		dirs:        map[string]*managedDir{},
		processes:   map[*localProcess]bool{},
		ports:       map[int]bool{},
		listeners:   map[int]net.Listener{},
		idleReapers: map[*process.Reaper]*janitor{},
	}
}

func (l *local) About() About {
	about := l.about
	if address := l.address.Load(); address != nil {
		about.Address = *address
	}
	return about
}

func (l *local) Machine(ctx context.Context, dir string) (m Machine, err error) {
	dir = cmp.Or(dir, machine.DefaultDataDir())
	if m.Environment, err = machine.Read(ctx, dir); err == nil {
		m.Fsync, err = Fsync(dir)
	}
	if err == nil {
		m.CountsWrites, m.FreeMemory = machine.CountsWrites(dir), machine.FreeMemory(ctx)
		m.FreeDisk, _ = machine.FreeDisk(dir)
		m.Mount = machine.MountPoint(dir)
	}
	return m, err
}

// Fsync returns the median latency of a small write and fsync in a local directory. Its
// temporary files are removed even if this process is killed.
func Fsync(dir string) (time.Duration, error) {
	probe, err := This.MakeFolder(context.Background(), Folder{In: dir, Name: "fsync"})
	if cause := prereq.Cause(err); cause != nil {
		return 0, cause
	}
	if err != nil {
		return 0, machine.Unwritable(dir, err)
	}
	took, err := machine.Fsync(dir, probe)
	_ = This.RemoveFolder(context.Background(), probe) // a later sweep removes any leftovers
	return took, err
}

func (l *local) Dial(ctx context.Context, network, address string) (net.Conn, error) {
	return new(net.Dialer).DialContext(ctx, network, address)
}

var errClosed = errors.New("the host is closed")

// Close kills processes without a graceful shutdown, because their state is no longer
// needed.
func (l *local) Close() error {
	l.mu.Lock()
	l.closed = true
	var processes []Process
	for p := range l.processes {
		processes = append(processes, p)
	}
	dirs := slices.Collect(maps.Keys(l.dirs))
	ports := slices.Collect(maps.Keys(l.ports))
	l.mu.Unlock()
	Kill(processes...)
	l.closeIdleReapers(nil)
	var errs []error
	for _, path := range dirs {
		errs = append(errs, l.RemoveFolder(context.Background(), path))
	}
	l.ReleasePorts(ports...)
	return errors.Join(errs...)
}

// managedDir is a directory that is removed when this process exits.
type managedDir struct {
	*tempdir.Folder
	janitor *janitor
}

func (l *local) MakeFolder(ctx context.Context, f Folder) (string, error) {
	if f.Data && f.In == "" {
		f.In = machine.DefaultDataDir()
	}
	in, err := filepath.Abs(cmp.Or(f.In, os.TempDir())) // child processes have their own working directories
	if err == nil {
		err = machine.CheckName(in)
	}
	if err != nil {
		return "", err
	}
	tempdir.Sweep(in) // an earlier benchctl may have been killed together with its janitor
	mk := l.own
	if f.Keep {
		mk = tempdir.Keepable
	}
	made, err := mk(in, f.Name)
	if err != nil {
		return "", err
	}
	for _, name := range f.Below {
		if err := os.Mkdir(filepath.Join(made.Path, name), 0o700); err != nil {
			return "", errors.Join(err, l.RemoveFolder(ctx, made.Path))
		}
	}
	return made.Path, nil
}

// own creates a directory that is removed when this process exits, even if it is killed.
func (l *local) own(in, name string) (*tempdir.Folder, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.closed {
		return nil, errClosed
	}
	planned, err := tempdir.Plan(in, name)
	if err != nil {
		return nil, err
	}
	janitor, err := startDirJanitor(planned.Paths())
	if err != nil {
		return nil, err
	}
	if err := planned.Make(); err != nil {
		janitor.dismiss()
		return nil, err
	}
	l.dirs[planned.Path] = &managedDir{planned, janitor}
	return planned, nil
}

func (l *local) RemoveFolder(_ context.Context, path string) error {
	l.mu.Lock()
	mine := l.dirs[path]
	delete(l.dirs, path)
	l.mu.Unlock()
	if mine == nil { // the directory was created with Folder.Keep
		return os.RemoveAll(path)
	}
	l.closeIdleReapers(mine.janitor)
	defer mine.janitor.dismiss()
	return mine.Remove()
}

// janitorOf returns the janitor of the directory that contains path, or nil.
func (l *local) janitorOf(path string) *janitor {
	l.mu.Lock()
	defer l.mu.Unlock()
	for managedDir, mine := range l.dirs {
		if below, err := filepath.Rel(managedDir, path); err == nil && !strings.HasPrefix(below, "..") {
			return mine.janitor
		}
	}
	return nil
}

func (l *local) WriteFile(_ context.Context, path string, content []byte) error {
	if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
		return err
	}
	return os.WriteFile(path, content, 0o600)
}

func (l *local) ReadFile(_ context.Context, path string, from int64, maxBytes int) ([]byte, error) {
	if strings.HasPrefix(path, "/proc/") { // such a file has no size
		return os.ReadFile(path)
	}
	file, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer file.Close()
	size, err := file.Seek(0, io.SeekEnd)
	if err != nil {
		return nil, fmt.Errorf("read %s: %w", path, err)
	}
	content := make([]byte, max(0, min(size-from, int64(maxBytes))))
	if _, err := file.ReadAt(content, size-int64(len(content))); err != nil {
		return nil, fmt.Errorf("read %s: %w", path, err)
	}
	return content, nil
}
