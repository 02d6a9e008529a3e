package comparison_test

import (
	"encoding/json"
	"errors"
	"math"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/benchctl/benchctl/core/comparison"
	"github.com/benchctl/benchctl/core/comparison/comparisontest"
	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/record"
)

// blocks returns repeats of one experiment with two stores, on a machine that slows down
// with each repeat. The second store has `factor` times the throughput of the first.
func blocks(repeats int, factor float64, change ...func(*made)) []made {
	var records []made
	for repeat := range repeats {
		for i, store := range []string{"etcd", "zookeeper"} {
			lastRun++
			speed := 1000 / (1 + 0.1*float64(repeat)) * (1 + 0.002*float64((repeat*7+i*3)%5))
			if i == 1 {
				speed *= factor
			}
			written := int64(speed * 300)
			r := made{
				Run: lastRun, Store: store, Nodes: 1, Threads: 10, Op: "set", Phase: "set", Ops: 5000, Throughput: speed,
				P50: time.Duration(1e9 / speed), P99: time.Duration(5e9 / speed), Durability: "fsync", Reads: "linearizable",
				Experiment: 1, Repeat: repeat, Cost: record.Cost{Phase: "set", Ops: int64(speed), CPUSeconds: 0.5, RSSBytes: 1 << 20, WrittenBytes: &written},
			}
			for _, f := range change {
				f(&r)
			}
			records = append(records, r)
		}
	}
	return records
}

func by(t *testing.T, records []made, keys ...string) []*comparison.Differences {
	t.Helper()
	all, err := comparisontest.Compare(t, records).By(keys, "")
	if err != nil {
		t.Fatal(err)
	}
	comparison.Criteria{}.Judge(all)
	return all
}

// verdicts returns the second side's verdicts, by metric.
func verdicts(all []*comparison.Differences) map[string]comparison.Verdict {
	said := map[string]comparison.Verdict{}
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
	const better, worse, same = comparison.Better, comparison.Worse, comparison.Same
	slower := map[string]comparison.Verdict{"throughput": worse, "p50": worse, "p99": worse, "cpu": worse, "memory": same, "written": same}
	faster := map[string]comparison.Verdict{"throughput": better, "p50": better, "p99": better, "cpu": better, "memory": same, "written": same}
	alike := map[string]comparison.Verdict{"throughput": same, "p50": same, "p99": same, "cpu": same, "memory": same, "written": same}
	of := func(want comparison.Verdict) map[string]comparison.Verdict {
		all := map[string]comparison.Verdict{}
		for metric := range alike {
			all[metric] = want
		}
		return all
	}
	different := map[string]comparison.Verdict{"throughput": comparison.Different, "p50": comparison.Different, "p99": comparison.Different, "cpu": comparison.Different, "memory": same, "written": same}
	op := func(name string) func(*made) { return func(r *made) { r.Op = name } }
	second := func(change func(*made)) func(*made) {
		return func(r *made) {
			if r.Store == "zookeeper" {
				change(r)
			}
		}
	}
	for name, c := range map[string]struct {
		records []made
		want    map[string]comparison.Verdict
	}{
		"slower":                             {blocks(12, 0.9), slower},
		"faster":                             {blocks(12, 1.2), faster},
		"alike":                              {blocks(12, 1), alike},
		"too few":                            {blocks(3, 0.5), of(comparison.TooFew)},
		"another durability":                 {blocks(12, 0.9, second(func(r *made) { r.Durability = "memory" })), different},
		"other holders":                      {blocks(12, 0.9, second(func(r *made) { r.HeldBy = "primary" })), different},
		"other reads, unused":                {blocks(12, 0.9, second(func(r *made) { r.Promised = "stale" })), slower},
		"another window":                     {blocks(12, 0.9, func(r *made) { r.Durability, r.Window = "interval", time.Second }, second(func(r *made) { r.Window = time.Minute })), different},
		"the same window":                    {blocks(12, 0.9, func(r *made) { r.Durability, r.Window = "interval", time.Second }), slower},
		"one durability not known":           {blocks(12, 0.9, second(func(r *made) { r.Durability = driver.NotKnown })), different},
		"both durabilities unknown":          {blocks(12, 0.9, func(r *made) { r.Durability = driver.NotKnown }), different},
		"both holders unknown":               {blocks(12, 0.9, func(r *made) { r.HeldBy = driver.NotKnown }), different},
		"both reads unknown":                 {blocks(12, 0.9, op("get"), func(r *made) { r.Promised = driver.NotKnown }), different},
		"unknown reads, unused":              {blocks(12, 0.9, func(r *made) { r.Promised = driver.NotKnown }), slower},
		"other reads":                        {blocks(12, 0.9, op("get"), second(func(r *made) { r.Promised = "sequential" })), different},
		"other reads in a recipe":            {blocks(12, 0.9, op("lock"), second(func(r *made) { r.Promised = "sequential" })), different},
		"other reads, an imported operation": {blocks(12, 0.9, op("scan"), second(func(r *made) { r.Promised = "sequential" })), different},
		"another durability, unused":         {blocks(12, 0.9, op("get"), second(func(r *made) { r.Durability = "memory" })), slower},
		"in-process against sockets":         {blocks(12, 0.9, second(func(r *made) { r.Connections = 1 })), different},
		"more connections":                   {blocks(12, 0.9, func(r *made) { r.Connections = 1 }, second(func(r *made) { r.Connections = 2 })), slower},
		"another failure detection":          {blocks(12, 0.9, second(func(r *made) { r.FailureDetection = "tick 2s" })), slower},
	} {
		t.Run(name, func(t *testing.T) {
			if diff := cmp.Diff(c.want, verdicts(by(t, c.records, "store"))); diff != "" {
				t.Error(diff)
			}
		})
	}
}

func TestDifferenceIsPairedByBlock(t *testing.T) {
	all := by(t, blocks(8, 0.9), "store")
	difference := all[0].Tables[0].Rows[0].Cells[1].Difference
	if !difference.Paired || difference.A != 8 || math.Abs(difference.Effect+0.1) > 0.01 || difference.High >= 0 {
		t.Errorf("%+v", difference)
	}
	apart := blocks(8, 0.9, func(r *made) {
		if r.Store == "zookeeper" {
			r.Experiment = 2
		}
	})
	all = by(t, apart, "store")
	if difference := all[0].Tables[0].Rows[0].Cells[1].Difference; difference.Paired {
		t.Errorf("%+v", difference)
	}
	want := "etcd and zookeeper were not run in the same repeats, so the difference includes any drift of the machine [caution: not-interleaved]"
	if !slices.Contains(all[0].Warnings, want) {
		t.Errorf("%q", all[0].Warnings)
	}
}

func TestWarnsOfConfounders(t *testing.T) {
	records := blocks(6, 1, func(r *made) {
		r.Labels = map[string]string{"build": r.Store}
		r.Store = "etcd"
		r.Options = map[string]string{"snapshots": map[string]string{"etcd": "10", "zookeeper": "20"}[r.Labels["build"]]}
		r.StoreVersion = map[string]string{"etcd": "3.6", "zookeeper": "3.7"}[r.Labels["build"]]
	})
	all := by(t, records, "label.build")
	want := []string{"etcd and zookeeper also differ in store-version (3.6 and 3.7), option.snapshots (10 and 20) [caution: confounded]"}
	if diff := cmp.Diff(want, all[0].Warnings); diff != "" {
		t.Error(diff)
	}
	if all := by(t, records, "label.build", "store-version", "option.snapshots"); len(all[0].Warnings) != 0 {
		t.Errorf("%q", all[0].Warnings)
	}
}

func TestKeysThatVaryWithinASideBecomeRows(t *testing.T) {
	records := slices.Concat(blocks(6, 1), blocks(6, 0.8, func(r *made) { r.Threads = 50 }))
	all := by(t, records, "store")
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
	embedded := by(t, blocks(6, 1, func(r *made) {
		if r.Store == "zookeeper" {
			r.Cost = record.Cost{}
		}
	}), "store")
	if want := []string{"the resource usage of zookeeper is unknown: the servers have no process of their own [note: usage-unknown]"}; !slices.Equal(embedded[0].Warnings, want) {
		t.Errorf("%q", embedded[0].Warnings)
	}
	unwritten := by(t, blocks(6, 1, func(r *made) { r.Cost.WrittenBytes = nil }), "store")
	if want := []string{"the disk write volume of etcd and zookeeper is unknown: the system does not count writes to the data directory reliably [note: usage-unknown]"}; !slices.Equal(unwritten[0].Warnings, want) {
		t.Errorf("%q", unwritten[0].Warnings)
	}
}

func TestNoSides(t *testing.T) {
	records := blocks(6, 1)
	for name, c := range map[string]struct {
		keys []string
		base string
		want string
	}{
		"one":     {[]string{"nodes"}, "", "the complete runs of each workload have only one nodes: 1"},
		"no base": {[]string{"store"}, "consul", "no complete run has store consul; available values: etcd, zookeeper"},
	} {
		t.Run(name, func(t *testing.T) {
			_, err := comparisontest.Compare(t, records).By(c.keys, c.base)
			if !errors.Is(err, comparison.ErrSides) || !strings.Contains(err.Error(), c.want) {
				t.Errorf("%v", err)
			}
		})
	}
	all, err := comparisontest.Compare(t, records).By([]string{"store"}, "zookeeper")
	if err != nil || all[0].Sides[0].Name != "zookeeper" || all[0].Sides[0].Runs != 6 {
		t.Errorf("%+v, %v", all, err)
	}
}

func TestThresholds(t *testing.T) {
	slower := by(t, blocks(12, 0.8), "store")
	slightly := by(t, blocks(12, 0.949), "store")
	few := by(t, blocks(3, 0.5), "store")
	unequal := by(t, blocks(12, 0.5, func(r *made) {
		if r.Store == "etcd" {
			r.Durability = "memory"
		}
	}), "store")
	for name, c := range map[string]struct {
		all              []*comparison.Differences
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
			threshold, err := comparison.ParseThreshold(c.text)
			var checked comparison.Checked
			if err == nil {
				var all []comparison.Checked
				all, err = checkThresholds(c.all, []comparison.Threshold{threshold})
				checked = all[0]
			}
			if len(checked.Exceeded) != c.exceeded || len(checked.Unsure) != c.unsure {
				t.Errorf("%+v", checked)
			}
			if (err != nil) != (c.err != "") || err != nil && (!errors.Is(err, comparison.ErrThreshold) || !strings.Contains(err.Error(), c.err)) {
				t.Errorf("error %v, want %q", err, c.err)
			}
		})
	}
}

func TestDifferencesAsJSON(t *testing.T) {
	for _, records := range [][]made{blocks(12, 0.9), blocks(2, 1)} {
		if _, err := json.Marshal(by(t, records, "store")); err != nil {
			t.Error(err)
		}
	}
}

// Slow runs have too few samples for a percentile, and the remaining runs do not represent the
// side.
func TestOmitsMetricMissingFromSomeRuns(t *testing.T) {
	records := blocks(8, 0.5, func(r *made) {
		if r.Store == "zookeeper" && r.Repeat == 3 {
			r.Ops = 99
		}
	})
	c := comparisontest.Workload(t, records)
	if latency := c.Series[1].Operations[0].Latency; latency.P99.N != 0 || latency.P50.N != 8 {
		t.Errorf("%+v", latency)
	}
	all := by(t, records, "store")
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
	more := blocks(8, 1, func(r *made) { r.Threads = 50 })
	more = slices.DeleteFunc(more, func(r made) bool { return r.Store == "zookeeper" })
	all := by(t, slices.Concat(blocks(8, 0.9), more), "store")
	if rows := all[0].Tables[0].Rows; len(rows) != 1 || rows[0].Values[0] != "10" || !slices.Contains(all[0].Warnings, "not compared, because only one side has these series: 50 threads [note: one-sided]") {
		t.Errorf("%d rows, %q", len(rows), all[0].Warnings)
	}
}

// Unrelated results in the tables do not make a threshold less sensitive.
func TestThresholdCorrectionCountsOnlyMatchingResults(t *testing.T) {
	var records []made
	for threads := range 20 {
		factor := 1.0
		if threads == 7 {
			factor = 0.8
		}
		records = append(records, blocks(5, factor, func(r *made) {
			r.Threads, r.Experiment = threads+1, int64(len(r.Store))
			r.Throughput *= 1 + 0.1*float64(r.Repeat) // without drift, as the sides share no blocks
			r.P50, r.P99, r.Cost = 0, 0, record.Cost{}
		})...)
	}
	all := by(t, records, "store")
	one := slices.IndexFunc(all[0].Tables[0].Rows, func(row *comparison.Cells) bool { return row.Values[0] == "8" })
	cell := all[0].Tables[0].Rows[one].Cells[1]
	if cell.Verdict != comparison.TooFew || cell.Difference.Needed <= 5 {
		t.Errorf("one of many: %+v, %+v", cell, cell.Difference)
	}
	all[0].Tables[0].Rows = all[0].Tables[0].Rows[one : one+1] // as if the threshold matched only this row
	threshold, err := comparison.ParseThreshold("throughput<-5%")
	if err != nil {
		t.Fatal(err)
	}
	checked, err := checkThresholds(all, []comparison.Threshold{threshold})
	if err != nil || len(checked[0].Exceeded) != 1 || cell.Verdict != comparison.TooFew {
		t.Errorf("%+v, %v", checked, err)
	}
}

func TestReportsUnderpoweredThreshold(t *testing.T) {
	all := by(t, blocks(8, 1, func(r *made) { r.Throughput *= 1 + 0.2*float64(r.Run%3) }), "store")
	for text, blind := range map[string]bool{"throughput<-1%": true, "throughput<-99%": false} {
		threshold, err := comparison.ParseThreshold(text)
		if err != nil {
			t.Fatal(err)
		}
		checked, err := checkThresholds(all, []comparison.Threshold{threshold})
		if err != nil || checked[0].Blind() != blind {
			t.Errorf("%s: %+v, %v", text, checked, err)
		}
	}
}
