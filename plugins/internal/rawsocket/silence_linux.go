package rawsocket

import (
	"errors"
	"net"

	"golang.org/x/sys/unix"
)

// unwrap is the inverse of Wrap.
func unwrap(conn net.Conn) net.Conn {
	if wrapped, ok := conn.(*rawSocket); ok {
		return wrapped.Conn
	}
	return conn
}

// dropIncoming discards every packet for a socket before TCP sees it, so that the server's TCP
// keep-alives get no answer. It needs no privileges.
func dropIncoming(socket *net.TCPConn) error {
	raw, err := socket.SyscallConn()
	if err != nil {
		return err
	}
	var refused error
	err = raw.Control(func(fd uintptr) {
		keepNothing := unix.SockFilter{Code: unix.BPF_RET | unix.BPF_K}
		refused = unix.SetsockoptSockFprog(int(fd), unix.SOL_SOCKET, unix.SO_ATTACH_FILTER, &unix.SockFprog{Len: 1, Filter: &keepNothing})
	})
	return errors.Join(err, refused)
}
