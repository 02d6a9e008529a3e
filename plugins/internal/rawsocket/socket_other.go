//go:build !linux

package rawsocket

import "net"

// Wrap returns conn unchanged.
func Wrap(conn net.Conn) net.Conn { return conn }

func unwrap(conn net.Conn) net.Conn { return conn }

// dropIncoming does nothing, so the kernel goes on answering the server's TCP keep-alives, as for a frozen process.
func dropIncoming(*net.TCPConn) error { return nil }
