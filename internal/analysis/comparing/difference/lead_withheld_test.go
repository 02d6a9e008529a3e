package difference_test

import (
	"testing"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/comparing/difference"
	"github.com/benchctl/benchctl/internal/analysis/wording/finding"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/warning"
	"github.com/benchctl/benchctl/internal/workload"
)

func TestASideThatStillImprovesGivesNoLead(t *testing.T) {
	chosen := warning.StillImproving.New(warning.Phase("load"))
	once := warning.StillImproving.New(warning.Phase("load"), warning.String("after", warning.AfterDefaultWarmUp))
	again := warning.StillImproving.New(warning.Phase("load"), warning.String("after", warning.AfterLongerWarmUp))
	elsewhere := warning.StillImproving.New(warning.Phase("other"), warning.String("after", warning.AfterLongerWarmUp))
	rising := warning.ThroughputRising.New(warning.Phase("load"))
	for name, c := range map[string]struct {
		warnings []record.Warning // of some of four runs
		want     finding.Flaw
	}{
		"steady":                  {nil, ""},
		"one run":                 {[]record.Warning{once}, ""},
		"half of the runs":        {[]record.Warning{once, once}, finding.StillImproving},
		"after a longer warm-up":  {[]record.Warning{again}, finding.StillImproving},
		"in another phase":        {[]record.Warning{elsewhere}, ""},
		"a chosen warm-up":        {[]record.Warning{chosen, chosen, chosen, chosen}, ""},
		"as earlier releases say": {[]record.Warning{rising, rising, rising, rising}, ""},
	} {
		var rows []*comparison.Row
		for i := range 4 {
			run := &comparison.ComparedRun{Run: &record.Run{}}
			if i < len(c.warnings) {
				run.WarningDetails = c.warnings[i : i+1]
			}
			rows = append(rows, &comparison.Row{ComparedRun: run, Summary: &record.Summary{Phase: "load", Ops: 1}})
		}
		m := comparison.MetricOf(workload.FigureP99)
		side := difference.StandingOf(m, rows)
		for _, effect := range []float64{-0.5, 0.5} {
			if difference.DecidingFlaw(m, difference.Standing{}, side, effect) != c.want || difference.DecidingFlaw(m, side, difference.Standing{}, effect) != c.want {
				t.Errorf("%s, with an effect of %v: the flaw is %q, want %q", name, effect, side.Flaw, c.want)
			}
		}
	}
}
