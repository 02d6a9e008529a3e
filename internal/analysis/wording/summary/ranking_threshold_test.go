package summary_test

import (
	"testing"

	"github.com/benchctl/benchctl/internal/analysis/comparing/difference"
	"github.com/benchctl/benchctl/internal/analysis/judging/gate"
	"github.com/benchctl/benchctl/internal/analysis/judging/verdict"
	"github.com/benchctl/benchctl/internal/analysis/wording/finding"
	"github.com/benchctl/benchctl/internal/analysis/wording/summary"
	"github.com/benchctl/benchctl/internal/model/warning"
	"github.com/benchctl/benchctl/internal/testing/comparisontest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
)

func TestAThresholdJudgesALockTimerButGivesNoLead(t *testing.T) {
	for rate, want := range map[float64]finding.Flaw{100: finding.AtTimer, 50: ""} {
		var runs comparisontest.ScoredRuns
		for store, throughput := range map[string]float64{"etcd": rate, "zookeeper": 400} {
			runs.Add("w", store, throughput, func(r *comparisontest.Record) {
				r.Op = "lock"
				r.Notes = []string{warning.NativeNote("lock")}
			})
		}
		c := comparisontest.Compare(t, runs)
		criteria := difference.Criteria{Thresholds: comparisontest.Thresholds(t, "throughput<-10%")}
		all, err := criteria.Split(c.Comparison, []string{"store"}, "zookeeper")
		testenv.Must(t, err)
		judgement := verdict.Judgement{Comparison: c.Comparison, Differences: all, Gate: gate.Of(criteria, all)}
		s := summary.OfDifferences(all[0])
		if got := s.Ranking[0].Entries[1].Ratio.Flaw; got != want || s.Findings.AtTimer() != (want != "") {
			t.Errorf("at %v/s, the flaw is %q, want %q: %s", rate, got, want, s.Findings.Headline())
		}
		if got := judgement.Verdict().Status; got != verdict.Regression {
			t.Errorf("at %v/s, the gate's status is %s", rate, got)
		}
	}
}
