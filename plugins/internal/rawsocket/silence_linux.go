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

// dropIncoming makes TCP discard the packets for a socket, so that the server's TCP keep-alives get no
// answer. It demands the highest hop limit, whereas servers send 64 or 128. Unlike a socket filter, that
// needs no privileges.
func dropIncoming(socket *net.TCPConn) error {
	const highestHopLimit = 255
	raw, err := socket.SyscallConn()
	if err != nil {
		return err
	}
	level, option := unix.IPPROTO_IP, unix.IP_MINTTL
	if socket.LocalAddr().(*net.TCPAddr).IP.To4() == nil {
		level, option = unix.IPPROTO_IPV6, unix.IPV6_MINHOPCOUNT
	}
	var refused error
	err = raw.Control(func(fd uintptr) {
		refused = unix.SetsockoptInt(int(fd), level, option, highestHopLimit)
	})
	return errors.Join(err, refused)
}
