package network

import (
	"runtime"

	"github.com/vishvananda/netlink"
	"golang.org/x/sys/unix"
)

// namespace is the network namespace of a host. It lives as long as its descriptor.
type namespace struct {
	descriptor int
	interfaces *netlink.Handle // netlink handle inside the namespace
}

func newNamespace() (*namespace, error) {
	n := &namespace{}
	return n, aside(func() (err error) {
		if err = unix.Unshare(unix.CLONE_NEWNET); err != nil {
			return err
		}
		if n.descriptor, err = unix.Open("/proc/thread-self/ns/net", unix.O_RDONLY|unix.O_CLOEXEC, 0); err != nil {
			return err
		}
		n.interfaces, err = netlink.NewHandle(unix.NETLINK_ROUTE)
		return err
	})
}

// inside calls the function `do` on a thread in the host's namespace. Sockets and
// processes created on that thread belong to the namespace.
func (n *namespace) inside(do func() error) error {
	return aside(func() error {
		if err := unix.Setns(n.descriptor, unix.CLONE_NEWNET); err != nil {
			return err
		}
		return do()
	})
}

// aside calls the function `do` on a thread that is discarded afterwards.
func aside(do func() error) error {
	done := make(chan error)
	go func() {
		runtime.LockOSThread()              // never unlocked, so the thread exits with the goroutine
		if unix.Gettid() == unix.Getpid() { // the main thread would not exit, so use another
			defer runtime.UnlockOSThread()
			done <- aside(do)
			return
		}
		done <- do()
	}()
	return <-done
}
