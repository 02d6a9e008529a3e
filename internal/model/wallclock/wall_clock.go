// Package wallclock converts the times within a run to wall-clock times. The clock of a paired run
// stops between its turns, so that needs a record of when each turn began.
package wallclock

import (
	"context"
	"encoding/json"
	"fmt"
	"sort"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/model/record"
)

// Event is the kind of event whose detail lists the turns of a paired run as JSON.
const Event = "turns"

// Turn is the beginning of a turn.
type Turn struct {
	At     time.Duration `json:"at_ns"`     // on the run's clock
	Paused time.Duration `json:"paused_ns"` // the sum of all pauses before the turn
}

// Clock converts the times of one run.
type Clock struct {
	zero  time.Time
	turns []Turn // empty unless the run is paired
}

// Source reads the events of a run.
type Source interface {
	Events(ctx context.Context, run int64) ([]record.Event, error)
}

// OwnClock returns a clock that omits a run's pauses.
func OwnClock(run *record.Run) *Clock { return &Clock{zero: run.Zero} }

// ReadClock returns a run's clock, or nil if the run is paired and its turns were not recorded.
func ReadClock(ctx context.Context, from Source, run *record.Run) (*Clock, error) {
	var setup driver.Setup
	err := json.Unmarshal(run.Setup, &setup)
	if err != nil {
		return nil, fmt.Errorf("read the setup of run %d: %w", run.ID, err)
	}
	clock := OwnClock(run)
	if !setup.Paired {
		return clock, nil
	}
	events, err := from.Events(ctx, run.ID)
	if err != nil {
		return nil, err
	}
	for _, e := range events {
		if e.Kind != Event {
			continue
		}
		err := json.Unmarshal([]byte(e.Detail), &clock.turns)
		if err == nil && len(clock.turns) > 0 {
			return clock, nil
		}
	}
	return nil, nil
}

// Period returns when a period of the run began and ended. It includes the pauses within the
// period, but not those at its edges.
func (c *Clock) Period(from, to time.Duration) (begin, end time.Time) {
	return c.zero.Add(from + c.pausedAt(from)), c.zero.Add(to + c.pausedAt(max(from, to-1)))
}

// Second returns when a second of the run began and ended. In a paired run it is cut to the
// phase, because the rest of that second may be minutes away.
func (c *Clock) Second(second int64, phase record.Phase) (begin, end time.Time) {
	from := time.Duration(second) * time.Second
	to := from + time.Second
	if len(c.turns) > 0 {
		from = max(from, phase.Started)
		if phase.Ended > from {
			to = min(to, phase.Ended)
		}
	}
	begin, end = c.Period(from, to)
	// Exports have milliseconds, and two seconds must not share a timestamp.
	return begin, begin.Add(max(end.Sub(begin), time.Millisecond))
}

func (c *Clock) pausedAt(at time.Duration) time.Duration {
	next := sort.Search(len(c.turns), func(i int) bool { return c.turns[i].At > at })
	if next == 0 {
		return 0
	}
	return c.turns[next-1].Paused
}
