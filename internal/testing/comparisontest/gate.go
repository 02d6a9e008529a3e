package comparisontest

import (
	"testing"

	"github.com/benchctl/benchctl/internal/analysis/comparison"
	"github.com/benchctl/benchctl/internal/analysis/difference"
	"github.com/benchctl/benchctl/internal/analysis/gate"
)

func GateOf(t *testing.T, records []Record, threshold string, moreRefs ...string) *gate.Gate {
	t.Helper()
	parsed, err := difference.ParseThreshold(threshold)
	if err != nil {
		t.Fatal(err)
	}
	all, thresholds := DifferencesBy(t, records, "store"), map[string][]comparison.Threshold{}
	for _, d := range all {
		moreRefs = append(moreRefs, d.Ref)
	}
	for _, ref := range moreRefs {
		thresholds[ref] = []comparison.Threshold{parsed}
	}
	return gate.Of(difference.Criteria{ByWorkload: thresholds}, all)
}

func CheckThresholds(all []*difference.Differences, thresholds []comparison.Threshold) ([]difference.Checked, error) {
	g := gate.Of(difference.Criteria{Thresholds: thresholds}, all)
	return g.Checked, g.Err()
}
