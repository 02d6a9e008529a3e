package plot

import (
	"math"
	"slices"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/warning"
)

func TestMatrixChartsStateTheFindings(t *testing.T) {
	_, all := matrixOf(sixStores)
	f := mustMake(t, "verdict", all, Options{})
	var got []float64
	for _, panel := range f.Panels {
		for row := range panel.Groups {
			for _, own := range valuesIn(panel) {
				if own[row].N > 0 {
					got = append(got, own[row].Value)
				}
			}
		}
	}
	want := slices.Concat(
		slices.Repeat([]float64{3 / 2.2}, 5),             // the other setups
		[]float64{3 / 2.2, 3 / 1.7, 3 / 1.3, 3, 3 / 0.7}, // the main setup
		slices.Repeat([]float64{math.Sqrt(3)}, 6),
		slices.Repeat([]float64{math.Pow(16, 0.55)}, 6),
	)
	if !slices.EqualFunc(got, want, func(a, b float64) bool { return math.Abs(a/b-1) < 0.12 }) {
		t.Errorf("verdict: %v, want %v", got, want)
	}
	if cells := mustMake(t, "verdict", all, Options{By: "store"}); len(cells.Estimates()) != 6*6*3 {
		t.Errorf("%d cells", len(cells.Estimates()))
	}
}

func TestMatrixChartsQualifyTheFindings(t *testing.T) {
	_, all := matrixOf(threeStores)
	incomplete := only(slices.Clone(all), func(r testRecord) bool { return r.Store != "etcd" || r.Nodes != 1 || r.Threads != 4 })
	w := warning.BackgroundLoad.New(warning.Phase("set"), warning.Float("used", 1.74), warning.Cores(2), warning.Fraction(0.87))
	for i := range all {
		if all[i].Paired = false; all[i].Run == 1 {
			all[i].Warnings, all[i].WarningDetails = []string{w.Text}, []record.Warning{w}
		}
	}
	for _, kind := range []string{"threads", "replication", "verdict"} {
		if f := mustMake(t, kind, all, Options{}); strings.Contains(f.Title, "×") {
			t.Errorf("%s of an invalid run: %q", kind, f.Title)
		}
		f := mustMake(t, kind, incomplete, Options{})
		if strings.Count(strings.Join(f.Missing, " "), "no result for etcd") != 1 {
			t.Errorf("%s of a missing setup: %q", kind, f.Missing)
		}
	}
}
