//go:build !linux

package etcd

import "net"

func withRawCalls(conn net.Conn) net.Conn { return conn }
