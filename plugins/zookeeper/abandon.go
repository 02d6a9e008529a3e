package zookeeper

// Abandon drops the connection without closing the ZooKeeper session, and prevents
// reconnects. The client library has to be closed to stop it, but the close request that
// it sends never reaches the server.
func (s *session) Abandon() error {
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
		socket.cut()
	}
	if conn := s.zk(); conn != nil { // if there is no connection yet, session.connect closes it when zk.Connect returns
		conn.Close()
	}
	s.disconnect()
	s.endExtra((*session).Abandon)
	return nil
}
