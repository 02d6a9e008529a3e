package comparisontest

import (
	"testing"

	"github.com/benchctl/benchctl/internal/analysis/comparison"
	"github.com/benchctl/benchctl/internal/analysis/conclusion"
	"github.com/benchctl/benchctl/internal/analysis/difference"
	"github.com/benchctl/benchctl/internal/analysis/gate"
	"github.com/benchctl/benchctl/internal/analysis/verdict"
)

func VerdictByStore(t *testing.T, c *conclusion.Comparison) *verdict.Verdict {
	t.Helper()
	threshold, err := difference.ParseThreshold("throughput<-10%")
	if err != nil {
		t.Fatal(err)
	}
	k := difference.Criteria{Thresholds: []comparison.Threshold{threshold}}
	all, err := k.Split(c.Comparison, []string{"store"}, "")
	if err != nil {
		t.Fatal(err)
	}
	return verdict.Judgement{Comparison: c.Comparison, Differences: all, Gate: gate.Of(k, all)}.Verdict()
}
