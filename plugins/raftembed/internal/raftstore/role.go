package raftstore

import (
	"io"
	"net"

	"github.com/hashicorp/raft"
)

// The responses that a node sends on Config.Role.
const (
	Leads   = "leader"
	Follows = "follower"
)

// serveRole writes the node's role as one line to each connection, until the listener is
// closed.
func (n *node) serveRole(listener net.Listener) {
	for {
		conn, err := listener.Accept()
		if err != nil {
			return
		}
		role := Follows
		if n.raft.State() == raft.Leader {
			role = Leads
		}
		_, _ = io.WriteString(conn, role+"\n") // the client may already have disconnected
		conn.Close()
	}
}
