//go:build !linux

package rawsocket

import "net"

// Wrap returns conn unchanged.
func Wrap(conn net.Conn) net.Conn { return conn }
