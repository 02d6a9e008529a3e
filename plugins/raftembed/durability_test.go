package raftembed

import (
	"context"
	"errors"
	"fmt"
	"math"
	"math/rand/v2"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/anishathalye/porcupine"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/testing/testenv"
)

func TestRestartOfAllNodesKeepsEveryAcknowledgedKey(t *testing.T) {
	testenv.Slow(t)
	ends := map[string]func(*rig, context.Context, string) error{
		"killed":  func(r *rig, ctx context.Context, name string) error { return r.KillNode(ctx, name) },
		"stopped": func(r *rig, ctx context.Context, name string) error { return r.StopNode(ctx, name) },
	}
	for how, end := range ends {
		t.Run(how, func(t *testing.T) {
			each(t, func(t *testing.T, r *rig) {
				acknowledged := fillWhileRunning(t, r, func() {
					for _, name := range r.Names() {
						if err := end(r, t.Context(), name); err != nil {
							t.Fatal(err)
						}
					}
				})
				for _, name := range r.Names() {
					if err := r.StartNode(t.Context(), name); err != nil {
						t.Fatal(err)
					}
				}
				r.reopen(t.Context())
				expectKeys(t, r, acknowledged)
			})
		})
	}
}

// fillWhileRunning creates keys from several sessions until the function `end` has stopped
// the nodes. It returns the acknowledged keys.
func fillWhileRunning(t *testing.T, r *rig, end func()) []string {
	t.Helper()
	const sessions, enough = 4, 200
	var mu sync.Mutex
	var acknowledged []string
	filled := make(chan struct{})
	ctx, giveUp := context.WithCancel(t.Context())
	defer giveUp()
	var group sync.WaitGroup
	for i := range sessions {
		s := r.session(i)
		group.Go(func() {
			for n := 0; ctx.Err() == nil; n++ {
				key := fmt.Sprintf("/k/%d/%d", i, n)
				if err := s.Create(ctx, []byte(key), []byte(key)); err != nil {
					continue
				}
				mu.Lock()
				if acknowledged = append(acknowledged, key); len(acknowledged) == enough {
					close(filled)
				}
				mu.Unlock()
			}
		})
	}
	<-filled
	end()
	giveUp()
	group.Wait()
	return acknowledged
}

func expectKeys(t *testing.T, r *rig, keys []string) {
	t.Helper()
	s := r.session(0)
	for _, key := range keys {
		if got, err := s.Get(t.Context(), []byte(key)); string(got) != key || err != nil {
			t.Fatalf("one of %d acknowledged keys is wrong: %s = %q, %v", len(keys), key, got, err)
		}
	}
}

// registerInput is an operation on one key in a recorded history.
type registerInput struct {
	key   string
	op    sample.Op
	value string
}

// registerOutput is an operation's result. The field `unknown` marks a write whose
// response was lost. Such a write may or may not have taken effect.
type registerOutput struct {
	value   string
	status  string // "ok", "exists", "not-found"
	unknown bool
}

// register models a key that is absent ("") or has a value. A write with an unknown result
// may take effect at any time after its call, or never. So its return time is infinite,
// and the model accepts both outcomes.
var register = porcupine.NondeterministicModel{
	Partition: func(history []porcupine.Operation) [][]porcupine.Operation {
		byKey := map[string][]porcupine.Operation{}
		for _, op := range history {
			key := op.Input.(registerInput).key
			byKey[key] = append(byKey[key], op)
		}
		var parts [][]porcupine.Operation
		for _, part := range byKey {
			parts = append(parts, part)
		}
		return parts
	},
	Init: func() []any { return []any{""} },
	Step: func(state, input, output any) []any {
		value, in, out := state.(string), input.(registerInput), output.(registerOutput)
		next, status := value, "ok"
		switch {
		case in.op == sample.OpGet && value == "", in.op == sample.OpSet && value == "", in.op == sample.OpDelete && value == "":
			status = "not-found"
		case in.op == sample.OpCreate && value != "":
			status = "exists"
		case in.op == sample.OpDelete:
			next = ""
		case in.op != sample.OpGet:
			next = in.value
		}
		if out.unknown {
			return []any{value, next}
		}
		if out.status != status || in.op == sample.OpGet && out.value != value {
			return nil
		}
		return []any{next}
	},
	Equal: func(a, b any) bool { return a == b },
}

// recorder collects a history.
type recorder struct {
	mu      sync.Mutex
	began   time.Time
	history []porcupine.Operation
	clients int
}

func (r *recorder) add(client int, call int64, in registerInput, out registerOutput) {
	end := time.Since(r.began).Nanoseconds()
	if out.unknown {
		end = math.MaxInt64
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	r.history = append(r.history, porcupine.Operation{ClientId: client, Input: in, Call: call, Output: out, Return: end})
}

// known returns the number of operations with a known result.
func (r *recorder) known() (n int) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, op := range r.history {
		if !op.Output.(registerOutput).unknown {
			n++
		}
	}
	return n
}

// client returns a new client ID, which has no operation in flight.
func (r *recorder) client() int {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.clients++
	return r.clients
}

func TestHistoryUnderFailuresIsLinearizable(t *testing.T) {
	testenv.Slow(t)
	for _, placement := range []string{embedded, processes} {
		t.Run(placement, func(t *testing.T) {
			t.Parallel()
			r := deploy(t, 3, "placement", placement, "heartbeat", "1s", "election", "1s") // extra elections do no harm
			r.setup.Timeout = time.Second
			r.reopen(t.Context())
			h := &recorder{began: time.Now()}
			var over atomic.Bool
			var group sync.WaitGroup
			for i := range 6 {
				s := r.session(i)
				group.Go(func() { h.load(t, s, rand.New(rand.NewPCG(7, uint64(i))), &over) })
			}
			disturb(t, r)
			until(t, "500 operations were answered", func() bool { return h.known() >= 500 })
			over.Store(true)
			group.Wait()

			known := h.known()
			t.Logf("%d operations, %d without an answer", len(h.history), len(h.history)-known)
			model := register.ToModel()
			if result := porcupine.CheckOperationsTimeout(model, h.history, time.Minute); result != porcupine.Ok {
				t.Errorf("the history is not linearizable: %v", result)
			}
		})
	}
}

// load executes random operations on a few keys and records them.
func (r *recorder) load(t *testing.T, s *session, random *rand.Rand, over *atomic.Bool) {
	client := r.client()
	for n := 0; !over.Load(); n++ {
		in := registerInput{
			key:   fmt.Sprintf("/r/%d", random.IntN(8)),
			op:    []sample.Op{sample.OpCreate, sample.OpSet, sample.OpPut, sample.OpDelete, sample.OpGet, sample.OpGet, sample.OpGet}[random.IntN(7)],
			value: fmt.Sprintf("%d-%d", client, n),
		}
		call := time.Since(r.began).Nanoseconds()
		out, err := r.do(t.Context(), s, in)
		switch {
		case errors.Is(err, driver.ErrExists):
			out.status = "exists"
		case errors.Is(err, driver.ErrNotFound):
			out.status = "not-found"
		case err != nil && in.op == sample.OpGet:
			continue // a failed read does not constrain the history
		case err != nil:
			out.unknown = true
		default:
			out.status = "ok"
		}
		r.add(client, call, in, out)
		if out.unknown {
			client = r.client() // in the history, the old client's operation is still in flight
		}
		time.Sleep(time.Millisecond)
	}
}

func (r *recorder) do(ctx context.Context, s *session, in registerInput) (out registerOutput, err error) {
	key, value := []byte(in.key), []byte(in.value)
	switch in.op {
	case sample.OpCreate:
		err = s.Create(ctx, key, value)
	case sample.OpSet:
		err = s.Set(ctx, key, value)
	case sample.OpPut:
		err = s.Put(ctx, key, value)
	case sample.OpDelete:
		err = s.Delete(ctx, key)
	default:
		var got []byte
		got, err = s.Get(ctx, key)
		out.value = string(got)
	}
	return out, err
}

// disturb kills and restarts each node twice, so that it also kills leaders.
func disturb(t *testing.T, r *rig) {
	t.Helper()
	probe := r.session(0)
	for _, name := range append(r.Names(), r.Names()...) {
		time.Sleep(300 * time.Millisecond)
		if err := r.KillNode(t.Context(), name); err != nil {
			t.Fatal(err)
		}
		time.Sleep(400 * time.Millisecond)
		if err := r.StartNode(t.Context(), name); err != nil {
			t.Fatal(err)
		}
		until(t, "a node leads", func() bool { return probe.Sync(t.Context()) == nil })
	}
	time.Sleep(300 * time.Millisecond)
}
