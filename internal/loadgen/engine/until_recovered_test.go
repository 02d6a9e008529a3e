package engine

import (
	"testing"
	"time"

	"github.com/benchctl/benchctl/core/sample"
)

func TestAPhaseEndsOnceItsThreadsHaveSettled(t *testing.T) {
	const s, over, timeout = time.Second, 10 * time.Second, 5 * time.Second
	// thread returns a thread whose latest write had a status, and whose next write is due.
	thread := func(start time.Duration, status sample.Status, due time.Duration) *backlog {
		b := &backlog{writes: true}
		b.next(start)
		b.done(sample.OpSet, status, start)
		b.next(due)
		return b
	}
	reader := new(backlog)
	reader.next(11 * s)
	healthy := thread(11*s, sample.OK, 30*s)
	for name, c := range map[string]struct {
		threads  []*backlog
		now, min time.Duration
		want     bool
	}{
		"a later write was acknowledged": {[]*backlog{healthy, thread(2*s, sample.OK, 12*s)}, 11 * s, s, true},
		"before the minimum duration":    {[]*backlog{healthy}, 12 * s, 20 * s, false},
		"only an earlier write":          {[]*backlog{thread(9*s, sample.OK, 12*s)}, 11 * s, s, false},
		"a thread is still stalled":      {[]*backlog{healthy, thread(4*s, sample.Timeout, 12*s)}, 12 * s, s, false},
		"a thread has a backlog":         {[]*backlog{healthy, thread(11*s, sample.OK, 7*s)}, 12 * s, s, false},
		"writes are rejected":            {[]*backlog{thread(11*s, sample.Other, 12*s)}, 12 * s, s, false},
		"for a whole timeout":            {[]*backlog{thread(11*s, sample.Other, 16*s)}, 15 * s, s, true},
		"no node serves writes":          {[]*backlog{thread(11*s, sample.Unavailable, 60*s)}, 60 * s, s, false},
		"nobody writes":                  {[]*backlog{reader}, 11 * s, s, true},
	} {
		if got := settled(c.threads, c.now, over, c.min, timeout); got != c.want {
			t.Errorf("%s: got %v", name, got)
		}
	}
}

func TestStallsAndFailedReadsProlongAFailover(t *testing.T) {
	const s, now = time.Second, 10 * time.Second
	for name, c := range map[string]struct {
		status    sample.Status // of a read at 8 s
		due, want time.Duration
	}{
		"on schedule":   {sample.OK, now, 0},
		"a backlog":     {sample.OK, 9 * s, now},
		"a failed read": {sample.Unavailable, 11 * s, 8 * s},
	} {
		b := new(backlog)
		b.done(sample.OpGet, c.status, 8*s)
		b.next(c.due)
		if got := lastDisruption([]*backlog{b}, now); got != c.want {
			t.Errorf("%s: got %v, want %v", name, got, c.want)
		}
	}
}
