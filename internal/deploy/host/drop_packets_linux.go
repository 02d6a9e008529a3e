package host

import (
	"errors"
	"fmt"
	"os"

	"golang.org/x/sys/unix"
)

// DropPackets makes the kernel ignore every packet for the network sockets of a stopped process tree, as
// if its machine had lost power. That needs the permission to trace the processes, and on current kernels
// CAP_NET_ADMIN in their network namespace. The filters last until the processes exit.
func (p *localProcess) DropPackets() error {
	total := 0
	for _, pid := range p.tree.Find() {
		err := eachSocket(pid, func(socket, domain int) error {
			total++
			return filterSocket(socket, domain)
		})
		if err != nil {
			return fmt.Errorf("filter the sockets of process %d: %w", pid, err)
		}
	}
	if total == 0 { // a wrapper may have started the server elsewhere
		return errors.New("the process has no network socket")
	}
	return nil
}

// CheckDropPackets returns why this process may not drop the packets of the servers that it starts in its own
// network namespace, or nil. It tries a socket of its own, so a server can still turn out to be untraceable.
func CheckDropPackets() error {
	socket, err := unix.Socket(unix.AF_INET, unix.SOCK_STREAM|unix.SOCK_CLOEXEC, 0)
	if err != nil {
		return fmt.Errorf("open a socket: %w", err)
	}
	defer unix.Close(socket)
	handle, err := unix.PidfdOpen(os.Getpid(), 0)
	if err != nil {
		return fmt.Errorf("trace a process: %w", err)
	}
	defer unix.Close(handle)
	return withSocket(handle, socket, filterSocket)
}

func filterSocket(socket, domain int) error {
	acceptNothing := unix.SockFprog{Len: 1, Filter: &unix.SockFilter{Code: unix.BPF_RET | unix.BPF_K}}
	err := unix.SetsockoptSockFprog(socket, unix.SOL_SOCKET, unix.SO_ATTACH_FILTER, &acceptNothing)
	listens, _ := unix.GetsockoptInt(socket, unix.SOL_SOCKET, unix.SO_ACCEPTCONN)
	if errors.Is(err, unix.EOPNOTSUPP) && listens != 0 {
		err = fillListener(socket, domain)
	}
	if errors.Is(err, unix.EPERM) {
		err = fmt.Errorf("a socket filter needs CAP_NET_ADMIN: %w", err)
	}
	return err
}

// fillListener makes a listening socket ignore new connections, by shrinking its backlog to one and filling that.
// Go listens with multipath TCP, whose sockets take no filter.
func fillListener(listener, domain int) error {
	const patience = 100 // milliseconds; the backlog may be full already
	address, err := unix.Getsockname(listener)
	if err == nil {
		err = unix.Listen(listener, 0)
	}
	if err != nil {
		return err
	}
	filler, err := unix.Socket(domain, unix.SOCK_STREAM|unix.SOCK_NONBLOCK|unix.SOCK_CLOEXEC, 0)
	if err != nil {
		return err
	}
	defer unix.Close(filler)
	err = unix.Connect(filler, address)
	if !errors.Is(err, unix.EINPROGRESS) {
		return err
	}
	_, _ = unix.Poll([]unix.PollFd{{Fd: int32(filler), Events: unix.POLLOUT}}, patience) // a closed connection stays in the backlog
	return nil
}
