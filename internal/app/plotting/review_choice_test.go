package plotting_test

import (
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/benchctl/benchctl/internal/analysis/results"
	"github.com/benchctl/benchctl/internal/analysis/results/reviewtable"
	"github.com/benchctl/benchctl/internal/archive"
	"github.com/benchctl/benchctl/internal/testing/testenv"
)

// The archive of release 0.9.0 has comparison suites (5 to 9, of which 7 was interrupted), and sizings (2 and 10).
func TestTheReviewAndASizingAnswerOnlyIfTheyAreChosen(t *testing.T) {
	testenv.Slow(t)
	content, err := os.ReadFile(testenv.Fixture("compat/5cb01816/archive.db"))
	testenv.Must(t, err)
	file := filepath.Join(t.TempDir(), "a.db")
	testenv.Must(t, os.WriteFile(file, content, 0o600))
	from, err := archive.Open(t.Context(), file)
	testenv.Must(t, err)
	defer from.Close()
	for name, c := range map[string]struct {
		selected string
		page     bool
		reviewed []int64
	}{
		"no selection":                   {"", false, []int64{10, 9}},
		"listed suites":                  {"experiment:8,10", false, []int64{8, 10}},
		"the stores of the suite":        {"store:etcd,nats", false, []int64{9}},
		"a page keeps the sizing":        {"store:etcd,nats", true, []int64{10, 9}},
		"another experiment is chosen":   {"store:etcd,raftembed", false, nil},
		"only the sizing has both sides": {"store:etcd,zookeeper", false, nil},
	} {
		r, _ := answered(t, from, results.Query{Selection: parse(t, c.selected), Contrast: c.page, Review: reviewtable.Add})
		var reviewed []int64
		if r.Review != nil {
			reviewed = r.Review.Experiments
		}
		if !slices.Equal(reviewed, c.reviewed) {
			t.Errorf("%s: the review has the experiments %v, want %v", name, reviewed, c.reviewed)
		}
	}
}
