package difference_test

import (
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/benchctl/benchctl/internal/analysis/choosing/reader"
	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/comparing/difference"
	"github.com/benchctl/benchctl/internal/analysis/results/concluded"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/testing/comparisontest"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// release returns eight repeats on one node and eight on three nodes. `change` edits each
// three-node run, and returns false to drop the run.
func release(change func(*comparisontest.Record) bool) []comparisontest.Record {
	var records []comparisontest.Record
	for repeat := range 8 {
		for _, nodes := range []int{1, 3} {
			r := comparisontest.NewRecord("etcd", nodes, 1, "set", float64(900+repeat))
			r.Repeat, r.Ops, r.P99 = repeat, 9000, time.Duration(2e6+1000*repeat)
			if nodes == 1 || change(&r) {
				records = append(records, r)
			}
		}
	}
	return records
}

func unchanged(*comparisontest.Record) bool { return true }

func against(t *testing.T, baseline, next []comparisontest.Record, corrupt ...int64) ([]*difference.Differences, *concluded.Comparison) {
	t.Helper()
	archive := func(name string, records []comparisontest.Record, corrupt []int64) comparison.Archived {
		return comparison.Archived{Name: name, Source: comparisontest.LenientSource{Source: &comparisontest.Source{Measured: comparisontest.Measured(t, records)}, Corrupt: corrupt}}
	}
	e, err := selection.Parse("")
	if err != nil {
		t.Fatal(err)
	}
	all, c, err := reader.AgainstArchive(t.Context(), difference.Criteria{}, archive("old.db", baseline, corrupt), archive("new.db", next, nil), e)
	if err != nil {
		t.Fatal(err)
	}
	difference.Criteria{}.Judge(all)
	return all, concluded.Of(c)
}

// unjudged returns the reason why a threshold check fails even though the threshold is not
// exceeded.
func unjudged(t *testing.T, all []*difference.Differences, text string) string {
	t.Helper()
	threshold, err := difference.ParseThreshold(text)
	if err != nil {
		t.Fatal(err)
	}
	checked, err := comparisontest.CheckThresholds(all, []comparison.Threshold{threshold})
	if errors.Is(err, difference.ErrThreshold) != (checked[0].Unjudged != "") || len(checked[0].Exceeded) > 0 {
		t.Errorf("%+v, %v", checked, err)
	}
	return checked[0].Unjudged
}

func TestThresholdFailsOnUnjudgedResults(t *testing.T) {
	gone := func(*comparisontest.Record) bool { return false }
	crawling := func(r *comparisontest.Record) bool { r.Ops, r.Throughput, r.P99 = 50, 5, 100*r.P99; return true }
	otherWorkload := func(r *comparisontest.Record) bool { r.Workload = "x"; return true }
	otherOp := func(r *comparisontest.Record) bool { r.Op = "put"; return true }
	for name, c := range map[string]struct {
		baseline, next  func(*comparisontest.Record) bool
		threshold, want string
	}{
		"unchanged":                {unchanged, unchanged, "p99>+20%", ""},
		"a new series":             {gone, unchanged, "p99>+20%", ""},
		"too slow for a p99":       {unchanged, crawling, "p99>+20%", "3 nodes, set: some runs of new.db have no p99"},
		"no p99 in the baseline":   {crawling, unchanged, "p99>+20%", "3 nodes, set: some runs of old.db have no p99"},
		"no p99 on either side":    {crawling, crawling, "p99>+20%", "3 nodes, set: some runs of new.db have no p99"},
		"one repeat left":          {unchanged, func(r *comparisontest.Record) bool { return r.Repeat == 0 }, "throughput<-10%", "3 nodes, set, new.db against old.db: too few repeats"},
		"a missing series":         {unchanged, gone, "throughput<-10%", "3 nodes, set: no complete run of new.db measured it"},
		"a failed series":          {unchanged, func(r *comparisontest.Record) bool { r.State = record.Failed; return true }, "throughput<-10%", "3 nodes, set: no complete run of new.db"},
		"a missing workload":       {otherWorkload, gone, "throughput<-10%", "x@1, set: no complete run of new.db measured it"},
		"a missing operation":      {otherOp, gone, "put p99>+20%", "3 nodes, put: no complete run of new.db"},
		"missing, but not named":   {otherOp, gone, "set p99>+20%", ""},
		"a weaker guarantee":       {unchanged, func(r *comparisontest.Record) bool { r.HeldBy = "primary"; return true }, "p99>+20%", "new.db"},
		"no longer over a network": {unchanged, func(r *comparisontest.Record) bool { r.Connections = 0; return true }, "p99>+20%", "3 nodes, set, new.db against old.db: the sides differ in transport"},
		"not in the criteria":      {unchanged, unchanged, "p90>+20%", "set: p90 is not a metric of this workload"},
	} {
		t.Run(name, func(t *testing.T) {
			all, _ := against(t, release(c.baseline), release(c.next))
			if got := unjudged(t, all, c.threshold); (got == "") != (c.want == "") || !strings.Contains(got, c.want) {
				t.Errorf("%q, want %q", got, c.want)
			}
		})
	}
}

func TestAThresholdByKeyNeedsEveryWorkloadOfTheBaseline(t *testing.T) {
	onlyEtcd := moreslices.Filter(comparisontest.Blocks(8, 1, func(r *comparisontest.Record) { r.Workload = "x" }), func(r comparisontest.Record) bool { return r.Store == "etcd" })
	all := comparisontest.DifferencesBy(t, slices.Concat(comparisontest.Blocks(8, 1), onlyEtcd), "store")
	if got, want := unjudged(t, all, "throughput<-10%"), "x@1, set: no complete run of zookeeper measured it"; got != want {
		t.Errorf("%q, want %q", got, want)
	}
}

func TestAThresholdByKeyNoticesASideWhoseRunsAllFailed(t *testing.T) {
	failed := comparisontest.Blocks(1, 1, func(r *comparisontest.Record) { r.Store, r.State = "redis", record.Failed })
	all := comparisontest.DifferencesBy(t, slices.Concat(comparisontest.Blocks(8, 1), failed), "store")
	if got := unjudged(t, all, "throughput<-10%"); !strings.Contains(got, "set: no complete run of redis measured it") {
		t.Error(got)
	}
}

func TestSkipsCorruptBaselineRuns(t *testing.T) {
	baseline := release(unchanged)
	all, c := against(t, baseline, release(unchanged), baseline[0].Run)
	named := func(w string) bool { return strings.HasPrefix(w, "old.db: run ") }
	if runs := all[0].Sides[0].Runs; runs != len(baseline)-1 || !slices.ContainsFunc(c.RunWarnings, named) {
		t.Errorf("%d runs, warnings %q", runs, c.RunWarnings)
	}
}
