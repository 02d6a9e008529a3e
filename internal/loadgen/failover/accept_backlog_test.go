package failover

import (
	"net"
	"testing"
	"time"
)

func TestOnlyASilentLeadersBacklogIsFilled(t *testing.T) {
	for _, silent := range []bool{false, true} {
		leader, err := net.ListenTCP("tcp", &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1)})
		if err != nil {
			t.Fatal(err)
		}
		l := &Library{life: t.Context(), silent: silent}
		l.LeaderFailed(leader.Addr().String())
		l.LeaderFailed(leader.Addr().String())
		l.sending.Wait()
		queued := 0
		for {
			patience := 200 * time.Millisecond
			if silent && queued == 0 { // a busy machine must not hide the connections
				patience = time.Minute
			}
			_ = leader.SetDeadline(time.Now().Add(patience))
			conn, err := leader.Accept()
			if err != nil {
				break
			}
			conn.Close()
			queued++
		}
		leader.Close()
		if (queued > 0) != silent || queued > maxQueued || l.leaderAccepts.Load() != (queued == maxQueued) {
			t.Errorf("silent %v: %d connections were queued, and the leader counts as accepting: %v", silent, queued, l.leaderAccepts.Load())
		}
	}
}
