package plotting_test

import (
	"encoding/csv"
	"fmt"
	"math"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/results"
	"github.com/benchctl/benchctl/internal/analysis/results/answerchoice"
	"github.com/benchctl/benchctl/internal/app/exchange"
	"github.com/benchctl/benchctl/internal/archive"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/testing/lawtest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
	"github.com/benchctl/benchctl/internal/view/compose"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// entry is an experiment in a user's notebook. Only the store beta has the option "sync", which decides its durability.
type entry struct {
	workload string
	stores   []string
	threads  []int
	syncs    []bool
	repeats  int
	paired   bool
}

func (e entry) rows(day int) (rows [][]string) {
	for range e.repeats {
		for _, store := range e.stores {
			syncs := []bool{true}
			if store == "beta" {
				syncs = e.syncs
			}
			for _, sync := range syncs {
				options := map[bool]string{true: fmt.Sprintf(`"sync":"%t"`, sync)}[store == "beta"]
				setup := fmt.Sprintf(`{"nodes":3,"paired":%t,"options":{%s}}`, e.paired, options)
				durability := map[bool]string{true: "fsync", false: "memory"}[sync && store != "gamma"]
				for _, threads := range e.threads {
					rate := 1000 * math.Sqrt(float64(threads)) * (1 + 0.01*math.Sin(float64(day+len(rows))))
					started := time.Date(2026, 1, 1+day, 12, 0, len(rows), 0, time.UTC).Format(time.RFC3339)
					guarantees := fmt.Sprintf(`{"durability":%q,"held_by":"majority","reads":"linearizable"}`, durability)
					rows = append(rows, []string{e.workload, store, "3", fmt.Sprint(threads), "set", fmt.Sprint(rate), started, setup, guarantees})
				}
			}
		}
	}
	return rows
}

// notebook returns an archive with one entry on each day.
func notebook(t *testing.T, entries []entry) *archive.Archive {
	t.Helper()
	into, err := archive.Open(t.Context(), filepath.Join(t.TempDir(), "a.db"))
	testenv.Must(t, err)
	t.Cleanup(func() { _ = into.Close() })
	header := []string{"workload", "store", "nodes", "threads", "op", "throughput", "started_at", "setup", "guarantees"}
	for day, e := range entries {
		var text strings.Builder
		testenv.Must(t, csv.NewWriter(&text).WriteAll(append([][]string{header}, e.rows(day)...)))
		none := func(string) (record.Workload, bool) { return record.Workload{}, false }
		importer := exchange.NewImporter(none)
		err := importer.Add("a.csv", strings.NewReader(text.String()), exchange.CSV, record.Origin{Kind: record.External, Source: "a.csv"})
		if err != nil {
			t.Fatal(err)
		}
		runs, _, err := importer.Runs()
		testenv.Must(t, err)
		_, err = into.Import(t.Context(), "benchctl import a.csv", runs)
		testenv.Must(t, err)
	}
	return into
}

func drawEntry(t *rapid.T) entry {
	return entry{
		workload: rapid.SampledFrom([]string{"kv", "kv", "locks"}).Draw(t, "workload"),
		stores:   strings.Fields(rapid.SampledFrom([]string{"alpha", "beta", "gamma", "alpha beta", "alpha gamma", "alpha beta gamma"}).Draw(t, "stores")),
		threads:  rapid.SampledFrom([][]int{{8}, {8}, {16}, {1, 8}}).Draw(t, "threads"),
		syncs:    rapid.SampledFrom([][]bool{{true}, {true}, {false}, {true, false}}).Draw(t, "syncs"),
		repeats:  rapid.SampledFrom([]int{1, 2, 4}).Draw(t, "repeats"),
		paired:   rapid.Bool().Draw(t, "paired"),
	}
}

// printed returns the runs of the first candidate, and the answer as the terminal shows it.
func printed(t *testing.T, from *archive.Archive, q results.Query) (runs []*comparison.ComparedRun, text string) {
	t.Helper()
	r, err := results.Of(t.Context(), from, q)
	testenv.Must(t, err)
	choice, err := answerchoice.Lead(t.Context(), r, from, q)
	testenv.Must(t, err)
	scope, err := compose.ScopeOf(t.Context(), from, q, r, choice)
	testenv.Must(t, err)
	terminal := compose.Printer{More: "--notes"}
	terminal.Scope = scope
	var out strings.Builder
	testenv.Must(t, terminal.PrintDifferences(&out, r.Differences, r.Comparison))
	return choice.Candidates[0].Basis.Runs, out.String()
}

func idsOf(runs []*comparison.ComparedRun) (ids []int64) {
	for _, run := range runs {
		ids = append(ids, run.ID)
	}
	return slices.Sorted(slices.Values(ids))
}

// hasSide reports whether a line of a table names a store. Only such lines have columns.
func hasSide(text, store string) bool {
	return slices.ContainsFunc(strings.Split(text, "\n"), func(line string) bool {
		return strings.Contains(strings.TrimSpace(line), "  ") && strings.Contains(line, store)
	})
}

func checkSameRuns(t *testing.T, inputs int) {
	lawtest.Check(t, inputs, func(r *rapid.T) {
		entries := rapid.SliceOfN(rapid.Custom(drawEntry), 2, 6).Draw(r, "entries")
		entries[0].stores = []string{"gamma"} // so that a workload has both named stores
		entries[1].stores = []string{"beta"}
		entries[1].workload = entries[0].workload
		entries = rapid.Permutation(entries).Draw(r, "order")
		from := notebook(t, entries)
		reported, reportText := printed(t, from, results.Query{Selection: parse(t, "store:gamma,beta")})
		compared, compareText := printed(t, from, results.Query{Selection: parse(t, "store:gamma"), Other: parse(t, "store:beta")})
		drawn := plotted(t, from, "answers", "store:gamma,beta")
		if !slices.Equal(idsOf(reported), idsOf(compared)) || !slices.Equal(idsOf(reported), idsOf(drawn)) {
			r.Errorf("report uses the runs %v, compare %v and plot %v of %+v", idsOf(reported), idsOf(compared), idsOf(drawn), entries)
		}
		for _, text := range []string{reportText, compareText} {
			if !hasSide(text, "gamma") || !hasSide(text, "beta") {
				r.Errorf("a named store is in no table of %+v:\n%s", entries, text)
			}
		}
		swept := slices.ContainsFunc(entries, func(e entry) bool { return len(e.threads) > 1 })
		if swept && !selection.Varies(plotted(t, from, "threads", ""), "threads") {
			r.Errorf("the chart has one thread count of %+v", entries)
		}
	})
}

func TestLawTheSameNamesGetTheSameRuns(t *testing.T) { checkSameRuns(t, 3) }

func TestLawTheSameNamesGetTheSameRunsInManyArchives(t *testing.T) {
	testenv.Slow(t)
	checkSameRuns(t, 100)
}

func TestANamedStoreTakesItsClosestSetting(t *testing.T) {
	from := notebook(t, []entry{
		{workload: "kv", stores: []string{"alpha", "gamma"}, threads: []int{8}, repeats: 4},
		{workload: "kv", stores: []string{"beta"}, threads: []int{8}, syncs: []bool{true, false}, repeats: 4},
	})
	for other, want := range map[string]string{"alpha": "true", "gamma": "false"} {
		runs, _ := printed(t, from, results.Query{Selection: parse(t, "store:"+other), Other: parse(t, "store:beta")})
		if got := selection.ValuesOf(runs, "option.sync"); !slices.Equal(got, []string{"", want}) {
			t.Errorf("against %s, the values of sync are %q, want %s", other, got, want)
		}
	}
}

func TestTwoStoresWithoutACommonSetupAreTwoSides(t *testing.T) {
	from := notebook(t, []entry{
		{workload: "kv", stores: []string{"beta"}, threads: []int{10}, syncs: []bool{true, false}, repeats: 2},
		{workload: "kv", stores: []string{"beta"}, threads: []int{4, 16}, syncs: []bool{true}, repeats: 4, paired: true},
		{workload: "kv", stores: []string{"gamma"}, threads: []int{4, 16}, repeats: 4},
		{workload: "kv", stores: []string{"beta"}, threads: []int{12}, syncs: []bool{false}, repeats: 4, paired: true},
	})
	for name, q := range map[string]results.Query{
		"compare": {Selection: parse(t, "store:gamma"), Other: parse(t, "store:beta")},
		"report":  {Selection: parse(t, "store:gamma,beta")},
	} {
		runs, _ := printed(t, from, q)
		if got := selection.ValuesOf(runs, "experiment"); !slices.Equal(got, []string{"2", "3"}) {
			t.Errorf("%s uses the experiments %q, want 2 and 3", name, got)
		}
	}
}

func TestAStoreWithoutTheKeyIsNoSide(t *testing.T) {
	from := notebook(t, []entry{
		{workload: "kv", stores: []string{"alpha", "beta"}, threads: []int{8}, syncs: []bool{true, false}, repeats: 2},
		{workload: "locks", stores: []string{"alpha", "beta"}, threads: []int{8}, syncs: []bool{true}, repeats: 2},
	})
	r, missing := answered(t, from, results.Query{Selection: parse(t, ""), By: []string{"option.sync"}})
	if d := r.Differences[0]; d.Workload.Name != "kv" || len(d.Sides) != 2 || len(missing) != 1 || !strings.Contains(missing[0], "alpha") {
		t.Errorf("%s leads with %d sides after %q, want kv with two, and a note on alpha", d.Workload.Name, len(d.Sides), missing)
	}
}
