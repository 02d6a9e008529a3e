package results

import (
	"slices"
	"testing"

	"github.com/benchctl/benchctl/internal/analysis/comparison"
	"github.com/benchctl/benchctl/internal/analysis/conclusion"
)

func TestASourceHasTheShortestNameThatNoOtherHas(t *testing.T) {
	var b reviewBuilder
	for _, l := range []*comparison.Workload{
		{Name: "watch", Version: 1}, {Name: "lock", Version: 1}, {Name: "lock", Version: 2}, {Name: "put", Version: 1}, {Name: "put", Version: 1},
	} {
		b.parts = append(b.parts, &reviewPart{ReviewSource: &conclusion.ReviewSource{Workload: conclusion.OfWorkload(l)}, name: "its experiment"})
	}
	var got []string
	for _, p := range b.parts {
		got = append(got, b.shortName(p))
	}
	if !slices.Equal(got, []string{"watch", "lock@1", "lock@2", "its experiment", "its experiment"}) {
		t.Errorf("got %q", got)
	}
}
