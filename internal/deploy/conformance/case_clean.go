package conformance

import (
	"context"
	"fmt"
	"time"

	"github.com/benchctl/benchctl/core/sample"
)

// cleans creates every kind of key under a prefix and checks that Clean removes them.
func cleans(t *trial) (string, string) {
	const keys = 40
	s, neighbour := t.session(), t.key("run-2/a")
	t.must("create", s.Create(t.ctx, neighbour, []byte("1")))
	for i := range keys {
		t.must("create", s.Create(t.ctx, t.key(fmt.Sprintf("run/%d/%d", i%3, i)), nil))
	}
	if t.claims.can(sample.OpCreateSequential) {
		_, err := s.CreateSequential(t.ctx, t.key("run/numbered/n"), nil)
		t.must("create-sequential", err)
	}
	if t.claims.can(sample.OpCreateEphemeral) {
		t.must("create-ephemeral", s.CreateEphemeral(t.ctx, t.key("run/ephemeral"), nil))
	}
	below := string(t.key("run/"))
	for _, when := range []string{"clean", "cleaning a prefix without keys"} {
		t.must(when, t.store.Clean(t.ctx, below))
		t.lists(s, []byte(below), nil, when)
	}
	t.reads(s, neighbour, "1", "cleaning a neighbouring prefix")
	return passed, "deletes all keys under a prefix and no others"
}

// cleanWithin is the timeout for removing a case's keys.
const cleanWithin = 30 * time.Second

// leave removes the case's keys from an external cluster. If that fails, it returns a note
// to append to the result.
func (t *trial) leave(ctx context.Context) string {
	if !t.claims.setup.External {
		return ""
	}
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), cleanWithin)
	defer cancel()
	if err := t.store.Clean(ctx, t.prefix+"/"); err != nil {
		return fmt.Sprintf("; the case's keys remain in the store under %s: remove them manually (%v)", t.prefix, err)
	}
	return ""
}
