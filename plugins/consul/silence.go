package consul

import "github.com/benchctl/benchctl/plugins/internal/rawsocket"

// Silence is like Abandon, but leaves the connections open. Only that of the renewals is closed, which
// makes no difference to a Consul session without checks.
func (s *session) Silence() (disconnect func(), err error) {
	var silenced rawsocket.Silenced
	return silenced.Result(s.disconnect(func() error {
		silenced.Add(s.connection.conn)
		silenced.Add(s.waits.conn)
		return nil
	}))
}
