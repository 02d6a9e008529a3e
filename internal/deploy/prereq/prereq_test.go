package prereq_test

import (
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"github.com/benchctl/benchctl/internal/deploy/prereq"
)

func TestExecNamesTheMissingInterpreter(t *testing.T) {
	type program struct{ name, content, want string }
	programs := []program{
		{"script", "#!/nowhere/sh\n", `its interpreter "/nowhere/sh" is missing`},
		{"script with arguments", "#! /nowhere/env python\n", `its interpreter "/nowhere/env" is missing`},
		{"script with CRLF", "#!/bin/sh\r\n", `its interpreter "/bin/sh\r" is missing`},
	}
	if shell, err := os.ReadFile("/bin/sh"); err == nil && bytes.Contains(shell, []byte("/ld-")) {
		programs = append(programs, program{"binary", strings.Replace(string(shell), "/ld-", "/no-", 1), `its dynamic loader "/lib`})
	}
	for _, p := range programs {
		t.Run(p.name, func(t *testing.T) {
			path := filepath.Join(t.TempDir(), "program")
			if err := os.WriteFile(path, []byte(p.content), 0o700); err != nil {
				t.Fatal(err)
			}
			err := prereq.Exec(path, exec.Command(path).Run())
			if !errors.Is(err, fs.ErrNotExist) || prereq.Cause(err) == nil || !strings.HasPrefix(err.Error(), p.want) {
				t.Errorf("%v, want %s", err, p.want)
			}
		})
	}
}

func TestCause(t *testing.T) {
	started := func(errno syscall.Errno) error { return &fs.PathError{Op: "fork/exec", Path: "/bin/sh", Err: errno} }
	for _, c := range []struct {
		name string
		err  error
		want string // empty: no prerequisite is missing
	}{
		{"no error", nil, ""},
		{"a missing file", prereq.Exec("/nowhere", started(syscall.ENOENT)), ""},
		{"file descriptors", os.NewSyscallError("pipe2", syscall.EMFILE), "ulimit -n"},
		{"open files", syscall.ENFILE, "fs.file-max"},
		{"processes", prereq.Shell(started(syscall.EAGAIN)), "ulimit -u"},
		{"the shell", fmt.Errorf("wrapped: %w", prereq.Shell(started(syscall.ENOENT))), "benchctl needs /bin/sh"},
		{"the null device", prereq.Shell(&fs.PathError{Op: "open", Path: os.DevNull, Err: syscall.ENOENT}), "/dev/null cannot be opened"},
	} {
		t.Run(c.name, func(t *testing.T) {
			cause := prereq.Cause(c.err)
			if (cause == nil) != (c.want == "") || cause != nil && !strings.Contains(cause.Error(), c.want) {
				t.Errorf("%v, want %q", cause, c.want)
			}
		})
	}
}
