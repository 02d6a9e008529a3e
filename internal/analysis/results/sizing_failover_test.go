package results_test

import (
	"bytes"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/benchctl/benchctl/internal/analysis/judging/sizing"
	"github.com/benchctl/benchctl/internal/analysis/judging/targetcheck"
	"github.com/benchctl/benchctl/internal/analysis/wording/condition"
	"github.com/benchctl/benchctl/internal/analysis/wording/finding"
	"github.com/benchctl/benchctl/internal/testing/resultstest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
	"github.com/benchctl/benchctl/internal/view/compose"
	"github.com/benchctl/benchctl/internal/view/plot"
)

// Both stores accept writes after a second. For the one without a failover, that cannot be its own doing.
func TestSizingOfAStoreWithoutFailover(t *testing.T) {
	stores := []resultstest.ModelledStore{{Name: "alpha", Outage: time.Second}, {Name: "beta", Outage: time.Second, Declared: true}}
	c := sizedComparison(t, stores, "p99<50ms")
	s := c.Verdict.Sizing
	for i, candidate := range s.Candidates {
		declared := stores[i].Declared
		recovered := slices.ContainsFunc(candidate.Outages, func(o targetcheck.Outage) bool { return !o.AtLeast })
		if (*candidate.Survives == 0) != declared || recovered == declared || (candidate.FormatOutages() == finding.NoFailoverCell) != declared {
			t.Errorf("%s has %d spare nodes and the outages %+v", candidate.Store, *candidate.Survives, candidate.Outages)
		}
		if candidate.Result != sizing.StepPass || strings.Contains(s.Recommendation, candidate.Store) == declared {
			t.Errorf("%s has the result %s, and the recommendation is %q", candidate.Store, candidate.Result, s.Recommendation)
		}
	}
	w := c.Workloads[0]
	facts := condition.Of(w).Only(condition.Failover)
	if len(facts) != 1 || facts[0].Store != "beta" {
		t.Fatalf("the facts are %v", facts)
	}
	var answer bytes.Buffer
	testenv.Must(t, compose.Printer{More: "--notes"}.PrintWithTargets(&answer, c))
	texts := []string{answer.String()}
	for _, f := range drawSlidesOf(t, w, plot.OfSizing()) {
		texts = append(texts, f.Subtitle)
	}
	for _, text := range texts {
		if strings.Count(text, facts[0].String()) != 1 {
			t.Errorf("%q does not state %q once", text, facts[0])
		}
	}
}
