package results_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/benchctl/benchctl/core/archive"
	"github.com/benchctl/benchctl/core/report"
	"github.com/benchctl/benchctl/core/results"
	"github.com/benchctl/benchctl/core/selection"
)

func TestAQueryWithoutASelectionSelectsAllRuns(t *testing.T) {
	content, err := os.ReadFile("../../cmd/benchctl/testdata/compat/9202f77/archive.db")
	check(t, err)
	path := filepath.Join(t.TempDir(), "a.db")
	check(t, os.WriteFile(path, content, 0o600))
	from, err := archive.OpenReadOnly(t.Context(), path)
	check(t, err)
	defer from.Close()
	answer := func(q results.Query) string {
		r, err := results.Of(t.Context(), from, q)
		check(t, err)
		if len(r.Workloads) == 0 {
			t.Fatalf("%+v selects no workload", q)
		}
		var document strings.Builder
		check(t, report.WriteJSON(&document, r.Comparison))
		return document.String()
	}
	all, err := selection.Parse("")
	check(t, err)
	for _, q := range []results.Query{{}, {Review: true, OverTime: true}} {
		got := answer(q)
		q.Selection = all
		if diff := cmp.Diff(answer(q), got); diff != "" {
			t.Error(diff)
		}
	}
}
