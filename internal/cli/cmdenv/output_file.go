package cmdenv

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/internal/archive/sqlitefile"
)

// Create writes a file atomically: an existing file is unchanged until the new content is
// complete. Pipes, terminals and other special files are written directly. If benchctl chose the
// name, use [App.WriteOwn] instead.
func Create(path string, write func(io.Writer) error) error {
	var content bytes.Buffer
	err := write(&content)
	if err == nil {
		err = replace(path, content.Bytes())
	}
	if err != nil {
		return fmt.Errorf("write %s: %w", path, err)
	}
	return nil
}

// Stream is like [Create], but does not buffer the content in memory. It therefore fails
// if it cannot create a temporary file in the target's directory.
func Stream(path string, write func(io.Writer) error) error {
	target, plain, err := outputTarget(path)
	put := overwrite
	if plain {
		put = renamed
	}
	if err == nil {
		err = put(target, write)
	}
	if err != nil {
		return fmt.Errorf("write %s: %w", path, err)
	}
	return nil
}

// replace sets the content of a file.
func replace(path string, content []byte) error {
	target, plain, err := outputTarget(path)
	if err != nil {
		return err
	}
	write := Writing(content)
	if !plain {
		return overwrite(target, write)
	}
	err = renamed(target, write)
	if errors.Is(err, errBeside) {
		return writeOver(target, content)
	}
	return err
}

// errBeside is the error for an existing file in a directory that is not writable.
var errBeside = errors.New("cannot replace the file atomically, because no temporary file can be created in its directory: choose a file in another directory")

// renamed writes a temporary file and renames it to target.
func renamed(target string, write func(io.Writer) error) error {
	mode := fs.FileMode(0o666) // before the umask
	old, err := os.Stat(target)
	if err == nil {
		mode = old.Mode().Perm()
	}
	beside := fmt.Sprintf("%s.%08x.tmp", target, rand.Uint32())
	f, err := os.OpenFile(beside, os.O_WRONLY|os.O_CREATE|os.O_EXCL, mode)
	switch {
	case errors.Is(err, fs.ErrPermission) && old != nil:
		return errBeside
	case err != nil:
		return unwrapped(err)
	}
	err = write(f)
	if old != nil {
		err = errors.Join(err, f.Chmod(mode))
	}
	if err == nil { // a full disk may be reported only by Sync
		err = f.Sync()
	}
	if err = errors.Join(err, f.Close()); err == nil {
		err = os.Rename(beside, target)
	}
	if err != nil {
		os.Remove(beside)
		return unwrapped(err)
	}
	return nil
}

// writeOver overwrites a file in place, for when no temporary file can be created. If the
// write fails, it restores the old content. It truncates last, so that the space for the
// old content stays allocated.
func writeOver(path string, content []byte) error {
	f, err := os.OpenFile(path, os.O_RDWR, 0)
	if err != nil {
		return unwrapped(err)
	}
	defer f.Close()
	old, err := io.ReadAll(f)
	if err != nil {
		return unwrapped(err)
	}
	write := func(content []byte) error {
		_, err := f.WriteAt(content, 0)
		return errors.Join(err, f.Sync())
	}
	if err := write(content); err != nil {
		return unwrapped(errors.Join(err, write(old), f.Truncate(int64(len(old)))))
	}
	return unwrapped(f.Truncate(int64(len(content))))
}

// overwrite writes directly to an existing file or device.
func overwrite(path string, write func(io.Writer) error) error {
	f, err := os.OpenFile(path, os.O_WRONLY|os.O_TRUNC, 0)
	if err != nil {
		return unwrapped(err)
	}
	return unwrapped(errors.Join(write(f), f.Close()))
}

// unwrapped strips the path from an error, since that path may name a temporary file or
// the target of a link.
func unwrapped(err error) error {
	if of, ok := errors.AsType[*fs.PathError](err); ok {
		return of.Err
	}
	if between, ok := errors.AsType[*os.LinkError](err); ok {
		return between.Err
	}
	return err
}

// outputTarget returns the file to open for an output path, as [plainFile] does. Every output file passes
// through it, so that none replaces an archive.
func outputTarget(path string) (target string, plain bool, _ error) {
	target, plain = plainFile(path)
	err := sqlitefile.CheckNotSQLite(target)
	if err != nil {
		return "", false, &UsageError{err}
	}
	return target, plain, nil
}

// CheckOutputTarget applies [outputTarget] to a flag's file or directory before any work is done. A directory
// with the name of a side file would keep SQLite from opening the database.
func CheckOutputTarget(flag, path string) error {
	_, _, err := outputTarget(strings.TrimRight(path, "/"))
	if err != nil {
		return fmt.Errorf("%s %s: %w", flag, path, err)
	}
	return nil
}

// MakeOutputDir creates a directory for output files, with its parents.
func MakeOutputDir(dir string) error {
	err := CheckOutputTarget("directory", dir)
	if err != nil {
		return err
	}
	return os.MkdirAll(dir, 0o755)
}

// plainFile resolves symbolic links and reports whether the target is a regular file or
// does not exist yet. It returns false for paths under /dev and /proc, because they can
// refer to open file descriptors.
func plainFile(path string) (target string, plain bool) {
	const maxLinks = 40 // as in Linux
	for range maxLinks {
		of, err := filepath.Abs(path)
		device := strings.HasPrefix(of, "/dev/") && !strings.HasPrefix(of, "/dev/shm/")
		if err != nil || device || strings.HasPrefix(of, "/proc/") {
			return path, false
		}
		link, err := os.Readlink(path)
		if err != nil {
			break
		}
		if !filepath.IsAbs(link) {
			dir, _ := filepath.Split(path)
			link = dir + link // Join would resolve ".." wrongly if dir is itself a link
		}
		path = link
	}
	info, err := os.Stat(path)
	return path, err != nil || info.Mode().IsRegular()
}

// CheckWritable checks that the output file of a flag can be written, before hours are spent on the
// runs.
func CheckWritable(flag, file string) error {
	if file == "" {
		return nil
	}
	if err := CheckOutputTarget(flag, file); err != nil {
		return err
	}
	if _, plain := plainFile(file); !plain {
		return nil
	}
	probe, err := os.CreateTemp(filepath.Dir(file), ".benchctl-*.tmp")
	if err == nil {
		return errors.Join(probe.Close(), os.Remove(probe.Name()))
	}
	if errors.Is(err, fs.ErrPermission) {
		existing, err := os.OpenFile(file, os.O_WRONLY, 0)
		if err == nil {
			return existing.Close() // the file can be overwritten in place
		}
	}
	return Usagef("%s %s: %v: name a file in a writable directory", flag, file, unwrapped(err))
}

// SameFile reports whether two paths refer to the same file.
func SameFile(a, b string) bool {
	x, errX := os.Stat(a)
	y, errY := os.Stat(b)
	return errX == nil && errY == nil && os.SameFile(x, y)
}

// AreFiles reports whether all arguments name regular files. Such arguments are probably
// not selections.
func AreFiles(words []string) bool {
	return !slices.ContainsFunc(words, func(word string) bool {
		info, err := os.Stat(word)
		return err != nil || !info.Mode().IsRegular()
	})
}
