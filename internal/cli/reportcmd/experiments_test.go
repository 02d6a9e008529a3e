package reportcmd

import (
	"strings"
	"testing"

	"github.com/benchctl/benchctl/internal/analysis/results/listing"
)

func TestExperimentTableFitsTheTerminal(t *testing.T) {
	const width = 80
	var out strings.Builder
	err := experimentTable([]listing.Listed{{
		ID: 1234, Kind: "gate", Name: "nightly", State: "interrupted", Runs: 11, Complete: 10, Planned: 90,
		Workloads: []string{"create-set-delete"}, Stores: strings.Fields("a b c d e f g"), Nodes: []int{1, 3}, Threads: []int{1, 2, 4, 8, 16},
		Findings: []listing.ListedFinding{{Headline: strings.Repeat("word ", 40)}},
	}}, width, strings.Clone).Write(&out)
	if err != nil {
		t.Fatal(err)
	}
	for line := range strings.SplitSeq(out.String(), "\n") {
		if len([]rune(line)) > width {
			t.Errorf("too wide: %s", line)
		}
	}
	for _, fact := range []string{"10/90", "gate nightly", "a, b, c, d, e, f and g", "1 to 16 threads"} {
		if !strings.Contains(strings.Join(strings.Fields(out.String()), " "), fact) {
			t.Errorf("%q is missing:\n%s", fact, &out)
		}
	}
}
