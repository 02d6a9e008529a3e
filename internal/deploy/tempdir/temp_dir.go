// Package tempdir creates directories that belong to a running process, and removes those
// whose owner died without cleaning up, for example after SIGKILL.
//
// The owner holds a lock on a marker file in the directory. The kernel releases the lock
// however the process exits, and unlike a process ID a lock cannot be reused by accident.
// Directories without a marker, such as those that the user wants to keep, are never
// removed.
package tempdir

import (
	"crypto/rand"
	"errors"
	"os"
	"path/filepath"
	"regexp"
	"time"

	"golang.org/x/sys/unix"
)

const (
	prefix       = "benchctl-"     // prefix of all directory names
	mark         = ".owner"        // the locked marker file
	unfinished   = ".owner.new"    // the marker's name until it is locked
	realPathFile = ".elsewhere"    // in a note (see Folder.note), the file that holds the path of the real directory
	making       = 1 * time.Minute // upper bound on the time to create a directory
)

// Folder is a directory owned by this process.
type Folder struct {
	Path string
	lock int     // descriptor of the marker, or 0; not an os.File, whose finalizer would release the lock
	note *Folder // a directory in the temporary directory that points to Path; nil if Path is already there
}

// Plan chooses a path in `dir` without creating it, so that the caller can arrange cleanup
// before calling [Folder.Make]. The last element of the path starts with "benchctl-"
// followed by `name`.
func Plan(dir, name string) (*Folder, error) {
	dir, err := filepath.Abs(dir)
	if err != nil {
		return nil, err
	}
	temporary, err := filepath.Abs(os.TempDir())
	if err != nil {
		return nil, err
	}
	f := &Folder{Path: unused(dir, name)}
	if !same(dir, temporary) {
		f.note = &Folder{Path: unused(temporary, "note")}
	}
	return f, nil
}

// generatedName matches the end of the paths that unused returns.
var generatedName = regexp.MustCompile(`-[A-Z2-7]{10}$`)

// unused returns a new random path.
func unused(dir, name string) string {
	return filepath.Join(dir, prefix+name+"-"+rand.Text()[:10])
}

// Make creates an owned directory in `dir`. The directory's name starts with "benchctl-"
// followed by `name`.
func Make(dir, name string) (*Folder, error) {
	f, err := Plan(dir, name)
	if err != nil {
		return nil, err
	}
	return f, f.Make()
}

// MakeWithoutNote is like [Make], for a parent directory that the caller sweeps itself,
// such as a cache. It leaves nothing in the temporary directory if the process is killed.
func MakeWithoutNote(dir, name string) (*Folder, error) {
	f := &Folder{Path: unused(dir, name)}
	return f, f.Make()
}

// Make creates a planned directory. It leaves nothing behind on failure.
func (f *Folder) Make() error {
	if err := f.own(); err != nil || f.note == nil {
		return err
	}
	// The note lets a later process find this directory by sweeping the temporary
	// directory. Without a note, only a process that sweeps the same parent directory
	// finds it.
	if err := f.note.own(); err != nil {
		f.note = nil
		return nil
	}
	if err := os.WriteFile(filepath.Join(f.note.Path, realPathFile), []byte(f.Path), 0o600); err != nil {
		return errors.Join(err, f.Remove())
	}
	return nil
}

// Keepable creates a directory that has no owner and is never swept.
func Keepable(dir, name string) (*Folder, error) {
	path, err := os.MkdirTemp(dir, prefix+name+"-*")
	return &Folder{Path: path}, err
}

func same(a, b string) bool {
	x, errX := os.Stat(a)
	y, errY := os.Stat(b)
	return errX == nil && errY == nil && os.SameFile(x, y)
}

// own creates the directory. The marker file gets its final name only after it is locked,
// so that a sweep never sees an unlocked marker.
func (f *Folder) own() error {
	if err := os.Mkdir(f.Path, 0o700); err != nil {
		return err
	}
	beginning := filepath.Join(f.Path, unfinished)
	lock, err := unix.Open(beginning, unix.O_CREAT|unix.O_RDWR|unix.O_EXCL|unix.O_CLOEXEC, 0o600)
	if err == nil {
		f.lock = lock
		err = unix.Flock(lock, unix.LOCK_EX|unix.LOCK_NB)
		if errors.Is(err, unix.ENOTSUP) || errors.Is(err, unix.ENOLCK) || errors.Is(err, unix.ENOSYS) {
			return os.Remove(beginning) // the filesystem has no locks, so leave the directory unmarked
		}
		if err == nil {
			err = os.Rename(beginning, filepath.Join(f.Path, mark))
		}
	}
	if err != nil {
		return errors.Join(err, f.Remove())
	}
	return nil
}

// Paths returns the directories that Remove removes.
func (f *Folder) Paths() []string {
	if f.note == nil {
		return []string{f.Path}
	}
	return []string{f.Path, f.note.Path}
}

// Remove removes the directory and its contents.
func (f *Folder) Remove() error {
	err := os.RemoveAll(f.Path)
	if f.lock > 0 {
		_ = unix.Close(f.lock) // nothing was written to it
		f.lock = 0
	}
	if f.note != nil {
		err = errors.Join(err, f.note.Remove())
	}
	return err
}
