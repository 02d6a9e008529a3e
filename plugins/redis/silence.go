package redis

import "github.com/benchctl/benchctl/plugins/internal/rawsocket"

// Silence is like Abandon, but leaves the connections open.
func (s *session) Silence() (disconnect func(), err error) {
	var silenced rawsocket.Silenced
	return silenced.Result(s.disconnect(func() error {
		s.client.silence(&silenced)
		s.reader.silence(&silenced)
		return nil
	}))
}

func (l *link) silence(silenced *rawsocket.Silenced) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.reports = false
	for open := range l.open {
		silenced.Add(open.Conn)
	}
}
