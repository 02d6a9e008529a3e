package slowdevice

import (
	"context"
	"encoding/json"
	"flag"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/hanwen/go-fuse/v2/fs"
	"github.com/hanwen/go-fuse/v2/fuse"
	"golang.org/x/sys/unix"

	"github.com/benchctl/benchctl/internal/testing/testenv"
)

var writeLatency = flag.Duration("device-write", 1200*time.Microsecond, "the latency of a write to the slow block device")

const size = 4 << 30

// image is the file below the loop device.
type image struct {
	fs.Inode
	fd    int
	delay atomic.Int64
}

func (*image) Getattr(_ context.Context, _ fs.FileHandle, out *fuse.AttrOut) syscall.Errno {
	out.Mode = 0o600
	out.Size = size
	return 0
}

func (*image) Open(context.Context, uint32) (fs.FileHandle, uint32, syscall.Errno) { return nil, 0, 0 }

// Fsync tells the kernel not to send any more flushes.
func (*image) Fsync(context.Context, fs.FileHandle, uint32) syscall.Errno { return syscall.ENOSYS }

func (i *image) Read(_ context.Context, _ fs.FileHandle, into []byte, at int64) (fuse.ReadResult, syscall.Errno) {
	n, err := unix.Pread(i.fd, into, at)
	return fuse.ReadResultData(into[:max(n, 0)]), fs.ToErrno(err)
}

func (i *image) Write(_ context.Context, _ fs.FileHandle, data []byte, at int64) (uint32, syscall.Errno) {
	n, err := unix.Pwrite(i.fd, data, at)
	left := unix.NsecToTimespec(i.delay.Load())
	for {
		if unix.Nanosleep(&left, &left) != unix.EINTR {
			return uint32(max(n, 0)), fs.ToErrno(err)
		}
	}
}

// Mount returns the root of a new file system, which lasts until the benchmark ends. The flag
// -device-write sets its latency. Mount skips the benchmark without root or the programs it needs.
func Mount(b *testing.B) string {
	b.Helper()
	testenv.NeedRoot(b)
	for _, program := range []string{"losetup", "mkfs.ext4", "fio"} {
		if _, err := exec.LookPath(program); err != nil {
			b.Skip(err)
		}
	}
	file, path := serveImage(b)
	loop := strings.TrimSpace(string(output(b, "losetup", "--find", "--show", "--direct-io=on", path)))
	defer output(b, "losetup", "--detach", loop) // takes effect when the file system is unmounted
	output(b, "mkfs.ext4", "-q", "-N", "8192", "-E", "nodiscard,lazy_itable_init=0,lazy_journal_init=0", loop)
	dir := b.TempDir()
	output(b, "mount", loop, dir)
	b.Cleanup(func() { output(b, "umount", dir) })
	file.delay.Store(int64(*writeLatency))
	return dir
}

func serveImage(b *testing.B) (file *image, path string) {
	b.Helper()
	fd, err := unix.MemfdCreate("image", unix.MFD_CLOEXEC)
	testenv.Must(b, err)
	b.Cleanup(func() { testenv.Must(b, unix.Close(fd)) })
	testenv.Must(b, unix.Ftruncate(fd, size))
	file = &image{fd: fd}

	before := runtime.GOMAXPROCS(32) // sleeping writes must not hold up others
	b.Cleanup(func() { runtime.GOMAXPROCS(before) })
	dir := b.TempDir()
	root := &fs.Inode{}
	server, err := fs.Mount(dir, root, &fs.Options{
		AttrTimeout: new(time.Hour),
		DirectMount: true, DisableXAttrs: true, MaxBackground: 128, MaxWrite: 1 << 20, ExtraCapabilities: fuse.CAP_ASYNC_DIO,
		OnAdd: func(ctx context.Context) {
			root.AddChild("image", root.NewPersistentInode(ctx, file, fs.StableAttr{}), false)
		},
	})
	testenv.Must(b, err)
	b.Cleanup(func() { testenv.Must(b, server.Unmount()) })
	return file, filepath.Join(dir, "image")
}

// FioMean returns the mean fdatasync time of etcd's usual fio test in a directory. It takes the median
// of several short tests, because one stall of this machine would otherwise bias a whole comparison.
func FioMean(b *testing.B, dir string) time.Duration {
	b.Helper()
	means := make([]time.Duration, 5)
	for i := range means {
		means[i] = runFio(b, dir)
	}
	b.Log("fio's means:", means)
	slices.Sort(means)
	return means[len(means)/2]
}

func runFio(b *testing.B, dir string) time.Duration {
	b.Helper()
	var report struct {
		Jobs [1]struct {
			Sync struct {
				Latency struct{ Mean float64 } `json:"lat_ns"`
			}
		}
	}
	testenv.Must(b, json.Unmarshal(output(b, "fio", "--name=probe", "--directory="+dir, "--rw=write", "--ioengine=sync", "--fdatasync=1",
		"--bs=2300", "--size=460000", "--unlink=1", "--output-format=json"), &report))
	return time.Duration(report.Jobs[0].Sync.Latency.Mean).Round(time.Microsecond)
}

func output(b *testing.B, program string, args ...string) []byte {
	b.Helper()
	var stderr strings.Builder
	cmd := exec.Command(program, args...)
	cmd.Stderr = &stderr
	out, err := cmd.Output()
	if err != nil {
		b.Fatalf("%s: %v: %s", cmd, err, &stderr)
	}
	return out
}
