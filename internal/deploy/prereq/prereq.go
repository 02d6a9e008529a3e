// Package prereq finds out which of benchctl's prerequisites is missing on a machine. A
// system call reports the same "no such file or directory" for a missing /proc and for a
// missing interpreter. Callers therefore consult this package before they blame one of the
// user's files or directories.
//
// It also names the builds of a program for other platforms.
package prereq

import (
	"bytes"
	"debug/elf"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net"
	"os"
	"runtime"
	"strings"
	"syscall"
)

// missing is an error that names a missing prerequisite.
type missing struct {
	text  string
	cause error
}

func (m *missing) Error() string { return m.text }
func (m *missing) Unwrap() error { return m.cause }

func missingf(cause error, format string, args ...any) error {
	return &missing{fmt.Sprintf(format, args...), cause}
}

// Cause returns the missing prerequisite that caused err, or nil if err has another cause.
func Cause(err error) error {
	if m, ok := errors.AsType[*missing](err); ok {
		return m
	}
	switch {
	case errors.Is(err, syscall.EMFILE):
		var limit syscall.Rlimit
		_ = syscall.Getrlimit(syscall.RLIMIT_NOFILE, &limit) // cannot fail for this resource
		return missingf(err, "too many open files: the limit is %d file descriptors; raise it with `ulimit -n`", limit.Cur)
	case errors.Is(err, syscall.ENFILE):
		return missingf(err, "too many open files in the system: raise the sysctl fs.file-max")
	}
	return nil
}

// Proc returns an error if this is Linux and /proc is not mounted.
func Proc() error {
	if _, err := os.Stat("/proc/self/fd"); runtime.GOOS == "linux" && errors.Is(err, fs.ErrNotExist) {
		return missingf(err, "/proc is not mounted: mount it with `mount -t proc proc /proc`")
	}
	return nil
}

// Loopback returns an error if the loopback interface is down.
func Loopback() error {
	interfaces, _ := net.Interfaces() // if listing fails, assume that no interface is down
	for _, i := range interfaces {
		if i.Flags&net.FlagLoopback != 0 && i.Flags&net.FlagUp == 0 {
			return missingf(nil, "the loopback interface is down: bring it up with `ip link set %s up`", i.Name)
		}
	}
	return nil
}

// Exec explains why the program at path failed to start with the error err. It returns err
// itself if no prerequisite is missing.
func Exec(path string, err error) error {
	if cause := Cause(err); cause != nil {
		return cause
	}
	if failed, ok := errors.AsType[*fs.PathError](err); ok && failed.Path == os.DevNull {
		return missingf(err, "%s cannot be opened: %v", os.DevNull, failed.Err)
	}
	switch {
	case errors.Is(err, syscall.EAGAIN):
		return missingf(err, "the limit on processes is reached: raise `ulimit -u`, or pids.max of the container")
	case errors.Is(err, fs.ErrPermission) && noexec(path):
		return missingf(err, "%s is on a filesystem that is mounted noexec", path)
	case errors.Is(err, fs.ErrNotExist):
		if kind, needed := interpreter(path); needed != "" {
			if _, absent := os.Stat(needed); errors.Is(absent, fs.ErrNotExist) {
				return missingf(err, "its %s %q is missing", kind, needed)
			}
		}
	}
	return err
}

// Shell is like [Exec] for /bin/sh, which is itself a prerequisite.
func Shell(err error) error {
	if cause := Cause(Exec("/bin/sh", err)); cause != nil {
		return cause
	}
	if failed, ok := errors.AsType[*fs.PathError](err); ok && failed.Op == "fork/exec" {
		return missingf(err, "benchctl needs /bin/sh, which cannot be executed: %v", failed.Err)
	}
	return err
}

// interpreter returns the program that the kernel needs to execute a file, if there is one.
func interpreter(path string) (kind, needed string) {
	file, err := os.Open(path)
	if err != nil {
		return "", ""
	}
	defer file.Close()
	const longest = 256 // bytes of a script's first line that Linux reads
	head, _ := io.ReadAll(io.LimitReader(file, longest))
	if line, script := bytes.CutPrefix(head, []byte("#!")); script {
		needed = strings.TrimLeft(string(line), " \t")
		if end := strings.IndexAny(needed, " \t\n"); end >= 0 { // a carriage return is part of the name
			needed = needed[:end]
		}
		return "interpreter", needed
	}
	binary, err := elf.NewFile(file)
	if err != nil {
		return "", ""
	}
	for _, segment := range binary.Progs {
		if segment.Type == elf.PT_INTERP {
			name, _ := io.ReadAll(io.LimitReader(segment.Open(), longest))
			return "dynamic loader", strings.TrimRight(string(name), "\x00")
		}
	}
	return "", ""
}
