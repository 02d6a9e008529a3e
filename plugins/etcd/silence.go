package etcd

import "github.com/benchctl/benchctl/plugins/internal/rawsocket"

// Silence is like Abandon, but leaves the connection open.
func (s *session) Silence() (disconnect func(), err error) {
	var silenced rawsocket.Silenced
	release := s.release
	s.release = func() { // by then, nothing monitors the connection or reconnects it
		for _, socket := range s.at.take() {
			silenced.Add(socket)
		}
		release()
	}
	return silenced.Result(s.Abandon())
}
