package engine

import (
	"context"
	"fmt"
	"slices"
	"sync/atomic"
	"time"

	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/loadgen/protocol"
	"github.com/benchctl/benchctl/internal/loadgen/verify/journal"
	"github.com/benchctl/benchctl/internal/model/load"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/warning"
	"github.com/benchctl/benchctl/internal/moreslices"
)

// The properties that are checked after a phase.
const (
	propertyReadBack     = "read-back"    // acknowledged writes are present
	propertySequence     = "sequence"     // sequence numbers are unique and increasing
	propertyLinearizable = "linearizable" // some sequential order of the operations explains all results
	propertyFreshReads   = "fresh-reads"  // no linearizable read was stale; reported only if violated
)

// verifier checks between phases that the store has applied the writes that it
// acknowledged.
type verifier struct {
	*engine
	others          []*memory // verification state of the other load generators' threads
	expiredRemotely bool      // a session of another load generator has expired

	// The last successful read-back covered the stages before index `passedUntil`. The
	// field `passedKeys` is the number of keys in those stages.
	passedUntil int
	passedKeys  int64

	replaced atomic.Bool  // a read-back had to replace a session
	work     atomic.Int64 // grows while a read-back advances
}

// readsBack reports whether the store is read back after a phase.
func readsBack(phase load.Phase) bool { return !phase.Warmup || phase.Fill }

// verified checks the store after a phase.
func (v *verifier) verified(ctx context.Context, index int, phase load.Phase) error {
	if v.own.First > 0 {
		return nil // the load generator of thread 0 verifies for all generators
	}
	if err := v.gather(ctx, index); err != nil {
		return err
	}
	if v.received != nil && ctx.Err() == nil {
		if err := v.outbox.Put(protocol.Verdict(index, v.received.verdict())); err != nil {
			return err
		}
	}
	if n := v.unfilled(); phase.Fill && n > 0 {
		v.warn(warning.FillIncomplete.New(warning.Phase(phase.Name), warning.Int("missing", n), warning.Int("keys", v.sharedKeys())))
	}
	if v.Verify == load.VerifyNone || ctx.Err() != nil || len(v.hung) > 0 || !readsBack(phase) {
		return nil
	}
	if phase.Bulk && v.followed(index) {
		v.passedUntil = index + 1 // the last read-back covers these keys
		return nil
	}
	// A duplicate sequence number also causes a lost value, so report the cause first.
	if !phase.Fill && slices.ContainsFunc(phase.Mix, func(s load.Share) bool { return s.Op.Numbered() }) {
		if err := v.outbox.Put(protocol.Verdict(index, v.sequence())); err != nil {
			return err
		}
	}
	stop := v.heartbeat(index)
	verdict := v.readBack(ctx, index)
	stop()
	if ctx.Err() != nil && verdict.Result != record.Violated {
		return nil // an interrupted read-back has verified nothing
	}
	if verdict.Checked > 0 || verdict.Result != record.Held {
		if err := v.outbox.Put(protocol.Verdict(index, verdict)); err != nil {
			return err
		}
	}
	return v.checkHistory(ctx, index, phase)
}

// checkHistory runs the checks that need only the recorded operations.
func (v *verifier) checkHistory(ctx context.Context, index int, phase load.Phase) error {
	if v.Verify == load.VerifyLinearizable && !phase.Warmup {
		verdict := v.linearizable(ctx)
		if ctx.Err() != nil {
			return nil
		}
		if err := v.outbox.Put(protocol.Verdict(index, verdict)); err != nil {
			return err
		}
	}
	if !measuresFreshness(phase) {
		return nil
	}
	return v.checkFreshness(index)
}

// heartbeat sends Progress for as long as the read-back advances, because benchctl treats
// a silent plugin as hung. If the driver really hangs, the heartbeat stops.
func (v *verifier) heartbeat(phase int) (stop func()) {
	seen := v.work.Load()
	return reportPeriodically(func() {
		if now := v.work.Load(); now != seen && v.outbox.idle() {
			seen = now
			_ = v.outbox.Put(protocol.Progress(phase, time.Since(v.zero), 0, 0)) // sending the verdict reports the same error
		}
	})
}

// unfilled counts the shared keys that are not known to have been created.
func (v *verifier) unfilled() (n int64) {
	for _, m := range v.memories() {
		n += m.unfilled
	}
	return n
}

// sharedKeys counts the shared keys of all groups.
func (v *verifier) sharedKeys() (n int) {
	groups := v.Load.Members(v.Threads)
	for i, m := range groups {
		if !slices.ContainsFunc(groups[:i], func(other load.Members) bool { return other.Shares(m.Group) }) {
			n += m.Keys.Count
		}
	}
	return n
}

// journals returns the journals of all threads of the run, by thread number.
func (v *verifier) journals() []*journal.Journal {
	return moreslices.Map(v.memories(), func(m *memory) *journal.Journal { return m.journal })
}

// whyIncomplete returns why the journals do not describe every key.
func (v *verifier) whyIncomplete() string {
	for _, j := range v.journals() {
		if j.Sequence.Malformed != "" {
			return fmt.Sprintf("the sequential key %.200q is not its prefix followed by a number of fixed width", j.Sequence.Malformed)
		}
	}
	return "the verification state reached its memory limit"
}

const keysHaveExpired = "sessions expired, which deleted their ephemeral keys"

// keysExpired reports whether the store may have deleted ephemeral keys because a session
// expired.
func (v *verifier) keysExpired() bool {
	return (v.incidents.expired() || v.expiredRemotely) && slices.ContainsFunc(v.Load.Ops(), sample.Op.Ephemeral)
}

// leasesDue reports whether the store may have deleted leased keys by now. It uses the real
// time, because leases also age while a paired run waits for its turn.
func (v *verifier) leasesDue() bool {
	ttl := v.shortestTTL
	return ttl > 0 && time.Since(v.opened) >= ttl
}
