package host

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"

	"golang.org/x/sys/unix"
)

// eachSocket calls `visit` with a copy of each network socket of a process. That needs the permission to trace the process.
func eachSocket(pid int, visit func(socket, domain int) error) error {
	handle, err := unix.PidfdOpen(pid, 0)
	if err != nil {
		return err
	}
	defer unix.Close(handle)
	dir := filepath.Join("/proc", strconv.Itoa(pid), "fd")
	files, err := os.ReadDir(dir)
	if err != nil {
		return err
	}
	for _, file := range files {
		target, _ := os.Readlink(filepath.Join(dir, file.Name()))
		number, err := strconv.Atoi(file.Name())
		if err != nil || !strings.HasPrefix(target, "socket:") {
			continue
		}
		err = withSocket(handle, number, visit)
		closed := errors.Is(err, unix.EBADF) || errors.Is(err, unix.ENOTSOCK) // a running process may have closed it since
		if err != nil && !closed {
			return err
		}
	}
	return nil
}

func withSocket(handle, number int, visit func(socket, domain int) error) error {
	socket, err := unix.PidfdGetfd(handle, number, 0)
	if err != nil {
		return fmt.Errorf("trace a process: %w", err)
	}
	defer unix.Close(socket)
	domain, err := unix.GetsockoptInt(socket, unix.SOL_SOCKET, unix.SO_DOMAIN)
	if err != nil || domain != unix.AF_INET && domain != unix.AF_INET6 {
		return err
	}
	return visit(socket, domain)
}
