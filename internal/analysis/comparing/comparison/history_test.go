package comparison_test

import (
	"testing"

	"github.com/benchctl/benchctl/internal/analysis/comparing/difference"
	"github.com/benchctl/benchctl/internal/analysis/tracking/history"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/testing/comparisontest"
)

func TestTheTimeOfGroupsChangesTheConditionsOnlyWhereItMatters(t *testing.T) {
	const nights, upgrade = 24, 14
	for _, c := range []struct {
		name       string
		ownFrom    int     // the first night with rates over a group's own time
		late       float64 // the seconds of the late group from the upgrade on
		factor     float64 // of the writers' throughput from the upgrade on
		conditions bool
	}{
		{"a late group", upgrade, 5, 5, true},
		{"groups that end together", upgrade, 1.001, 0.5, false},
		{"a group that becomes late under one rule", 0, 5, 0.5, false},
	} {
		t.Run(c.name, func(t *testing.T) {
			job := comparisontest.Nightly{Nights: nights, Repeats: 3, Ops: []string{"set", "get"}, Plant: func(night int, r *comparisontest.Record) {
				r.Group = record.Group{Name: r.Op + "ters", Threads: 1, OwnTime: night >= c.ownFrom}
				if night >= upgrade && r.Op == "set" {
					r.Throughput *= c.factor
				}
			}}
			m := comparisontest.Measured(t, job.Records())
			for i, s := range m.Summaries {
				if s.Op == "get" && s.RunID > int64(upgrade*job.Repeats) {
					m.Summaries[i].Seconds = c.late
				}
			}
			h := comparisontest.HistoryOf(t, m, difference.Criteria{})
			if len(h.Series) != 1 || len(h.Changes) != 1 {
				t.Fatalf("%d series and %d changes", len(h.Series), len(h.Changes))
			}
			events := h.Series[0].Events
			if breaks := len(events) == 1 && events[0].Key == history.GroupTimeKey && events[0].Breaks(); breaks != c.conditions {
				t.Errorf("events: %+v", events)
			}
			if change := h.Changes[0]; change.Conditions != c.conditions || change.Regression == c.conditions {
				t.Error(comparisontest.DescribeChange(change))
			}
		})
	}
}
