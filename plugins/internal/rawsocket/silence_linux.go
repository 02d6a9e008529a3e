package rawsocket

import (
	"errors"
	"fmt"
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

// dropIncoming makes TCP discard the packets for a socket, so that the server's TCP keep-alives get no answer.
// Recent kernels allow a socket filter only with privileges, and some kernels have no TCP signatures.
func dropIncoming(socket *net.TCPConn) error {
	filterErr := attachDropFilter(socket)
	if filterErr == nil {
		return nil
	}
	signatureErr := requireSignature(socket, "silence")
	if signatureErr != nil {
		return fmt.Errorf("cannot drop the server's packets without CAP_NET_ADMIN (%w) or TCP MD5 signatures (%w)", filterErr, signatureErr)
	}
	return nil
}

// allowReset must precede the close of a silenced socket, because the server would discard a signed reset.
func allowReset(socket *net.TCPConn) {
	_ = requireSignature(socket, "") // it fails if the socket has a filter instead
}

func attachDropFilter(socket *net.TCPConn) error {
	keepNothing := unix.SockFilter{Code: unix.BPF_RET | unix.BPF_K}
	return control(socket, func(fd int) error {
		return unix.SetsockoptSockFprog(fd, unix.SOL_SOCKET, unix.SO_ATTACH_FILTER, &unix.SockFprog{Len: 1, Filter: &keepNothing})
	})
}

// requireSignature makes TCP discard the packets that are not signed with a key. An empty key ends that.
func requireSignature(socket *net.TCPConn, key string) error {
	return control(socket, func(fd int) error {
		peer, err := unix.Getpeername(fd)
		if err != nil {
			return err
		}
		signature := unix.TCPMD5Sig{Keylen: uint16(len(key))}
		copy(signature.Key[:], key)
		// Data holds the address after the port, and for IPv6 also after the flow label.
		switch peer := peer.(type) {
		case *unix.SockaddrInet4:
			signature.Addr.Family = unix.AF_INET
			copy(signature.Addr.Data[2:], peer.Addr[:])
		case *unix.SockaddrInet6:
			signature.Addr.Family = unix.AF_INET6
			copy(signature.Addr.Data[6:], peer.Addr[:])
		}
		return unix.SetsockoptTCPMD5Sig(fd, unix.IPPROTO_TCP, unix.TCP_MD5SIG, &signature)
	})
}

func control(socket *net.TCPConn, set func(fd int) error) error {
	raw, err := socket.SyscallConn()
	if err != nil {
		return err
	}
	var refused error
	err = raw.Control(func(fd uintptr) { refused = set(int(fd)) })
	return errors.Join(err, refused)
}
