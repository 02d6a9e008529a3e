package plot

import (
	"slices"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/warning"
)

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
