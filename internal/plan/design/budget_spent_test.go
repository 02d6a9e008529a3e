package design

import (
	"testing"
	"time"

	"github.com/benchctl/benchctl/internal/model/record"
)

func TestRepeatTime(t *testing.T) {
	run := func(repeat int, from, to int64) *record.Run {
		return &record.Run{Repeat: repeat, State: record.Complete, StartedAt: time.Unix(from, 0), EndedAt: time.Unix(to, 0)}
	}
	for name, c := range map[string]struct {
		runs    []*record.Run
		size    int
		seconds float64
	}{
		"no runs":               {nil, 2, 0},
		"only interrupted":      {[]*record.Run{{State: record.Interrupted}}, 2, 0},
		"one paired round":      {[]*record.Run{run(0, 0, 50), run(0, 1, 50)}, 2, 60},
		"a larger next repeat":  {[]*record.Run{run(0, 0, 50), run(0, 1, 50)}, 4, 120},
		"the slowest repeat":    {[]*record.Run{run(0, 0, 20), run(1, 22, 60), run(2, 62, 80)}, 1, 40},
		"a warm-up of clusters": {[]*record.Run{run(0, 0, 27), run(1, 82, 109)}, 1, 82},
		"a resume":              {[]*record.Run{run(0, 0, 20), run(1, 9000, 9020)}, 1, 30},
	} {
		if got := RepeatTime(c.runs, c.size).Seconds(); got != c.seconds {
			t.Errorf("%s: %v s, want %v", name, got, c.seconds)
		}
	}
}
