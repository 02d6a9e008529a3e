package exchange_test

import (
	"bytes"
	"io"
	"slices"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/internal/analysis/choosing/reader"
	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/comparing/difference"
	"github.com/benchctl/benchctl/internal/app/exchange"
	"github.com/benchctl/benchctl/internal/archive"
	"github.com/benchctl/benchctl/internal/archive/published"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

var fromFile = record.Origin{Kind: record.External, Source: "a.csv"}

func given(t *testing.T, text string, format exchange.Format) []archive.External {
	t.Helper()
	runs, _, err := importFile("a.csv", strings.NewReader(text), format, fromFile, shipped)
	if err != nil {
		t.Fatal(err)
	}
	return runs
}

// imported imports runs and returns how many were new.
func imported(t *testing.T, into *archive.Archive, runs []archive.External) int {
	t.Helper()
	added, err := into.Import(t.Context(), "benchctl import a.csv", runs)
	if err != nil {
		t.Fatal(err)
	}
	return len(added)
}

func compared(t *testing.T, from *archive.Archive, text string) *comparison.Comparison {
	t.Helper()
	expression, err := selection.Parse(text)
	if err != nil {
		t.Fatal(err)
	}
	c, err := reader.Select(t.Context(), from, expression, difference.SideNeeds)
	if err != nil {
		t.Fatal(err)
	}
	return c
}

// Importing a CSV export must give the same results, and importing it again must add
// nothing.
func TestCSVRoundTrip(t *testing.T) {
	from, into := measured(t, 2), opened(t)
	text := written(t, from, exchange.Summaries, exchange.CSV)
	runs := given(t, text, exchange.CSV)
	if n := imported(t, into, runs); n != 4 {
		t.Errorf("%d runs of 4 were brought in", n)
	}
	if n := imported(t, into, given(t, text, exchange.CSV)); n != 0 {
		t.Errorf("%d runs were brought in twice", n)
	}
	if n := imported(t, from, runs); n != 0 {
		t.Errorf("%d runs were brought in where they were measured", n)
	}
	again := written(t, into, exchange.Summaries, exchange.CSV)
	if n := imported(t, opened(t), given(t, again, exchange.CSV)); n != 4 {
		t.Errorf("of those that were exported again %d came", n)
	}
	before, after := records(t, text), records(t, again)
	for i, row := range before {
		for j, name := range before[0] {
			own := []string{"uid", "plugin_version", "origin", "warnings", "experiment", "repeat", "setup", "guarantees", "connections"} // columns that are local to an archive, are formatted differently or are unknown in an import
			if i > 0 && !slices.Contains(own, name) && row[j] != after[i][j] {
				t.Errorf("row %d: %s was %q and is %q", i, name, row[j], after[i][j])
			}
		}
	}
	verification, err := into.Verify(t.Context(), nil)
	if err != nil || len(verification.Problems) > 0 {
		t.Errorf("the archive: %v, %v", verification.Problems, err)
	}
}

// Importing a benchfmt export must preserve everything that the format can hold.
func TestBenchfmtRoundTrip(t *testing.T) {
	from := measured(t, 2)
	c := compared(t, from, "")
	var out bytes.Buffer
	if lines, err := exchange.WriteBenchfmt(&out, c); err != nil || lines != 8 {
		t.Fatalf("%d lines, %v", lines, err)
	}
	into := opened(t)
	if n := imported(t, into, given(t, out.String(), exchange.Benchfmt)); n != 4 {
		t.Errorf("%d runs in\n%s", n, out.String())
	}
	back := compared(t, into, "origin:external")
	for i, s := range back.Workloads[0].Series {
		for j, o := range s.Operations {
			was := c.Workloads[0].Series[i].Operations[j]
			if o.Ops != was.Ops || o.Errors != was.Errors || o.Latency.P99.Value != was.Latency.P99.Value || o.Throughput.Value/was.Throughput.Value-1 > 1e-9 {
				t.Errorf("%s of %s: %+v, was %+v", o.Op, s.Name, o, was)
			}
		}
	}
}

func TestImportsOutputOfOtherTools(t *testing.T) {
	runs, warnings, err := importFile("bench.txt", strings.NewReader(`goos: linux
pkg: go.etcd.io/bbolt
cpu: some CPU
BenchmarkPut/size=100-8   	  100000	     12000 ns/op	     512 B/op	       3 allocs/op
BenchmarkPut/size=100-8   	  100000	     12000 ns/op	     512 B/op	       3 allocs/op
BenchmarkTx/get-8   	  100000	     2000 ns/op
PASS
`), exchange.Benchfmt, fromFile, shipped)
	if err != nil {
		t.Fatal(err)
	}
	left := strings.Join(warnings, "\n")
	if len(runs) != 3 || !strings.Contains(left, "B/op") || !strings.Contains(left, "allocs/op") || runs[0].UID == runs[1].UID {
		t.Fatalf("%d runs, left %q", len(runs), left)
	}
	put, get := runs[0], runs[2]
	if put.Store != "bbolt" || put.Params["size"] != "100" || put.Summaries[0].Op != "put" || put.Summaries[0].Throughput != 1e9/12000 || put.Labels["goos"] != "linux" {
		t.Errorf("%+v", put)
	}
	if get.Summaries[0].Phase != "tx" || get.Summaries[0].Op != "get" || get.Environment.CPU != "some CPU" {
		t.Errorf("%+v", get)
	}
}

// Published results appear with measured results of the same workload. They are labelled
// as published and never join a measured series.
func TestPublishedResultsAreLabelledInComparisons(t *testing.T) {
	a := opened(t)
	for _, name := range published.Names() {
		set, _ := published.Find(name)
		runs, err := exchange.ReadPublished(set, shipped)
		if err != nil {
			t.Fatal(err)
		}
		if n := imported(t, a, runs); n != len(set.Results) {
			t.Errorf("%s: %d runs", name, n)
		}
		if n := imported(t, a, runs); n != 0 {
			t.Errorf("%s: %d runs came twice", name, n)
		}
	}
	c := compared(t, a, "workload:create-set-delete")
	w := c.Workloads[0]
	var names []string
	for _, s := range w.Series {
		names = append(names, s.Name)
	}
	if want := []string{"etcd, 10 threads, published", "zookeeper, 1 node, 10 threads, published", "zookeeper, 3 nodes, 10 threads, published"}; !slices.Equal(names, want) {
		t.Errorf("series %q", names)
	}
	if got := w.Series[1].Operation(comparison.Part{Phase: "set", Op: "set"}).PerThread.Value; got != 110 {
		t.Errorf("set of ZooKeeper on one node: %v", got)
	}
	if text := strings.Join(slices.Concat(w.Warnings, c.RunWarnings, c.Machines), "\n"); !strings.Contains(text, `published in "Zookeeper vs Etcd" (about 2014)`) ||
		!strings.Contains(text, "unknown guarantees count as unequal") || !strings.Contains(text, "the machine is not known") {
		t.Errorf("unexpected accompanying output\n%s", text)
	}
	all, err := difference.By(compared(t, a, "workload:dbtester-write"), []string{"store"}, "etcd")
	if err != nil {
		t.Fatal(err)
	}
	difference.Criteria{}.Judge(all)
	for _, cell := range all[0].Compared() {
		if !cell.Unequal {
			t.Errorf("%s of %s counts as equal", cell.Table.Name, cell.Row.Name)
		}
	}
}

// importFile converts one file, and returns its runs and warnings.
func importFile(name string, from io.Reader, format exchange.Format, origin record.Origin, loads exchange.Loads) ([]archive.External, []string, error) {
	im := exchange.NewImporter(loads)
	err := im.Add(name, from, format, origin)
	if err != nil {
		return nil, nil, err
	}
	return im.Runs()
}
