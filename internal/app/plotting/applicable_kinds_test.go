package plotting_test

import (
	"slices"
	"testing"

	"github.com/benchctl/benchctl/internal/app/plotting"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

func TestOfferDoesNotDependOnTheNumberOfRepeats(t *testing.T) {
	offered := func(repeats int, threads ...int) []string {
		from := grow(t, []command{{workload: "kv", stores: "ab", threads: threads, repeats: repeats, speed: 1}})
		runs := plotting.Runs{From: from, Expression: &selection.Expression{}}
		offer, err := runs.Offer(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		return offer.Kinds
	}
	for _, threads := range [][]int{{8}, {1, 8, 32}} {
		few, many := offered(4, threads...), offered(12, threads...)
		if !slices.Equal(few, many) || !slices.Contains(many, "verdict") || slices.Contains(many, "sweep") != (len(threads) > 1) {
			t.Errorf("threads %v: few repeats offer %v, and many %v", threads, few, many)
		}
	}
}
