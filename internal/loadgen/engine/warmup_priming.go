package engine

import (
	"context"
	"slices"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/model/load"
)

const (
	primingWarmUp   = 5 * time.Second // the shortest fixed warm-up that includes priming requests
	primingThreads  = 16              // threads that send priming requests; enough to reach every node of a typical cluster
	primingInterval = 32              // a thread's operations between two priming requests
	primingRequests = 128             // per thread

	primingCleanupPause = 250 * time.Millisecond
)

// priming adds a few unmeasured requests to the start of a warm-up. They are the kinds of
// request that verification sends between phases, plus a write that fails. None of them
// changes any data.
//
// A JIT compiler omits the branches that a server has never taken. Without priming, the
// first read-back would make the server discard its compiled request path and compile it
// again during the next measured phase.
type priming struct {
	left     int   // requests still to send
	due      int64 // the thread's operation count at the next request
	verified bool
	writes   bool
	absent   []byte // a key that no operation uses
	prefix   []byte // reused for listing
}

// newPriming returns the priming state of a thread in a phase. The result may have no
// requests to send.
func (e *engine) newPriming(phase load.Phase, thread int) priming {
	long := phase.Auto != nil || phase.For >= primingWarmUp
	if !phase.Warmup || !long || phase.Fill || phase.Faulty || thread >= primingThreads {
		return priming{}
	}
	return priming{
		left:     primingRequests,
		verified: e.Verify != load.VerifyNone || e.atFullSpeed,
		writes:   slices.ContainsFunc(e.Load.Ops(), sample.Op.Writes),
		absent:   []byte(e.KeyPrefix + "/absent"),
	}
}

// prime sends the next priming request if one is due. It is called between operations.
func (w *worker) prime(ctx context.Context) {
	if w.priming.left > 0 && w.executed >= w.priming.due {
		w.sendPriming(ctx)
	}
}

// sendPriming sends one priming request. It ignores the response, because the warm-up's
// own operations already reveal a failing store.
func (w *worker) sendPriming(ctx context.Context) {
	p := &w.priming
	p.left--
	p.due = w.executed + primingInterval
	key := w.operations.Key()
	if len(key) == 0 || key[len(key)-1] == '/' {
		key = p.absent
	}
	switch turn := p.left % 4; {
	case turn == 0 && p.writes:
		_ = w.session.Delete(ctx, p.absent)
	case turn == 1 && p.verified:
		p.prefix = append(append(p.prefix[:0], key...), '/') // an empty directory is cheap to list
		_, _ = w.session.List(ctx, p.prefix)
	case turn == 2 && p.verified:
		if s, ok := w.session.(driver.Syncer); ok {
			_ = s.Sync(ctx)
		}
	case turn == 3 && p.verified:
		_, _ = w.session.Get(ctx, key)
	}
}

// primeCleanups lets the servers meet what happens around a phase while they still compile: a session opens, adds keys
// to a new directory and closes, and its keys are removed. It repeats that until `done` is closed, and ignores the responses.
func (e *engine) primeCleanups(ctx context.Context, done <-chan struct{}) {
	prefix := e.KeyPrefix + "/cleanup/"
	value := []byte("priming")
	for number := 0; ; number++ {
		session, err := e.store.Session(ctx, number)
		if err != nil {
			return
		}
		_ = session.Create(ctx, []byte(prefix+"plain"), value)
		if slices.Contains(e.offeredBy(session), driver.CapabilityCreateEphemeral) {
			_ = session.(driver.EphemeralCreator).CreateEphemeral(ctx, []byte(prefix+"ephemeral"), value)
		}
		_ = session.Close()
		if cleaner, ok := e.store.(driver.Cleaner); ok {
			_ = cleaner.Clean(ctx, []byte(prefix))
		}
		select {
		case <-done:
			return
		case <-time.After(primingCleanupPause):
		}
	}
}
