package syncdelay

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"runtime"
	"syscall"
	"unsafe"

	"golang.org/x/sys/unix"
)

// launch installs the filter, hands its listener to the supervisor in `dir`, and executes a command.
func launch(dir string, command []string) error {
	runtime.LockOSThread() // the filter belongs to the thread
	path, err := exec.LookPath(command[0])
	if err != nil {
		return err
	}
	socket, err := connect(dir)
	if err != nil {
		return fmt.Errorf("connect to the process that emulates fsync latency: %w", err)
	}
	if peer, err := unix.GetsockoptUcred(socket, unix.SOL_SOCKET, unix.SO_PEERCRED); err == nil {
		_ = unix.Prctl(unix.PR_SET_PTRACER, uintptr(peer.Pid), 0, 0, 0) // lets it read synchronous writes; fails without Yama
	}
	reserved, err := reserveDescriptors()
	if err != nil {
		return err
	}
	listener, err := install(filter(reserved))
	if err != nil {
		return fmt.Errorf("install a seccomp filter with a listener: %w", err)
	}
	if err := unix.Sendmsg(socket, []byte{0}, unix.UnixRights(listener), nil, 0); err != nil {
		return err
	}
	return syscall.Exec(path, command, os.Environ()) // closes the socket and the listener
}

// connect uses a relative address, because an absolute one may be too long for a socket.
func connect(dir string) (socket int, err error) {
	back, err := os.Getwd()
	if err != nil {
		return 0, err
	}
	if socket, err = unix.Socket(unix.AF_UNIX, unix.SOCK_STREAM|unix.SOCK_CLOEXEC, 0); err != nil {
		return 0, err
	}
	if err := os.Chdir(dir); err != nil {
		return 0, err
	}
	return socket, errors.Join(unix.Connect(socket, &unix.SockaddrUnix{Name: socketName}), os.Chdir(back))
}

// reserveDescriptors lets the server use the reserved descriptors, and returns the first.
func reserveDescriptors() (uint32, error) {
	var limit syscall.Rlimit
	if err := syscall.Getrlimit(syscall.RLIMIT_NOFILE, &limit); err != nil {
		return 0, err
	}
	// Go has raised the soft limit, and would lower it again for the server unless it is set here.
	limit.Cur = limit.Max
	if err := syscall.Setrlimit(syscall.RLIMIT_NOFILE, &limit); err != nil {
		return 0, err
	}
	return firstReserved()
}

// install installs a filter on this thread, and returns its listener.
func install(program instructions) (int, error) {
	if err := unix.Prctl(unix.PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0); err != nil {
		return 0, err
	}
	// With WAIT_KILLABLE_RECV, a signal cannot restart a write that the supervisor has executed.
	// Without SPEC_ALLOW, some kernels slow the server down with speculation barriers.
	const flags = unix.SECCOMP_FILTER_FLAG_NEW_LISTENER | unix.SECCOMP_FILTER_FLAG_WAIT_KILLABLE_RECV | unix.SECCOMP_FILTER_FLAG_SPEC_ALLOW
	fprog := unix.SockFprog{Len: uint16(len(program)), Filter: &program[0]}
	listener, _, errno := unix.Syscall(unix.SYS_SECCOMP, unix.SECCOMP_SET_MODE_FILTER, flags, uintptr(unsafe.Pointer(&fprog)))
	if errno == unix.EINVAL {
		return 0, errors.New("the kernel is older than Linux 5.19")
	} else if errno != 0 {
		return 0, errno
	}
	return int(listener), nil
}
