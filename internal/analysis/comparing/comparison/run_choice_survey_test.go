package comparison_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"pgregory.net/rapid"

	"github.com/benchctl/benchctl/internal/analysis/choosing/reader"
	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/comparing/difference"
	"github.com/benchctl/benchctl/internal/analysis/results/concluded"
	"github.com/benchctl/benchctl/internal/analysis/wording/summary"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/testing/comparisontest"
	"github.com/benchctl/benchctl/internal/testing/lawtest"
)

func TestBasisOfAConclusion(t *testing.T) {
	threads := func(stores string, n int) comparisontest.Plan {
		return comparisontest.Plan{Stores: stores, Nodes: []int{3}, Threads: []int{n}, Repeats: 5, Paired: false, Change: nil}
	}
	var nights []comparisontest.Plan
	for night := range 8 {
		nights = append(nights, comparisontest.SimplePlan("ab", 5).WithLabel("commit", fmt.Sprint(night)))
	}
	for name, c := range map[string]struct {
		plans []comparisontest.Plan
		by    []string
		want  []int64
	}{
		"a try-out":                       {plans: []comparisontest.Plan{comparisontest.MatrixPlan("abc"), comparisontest.SimplePlan("c", 1)}, want: []int64{1}},
		"a shorter copy":                  {plans: []comparisontest.Plan{comparisontest.MatrixPlan("ab").WithParam("duration", "2s"), comparisontest.MatrixPlan("ab").WithParam("duration", "100ms")}, want: []int64{2}},
		"a try-out with all stores":       {plans: []comparisontest.Plan{comparisontest.MatrixPlan("abc"), comparisontest.SimplePlan("abc", 3)}, want: []int64{1}},
		"try-outs that add up":            {plans: []comparisontest.Plan{comparisontest.MatrixPlan("abc"), comparisontest.SimplePlan("abc", 3), comparisontest.SimplePlan("abc", 3)}, want: []int64{1}},
		"a trial of two of the stores":    {plans: []comparisontest.Plan{comparisontest.MatrixPlan("abc"), comparisontest.SimplePlan("ab", 6)}, want: []int64{1}},
		"that trial on another machine":   {plans: []comparisontest.Plan{comparisontest.MatrixPlan("abc"), comparisontest.SimplePlan("ab", 6).With(func(r *comparisontest.Record) { r.Machine = "Baker" })}, want: []int64{1}},
		"a newer matrix of other stores":  {plans: []comparisontest.Plan{comparisontest.MatrixPlan("abc"), comparisontest.MatrixPlan("abd")}, want: []int64{2}},
		"a newer matrix with a parameter": {plans: []comparisontest.Plan{comparisontest.MatrixPlan("abc"), comparisontest.MatrixPlan("abc").WithParam("size", "4096")}, want: []int64{2}},
		"a sweep over that parameter":     {plans: []comparisontest.Plan{comparisontest.MatrixPlan("abc").WithParam("size", "1"), comparisontest.SimplePlan("c", 1), comparisontest.MatrixPlan("abc").WithParam("size", "2")}, by: []string{"param.size"}, want: []int64{1, 3}},
		"repeats of one design":           {plans: []comparisontest.Plan{comparisontest.MatrixPlan("abc"), comparisontest.SimplePlan("c", 1), comparisontest.MatrixPlan("abc")}, want: []int64{3}},
		"a rebuilt plugin":                {plans: []comparisontest.Plan{comparisontest.MatrixPlan("ab"), comparisontest.MatrixPlan("ab").With(func(r *comparisontest.Record) { r.Plugin = "fedcba9876543210" })}, want: []int64{2}},
		"an upgraded store":               {plans: []comparisontest.Plan{comparisontest.MatrixPlan("ab"), comparisontest.MatrixPlan("ab").With(func(r *comparisontest.Record) { r.StoreVersion = "2" })}, want: []int64{2}},
		"an invalid repeat":               {plans: []comparisontest.Plan{comparisontest.MatrixPlan("ab"), comparisontest.MatrixPlan("ab").With(comparisontest.Invalidate)}, want: []int64{1}},
		"only invalid experiments":        {plans: []comparisontest.Plan{comparisontest.MatrixPlan("ab").With(comparisontest.Invalidate), comparisontest.MatrixPlan("abc").With(comparisontest.Invalidate)}, want: []int64{2}},
		"a newer import":                  {plans: []comparisontest.Plan{comparisontest.MatrixPlan("ab"), comparisontest.SimplePlan("xy", 20).With(func(r *comparisontest.Record) { r.Imported = true })}, want: []int64{1}},
		"nightly runs of one store":       {plans: []comparisontest.Plan{comparisontest.MatrixPlan("ab"), comparisontest.MatrixPlan("a"), comparisontest.MatrixPlan("a")}, want: []int64{1}},
		"nightly runs with a commit":      {plans: nights, want: []int64{8}},
		"those by commit":                 {plans: nights[:6], by: []string{"label.commit"}, want: []int64{1, 2, 3, 4, 5, 6}},
		"two labelled disks":              {plans: []comparisontest.Plan{comparisontest.SimplePlan("ab", 5).WithLabel("disk", "ssd"), comparisontest.SimplePlan("ab", 5).WithLabel("disk", "hdd")}, want: []int64{2}},
		"those by disk":                   {plans: []comparisontest.Plan{comparisontest.SimplePlan("ab", 5).WithLabel("disk", "ssd"), comparisontest.SimplePlan("ab", 5).WithLabel("disk", "hdd")}, by: []string{"label.disk"}, want: []int64{1, 2}},
		"a store that was dropped":        {plans: []comparisontest.Plan{comparisontest.MatrixPlan("abc"), comparisontest.MatrixPlan("ab")}, want: []int64{2}},
		"the main setup after an upgrade": {plans: []comparisontest.Plan{comparisontest.MatrixPlan("ab"), comparisontest.Plan{Stores: "ab", Nodes: []int{3}, Threads: []int{4}, Repeats: 5, Paired: true, Change: nil}.With(func(r *comparisontest.Record) { r.StoreVersion = "2" })}, want: []int64{2}},
		"single runs":                     {plans: []comparisontest.Plan{comparisontest.SimplePlan("ab", 1), comparisontest.SimplePlan("ab", 1), comparisontest.SimplePlan("ab", 1)}, want: []int64{1, 2, 3}},
		"one command for each store":      {plans: []comparisontest.Plan{comparisontest.SimplePlan("a", 5), comparisontest.SimplePlan("b", 5), threads("a", 7).WithParam("duration", "1s")}, want: []int64{1, 2}},
		"a paired command for each store": {plans: []comparisontest.Plan{comparisontest.MatrixPlan("a"), comparisontest.MatrixPlan("b"), comparisontest.SimplePlan("b", 1)}, want: []int64{1, 2}},
		"a store that is added later":     {plans: []comparisontest.Plan{comparisontest.SimplePlan("ab", 5), comparisontest.SimplePlan("c", 5)}, want: []int64{1, 2}},
		"a grid of separate commands":     {plans: []comparisontest.Plan{threads("a", 1), threads("a", 4), threads("b", 1), threads("b", 4)}, want: []int64{1, 2, 3, 4}},
		"no common setup":                 {plans: []comparisontest.Plan{threads("a", 1), threads("b", 4), threads("c", 1).WithParam("duration", "1s")}, by: []string{"threads"}, want: []int64{1, 2, 3}},
		"nothing to compare":              {plans: []comparisontest.Plan{threads("a", 1), threads("b", 4).WithParam("size", "1")}, want: []int64{1, 2}},
	} {
		t.Run(name, func(t *testing.T) {
			records := comparisontest.InOrder(c.plans...)
			w := comparisontest.Workload(t, records)
			if got := comparisontest.ExperimentsIn(w.Basis(c.by...)); !slices.Equal(got, c.want) {
				t.Errorf("the basis has the experiments %v, want %v", got, c.want)
			}
			if w.Compared != len(records) {
				t.Errorf("the tables have %d of %d runs", w.Compared, len(records))
			}
			if line := w.Summarize().Basis; c.by == nil && strings.Contains(line, "Left out") != (len(c.want) < len(c.plans)) {
				t.Errorf("the basis is described as %q", line)
			}
		})
	}
}

func TestBuildsOfAPluginAreNotPooled(t *testing.T) {
	single := comparisontest.SimplePlan("ab", 1)
	rebuild := func(r *comparisontest.Record) {
		if r.Store == "a" {
			r.Plugin = "fedcba9876543210"
		}
	}
	rebuilt := single.With(rebuild)
	resumed := comparisontest.SimplePlan("ab", 2).With(func(r *comparisontest.Record) {
		if r.Repeat == 1 {
			rebuild(r)
		}
	})
	for name, c := range map[string]struct {
		plans []comparisontest.Plan
		want  []int64
	}{
		"one build":                    {[]comparisontest.Plan{rebuilt, rebuilt}, []int64{1, 2}},
		"the newer counts":             {[]comparisontest.Plan{single, rebuilt}, []int64{2}},
		"however often the older ran":  {[]comparisontest.Plan{single, single, single, single, single, single, rebuilt}, []int64{7}},
		"its repeats are pooled":       {[]comparisontest.Plan{single, rebuilt, rebuilt}, []int64{2, 3}},
		"a resumed experiment is kept": {[]comparisontest.Plan{resumed}, []int64{1}},
		"but adds no repeats":          {[]comparisontest.Plan{resumed, rebuilt}, []int64{2}},
	} {
		t.Run(name, func(t *testing.T) {
			w := comparisontest.Workload(t, comparisontest.InOrder(c.plans...))
			if got := comparisontest.ExperimentsIn(w.Basis()); !slices.Equal(got, c.want) || len(w.Series) != 2 {
				t.Errorf("the basis has the experiments %v, want %v; there are %d series", got, c.want, len(w.Series))
			}
		})
	}
}

func TestBasisNamesWhatItLeavesOut(t *testing.T) {
	line := comparisontest.Workload(t, comparisontest.InOrder(comparisontest.MatrixPlan("ab"), comparisontest.SimplePlan("zed", 1))).Summarize().Basis
	for _, fact := range []string{"40 runs of experiment 1", "2026-01-0", "3 runs of experiment 2", "d, e and z", "report experiment:2"} {
		if !strings.Contains(line, fact) {
			t.Errorf("%q lacks %q", line, fact)
		}
	}
}

func TestNamedBaselineIsPartOfTheBasis(t *testing.T) {
	c := comparisontest.Compare(t, comparisontest.InOrder(comparisontest.MatrixPlan("abc"), comparisontest.MatrixPlan("abd")))
	all, err := difference.Criteria{}.Split(c.Comparison, []string{"store"}, "c")
	if err != nil {
		t.Fatal(err)
	}
	if d := summary.OfDifferences(all[0]).Differences; d.Sides[0].Name != "c" || !slices.Equal(comparison.ExperimentsOf(d.Workload.Runs), []int64{1}) {
		t.Errorf("the baseline is %s, in the experiments %v", d.Sides[0].Name, comparison.ExperimentsOf(d.Workload.Runs))
	}
}

func TestGateConcludesFromAllRuns(t *testing.T) {
	c := comparisontest.Compare(t, comparisontest.InOrder(comparisontest.MatrixPlan("ab"), comparisontest.SimplePlan("ab", 3)))
	threshold, err := difference.ParseThreshold("throughput<-10%")
	if err != nil {
		t.Fatal(err)
	}
	all, err := difference.Criteria{Thresholds: []comparison.Threshold{threshold}}.Split(c.Comparison, []string{"store"}, "")
	if err != nil {
		t.Fatal(err)
	}
	if s := summary.OfDifferences(all[0]); s.Differences != all[0] || s.Basis != "" {
		t.Errorf("the summary of a gate omits runs: %q", s.Basis)
	}
}

// drawIncomparable draws an experiment that contradicts every plan of a matrix, usually with another setting.
func drawIncomparable(t *rapid.T) comparisontest.Plan {
	p := comparisontest.Plan{
		Stores:  rapid.SampledFrom([]string{"a", "b", "ab", "abc", "bz"}).Draw(t, "stores"),
		Nodes:   rapid.SampledFrom([][]int{{1}, {3}, {1, 3}}).Draw(t, "nodes"),
		Threads: rapid.SampledFrom([][]int{{1}, {10}, {1, 4}}).Draw(t, "threads"),
		Repeats: rapid.IntRange(1, 6).Draw(t, "repeats"), Paired: rapid.Bool().Draw(t, "paired"),
	}
	differences := []func(*comparisontest.Record){
		func(r *comparisontest.Record) { r.Params = map[string]string{"duration": "1s"} },
		func(r *comparisontest.Record) { r.Params = map[string]string{"size": "4096"} },
		func(r *comparisontest.Record) { r.Options = map[string]string{"sync": "false"} },
		func(r *comparisontest.Record) { r.Labels = map[string]string{"job": "nightly"} },
		func(r *comparisontest.Record) { r.Machine = "Baker" },
		func(r *comparisontest.Record) { r.StoreVersion = "2" },
		func(r *comparisontest.Record) { r.Imported, r.Paired = true, false },
		func(r *comparisontest.Record) { r.State = record.Failed },
		func(r *comparisontest.Record) { r.Paired = false },
		comparisontest.Invalidate,
		func(*comparisontest.Record) {},
	}
	differ := differences[rapid.IntRange(0, len(differences)-1).Draw(t, "difference")]
	return p.With(func(r *comparisontest.Record) {
		differ(r)
		r.Throughput = 1e6 / r.Throughput // the opposite ranking
	})
}

func TestLawSmallerExperimentsNeverChangeFindings(t *testing.T) {
	findings := func(s *summary.Summary) []string {
		return slices.Concat([]string{s.Headline, s.Guarantees, fmt.Sprint(len(s.Invalid), s.RepeatsNeeded)}, s.Sentences, s.Notes)
	}
	lawtest.Check(t, 40, func(r *rapid.T) {
		const today = 10
		own := comparisontest.MatrixPlan(rapid.SampledFrom([]string{"ab", "abc"}).Draw(r, "matrix")).Records(1, today)
		all := slices.Clone(own)
		room := 8 // the matrix has four setups, and a third store adds nothing to its size
		for i := range rapid.IntRange(1, 4).Draw(r, "others") {
			p, day := drawIncomparable(r), rapid.IntRange(0, 2*today).Draw(r, "day")
			// Experiments that are together as large as the matrix may take its place.
			size := min(2, len(p.Stores)) * len(p.Nodes) * len(p.Threads)
			// So may a comparison of stores that measures its main setup again.
			if size >= room || len(p.Stores) > 1 && slices.Contains(p.Nodes, 3) && slices.Contains(p.Threads, 4) {
				continue
			}
			room -= size
			all = append(all, p.Records(int64(i+2), day)...)
		}
		want := findings(comparisontest.Workload(t, own).Summarize())
		c := comparisontest.Compare(t, all)
		if diff := cmp.Diff(want, findings(c.Workloads[0].Summarize())); diff != "" {
			r.Fatalf("the default summary changed: %s", diff)
		}
		byStore, err := difference.Criteria{}.Split(c.Comparison, []string{"store"}, "")
		if err != nil {
			r.Fatal(err)
		}
		if got := summary.OfDifferences(byStore[0]).Headline; got != want[0] {
			r.Fatalf("by store, the headline is %q, want %q", got, want[0])
		}
	})
}

func TestRebootIsNoOtherMachine(t *testing.T) {
	const halfway = 15 << 29 // rounding to whole GiB would part the two sizes
	for name, c := range map[string]struct {
		memory int64
		series int
	}{"8 kB less": {halfway - 8<<10, 1}, "half the memory": {halfway / 2, 2}} {
		m := comparisontest.Measured(t, comparisontest.InOrder(comparisontest.SimplePlan("a", 5), comparisontest.SimplePlan("a", 5).With(func(r *comparisontest.Record) { r.Machine = "Baker" })))
		m.Environments[1] = record.Environment{ID: 1, CPU: "Able", Cores: 2, MemoryBytes: halfway}
		m.Environments[2] = record.Environment{ID: 2, CPU: "Able", Cores: 2, MemoryBytes: c.memory}
		compared, err := concluded.OfRead(reader.Of(m))
		if err != nil {
			t.Fatal(err)
		}
		if n := len(compared.Workloads[0].Series); n != c.series || len(compared.Machines) != c.series {
			t.Errorf("%s: %d series on the machines %q, want %d", name, n, compared.Machines, c.series)
		}
	}
}
