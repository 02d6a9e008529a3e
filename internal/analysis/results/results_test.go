package results_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/benchctl/benchctl/internal/analysis/results"
	"github.com/benchctl/benchctl/internal/analysis/results/reviewtable"
	"github.com/benchctl/benchctl/internal/archive"
	"github.com/benchctl/benchctl/internal/testing/testenv"
	"github.com/benchctl/benchctl/internal/view/jsondoc"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

func TestAQueryWithoutASelectionSelectsAllRuns(t *testing.T) {
	content, err := os.ReadFile(testenv.Fixture("compat/9202f77/archive.db"))
	testenv.Must(t, err)
	path := filepath.Join(t.TempDir(), "a.db")
	testenv.Must(t, os.WriteFile(path, content, 0o600))
	from, err := archive.OpenReadOnly(t.Context(), path)
	testenv.Must(t, err)
	defer from.Close()
	answer := func(q results.Query) string {
		r, err := results.Of(t.Context(), from, q)
		testenv.Must(t, err)
		if len(r.Workloads) == 0 {
			t.Fatalf("%+v selects no workload", q)
		}
		var document strings.Builder
		testenv.Must(t, jsondoc.Write(&document, jsondoc.NewResults(r.Comparison)))
		return document.String()
	}
	all, err := selection.Parse("")
	testenv.Must(t, err)
	for _, q := range []results.Query{{}, {Review: reviewtable.Add, OverTime: true}} {
		got := answer(q)
		q.Selection = all
		if diff := cmp.Diff(answer(q), got); diff != "" {
			t.Error(diff)
		}
	}
}
