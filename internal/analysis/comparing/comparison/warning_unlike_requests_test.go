package comparison_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/testing/comparisontest"
)

func TestOperationsAreComparedByTheGuaranteesThatTheyDependOn(t *testing.T) {
	for _, op := range sample.Ops() {
		differ := func(durability driver.Durability, reads driver.Consistency) bool {
			a, b := promising("a", 3, driver.DurableFsync, driver.Linearizable, nil), promising("b", 3, durability, reads, nil)
			a.Op, b.Op = op.String(), op.String()
			return len(unequal(t, []comparisontest.Record{a, b})) > 0
		}
		if got := differ(driver.DurableFsync, driver.Sequential); got != (op.DependsOn()&sample.OnReads != 0) {
			t.Errorf("%s with other reads: unequal is %t", op, got)
		}
		if got := differ(driver.DurableMemory, driver.Linearizable); got != (op.DependsOn()&sample.OnWrites != 0) {
			t.Errorf("%s with other durability: unequal is %t", op, got)
		}
	}
}

func TestUnlikeWorkIsMarked(t *testing.T) {
	// These are the texts in the archives of earlier releases.
	const (
		synced   = "each read is a sync and a read, two requests"
		lock     = "locks use the store's native lock"
		election = "elections use the store's native election"
		recipe   = "locks use the generic recipe (a queue of ephemeral sequential keys)"
	)
	for name, c := range map[string]struct{ op, a, b, want string }{
		"synced get":           {"get", synced, "", "synced-reads"},
		"synced list":          {"list", synced, "", "synced-reads"},
		"both synced":          {"get", synced, synced, ""},
		"no reads":             {"set", synced, "", ""},
		"native lock":          {"lock", lock, recipe, "native-lock"},
		"native election":      {"election", election, "", "native-lock"},
		"both native":          {"lock", lock, lock, ""},
		"both with the recipe": {"lock", recipe, recipe, ""},
	} {
		t.Run(name, func(t *testing.T) {
			var runs comparisontest.ScoredRuns
			for _, workload := range []string{"w", "x"} {
				runs.Add(workload, "a", 1000, func(r *comparisontest.Record) { r.Op, r.Notes = c.op, []string{c.a} })
				runs.Add(workload, "b", 500, func(r *comparisontest.Record) { r.Op, r.Notes = c.op, []string{c.b} })
			}
			compared := comparisontest.Compare(t, runs)
			marked := 0
			if c.want == "native-lock" { // the recipe is the substitute
				marked = 1
			}
			w := compared.Workloads[0]
			for side, series := range w.Series {
				isMarked := func(caveat comparison.Caveat) bool {
					return caveat.Code == c.want && caveat.SeverityFor("", series.Name, w.Parts[0]) != ""
				}
				if slices.ContainsFunc(w.Caveats, isMarked) != (side == marked && c.want != "") {
					t.Errorf("the caveats of %s are %v", series.Name, w.Caveats)
				}
			}
			i := slices.IndexFunc(w.Caveats, func(c comparison.Caveat) bool { return c.Code == "synced-reads" || c.Code == "native-lock" })
			if (i >= 0) != (c.want != "") {
				t.Fatalf("caveats: %v", w.Caveats)
			}
			if summary := w.Summarize().Guarantees; i >= 0 && !strings.Contains(summary, w.Caveats[i].Message) {
				t.Errorf("the summary omits the caveat: %s", summary)
			}
		})
	}
}
