package syncdelay

import (
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"syscall"
)

// Any program that imports this package can play its roles, without a call in its main function.
func init() {
	if filepath.Base(os.Args[0]) != programName || len(os.Args) < 2 {
		return
	}
	err := fmt.Errorf("unknown arguments %q", os.Args[1:])
	switch role, rest := os.Args[1], os.Args[2:]; {
	case role == superviseRole && len(rest) == 1:
		err = supervise(rest[0])
	case role == launchRole && len(rest) > 0:
		err = launch(filepath.Dir(os.Args[0]), rest)
	case role == probeRole:
		err = probe()
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
	os.Exit(0)
}

func supported() error {
	if auditArch() == 0 {
		return fmt.Errorf("its architecture is %s", runtime.GOARCH)
	}
	return nil
}

// attributes keeps a terminal's interrupt from ending the supervisor before the servers.
func attributes() *syscall.SysProcAttr { return &syscall.SysProcAttr{Setpgid: true} }

// probe syncs the working directory.
func probe() error {
	dir, err := os.Open(".")
	if err != nil {
		return err
	}
	defer dir.Close()
	return dir.Sync()
}
