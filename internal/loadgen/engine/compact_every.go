package engine

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/model/load"
	"github.com/benchctl/benchctl/internal/model/warning"
)

// historyCompacted is the kind of the incident that marks a scheduled compaction.
const historyCompacted driver.IncidentKind = "history-compacted"

// openCompactor opens the session that compacts on a schedule. Only the first load generator
// has one.
func (e *engine) openCompactor(ctx context.Context, store driver.Store) error {
	if !e.Load.Compacts() || e.own.First != 0 {
		return nil
	}
	session, err := store.Session(ctx, e.Threads+e.Load.Watchers())
	if err != nil {
		return fmt.Errorf("open the session for compaction: %w", err)
	}
	e.compactor = session
	if !slices.Contains(driver.CapabilitiesOf(session), driver.CapabilityCompactHistory) {
		return errors.New("the driver's sessions do not support `compact-every`")
	}
	// The first call only notes the revision, so that the first tick can already compact.
	if _, err := e.compact(ctx); err != nil {
		return fmt.Errorf("prepare `compact-every`: %w", err)
	}
	return nil
}

func (e *engine) compact(ctx context.Context) (bool, error) {
	return e.compactor.(driver.HistoryCompactor).CompactHistory(ctx, []byte(e.KeyPrefix+"/"))
}

// compactDuring compacts at the phase's interval until the returned function is called. That
// function waits for a compaction that is in progress.
func (e *engine) compactDuring(ctx context.Context, phase load.Phase) (stop func()) {
	if e.compactor == nil || phase.CompactEvery == 0 {
		return func() {}
	}
	done, ended := make(chan struct{}), make(chan struct{})
	var failures, skipped int
	var first error
	go func() {
		defer close(ended)
		tick := time.NewTicker(phase.CompactEvery)
		defer tick.Stop()
		for {
			select {
			case <-done:
				return
			case <-tick.C:
			}
			switch compacted, err := e.compact(ctx); {
			case ctx.Err() != nil:
				return
			case err != nil:
				failures++
				if first == nil {
					first = err
				}
			case compacted:
				e.incidents.tell(driver.Incident{Kind: historyCompacted})
			default:
				skipped++
			}
		}
	}()
	return func() {
		close(done)
		select {
		case <-ended:
		case <-ctx.Done():
			return
		}
		if failures > 0 {
			e.warn(warning.CompactionFailed.New(warning.Phase(phase.Name), warning.Count("times", failures, "time"), warning.Detail(first.Error())))
		}
		if skipped > 0 && !phase.Warmup {
			e.warn(warning.CompactionSkipped.New(warning.Phase(phase.Name), warning.Count("times", skipped, "time")))
		}
	}
}
