package plotting_test

import (
	"fmt"
	"math"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/benchctl/benchctl/internal/analysis/choosing/reader"
	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/results"
	"github.com/benchctl/benchctl/internal/analysis/results/answerchoice"
	"github.com/benchctl/benchctl/internal/analysis/wording/summary"
	"github.com/benchctl/benchctl/internal/app/exchange"
	"github.com/benchctl/benchctl/internal/app/plotting"
	"github.com/benchctl/benchctl/internal/archive"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/testing/lawtest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/view/chart"
	"github.com/benchctl/benchctl/internal/view/plot"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// command describes an experiment. Each letter of `stores` is a store, and `version` is that of the store a.
type command struct {
	workload, stores string
	threads          []int
	version, repeats int
	speed            float64
	answers          bool   // a question about the stores a and b should use it
	label            string // the value of the label "change"
}

// grow returns an archive with one experiment on each day.
func grow(t *testing.T, commands []command) *archive.Archive {
	t.Helper()
	into, err := archive.Open(t.Context(), filepath.Join(t.TempDir(), "a.db"))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = into.Close() })
	for day, c := range commands {
		rows := []string{"workload,store,store_version,nodes,threads,op,throughput,started_at,labels"}
		labels := "{}"
		if c.label != "" {
			labels = fmt.Sprintf(`"{""change"":""%s""}"`, c.label)
		}
		for range c.repeats {
			for _, store := range c.stores {
				version := map[rune]int{'a': c.version}[store] + 1
				for _, threads := range c.threads {
					rate := 1000 * c.speed * math.Sqrt(float64(threads)) * (1 + 0.01*math.Sin(float64(day+len(rows))))
					started := time.Date(2026, 1, 1+day, 12, 0, len(rows), 0, time.UTC).Format(time.RFC3339)
					rows = append(rows, fmt.Sprintf("%s,%c,%d.0,3,%d,set,%f,%s,%s", c.workload, store, version, threads, rate, started, labels))
				}
			}
		}
		none := func(string) (record.Workload, bool) { return record.Workload{}, false }
		origin := record.Origin{Kind: record.External, Source: "a.csv"}
		importer := exchange.NewImporter(none)
		err := importer.Add("a.csv", strings.NewReader(strings.Join(rows, "\n")), exchange.CSV, origin)
		if err != nil {
			t.Fatal(err)
		}
		runs, _, err := importer.Runs()
		if err != nil {
			t.Fatal(err)
		}
		_, err = into.Import(t.Context(), "benchctl import a.csv"+format.If(c.label != "", " --label change="+c.label), runs)
		if err != nil {
			t.Fatal(err)
		}
	}
	return into
}

// drawCommands draws weekly sweeps of the workload kv, perhaps with a change, then try-outs, and other workloads in between.
func drawCommands(t *rapid.T) (commands []command) {
	const enough = 6
	sweep := []int{1, 8, 32}
	repeats := rapid.SampledFrom([]int{1, 2, 3, enough}).Draw(t, "repeats")
	split := rapid.SampledFrom([][]string{{"ab"}, {"a", "b"}}).Draw(t, "stores")
	before, after := rapid.IntRange(1, 5).Draw(t, "weeks before"), rapid.IntRange(0, 2).Draw(t, "weeks after")
	version := 0
	for week := range before + after {
		if week == before {
			version = 1
		}
		for _, stores := range split {
			current := week >= before || after == 0 || stores == "b"
			pooled := repeats < enough || week == before+after-1
			commands = append(commands, command{"kv", stores, sweep, version, repeats, 1, current && pooled, ""})
		}
	}
	for range rapid.IntRange(0, 2).Draw(t, "try-outs") {
		stores := rapid.SampledFrom([]string{"a", "b", "ab", "ac"}).Draw(t, "tried stores")
		commands = append(commands, command{"kv", stores, []int{rapid.SampledFrom(sweep).Draw(t, "tried threads")}, version, 1, 3, false, ""})
	}
	for i := range rapid.IntRange(0, 3).Draw(t, "other workloads") {
		other := command{fmt.Sprint("other", i), rapid.SampledFrom([]string{"a", "b", "ac"}).Draw(t, "other stores"), sweep, 0, enough, 2, false, ""}
		commands = slices.Insert(commands, rapid.IntRange(0, len(commands)).Draw(t, "position"), other)
	}
	return commands
}

func parse(t *testing.T, text string) *selection.Expression {
	t.Helper()
	e, err := selection.Parse(text)
	if err != nil {
		t.Fatal(err)
	}
	return e
}

// plotted returns the runs of a chart.
func plotted(t *testing.T, from *archive.Archive, kind, selected string) (runs []*comparison.ComparedRun) {
	t.Helper()
	e := parse(t, selected)
	ids, _, err := reader.Find(t.Context(), from, e)
	if err != nil {
		t.Fatal(err)
	}
	chosen, _ := plotting.FindKind(kind)
	r := plotting.Runs{From: from, Expression: e, IDs: ids, Needs: plot.NeedsOf(chosen.Kind)}
	var drawn []string
	notes, err := r.Draw(t.Context(), chosen, func(f chart.Figure) error {
		drawn = f.Provenance.Runs
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	return moreslices.Filter(notes.Workload.Runs, func(run *comparison.ComparedRun) bool { return slices.Contains(drawn, run.UID) })
}

// answered returns the result of a query in the order of its answer, and its first line.
func answered(t *testing.T, from *archive.Archive, q results.Query) (*results.Result, []string) {
	t.Helper()
	r, err := results.Of(t.Context(), from, q)
	if err != nil {
		t.Fatal(err)
	}
	choice, err := answerchoice.Lead(t.Context(), r, from, q)
	if err != nil {
		t.Fatal(err)
	}
	return r, choice.Missing
}

// The expected runs have both named stores (law 1), do not depend on other workloads (law 2), are the newest repeats since
// the upgrade (law 3), and include no try-out (law 4).
func TestLawsOfChoosingRuns(t *testing.T) {
	testenv.Slow(t)
	lawtest.Check(t, 25, func(r *rapid.T) {
		commands := drawCommands(r)
		from := grow(t, commands)
		var want []int64
		for i, c := range commands {
			if c.answers {
				want = append(want, slices.Repeat([]int64{int64(i + 1)}, c.repeats*len(c.stores)*len(c.threads))...)
			}
		}
		report, missing := answered(t, from, results.Query{Selection: parse(t, "store:a,b")})
		compare, _ := answered(t, from, results.Query{Selection: parse(t, "store:a"), Other: parse(t, "store:b")})
		if missing != nil {
			r.Errorf("kv has both stores, but the answer begins with %q", missing)
		}
		for question, runs := range map[string][]*comparison.ComparedRun{
			"plot threads":          plotted(t, from, "threads", "store:a,b"),
			"plot throughput":       plotted(t, from, "throughput", "store:a,b"),
			"plot of one workload":  plotted(t, from, "threads", "store:a,b workload:kv"),
			"report":                report.Workloads[0].Basis().Runs,
			"the tables of compare": compare.Differences[0].Workload.Runs,
		} {
			var got []int64
			for _, run := range runs {
				got = append(got, run.Experiment)
			}
			slices.Sort(got)
			if !slices.Equal(got, want) {
				r.Errorf("%s uses %d runs of the experiments %v, want %d of %v in %+v",
					question, len(got), slices.Compact(got), len(want), slices.Compact(slices.Clone(want)), commands)
			}
		}
	})
}

func TestAnswerSaysWhatNoWorkloadHas(t *testing.T) {
	from := grow(t, []command{
		{workload: "kv", stores: "ab", threads: []int{1}, repeats: 1, speed: 1},
		{workload: "cache", stores: "a", threads: []int{1}, repeats: 1, speed: 1},
		{workload: "cache", stores: "b", threads: []int{8}, repeats: 1, speed: 1},
		{workload: "locks", stores: "c", threads: []int{1}, repeats: 1, speed: 1},
	})
	for selected, want := range map[string]struct{ leader, missing string }{
		"store:a,b":                {"kv", ""},
		"store:a,b workload:cache": {"cache", "a and b in a common setup"},
		"store:a,b,c":              {"kv", "kv@0 lacks c"},
		"":                         {"locks", ""},
	} {
		r, missing := answered(t, from, results.Query{Selection: parse(t, selected)})
		line := strings.Join(missing, " ")
		if r.Workloads[0].Name != want.leader || !strings.Contains(line, want.missing) || (line == "") != (want.missing == "") {
			t.Errorf("%q leads with %s after %q, want %+v", selected, r.Workloads[0].Name, line, want)
		}
	}
}

func TestRepeatedWorkloadLeadsAComparison(t *testing.T) {
	from := grow(t, []command{
		{workload: "kv", stores: "ab", threads: []int{1}, repeats: 2, speed: 1},
		{workload: "cache", stores: "ab", threads: []int{1, 8, 32}, repeats: 1, speed: 1},
	})
	for selected, want := range map[string]string{"store:a,b": "kv", "store:a": "cache", "": "cache"} {
		r, _ := answered(t, from, results.Query{Selection: parse(t, selected)})
		if r.Workloads[0].Name != want {
			t.Errorf("%q leads with %s, want %s", selected, r.Workloads[0].Name, want)
		}
	}
}

func TestEarlierLabelIsTheBaseline(t *testing.T) {
	from := grow(t, []command{
		{workload: "kv", stores: "a", threads: []int{1}, repeats: 2, speed: 1, label: "before"},
		{workload: "kv", stores: "a", threads: []int{1}, repeats: 2, speed: 2, label: "after"},
		{workload: "kv", stores: "a", threads: []int{8}, repeats: 2, speed: 2, label: "after"},
	})
	q := results.Query{Selection: parse(t, ""), By: []string{"label.change"}}
	r, _ := answered(t, from, q)
	if got := r.Differences[0].Sides[0].Name; got != "before" {
		t.Errorf("the baseline is %q, want before", got)
	}
	if got := len(summary.OfDifferences(r.Differences[0]).Differences.Workload.Runs); got != 4 {
		t.Errorf("the tables have %d runs, want the 4 with one thread", got)
	}
}

func TestDefaultIsTheBaselineEvenIfItRanLater(t *testing.T) {
	from := grow(t, []command{
		{workload: "kv", stores: "a", threads: []int{1}, repeats: 2, speed: 1, label: "all"},
		{workload: "kv", stores: "a", threads: []int{1}, repeats: 2, speed: 2},
	})
	q := results.Query{Selection: parse(t, ""), By: []string{"label.change"}}
	r, _ := answered(t, from, q)
	if got := r.Differences[0].Sides[0].Name; got != "none" {
		t.Errorf("the baseline is %q, want none", got)
	}
}

func TestWorkloadWithASweepLeadsItsAxis(t *testing.T) {
	from := grow(t, []command{
		{workload: "kv", stores: "a", threads: []int{1, 2, 4}, repeats: 2, speed: 1},
		{workload: "cache", stores: "a", threads: []int{10}, repeats: 2, speed: 1},
		{workload: "cache", stores: "a", threads: []int{30}, repeats: 2, speed: 1, version: 1},
	})
	r, _ := answered(t, from, results.Query{Selection: parse(t, ""), By: []string{"threads"}})
	drawn := plotted(t, from, "threads", "")[0].Workload
	if drawn != "kv" || r.Workloads[0].Name != "kv" {
		t.Errorf("the chart shows %s and the comparison %s, want kv", drawn, r.Workloads[0].Name)
	}
}
