package host

import (
	"errors"
	"fmt"
	"io/fs"
	"net/netip"

	"golang.org/x/sys/unix"

	"github.com/benchctl/benchctl/internal/deploy/process"
)

// Some clients and servers leave a silent peer only when their writes block. On loopback that takes minutes
// instead of seconds, because the buffers between them hold megabytes.

// socketBuffer is a buffer of a socket, with the size to which it is limited.
type socketBuffer struct {
	option int
	lock   int // its bit in SO_BUF_LOCK, which is set if the kernel does not tune the size
	limit  int
}

var (
	sendBuffer    = socketBuffer{unix.SO_SNDBUF, unix.SOCK_SNDBUF_LOCK, EthernetSendBuffer}
	receiveBuffer = socketBuffer{unix.SO_RCVBUF, unix.SOCK_RCVBUF_LOCK, ethernetReceiveBuffer}
)

// connection is one end of a TCP connection.
type connection struct{ local, peer netip.AddrPort }

// LimitBuffers gives the data that is sent to a stopped process tree only as much room as it has on Ethernet. It changes
// the connections of processes that this one has started, and no buffer whose size a program has chosen.
// Call `release` when the tree runs again, even after an error.
func (p *localProcess) LimitBuffers() (release func(), err error) {
	limited := map[connection]socketBuffer{}
	peers := map[connection]bool{}
	stoppedErr := eachConnection(p.tree.Find(), func(socket int, c connection) error {
		peers[connection{local: c.peer, peer: c.local}] = true
		return receiveBuffer.shrink(socket, c, limited)
	})
	peersErr := eachConnection(process.Descendants(), func(socket int, c connection) error {
		if !peers[c] || peers[connection{local: c.peer, peer: c.local}] { // both ends may be in the stopped tree
			return nil
		}
		return sendBuffer.shrink(socket, c, limited)
	})
	release = func() {
		_ = eachConnection(process.Descendants(), func(socket int, c connection) error { // the measurement is over
			if buffer, found := limited[c]; found {
				buffer.unlock(socket)
			}
			return nil
		})
	}
	return release, errors.Join(stoppedErr, peersErr)
}

// shrink limits the buffer, and adds its connection to `limited`.
func (b socketBuffer) shrink(socket int, c connection, limited map[connection]socketBuffer) error {
	locks, err := unix.GetsockoptInt(socket, unix.SOL_SOCKET, unix.SO_BUF_LOCK)
	if err != nil || locks&b.lock != 0 {
		return err
	}
	limited[c] = b
	return unix.SetsockoptInt(socket, unix.SOL_SOCKET, b.option, b.limit/2) // Linux doubles it
}

// unlock lets the kernel tune the buffer again.
func (b socketBuffer) unlock(socket int) {
	locks, err := unix.GetsockoptInt(socket, unix.SOL_SOCKET, unix.SO_BUF_LOCK)
	if err == nil {
		_ = unix.SetsockoptInt(socket, unix.SOL_SOCKET, unix.SO_BUF_LOCK, locks&^b.lock) // the connection may have ended
	}
}

// eachConnection visits the TCP connections of some processes whose MTU exceeds Ethernet's.
func eachConnection(pids []int, visit func(socket int, c connection) error) error {
	var errs []error
	for _, pid := range pids {
		err := eachSocket(pid, func(socket, _ int) error {
			c, found := largeConnection(socket)
			if !found {
				return nil
			}
			return visit(socket, c)
		})
		exited := errors.Is(err, unix.ESRCH) || errors.Is(err, fs.ErrNotExist)
		if err != nil && !exited {
			errs = append(errs, fmt.Errorf("limit the socket buffers of process %d: %w", pid, err))
		}
	}
	return errors.Join(errs...)
}

func largeConnection(socket int) (c connection, found bool) {
	const ethernetMTU = 1500
	info, err := unix.GetsockoptTCPInfo(socket, unix.IPPROTO_TCP, unix.TCP_INFO)
	if err != nil || info.Pmtu <= ethernetMTU {
		return c, false
	}
	local, localErr := unix.Getsockname(socket)
	peer, peerErr := unix.Getpeername(socket)
	return connection{addressOf(local), addressOf(peer)}, localErr == nil && peerErr == nil
}

// addressOf returns the same value for an IPv4 address and for its form in an IPv6 socket.
func addressOf(address unix.Sockaddr) netip.AddrPort {
	switch a := address.(type) {
	case *unix.SockaddrInet4:
		return netip.AddrPortFrom(netip.AddrFrom4(a.Addr), uint16(a.Port))
	case *unix.SockaddrInet6:
		return netip.AddrPortFrom(netip.AddrFrom16(a.Addr).Unmap(), uint16(a.Port))
	}
	return netip.AddrPort{}
}
