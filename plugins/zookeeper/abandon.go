package zookeeper

import "github.com/benchctl/benchctl/plugins/internal/rawsocket"

// Abandon drops the connection without closing the ZooKeeper session, and prevents
// reconnects. The client library has to be closed to stop it, but the close request that
// it sends never reaches the server.
func (s *session) Abandon() error { return s.abandon((*connection).cut) }

// Silence is like Abandon, but leaves the connection open.
func (s *session) Silence() (disconnect func(), err error) {
	var silenced rawsocket.Silenced
	return silenced.Result(s.abandon(func(c *connection) {
		close(c.severed)
		silenced.Add(c.Conn)
	}))
}

func (s *session) abandon(cut func(*connection)) error {
	s.mu.Lock()
	closed, socket := s.closed, s.socket
	s.closed, s.abandoned = true, true
	s.mu.Unlock()
	if closed {
		return nil
	}
	close(s.done)
	s.guard.Release()
	if socket != nil {
		cut(socket)
	}
	if conn := s.zk(); conn != nil { // if there is no connection yet, session.connect closes it when zk.Connect returns
		conn.Close()
	}
	s.disconnect()
	s.endExtra(func(extra *session) error { return extra.abandon(cut) })
	return nil
}
