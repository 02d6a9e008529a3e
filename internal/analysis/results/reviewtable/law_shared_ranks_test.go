package reviewtable_test

import (
	"slices"
	"testing"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/analysis/choosing/reader"
	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/results/concluded"
	"github.com/benchctl/benchctl/internal/analysis/results/reviewtable"
	"github.com/benchctl/benchctl/internal/analysis/wording/finding"
	"github.com/benchctl/benchctl/internal/testing/comparisontest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

func listedComparison(t *testing.T, records []comparisontest.Record) *concluded.Comparison {
	t.Helper()
	m := comparisontest.Measured(t, records)
	e, err := selection.Parse("experiment:1,2,3")
	testenv.Must(t, err)
	m.Requested.Add(e)
	c, err := concluded.OfRead(reader.Of(m))
	testenv.Must(t, err)
	c.Summarize(nil, nil)
	return c
}

// The store c leads b in their own experiment. The store a is slower than both, and d is faster.
func TestLawAnAddedStoreRemovesNoLead(t *testing.T) {
	inMemory := func(r *comparisontest.Record) { r.Durability = driver.DurableMemory }
	for name, c := range map[string]struct {
		added             comparisontest.Plan
		best, bestOfAlike string
		unjudged          bool
	}{
		"slower":            {comparisontest.SimplePlan("a", 6), "c", "c", false},
		"faster":            {comparisontest.SimplePlan("d", 6), "d", "d", false},
		"too few runs":      {comparisontest.SimplePlan("d", 1), "", "", true},
		"not like for like": {comparisontest.SimplePlan("d", 6).With(inMemory), "", "c", false},
	} {
		for _, experiments := range [][2]int64{{1, 2}, {2, 1}} {
			pair := comparisontest.SimplePlan("bc", 6).Records(experiments[0], int(experiments[0]))
			added := c.added.Records(experiments[1], int(experiments[1]))
			joint := listedComparison(t, slices.Concat(pair, added))
			r := reviewtable.ReviewWithJointAnswer(joint, listedComparison(t, pair), listedComparison(t, added))
			for i, cell := range r.Rows[0].Cells {
				store := r.Columns[i].Store
				hasLead := store == "c" || store == c.best
				unjudged := c.unjudged && store == c.added.Stores
				isRanked := cell.Best == (store == c.best) && cell.BestOfAlike == (store == c.bestOfAlike)
				if !isRanked || (cell.Lead != "") != hasLead || cell.Marks.Has(comparison.TooFewRuns) != unjudged || cell.Remark != "" {
					t.Errorf("%s in experiment %d: %s has %+v", name, experiments[1], store, cell)
				}
			}
			if r.Finding != joint.Workloads[0].Summarize().Sentences[0] {
				t.Errorf("%s in experiment %d: the headline %q is not that of the joint answer", name, experiments[1], r.Finding)
			}
		}
	}
}

func TestARangeOfAnotherStoreRemovesNoLeadAndIsNotJudged(t *testing.T) {
	var all []*concluded.Comparison
	for i, stores := range []string{"bc", "d", "d"} {
		all = append(all, listedComparison(t, comparisontest.SimplePlan(stores, 6).Records(int64(i+1), i)))
	}
	cells := reviewtable.ReviewOfExperiments(all...).Rows[0].Cells
	if cells[1].Lead == "" || cells[1].Best || cells[0].Remark != "" || cells[2].Remark != finding.NotJudgedWord {
		t.Errorf("got %+v", cells)
	}
}

func TestLawAnAddedStoreChangesNoTestOfAnEarlierPair(t *testing.T) {
	pair := comparisontest.SimplePlan("ab", 5)
	adjusted := func(plans ...comparisontest.Plan) float64 {
		d := listedComparison(t, comparisontest.InOrder(plans...)).Workloads[0].Summarize().Differences
		return d.Table("throughput").Rows[0].Pair(0, 1).Adjusted
	}
	likeA := comparisontest.SimplePlan("c", 4).With(func(r *comparisontest.Record) { r.Throughput /= 4 })
	alone := adjusted(pair)
	together := adjusted(pair, likeA)
	if alone != together || alone > comparison.Significance {
		t.Errorf("the adjusted p-value %v became %v", alone, together)
	}
}
