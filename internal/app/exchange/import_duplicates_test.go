package exchange_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/internal/app/exchange"
	"github.com/benchctl/benchctl/internal/archive"
	"github.com/benchctl/benchctl/internal/archive/published"
	"github.com/benchctl/benchctl/internal/model/record"
)

// publishedAs returns the runs of a set as a release imported them.
func publishedAs(t *testing.T, name, release string) []archive.External {
	t.Helper()
	set, _ := published.Find(name)
	switch {
	case name == "zookeeper-vs-etcd" && release == "e1024905":
		set.Load = "create-set-delete@2"
	case name == "dbtester-2018q1-02" && release == "2ea75c2":
		set.Lacks = "each store had another number of clients, on a machine of their own; etcd's shared 100 connections"
	}
	runs, err := exchange.ReadPublished(set, shipped)
	if err != nil {
		t.Fatal(err)
	}
	return runs
}

func TestPublishedResultsAreArchivedOnce(t *testing.T) {
	for _, name := range published.Names() {
		for _, release := range []string{"2ea75c2", "e1024905"} {
			t.Run(name+"/"+release, func(t *testing.T) {
				old, fresh, runs := opened(t), opened(t), publishedAs(t, name, "current")
				imported(t, old, publishedAs(t, name, release))
				if n := imported(t, old, runs); n != 0 {
					t.Errorf("import added %d runs a second time", n)
				}
				if n := imported(t, fresh, runs); n != len(runs) {
					t.Errorf("import added %d of %d runs to an empty archive", n, len(runs))
				}
				dry, err := archive.Lacking(t.Context(), nil, old, fresh)
				if err != nil || dry[0].Runs != len(runs) || dry[1].Runs != 0 {
					t.Errorf("dry run of a merge: %+v, %v", dry, err)
				}
				for _, pair := range [][2]*archive.Archive{{old, fresh}, {fresh, old}} {
					m, err := pair[0].Merge(t.Context(), pair[1], archive.MergeOptions{}, func(int, int) {})
					if err != nil || m.Runs != 0 || m.Present != len(runs) || m.Experiments != 0 {
						t.Errorf("merge: %+v, %v", m, err)
					}
				}
			})
		}
	}
}

func TestRemovedPublishedResultsAreRecognizedInEveryRelease(t *testing.T) {
	name := published.Names()[0]
	old, fresh := opened(t), opened(t)
	runs := imported(t, old, publishedAs(t, name, "2ea75c2"))
	imported(t, fresh, publishedAs(t, name, "current"))
	removal, err := fresh.PlanRemoval(t.Context(), []int64{1})
	if err != nil {
		t.Fatal(err)
	}
	err = fresh.Remove(t.Context(), removal)
	if err != nil {
		t.Fatal(err)
	}
	m, err := fresh.Merge(t.Context(), old, archive.MergeOptions{SkipRemoved: true}, func(int, int) {})
	if err != nil || m.Runs+m.Experiments+m.Workloads != 0 || len(m.Skipped) != 1 || m.Skipped[0].Runs != runs {
		t.Errorf("merge: %+v, %v", m, err)
	}
}

func TestPublishedResultsCountForBothVersions(t *testing.T) {
	for _, c := range []struct {
		name     string
		releases []string
		others   []int               // the versions of the other runs
		want     map[string][]string // the compared workloads and their run counts, by selection
	}{
		{"alone", []string{"current"}, nil, map[string][]string{
			"": {"@1 3"}, "workload:create-set-delete@1": {"@1 3"}, "workload:create-set-delete@2 op:set": {"@1 3"},
		}},
		{"with a default run", []string{"2ea75c2"}, []int{2}, map[string][]string{
			"": {"@2 4"}, "workload:create-set-delete@1": {"@1 3"}, "workload:create-set-delete@2": {"@2 4"}, "workload-version:2 op:set": {"@2 4"},
		}},
		{"imported as version 2", []string{"e1024905"}, []int{1}, map[string][]string{
			"": {"@1 4"}, "workload:create-set-delete@1": {"@1 4"}, "workload:create-set-delete@2": {"@2 3"},
		}},
		{"with runs of both versions", []string{"current"}, []int{1, 2}, map[string][]string{
			"": {"@1 4", "@2 1"}, "workload:create-set-delete@1": {"@1 4"}, "workload:create-set-delete@2": {"@2 4"},
		}},
		{"already duplicated", []string{"2ea75c2", "e1024905"}, []int{2}, map[string][]string{
			"": {"@1 3", "@2 4"}, "workload:create-set-delete@1": {"@1 3"}, "workload:create-set-delete@2": {"@2 4"},
		}},
	} {
		t.Run(c.name, func(t *testing.T) {
			a := opened(t)
			var runs []archive.External
			for _, release := range c.releases {
				runs = append(runs, publishedAs(t, "zookeeper-vs-etcd", release)...)
			}
			for _, version := range c.others {
				runs = append(runs, given(t, fmt.Sprintf("store,threads,workload,op,throughput\nmine,10,create-set-delete@%d,set,5\n", version), exchange.CSV)...)
			}
			imported(t, a, runs)
			for text, want := range c.want {
				var got []string
				for _, w := range compared(t, a, text).Workloads {
					got = append(got, fmt.Sprintf("@%d %d", w.Version, w.Compared))
				}
				if !slices.Equal(got, want) {
					t.Errorf("selection %q compares %q; want %q", text, got, want)
				}
			}
		})
	}
}

// A workload name without a version meant version 1 in 0.2.0.
func TestUnversionedFileIsImportedOnce(t *testing.T) {
	const text = "store,threads,workload,op,throughput\nmine,10,read-write,get,5\nmine,10,read-write,get,5\n"
	old, _, err := importFile("a.csv", strings.NewReader(text), exchange.CSV, fromFile, func(string) (record.Workload, bool) { return shipped("read-write@1") })
	if err != nil {
		t.Fatal(err)
	}
	a := opened(t)
	if n := imported(t, a, old[:1]); n != 1 {
		t.Fatalf("imported %d runs; want 1", n)
	}
	if n := imported(t, a, given(t, text, exchange.CSV)); n != 1 {
		t.Errorf("imported %d runs; want only the second repeat", n)
	}
	if n := imported(t, a, given(t, strings.ReplaceAll(text, "read-write", "read-write@3"), exchange.CSV)); n != 1 {
		t.Errorf("imported %d runs with an explicit version; want only the first repeat", n)
	}
}

func TestTheTextOfAWorkloadDoesNotChangeTheUID(t *testing.T) {
	read := func(ref, source string) archive.External {
		loads := func(ref string) (record.Workload, bool) {
			load, known := shipped(ref)
			load.Source = source
			return load, known
		}
		text := "store,workload,op,throughput\nother," + ref + ",get,5\n"
		runs, _, err := importFile("a.csv", strings.NewReader(text), exchange.CSV, fromFile, loads)
		if err != nil {
			t.Fatal(err)
		}
		return runs[0]
	}
	for _, ref := range []string{"ycsb-a", "ycsb-a@1", "lock-takeover"} { // 0.14.0 lacks the last one
		one, other := read(ref, "# one"), read(ref, "# other")
		if one.UID != other.UID {
			t.Errorf("%s has the UIDs %s and %s", ref, one.UID, other.UID)
		}
		if slices.Equal(one.Aliases, other.Aliases) {
			t.Errorf("%s has no alias for its archived text: %q", ref, one.Aliases)
		}
	}
	if read("ycsb-a@1", "").UID == read("ycsb-a@2", "").UID {
		t.Error("two versions have the same UID")
	}
}
