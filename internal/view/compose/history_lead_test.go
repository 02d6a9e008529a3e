package compose

import (
	"testing"

	"github.com/benchctl/benchctl/internal/analysis/tracking/history"
	"github.com/benchctl/benchctl/internal/model/metric"
)

func TestLeadsAroundAChange(t *testing.T) {
	type levels map[string][2]float64
	for name, c := range map[string]struct {
		better        string
		controls      levels
		before, after levelLead
	}{
		"it shrinks":   {metric.Higher, levels{"b": {100, 140}}, levelLead{"a", "3.0×", ""}, levelLead{"a", "1.5×", ""}},
		"it turns":     {metric.Higher, levels{"b": {100, 840}}, levelLead{"a", "3.0×", ""}, levelLead{"b", "4.0×", ""}},
		"a latency":    {metric.Lower, levels{"b": {100, 140}}, levelLead{"b", "3.0×", ""}, levelLead{"b", "1.5×", ""}},
		"three stores": {metric.Higher, levels{"b": {9, 9}, "c": {100, 140}}, levelLead{"a", "3.0×", "c"}, levelLead{"a", "1.5×", "c"}},
		"no values":    {better: metric.Higher, controls: levels{"b": {0, 0}}},
		"no rival":     {better: metric.Higher},
	} {
		shift := func(side string, level [2]float64) *history.Shift {
			l := &history.Line{Series: &history.Series{Side: side}, Metric: history.Scale{Better: c.better}}
			l.Shifts = []*history.Shift{{Line: l, Before: level[0], After: level[1], Change: &history.Change{}}}
			return l.Shifts[0]
		}
		own := shift("a", [2]float64{300, 210})
		row := levelsRow{own.Line, map[string]*history.Shift{"a": own}, map[string]*history.Shift{}}
		for side, level := range c.controls {
			row.controls[side] = shift(side, level)
		}
		before, after := row.leads()
		if before != c.before || after != c.after {
			t.Errorf("%s: got %v and %v, want %v and %v", name, before, after, c.before, c.after)
		}
	}
}
