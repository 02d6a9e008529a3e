package failover

import (
	"context"
	"net"
	"time"
)

// maxQueued exceeds the accept backlog of a Java server, which is 50.
const maxQueued = 128

// LeaderFailed tells the clients' group that the leader at an endpoint has failed. It does not block.
//
// A silent leader stands for a machine without power, which accepts no connections. Unless benchctl could drop
// its packets, the kernel of a suspended process does accept them, and go-zookeeper would then wait minutes for
// a handshake. The first call therefore fills the leader's accept backlog, and notes if that has no effect.
func (l *Library) LeaderFailed(endpoint string) {
	if l.silent {
		l.silent = false
		l.sending.Go(func() { l.leaderAccepts.Store(!fillBacklog(l.life, endpoint)) })
	}
}

// fillBacklog connects until that fails, and reports whether it did. A closed connection stays in the backlog.
func fillBacklog(ctx context.Context, endpoint string) (full bool) {
	dialer := net.Dialer{Timeout: time.Second}
	for range maxQueued {
		conn, err := dialer.DialContext(ctx, "tcp", endpoint)
		if err != nil {
			return true
		}
		_ = conn.Close() // nothing was sent
	}
	return false
}
