package failover

import (
	"context"
	"net"
	"time"
)

// mostQueued exceeds the accept backlog of a Java server, which is 50.
const mostQueued = 128

// LeaderFailed tells the clients' group that the leader at an endpoint has failed. It does not block.
//
// A silent leader stands for a machine without power, which accepts no connections. The kernel of a
// suspended process does accept them, and go-zookeeper would then wait minutes for a handshake. The first
// call therefore fills the leader's accept backlog.
func (l *Library) LeaderFailed(endpoint string) {
	if l.silent {
		l.silent = false
		l.sending.Go(func() { fillBacklog(l.life, endpoint) })
	}
}

// fillBacklog connects until that fails. A closed connection stays in the backlog.
func fillBacklog(ctx context.Context, endpoint string) {
	dialer := net.Dialer{Timeout: time.Second}
	for range mostQueued {
		conn, err := dialer.DialContext(ctx, "tcp", endpoint)
		if err != nil {
			return
		}
		_ = conn.Close() // nothing was sent
	}
}
