//go:build !linux

package rawsocket

import (
	"errors"
	"net"
)

// Wrap returns conn unchanged.
func Wrap(conn net.Conn) net.Conn { return conn }

func unwrap(conn net.Conn) net.Conn { return conn }

func dropIncoming(*net.TCPConn) error {
	return errors.New("only a load generator on Linux can drop the server's packets")
}

func allowReset(*net.TCPConn) {}
