package summary_test

import (
	"maps"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/benchctl/benchctl/internal/testing/comparisontest"
	"github.com/benchctl/benchctl/internal/testing/lawtest"
)

// The tests of package plotting check the same laws on seeded archives.
func TestBasisOfAGrownArchive(t *testing.T) {
	sweep := func(stores string, repeats int, threads ...int) comparisontest.Plan {
		return comparisontest.Plan{Stores: stores, Nodes: []int{3}, Threads: threads, Repeats: repeats, Paired: false, Change: nil}
	}
	ofNodes := func(stores string, nodes ...int) comparisontest.Plan {
		return comparisontest.Plan{Stores: stores, Nodes: nodes, Threads: []int{8}, Repeats: 1, Paired: false, Change: nil}
	}
	upgraded := func(r *comparisontest.Record) { r.StoreVersion = "2" }
	tuned := func(r *comparisontest.Record) { r.Options = map[string]string{"batch": "1"} }
	imported := func(r *comparisontest.Record) { r.Imported = true }
	weekly := sweep("ab", 3, 1, 8)
	for name, c := range map[string]struct {
		plans []comparisontest.Plan
		want  []int64
	}{
		"a try-out of one point":           {[]comparisontest.Plan{sweep("a", 3, 1, 8), sweep("b", 3, 1, 8), sweep("ac", 1, 8)}, []int64{1, 2}},
		"a try-out of a new point":         {[]comparisontest.Plan{sweep("a", 3, 1, 8), sweep("a", 1, 64)}, []int64{1}},
		"a try-out of the main setup":      {[]comparisontest.Plan{sweep("ab", 1, 1, 8), sweep("ab", 1, 8)}, []int64{1}},
		"a try-out after a loop":           {[]comparisontest.Plan{sweep("a", 3, 1), sweep("a", 3, 8), sweep("ac", 1, 8)}, []int64{1, 2}},
		"a repeated point of one store":    {[]comparisontest.Plan{sweep("a", 6, 1, 8), sweep("a", 6, 8)}, []int64{1}},
		"a sweep that is extended":         {[]comparisontest.Plan{sweep("a", 3, 1, 8), sweep("a", 3, 64)}, []int64{1, 2}},
		"a shorter sweep that crosses":     {[]comparisontest.Plan{sweep("ab", 1, 1, 8, 64), ofNodes("ac", 1, 3)}, []int64{1}},
		"a crossing at the main setup":     {[]comparisontest.Plan{ofNodes("ab", 1, 3, 5), sweep("ab", 1, 1, 8)}, []int64{2}},
		"a loop of commands":               {[]comparisontest.Plan{sweep("a", 1, 1), sweep("a", 1, 8), sweep("a", 1, 64)}, []int64{1, 2, 3}},
		"the main setup with many repeats": {[]comparisontest.Plan{sweep("a", 6, 1, 8), sweep("b", 6, 1, 8), sweep("ab", 6, 8)}, []int64{3}},
		"an upgrade":                       {[]comparisontest.Plan{weekly, weekly, weekly.With(upgraded)}, []int64{3}},
		"a changed option":                 {[]comparisontest.Plan{weekly, weekly, weekly.With(tuned)}, []int64{3}},
		"a try-out of an option":           {[]comparisontest.Plan{weekly, weekly, sweep("ab", 1, 1, 8).With(tuned)}, []int64{1, 2}},
		"an invalid upgrade":               {[]comparisontest.Plan{weekly, weekly, weekly.With(func(r *comparisontest.Record) { upgraded(r); comparisontest.Invalidate(r) })}, []int64{1, 2}},
		"an import with more repeats":      {[]comparisontest.Plan{weekly, sweep("ab", 20, 1, 8).With(imported)}, []int64{1}},
	} {
		t.Run(name, func(t *testing.T) {
			if got := comparisontest.ExperimentsIn(comparisontest.Workload(t, comparisontest.InOrder(c.plans...)).Basis()); !slices.Equal(got, c.want) {
				t.Errorf("the basis has the experiments %v, want %v", got, c.want)
			}
		})
	}
}

// command returns a plan of three nodes. Its settings have the form "param.size=2".
func command(stores string, repeats int, threads []int, settings ...string) comparisontest.Plan {
	return comparisontest.Plan{Stores: stores, Nodes: []int{3}, Threads: threads, Repeats: repeats, Paired: false, Change: func(r *comparisontest.Record) {
		r.Params = map[string]string{"size": "1"}
		r.Options = map[string]string{"batch": "1", "sync": "true"}
		r.Labels = map[string]string{}
		for _, setting := range settings {
			kind, assignment, _ := strings.Cut(setting, ".")
			name, value, _ := strings.Cut(assignment, "=")
			map[string]map[string]string{"param": r.Params, "option": r.Options, "label": r.Labels}[kind][name] = value
		}
	}}
}

func onOneNode(p comparisontest.Plan) comparisontest.Plan {
	p.Nodes = []int{1}
	return p
}

func TestBasisOfSeparateCommands(t *testing.T) {
	sweep, point := []int{1, 4, 16}, []int{4}
	grown := []comparisontest.Plan{
		command("a", 2, sweep),
		command("b", 2, sweep),
		command("a", 1, []int{8}),
		command("a", 2, sweep),
		command("a", 4, point, "label.change=before"),
		command("a", 4, point, "label.change=after", "option.sync=false"),
		command("ab", 2, point, "param.size=2"),
		command("b", 2, point, "option.batch=2"),
		onOneNode(command("a", 2, point)),
	}
	loop := []comparisontest.Plan{
		command("ab", 3, []int{1}),
		command("ab", 3, point),
		command("ab", 3, []int{16}),
		command("ab", 1, []int{64}),
		command("ab", 3, point, "param.size=2"),
		command("a", 3, point, "option.sync=false"),
	}
	twoSweeps := []comparisontest.Plan{
		command("ab", 3, sweep),
		command("ab", 3, point, "param.size=2"),
		command("ab", 3, point, "param.size=3"),
		command("ab", 3, []int{1, 4}, "option.sync=false"),
	}
	for name, c := range map[string]struct {
		plans []comparisontest.Plan
		by    string
		want  []int64
		runs  int
	}{
		"sweeps by threads":           {grown, "threads", []int64{1, 2, 4}, 18},
		"sweeps by store":             {grown[:8], "store", []int64{1, 2, 4}, 18},
		"a parameter":                 {grown, "param.size", []int64{1, 2, 4, 7}, 10},
		"an option":                   {grown, "option.batch", []int64{2, 8}, 4},
		"an option with labels":       {grown, "option.sync", []int64{5, 6}, 8},
		"a label":                     {grown, "label.change", []int64{5, 6}, 8},
		"the cluster size":            {grown, "nodes", []int64{1, 4, 9}, 6},
		"a loop":                      {loop, "", []int64{1, 2, 3}, 18},
		"a loop by threads":           {loop, "threads", []int64{1, 2, 3}, 18},
		"a loop by store":             {loop, "store", []int64{1, 2, 3}, 18},
		"a parameter after a loop":    {loop, "param.size", []int64{2, 5}, 12},
		"an option after a loop":      {loop, "option.sync", []int64{2, 6}, 6},
		"a sweep before a loop":       {twoSweeps, "threads", []int64{1}, 18},
		"a loop that extends a sweep": {twoSweeps, "param.size", []int64{1, 2, 3}, 18},
		"an option at two points":     {twoSweeps, "option.sync", []int64{1, 4}, 24},
	} {
		t.Run(name, func(t *testing.T) {
			w := comparisontest.Workload(t, comparisontest.InOrder(c.plans...)).Basis(strings.Fields(c.by)...)
			if got := comparisontest.ExperimentsIn(w); !slices.Equal(got, c.want) || len(w.Runs) != c.runs {
				t.Errorf("the basis has %d runs of the experiments %v, want %d of %v", len(w.Runs), got, c.runs, c.want)
			}
		})
	}
}

func TestLawVariationsNeverJoinASweep(t *testing.T) {
	lawtest.Check(t, 40, func(r *rapid.T) {
		threads := []int{1, 4, 16}
		var plans []comparisontest.Plan
		for _, stores := range rapid.SampledFrom([][]string{{"ab"}, {"a", "b"}}).Draw(r, "stores") {
			repeats := rapid.IntRange(1, 5).Draw(r, "repeats")
			for _, some := range rapid.SampledFrom([][][]int{{threads}, {{1}, {4}, {16}}}).Draw(r, "loop") {
				plans = append(plans, command(stores, repeats, some))
			}
		}
		want := comparisontest.ExperimentsIn(comparisontest.Workload(t, comparisontest.InOrder(plans...)))
		settings := [][]string{{"param.size=2"}, {"option.sync=false"}, {"label.try=1"}, {"label.try=2", "option.batch=2"}}
		for _, i := range rapid.SliceOfNDistinct(rapid.IntRange(0, len(settings)-1), 1, 4, rapid.ID).Draw(r, "variations") {
			stores := rapid.SampledFrom([]string{"a", "b", "ab"}).Draw(r, "varied stores")
			point := rapid.SampledFrom([]int{1, 4, 8}).Draw(r, "point")
			plans = append(plans, command(stores, rapid.IntRange(1, 5).Draw(r, "its repeats"), []int{point}, settings[i]...))
		}
		got := comparisontest.ExperimentsIn(comparisontest.Workload(t, comparisontest.InOrder(plans...)).Basis("threads"))
		if !slices.Equal(got, want) {
			r.Fatalf("the sweep has the experiments %v, want %v", got, want)
		}
	})
}

// drawPoints draws commands with 4 threads that compare stores or cluster sizes. None repeats a command of the stores a and b.
func drawPoints(r *rapid.T, stores ...string) []comparisontest.Plan {
	return rapid.SliceOfN(rapid.Custom(func(r *rapid.T) comparisontest.Plan {
		p := command(rapid.SampledFrom(stores).Draw(r, "stores"), rapid.IntRange(1, 6).Draw(r, "repeats"), []int{4})
		p.Nodes = rapid.SampledFrom([][]int{{3}, {1, 3}}).Draw(r, "nodes")
		return p
	}), 1, 4).Draw(r, "points")
}

func TestLawOneValueOfAnAxisNeverJoinsItsSweep(t *testing.T) {
	lawtest.Check(t, 60, func(r *rapid.T) {
		repeats := rapid.IntRange(1, 6).Draw(r, "repeats of the sweep")
		plans := drawPoints(r, "a", "ac", "abc", "bc")
		var sweep []comparisontest.Plan
		for _, threads := range rapid.SampledFrom([][][]int{{{1, 4, 16}}, {{1, 4}}, {{1}, {4}, {16}}}).Draw(r, "loop") {
			sweep = append(sweep, command("ab", repeats, threads))
		}
		at := rapid.IntRange(0, len(plans)).Draw(r, "position")
		var want []int64
		for i := range sweep {
			want = append(want, int64(at+i+1))
		}
		w := comparisontest.Workload(t, comparisontest.InOrder(slices.Insert(plans, at, sweep...)...)).Basis("threads")
		if got := comparisontest.ExperimentsIn(w); !slices.Equal(got, want) || len(w.Runs) != len(comparisontest.InOrder(sweep...)) {
			r.Fatalf("the sweep has %d runs of the experiments %v, want all of %v", len(w.Runs), got, want)
		}
	})
}

func TestLawClusterSizesComeFromTheirSweep(t *testing.T) {
	lawtest.Check(t, 40, func(r *rapid.T) {
		plans := []comparisontest.Plan{command("ab", rapid.IntRange(1, 6).Draw(r, "repeats of threads"), []int{1, 4, 16}), command("abc", 4, []int{4})}
		sizes := command("ac", rapid.IntRange(1, 6).Draw(r, "repeats of sizes"), []int{4})
		sizes.Nodes = []int{1, 3}
		at := rapid.IntRange(0, len(plans)).Draw(r, "position")
		w := comparisontest.Workload(t, comparisontest.InOrder(slices.Insert(plans, at, sizes)...)).Basis("nodes")
		if got := comparisontest.ExperimentsIn(w); !slices.Equal(got, []int64{int64(at + 1)}) || len(w.Runs) != 4*sizes.Repeats {
			r.Fatalf("the sweep has %d runs of the experiments %v, want all of %d", len(w.Runs), got, at+1)
		}
	})
}

func TestLawATryOutIsComparedWithTheBestMeasuredBaseline(t *testing.T) {
	lawtest.Check(t, 40, func(r *rapid.T) {
		setting := rapid.SampledFrom([]string{"option.sync=false", "param.size=2"}).Draw(r, "setting")
		sizes := command("a", 1, []int{4})
		sizes.Nodes = []int{1, 3}
		commands := map[string]comparisontest.Plan{
			"threads":  command("a", 1, []int{1, 4, 16}),
			"sizes":    sizes,
			"try-out":  command("a", 1, []int{4}, setting),
			"repeated": command("a", rapid.IntRange(2, 6).Draw(r, "repeats"), []int{4}),
		}
		var plans []comparisontest.Plan
		var want []int64
		for i, name := range rapid.Permutation(slices.Sorted(maps.Keys(commands))).Draw(r, "order") {
			plans = append(plans, commands[name])
			if name == "try-out" || name == "repeated" {
				want = append(want, int64(i+1))
			}
		}
		key, _, _ := strings.Cut(setting, "=")
		if got := comparisontest.ExperimentsIn(comparisontest.Workload(t, comparisontest.InOrder(plans...)).Basis(key)); !slices.Equal(got, want) {
			r.Fatalf("the comparison has the experiments %v, want %v", got, want)
		}
	})
}

func TestLawOtherServersNeverJoinTheSweepOfAnOption(t *testing.T) {
	others := []func(*comparisontest.Record){
		func(r *comparisontest.Record) { r.Endpoints = []string{"127.0.0.1:1"} },
		func(r *comparisontest.Record) { r.StoreVersion = "2" },
		func(r *comparisontest.Record) { r.Threads = 64 },
	}
	lawtest.Check(t, 40, func(r *rapid.T) {
		repeats := rapid.IntRange(1, 6).Draw(r, "repeats")
		tuned := func(value string) comparisontest.Plan {
			return comparisontest.SimplePlan("a", repeats).With(func(r *comparisontest.Record) { r.Options = map[string]string{"batch": value} })
		}
		other := comparisontest.SimplePlan("a", rapid.IntRange(1, 6).Draw(r, "other repeats")).With(rapid.SampledFrom(others).Draw(r, "difference"))
		at := rapid.IntRange(0, 2).Draw(r, "position")
		w := comparisontest.Workload(t, comparisontest.InOrder(slices.Insert([]comparisontest.Plan{tuned("2"), tuned("3")}, at, other)...))
		want := slices.Delete([]int64{1, 2, 3}, at, at+1)
		if got := comparisontest.ExperimentsIn(w.Basis("option.batch")); !slices.Equal(got, want) {
			r.Fatalf("the sweep has the experiments %v, want %v", got, want)
		}
		asked := slices.Collect(w.Alternatives([]string{"option.batch"}, "none"))[0]
		if !slices.Contains(comparisontest.ExperimentsIn(asked), int64(at+1)) {
			r.Fatal("the requested baseline is missing")
		}
		if got := comparisontest.ExperimentsIn(comparisontest.Workload(t, comparisontest.InOrder(other, tuned("2"))).Basis("option.batch")); len(got) != 2 {
			r.Fatalf("without a sweep, the comparison has the experiments %v, want both", got)
		}
	})
}
