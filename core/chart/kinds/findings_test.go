package kinds

import (
	"fmt"
	"math"
	"slices"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/core/comparison/comparisontest"
	measured "github.com/benchctl/benchctl/core/record"
	"github.com/benchctl/benchctl/internal/warning"
)

func TestMatrixChartsStateTheFindings(t *testing.T) {
	_, all := matrixOf(sixStores)
	found := comparisontest.Workload(t, all).Summarize().Matrix.Findings
	nodes, threads := found[1].Ratios[0].Ratio, found[2].Ratios[1].Ratio
	if f := mustMake(t, "threads", all, Options{}); len(f.Findings) != 2 || !strings.Contains(f.Findings[0], fmt.Sprintf("%.0f %%", 100/nodes.Value)) || !strings.Contains(f.Findings[1], threads.Factor()) {
		t.Errorf("threads: %q", f.Findings)
	}
	if f := mustMake(t, "replication", all, Options{}); !strings.Contains(f.Title, fmt.Sprintf("%.0f %%", 100/nodes.Value)) {
		t.Errorf("replication: %q", f.Title)
	}
	f := mustMake(t, "verdict", all, Options{})
	var got []float64
	for _, p := range slices.Backward(f.Panels[0].Marks[0].(forest).Series[0]) {
		got = append(got, p.X)
	}
	want := []float64{3 / 2.2, 3 / 1.7, 3 / 1.3, 3, 3 / 0.7, math.Sqrt(3), math.Pow(4, 0.55), math.Pow(16, 0.55)}
	if len(f.Pictures()) != 1 || !slices.EqualFunc(got, want, func(a, b float64) bool { return math.Abs(a/b-1) < 0.05 }) {
		t.Errorf("verdict: %v, want %v", got, want)
	}
	if cells := mustMake(t, "verdict", all, Options{By: "store"}); len(cells.Pictures()) != 5 {
		t.Errorf("the cells are in %d pictures", len(cells.Pictures()))
	}
}

func TestMatrixChartsQualifyTheFindings(t *testing.T) {
	_, all := matrixOf(threeStores)
	incomplete := only(slices.Clone(all), func(r record) bool { return r.Run != 1 })
	w := warning.BackgroundLoad.New(warning.Phase("set"), warning.Float("used", 1.74), warning.Cores(2), warning.Fraction(0.87))
	for i := range all {
		if all[i].Paired = false; all[i].Run == 1 {
			all[i].Warnings, all[i].WarningDetails = []string{w.Text}, []measured.Warning{w}
		}
	}
	for _, kind := range []string{"threads", "replication", "verdict"} {
		if f := mustMake(t, kind, all, Options{}); len(f.Findings) > 0 || strings.Contains(f.Title, "×") {
			t.Errorf("%s of an invalid run: %q, %q", kind, f.Title, f.Findings)
		}
		if f := mustMake(t, kind, incomplete, Options{}); len(f.Missing) != 1 {
			t.Errorf("%s of an incomplete round: %q", kind, f.Missing)
		}
	}
}
