package design

import (
	"testing"
	"time"

	"github.com/benchctl/benchctl/internal/model/record"
)

func TestTimeForTenRepeats(t *testing.T) {
	single := []RunTerms{{}, {Repeat: 1}, {Repeat: 2}}
	paired := []RunTerms{{}, {}}
	swept := []RunTerms{{}, {Repeat: 1}, {Repeat: 1, Once: true}, {Repeat: 1, Once: true}}
	for name, c := range map[string]struct {
		planned []RunTerms
		ended   [][3]int64 // the position, and the seconds of the start and the end
		seconds float64
	}{
		"no runs":               {paired, nil, 0},
		"one paired round":      {paired, [][3]int64{{0, 0, 50}, {1, 1, 50}}, 600},
		"half a repeat":         {paired, [][3]int64{{0, 0, 50}}, 1200},
		"the slowest repeat":    {single, [][3]int64{{0, 0, 20}, {1, 22, 60}, {2, 62, 80}}, 400},
		"a warm-up of clusters": {single, [][3]int64{{0, 0, 27}, {1, 82, 109}}, 820},
		"a resume":              {single, [][3]int64{{0, 0, 20}, {1, 9000, 9020}}, 300},
		"a second attempt":      {single, [][3]int64{{0, 0, 20}, {0, 20, 45}, {1, 45, 65}}, 250},
		"single runs":           {swept, [][3]int64{{0, 0, 20}, {1, 20, 40}, {2, 40, 70}, {3, 70, 100}}, 260},
		"paired single runs":    {swept, [][3]int64{{0, 0, 20}, {1, 20, 80}, {2, 21, 80}, {3, 21, 80}}, 240},
		"single runs to come":   {swept, [][3]int64{{0, 0, 20}}, 360},
	} {
		plan := &Plan{Runs: c.planned}
		plan.Budget = time.Minute
		archived := []*record.Run{{State: record.Interrupted}}
		for _, e := range c.ended {
			archived = append(archived, &record.Run{
				Position: int(e[0]), Repeat: c.planned[e[0]].Repeat, State: record.Complete, StartedAt: time.Unix(e[1], 0), EndedAt: time.Unix(e[2], 0),
			})
		}
		if got := plan.Pace(archived).TimeFor(10).Seconds(); got != c.seconds {
			t.Errorf("%s: %v s, want %v", name, got, c.seconds)
		}
	}
}
