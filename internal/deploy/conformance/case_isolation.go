package conformance

import (
	"fmt"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/deploy/client"
)

// isolation checks that concurrent sessions do not interfere with each other.
func isolation(t *trial) (string, string) {
	const sessions, rounds = 8, 4
	all := t.sessions(sessions)
	t.together(all, func(i int, s *client.Session) {
		key := t.key(fmt.Sprint(i))
		t.must("create", s.Create(t.ctx, key, []byte("x")))
		for n := range rounds {
			value := fmt.Sprintf("%d-%d", i, n)
			t.must("set", s.Set(t.ctx, key, []byte(value)))
			t.reads(s, key, value, "a set concurrent with other sessions")
			t.want("create of a present key", s.Create(t.ctx, key, nil), driver.ErrExists)
		}
	})
	t.must("close", all[0].Close())
	for _, s := range all[1:] {
		t.reads(s, t.key("0"), fmt.Sprintf("0-%d", rounds-1), "the session that wrote it was closed")
	}
	return passed, fmt.Sprintf("%d concurrent sessions do not interfere with each other", sessions)
}
