package zookeeper

// Abandon cuts the line and lets no other be dialled. The request to close the
// session, without which the client library does not end, goes nowhere.
func (s *session) Abandon() error {
	s.mu.Lock()
	closed, line := s.closed, s.line
	s.closed, s.abandoned = true, true
	s.mu.Unlock()
	if closed {
		return nil
	}
	close(s.done)
	s.guard.Release()
	if line != nil {
		line.cut()
	}
	if conn := s.zk(); conn != nil { // else connect closes it, once it has it
		conn.Close()
	}
	s.disconnect()
	s.endExtra((*session).Abandon)
	return nil
}
