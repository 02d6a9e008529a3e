package difference_test

import (
	"encoding/json"
	"errors"
	"math"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/comparing/difference"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/testing/comparisontest"
	"github.com/benchctl/benchctl/internal/view/jsondoc"
)

// verdicts returns the second side's verdicts, by metric.
func verdicts(all []*difference.Differences) map[string]difference.Verdict {
	said := map[string]difference.Verdict{}
	for _, d := range all {
		for _, table := range d.Tables {
			for _, row := range table.Rows {
				said[table.Name] = row.Cells[1].Verdict
			}
		}
	}
	return said
}

func TestDifferences(t *testing.T) {
	const better, worse, same = difference.Better, difference.Worse, difference.Same
	slower := map[string]difference.Verdict{"throughput": worse, "p50": worse, "p99": worse, "cpu": worse, "memory": same, "written": same}
	faster := map[string]difference.Verdict{"throughput": better, "p50": better, "p99": better, "cpu": better, "memory": same, "written": same}
	alike := map[string]difference.Verdict{"throughput": same, "p50": same, "p99": same, "cpu": same, "memory": same, "written": same}
	of := func(want difference.Verdict) map[string]difference.Verdict {
		all := map[string]difference.Verdict{}
		for metric := range alike {
			all[metric] = want
		}
		return all
	}
	different := map[string]difference.Verdict{"throughput": difference.Different, "p50": difference.Different, "p99": difference.Different, "cpu": difference.Different, "memory": same, "written": same}
	op := func(name string) func(*comparisontest.Record) { return func(r *comparisontest.Record) { r.Op = name } }
	second := func(change func(*comparisontest.Record)) func(*comparisontest.Record) {
		return func(r *comparisontest.Record) {
			if r.Store == "zookeeper" {
				change(r)
			}
		}
	}
	for name, c := range map[string]struct {
		records []comparisontest.Record
		want    map[string]difference.Verdict
	}{
		"slower":                             {comparisontest.Blocks(12, 0.9), slower},
		"faster":                             {comparisontest.Blocks(12, 1.2), faster},
		"alike":                              {comparisontest.Blocks(12, 1), alike},
		"too few":                            {comparisontest.Blocks(3, 0.5), of(difference.TooFew)},
		"another durability":                 {comparisontest.Blocks(12, 0.9, second(func(r *comparisontest.Record) { r.Durability = "memory" })), different},
		"other holders":                      {comparisontest.Blocks(12, 0.9, second(func(r *comparisontest.Record) { r.HeldBy = "primary" })), different},
		"other reads, unused":                {comparisontest.Blocks(12, 0.9, second(func(r *comparisontest.Record) { r.Promised = "stale" })), slower},
		"another window":                     {comparisontest.Blocks(12, 0.9, func(r *comparisontest.Record) { r.Durability, r.Window = "interval", time.Second }, second(func(r *comparisontest.Record) { r.Window = time.Minute })), different},
		"the same window":                    {comparisontest.Blocks(12, 0.9, func(r *comparisontest.Record) { r.Durability, r.Window = "interval", time.Second }), slower},
		"one durability not known":           {comparisontest.Blocks(12, 0.9, second(func(r *comparisontest.Record) { r.Durability = driver.NotKnown })), different},
		"both durabilities unknown":          {comparisontest.Blocks(12, 0.9, func(r *comparisontest.Record) { r.Durability = driver.NotKnown }), different},
		"both holders unknown":               {comparisontest.Blocks(12, 0.9, func(r *comparisontest.Record) { r.HeldBy = driver.NotKnown }), different},
		"both reads unknown":                 {comparisontest.Blocks(12, 0.9, op("get"), func(r *comparisontest.Record) { r.Promised = driver.NotKnown }), different},
		"unknown reads, unused":              {comparisontest.Blocks(12, 0.9, func(r *comparisontest.Record) { r.Promised = driver.NotKnown }), slower},
		"other reads":                        {comparisontest.Blocks(12, 0.9, op("get"), second(func(r *comparisontest.Record) { r.Promised = "sequential" })), different},
		"other reads in a recipe":            {comparisontest.Blocks(12, 0.9, op("lock"), second(func(r *comparisontest.Record) { r.Promised = "sequential" })), different},
		"other reads, an imported operation": {comparisontest.Blocks(12, 0.9, op("scan"), second(func(r *comparisontest.Record) { r.Promised = "sequential" })), different},
		"another durability, unused":         {comparisontest.Blocks(12, 0.9, op("get"), second(func(r *comparisontest.Record) { r.Durability = "memory" })), slower},
		"in-process against sockets":         {comparisontest.Blocks(12, 0.9, second(func(r *comparisontest.Record) { r.Connections = 1 })), different},
		"more connections":                   {comparisontest.Blocks(12, 0.9, func(r *comparisontest.Record) { r.Connections = 1 }, second(func(r *comparisontest.Record) { r.Connections = 2 })), slower},
		"another failure detection":          {comparisontest.Blocks(12, 0.9, second(func(r *comparisontest.Record) { r.FailureDetection = "tick 2s" })), slower},
	} {
		t.Run(name, func(t *testing.T) {
			if diff := cmp.Diff(c.want, verdicts(comparisontest.DifferencesBy(t, c.records, "store"))); diff != "" {
				t.Error(diff)
			}
		})
	}
}

func TestDifferenceIsPairedByBlock(t *testing.T) {
	all := comparisontest.DifferencesBy(t, comparisontest.Blocks(8, 0.9), "store")
	difference := all[0].Tables[0].Rows[0].Cells[1].Difference
	if !difference.Paired || difference.A != 8 || math.Abs(difference.Effect+0.1) > 0.01 || difference.High >= 0 {
		t.Errorf("%+v", difference)
	}
	apart := comparisontest.Blocks(8, 0.9, func(r *comparisontest.Record) {
		if r.Store == "zookeeper" {
			r.Experiment = 2
		}
	})
	all = comparisontest.DifferencesBy(t, apart, "store")
	if difference := all[0].Tables[0].Rows[0].Cells[1].Difference; difference.Paired {
		t.Errorf("%+v", difference)
	}
	want := "etcd and ZooKeeper were not run in the same repeats, so the difference includes any drift of the machine [caution: not-interleaved]"
	if !slices.Contains(all[0].Warnings, want) {
		t.Errorf("%q", all[0].Warnings)
	}
}

func TestWarnsOfConfounders(t *testing.T) {
	records := comparisontest.Blocks(6, 1, func(r *comparisontest.Record) {
		r.Labels = map[string]string{"build": r.Store}
		r.Store = "etcd"
		r.Options = map[string]string{"snapshots": map[string]string{"etcd": "10", "zookeeper": "20"}[r.Labels["build"]]}
		r.StoreVersion = map[string]string{"etcd": "3.6", "zookeeper": "3.7"}[r.Labels["build"]]
	})
	all := comparisontest.DifferencesBy(t, records, "label.build")
	want := []string{"etcd and zookeeper also differ in store-version (3.6 and 3.7), option.snapshots (10 and 20) [caution: confounded]"}
	if diff := cmp.Diff(want, all[0].Warnings); diff != "" {
		t.Error(diff)
	}
	if all := comparisontest.DifferencesBy(t, records, "label.build", "store-version", "option.snapshots"); len(all[0].Warnings) != 0 {
		t.Errorf("%q", all[0].Warnings)
	}
}

func TestKeysThatVaryWithinASideBecomeRows(t *testing.T) {
	records := slices.Concat(comparisontest.Blocks(6, 1), comparisontest.Blocks(6, 0.8, func(r *comparisontest.Record) { r.Threads = 50 }))
	all := comparisontest.DifferencesBy(t, records, "store")
	if diff := cmp.Diff([]string{"threads"}, all[0].Keys); diff != "" {
		t.Error(diff)
	}
	var rows [][]string
	for _, row := range all[0].Tables[0].Rows {
		rows = append(rows, row.Values)
	}
	if diff := cmp.Diff([][]string{{"10"}, {"50"}}, rows); diff != "" {
		t.Error(diff)
	}
}

func TestWarnsOfUnknownResourceUsage(t *testing.T) {
	embedded := comparisontest.DifferencesBy(t, comparisontest.Blocks(6, 1, func(r *comparisontest.Record) {
		if r.Store == "zookeeper" {
			r.Cost = record.Cost{}
		}
	}), "store")
	if want := []string{"the resource usage of ZooKeeper is unknown: the servers have no process of their own [note: usage-unknown]"}; !slices.Equal(embedded[0].Warnings, want) {
		t.Errorf("%q", embedded[0].Warnings)
	}
	unwritten := comparisontest.DifferencesBy(t, comparisontest.Blocks(6, 1, func(r *comparisontest.Record) { r.Cost.WrittenBytes = nil }), "store")
	if want := []string{"the disk write volume of etcd and ZooKeeper is unknown: the system does not count writes to the data directory reliably [note: usage-unknown]"}; !slices.Equal(unwritten[0].Warnings, want) {
		t.Errorf("%q", unwritten[0].Warnings)
	}
}

func TestNoSides(t *testing.T) {
	records := comparisontest.Blocks(6, 1)
	for name, c := range map[string]struct {
		keys []string
		base string
		want string
	}{
		"one":     {[]string{"nodes"}, "", "the complete runs of each workload have only one nodes: 1"},
		"no base": {[]string{"store"}, "consul", "no complete run has store consul; available values: etcd, zookeeper"},
	} {
		t.Run(name, func(t *testing.T) {
			_, err := difference.By(comparisontest.Compare(t, records).Comparison, c.keys, c.base)
			if !errors.Is(err, difference.ErrSides) || !strings.Contains(err.Error(), c.want) {
				t.Errorf("%v", err)
			}
		})
	}
	all, err := difference.By(comparisontest.Compare(t, records).Comparison, []string{"store"}, "zookeeper")
	if err != nil || all[0].Sides[0].Name != "zookeeper" || all[0].Sides[0].Runs != 6 {
		t.Errorf("%+v, %v", all, err)
	}
}

func TestThresholds(t *testing.T) {
	slower := comparisontest.DifferencesBy(t, comparisontest.Blocks(12, 0.8), "store")
	slightly := comparisontest.DifferencesBy(t, comparisontest.Blocks(12, 0.949), "store")
	few := comparisontest.DifferencesBy(t, comparisontest.Blocks(3, 0.5), "store")
	unequal := comparisontest.DifferencesBy(t, comparisontest.Blocks(12, 0.5, func(r *comparisontest.Record) {
		if r.Store == "etcd" {
			r.Durability = "memory"
		}
	}), "store")
	for name, c := range map[string]struct {
		all              []*difference.Differences
		text             string
		exceeded, unsure int
		err              string
	}{
		"surely":            {slower, "throughput<-5%", 1, 0, ""},
		"of an operation":   {slower, "set p99 > +10 %", 1, 0, ""},
		"within":            {slower, "throughput<-50%", 0, 0, ""},
		"the other way":     {slower, "throughput>+5%", 0, 0, ""},
		"any":               {slower, "p50>0%", 1, 0, ""},
		"turned round":      {slower, "p50>-5%", 0, 0, "use > with + for an increase"},
		"just beyond":       {slightly, "throughput<-5%", 1, 0, ""},
		"just within":       {slightly, "throughput<-5.2%", 0, 0, ""},
		"too few":           {few, "p99>+10%", 0, 0, "too few repeats: 3 of 4 needed"},
		"unequal":           {unequal, "throughput<-5%", 0, 0, "differ in durability"},
		"no such figure":    {slower, "rate<-5%", 0, 0, "no comparison has this metric"},
		"no such metric":    {slower, "speed<-5%", 0, 0, "the metrics are rate, throughput"},
		"no such operation": {slower, "delete p99>+10%", 0, 0, "no comparison has this metric"},
		"no threshold":      {slower, "p99", 0, 0, "want a metric, then > or <"},
		"not a number":      {slower, "p99>+1e9%", 0, 0, "want a metric, then > or <"},
	} {
		t.Run(name, func(t *testing.T) {
			threshold, err := difference.ParseThreshold(c.text)
			var checked difference.Checked
			if err == nil {
				var all []difference.Checked
				all, err = comparisontest.CheckThresholds(c.all, []comparison.Threshold{threshold})
				checked = all[0]
			}
			if len(checked.Exceeded) != c.exceeded || len(checked.Unsure) != c.unsure {
				t.Errorf("%+v", checked)
			}
			if (err != nil) != (c.err != "") || err != nil && (!errors.Is(err, difference.ErrThreshold) || !strings.Contains(err.Error(), c.err)) {
				t.Errorf("error %v, want %q", err, c.err)
			}
		})
	}
}

func TestDifferencesAsJSON(t *testing.T) {
	for _, records := range [][]comparisontest.Record{comparisontest.Blocks(12, 0.9), comparisontest.Blocks(2, 1)} {
		if _, err := json.Marshal(moreslices.Map(comparisontest.DifferencesBy(t, records, "store"), jsondoc.NewWorkloadDifferences)); err != nil {
			t.Error(err)
		}
	}
}

// Slow runs have too few samples for a percentile, and the remaining runs do not represent the
// side.
func TestOmitsMetricMissingFromSomeRuns(t *testing.T) {
	records := comparisontest.Blocks(8, 0.5, func(r *comparisontest.Record) {
		if r.Store == "zookeeper" && r.Repeat == 3 {
			r.Ops = 99
		}
	})
	c := comparisontest.Workload(t, records)
	if latency := c.Series[1].Operations[0].Latency; latency.P99.N != 0 || latency.P50.N != 8 {
		t.Errorf("%+v", latency)
	}
	all := comparisontest.DifferencesBy(t, records, "store")
	for _, table := range all[0].Tables {
		if cell := table.Rows[0].Cells[1]; (cell.Difference == nil) != (table.Name == "p99") {
			t.Errorf("%s: %+v", table.Name, cell)
		}
	}
	if want := "metrics omitted because some runs of a side have no value for them: p99 of set [note: partial-metric]"; !slices.Contains(all[0].Warnings, want) {
		t.Errorf("%q", all[0].Warnings)
	}
}

func TestOmitsSeriesThatOnlyOneSideHas(t *testing.T) {
	more := comparisontest.Blocks(8, 1, func(r *comparisontest.Record) { r.Threads = 50 })
	more = slices.DeleteFunc(more, func(r comparisontest.Record) bool { return r.Store == "zookeeper" })
	all := comparisontest.DifferencesBy(t, slices.Concat(comparisontest.Blocks(8, 0.9), more), "store")
	if rows := all[0].Tables[0].Rows; len(rows) != 1 || rows[0].Values[0] != "10" || !slices.Contains(all[0].Warnings, "not compared, because only one side has these series: 50 threads [note: one-sided]") {
		t.Errorf("%d rows, %q", len(rows), all[0].Warnings)
	}
}

// Unrelated results in the tables do not make a threshold less sensitive.
func TestThresholdCorrectionCountsOnlyMatchingResults(t *testing.T) {
	var records []comparisontest.Record
	for threads := range 20 {
		factor := 1.0
		if threads == 7 {
			factor = 0.8
		}
		records = append(records, comparisontest.Blocks(5, factor, func(r *comparisontest.Record) {
			r.Threads, r.Experiment = threads+1, int64(len(r.Store))
			r.Throughput *= 1 + 0.1*float64(r.Repeat) // without drift, as the sides share no blocks
			r.P50, r.P99, r.Cost = 0, 0, record.Cost{}
		})...)
	}
	all := comparisontest.DifferencesBy(t, records, "store")
	one := slices.IndexFunc(all[0].Tables[0].Rows, func(row *difference.Cells) bool { return row.Values[0] == "8" })
	cell := all[0].Tables[0].Rows[one].Cells[1]
	if cell.Verdict != difference.TooFew || cell.Difference.Needed <= 5 {
		t.Errorf("one of many: %+v, %+v", cell, cell.Difference)
	}
	all[0].Tables[0].Rows = all[0].Tables[0].Rows[one : one+1] // as if the threshold matched only this row
	threshold, err := difference.ParseThreshold("throughput<-5%")
	if err != nil {
		t.Fatal(err)
	}
	checked, err := comparisontest.CheckThresholds(all, []comparison.Threshold{threshold})
	if err != nil || len(checked[0].Exceeded) != 1 || cell.Verdict != difference.TooFew {
		t.Errorf("%+v, %v", checked, err)
	}
}

func TestReportsUnderpoweredThreshold(t *testing.T) {
	all := comparisontest.DifferencesBy(t, comparisontest.Blocks(8, 1, func(r *comparisontest.Record) { r.Throughput *= 1 + 0.2*float64(r.Run%3) }), "store")
	for text, blind := range map[string]bool{"throughput<-1%": true, "throughput<-99%": false} {
		threshold, err := difference.ParseThreshold(text)
		if err != nil {
			t.Fatal(err)
		}
		checked, err := comparisontest.CheckThresholds(all, []comparison.Threshold{threshold})
		if err != nil || checked[0].Blind() != blind {
			t.Errorf("%s: %+v, %v", text, checked, err)
		}
	}
}
