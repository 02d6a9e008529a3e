package engine

import (
	"context"
	"slices"
	"testing"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/model/load"
)

// registry is a store that notes the calls of its only session.
type registry struct {
	driver.Store
	refusal error
	calls   []string
}

type registrant struct {
	driver.Session
	store *registry
}

func (r *registry) Session(context.Context, int) (driver.Session, error) {
	return registrant{store: r}, nil
}

func (r registrant) CreateEphemeral(_ context.Context, key, _ []byte) error {
	r.store.calls = append(r.store.calls, string(key))
	return r.store.refusal
}

func (r registrant) Close() error {
	r.store.calls = append(r.store.calls, "close")
	return nil
}

func TestRegisterHoldsOneKeyInEachSession(t *testing.T) {
	for name, c := range map[string]struct {
		refusal error
		want    []sample.Op
	}{
		"accepted": {nil, []sample.Op{sample.OpRegister, sample.OpCloseSession}},
		"refused":  {driver.ErrExists, []sample.Op{sample.OpRegister}},
	} {
		t.Run(name, func(t *testing.T) {
			store := &registry{refusal: c.refusal}
			l := &load.Load{Phases: []load.Phase{{Mix: []load.Share{{Op: sample.OpRegister, Weight: 1}}}}}
			w := &worker{store: store, meeting: new(meeting), samples: newRing(1), zero: time.Now(), operations: load.NewGenerator(l, 1, 0, 1, "/b")}
			w.operations.StartPhase(0)
			for range 2 {
				op, _ := w.operations.Next()
				w.compose(t.Context(), op, 0, 0)
			}
			if len(store.calls) != 4 || store.calls[0] == store.calls[2] || store.calls[1] != "close" || store.calls[3] != "close" {
				t.Errorf("the sessions made the calls %q", store.calls)
			}
			taken := make([]sample.Sample, 8)
			var ops []sample.Op
			for _, s := range taken[:w.samples.take(taken)] {
				ops = append(ops, s.Op)
			}
			if want := slices.Repeat(c.want, 2); !slices.Equal(ops, want) {
				t.Errorf("got samples of %v, want %v", ops, want)
			}
		})
	}
}
