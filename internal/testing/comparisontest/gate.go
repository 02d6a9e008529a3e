package comparisontest

import (
	"testing"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/comparing/difference"
	"github.com/benchctl/benchctl/internal/analysis/judging/gate"
	"github.com/benchctl/benchctl/internal/analysis/judging/verdict"
	"github.com/benchctl/benchctl/internal/analysis/results/concluded"
	"github.com/benchctl/benchctl/internal/testing/testenv"
)

// GateOf compares the stores, and applies a threshold to each workload of the records and to those in `moreRefs`.
func GateOf(t *testing.T, records []Record, threshold string, moreRefs ...string) *gate.Gate {
	t.Helper()
	parsed := Thresholds(t, threshold)
	all, thresholds := DifferencesBy(t, records, "store"), map[string][]comparison.Threshold{}
	for _, d := range all {
		moreRefs = append(moreRefs, d.Ref)
	}
	for _, ref := range moreRefs {
		thresholds[ref] = parsed
	}
	return gate.Of(difference.Criteria{ByWorkload: thresholds}, all)
}

// CheckThresholds applies thresholds to differences, and returns the gate's checks and its error.
func CheckThresholds(all []*difference.Differences, thresholds []comparison.Threshold) ([]difference.Checked, error) {
	g := gate.Of(difference.Criteria{Thresholds: thresholds}, all)
	return g.Checked, g.Err()
}

// VerdictByStore returns the verdict of the threshold throughput<-10% on the stores of a comparison.
func VerdictByStore(t *testing.T, c *concluded.Comparison) *verdict.Verdict {
	t.Helper()
	criteria := difference.Criteria{Thresholds: Thresholds(t, "throughput<-10%")}
	all, err := criteria.Split(c.Comparison, []string{"store"}, "")
	testenv.Must(t, err)
	return verdict.Judgement{Comparison: c.Comparison, Differences: all, Gate: gate.Of(criteria, all)}.Verdict()
}

// Thresholds parses thresholds, which must be valid.
func Thresholds(t *testing.T, texts ...string) (all []comparison.Threshold) {
	t.Helper()
	for _, text := range texts {
		threshold, err := difference.ParseThreshold(text)
		testenv.Must(t, err)
		all = append(all, threshold)
	}
	return all
}
