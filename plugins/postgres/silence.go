package postgres

import "github.com/benchctl/benchctl/plugins/internal/rawsocket"

// Silence is like Abandon, but leaves the connection to the primary open. The server then keeps the
// session's advisory locks until TCP gives up.
func (s *session) Silence() (disconnect func(), err error) {
	var silenced rawsocket.Silenced
	if !s.ended && s.writer != s.store.writers {
		s.store.leases.forget(s.lease)
		c := <-s.writer
		if c.pg != nil {
			silenced.Add(c.pg.Conn())
		}
		c.sever()
		s.writer <- c
	}
	return silenced.Result(s.Abandon())
}
