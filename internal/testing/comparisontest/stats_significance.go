package comparisontest

import (
	"testing"

	"github.com/benchctl/benchctl/internal/analysis/comparison"
	"github.com/benchctl/benchctl/internal/analysis/difference"
)

func Thresholds(t *testing.T, texts ...string) (all []comparison.Threshold) {
	t.Helper()
	for _, text := range texts {
		threshold, err := difference.ParseThreshold(text)
		if err != nil {
			t.Fatal(err)
		}
		all = append(all, threshold)
	}
	return all
}
