package disk

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"syscall"

	"golang.org/x/sys/unix"
)

// attributes returns process attributes for a new mount namespace. Without CAP_SYS_ADMIN,
// it adds a user namespace with the same user and group IDs, and the result `foreign` is
// true.
func attributes() (a *syscall.SysProcAttr, foreign bool, err error) {
	device, err := os.OpenFile("/dev/fuse", os.O_RDWR, 0)
	switch {
	case errors.Is(err, os.ErrNotExist), errors.Is(err, syscall.ENODEV):
		return nil, false, fmt.Errorf("disk faults need FUSE (%w): load the fuse module, or give the container that device", err)
	case errors.Is(err, os.ErrPermission):
		return nil, false, fmt.Errorf("disk faults need FUSE (%w): allow this user or container to read and write the device", err)
	case err != nil:
		return nil, false, err
	}
	device.Close()
	if _, err := exec.LookPath("nsenter"); err != nil {
		return nil, false, errors.New("disk faults need nsenter, which is not on PATH: install util-linux")
	}
	a = &syscall.SysProcAttr{Setsid: true, Unshareflags: syscall.CLONE_NEWNS}
	if may(unix.CAP_SYS_ADMIN) {
		return a, false, nil
	}
	a.Cloneflags = syscall.CLONE_NEWUSER
	a.UidMappings = []syscall.SysProcIDMap{{ContainerID: os.Geteuid(), HostID: os.Geteuid(), Size: 1}}
	a.GidMappings = []syscall.SysProcIDMap{{ContainerID: os.Getegid(), HostID: os.Getegid(), Size: 1}}
	a.AmbientCaps = []uintptr{unix.CAP_SYS_ADMIN}
	return a, true, nil
}

// may reports whether this process has a capability.
func may(capability uint) bool {
	var sets [2]unix.CapUserData
	err := unix.Capget(&unix.CapUserHeader{Version: unix.LINUX_CAPABILITY_VERSION_3}, &sets[0])
	return err == nil && sets[capability/32].Effective&(1<<(capability%32)) != 0
}
