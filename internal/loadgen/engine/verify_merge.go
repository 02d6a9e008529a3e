package engine

import (
	"bytes"
	"context"
	"encoding/gob"
	"fmt"
	"time"

	"github.com/benchctl/benchctl/internal/loadgen/verify/freshness"
	"github.com/benchctl/benchctl/internal/loadgen/verify/journal"
	"github.com/benchctl/benchctl/internal/loadgen/verify/ophistory"
	"github.com/benchctl/benchctl/internal/model/load"
)

// verifyState is a load generator's verification state, as sent to the generator that
// runs thread 0. That generator verifies the writes of the whole run, because any
// generator may have written a given key.
type verifyState struct {
	Expired  bool // a session has expired
	Memories []recalled
	Heard    *received // the watchers' results; nil if the phase had no watchers
}

type recalled struct {
	Thread    int
	Journal   *journal.Journal
	History   *ophistory.Recorder
	Unfilled  int64
	Freshness *freshness.Recorder
}

// encodeVerifyState encodes the verification state for the load generator that runs thread 0. It
// returns nil if this is that generator, or if the run verifies nothing.
func (e *engine) encodeVerifyState() ([]byte, error) {
	if e.Verify == load.VerifyNone && e.received == nil || e.own.First == 0 {
		return nil, nil
	}
	s := verifyState{Expired: e.incidents.expired(), Heard: e.received}
	for _, w := range e.workers {
		s.Memories = append(s.Memories, recalled{w.thread, w.journal, w.history, w.unfilled, w.freshness})
	}
	var data bytes.Buffer
	if err := gob.NewEncoder(&data).Encode(s); err != nil {
		return nil, fmt.Errorf("encode the verification state: %w", err)
	}
	return data.Bytes(), nil
}

// gather waits for the other load generators' verification state after a stage. It widens
// the time interval of each of their operations by the uncertainty of the clock offset, so
// that verification never assumes an order that is not certain.
func (v *verifier) gather(ctx context.Context, stage int) error {
	if v.Lead == nil {
		return nil
	}
	memories, err := v.Lead.memories(ctx, stage+1)
	if err != nil {
		return nil //nolint:nilerr // the run was stopped, and nothing more is checked
	}
	v.others, v.expiredRemotely = nil, false
	for _, m := range memories {
		var s verifyState
		if err := gob.NewDecoder(bytes.NewReader(m.Data)).Decode(&s); err != nil {
			return fmt.Errorf("decode another load generator's verification state: %w", err)
		}
		v.expiredRemotely = v.expiredRemotely || s.Expired
		if v.received != nil && s.Heard != nil {
			v.received.add(*s.Heard)
		}
		for _, r := range s.Memories {
			if r.Journal == nil && v.Verify != load.VerifyNone {
				return fmt.Errorf("the load generator of thread %d sent no journal: all load generators need the same build of the plugin", r.Thread)
			}
			v.others = append(v.others, r.memory(m.Unsure))
		}
	}
	return nil
}

func (r recalled) memory(unsure time.Duration) *memory {
	if r.Journal != nil {
		r.Journal.Timings.Widen(unsure)
	}
	if r.History != nil {
		r.History.Widen(unsure)
	}
	if r.Freshness != nil {
		r.Freshness.Widen(unsure)
	}
	return &memory{thread: r.Thread, journal: r.Journal, history: r.History, unfilled: r.Unfilled, freshness: r.Freshness}
}

// memories returns the verification state of all threads of the run, by thread number.
func (v *verifier) memories() []*memory {
	var all []*memory
	for _, w := range v.workers {
		all = append(all, &w.memory)
	}
	return append(all, v.others...)
}
