package comparison_test

import (
	"fmt"
	"math"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"pgregory.net/rapid"

	"github.com/benchctl/benchctl/core/comparison"
	"github.com/benchctl/benchctl/core/comparison/comparisontest"
	archived "github.com/benchctl/benchctl/core/record"
	"github.com/benchctl/benchctl/internal/analysis/conclusion"
	"github.com/benchctl/benchctl/internal/testing/lawtest"
)

// plan describes a synthetic experiment. Each store is twice as fast as the one before it in the
// alphabet.
type plan struct {
	stores         string // one letter for each
	nodes, threads []int
	repeats        int
	paired         bool
	change         func(*comparisontest.Record)
}

func matrixPlan(stores string) plan { return plan{stores, []int{1, 3}, []int{1, 4}, 5, true, nil} }

func simplePlan(stores string, repeats int) plan {
	return plan{stores, []int{3}, []int{10}, repeats, false, nil}
}

func (p plan) with(change func(*comparisontest.Record)) plan {
	p.change = change
	return p
}

func (p plan) withParam(name, value string) plan {
	return p.with(func(r *comparisontest.Record) { r.Params = map[string]string{name: value} })
}

func (p plan) withLabel(name, value string) plan {
	return p.with(func(r *comparisontest.Record) { r.Labels = map[string]string{name: value} })
}

func (p plan) records(experiment int64, day int) (records []comparisontest.Record) {
	for repeat := range p.repeats {
		for _, store := range p.stores {
			for _, nodes := range p.nodes {
				for _, threads := range p.threads {
					n := len(records)
					r := comparisontest.Record{
						Run: 1000*experiment + int64(n), Experiment: experiment, Repeat: repeat, Position: n, Paired: p.paired,
						Started: time.Date(2026, 1, 1+day, 12, 0, n, 0, time.UTC), Store: string(store), Nodes: nodes, Threads: threads,
						Phase: "set", Op: "set", Ops: 1000, Connections: 1, Machine: "Able", Plugin: "0123456789abcdef",
						Throughput: 100 * math.Pow(2, float64(store-'a')) * float64(threads) / float64(nodes) * (1 + 0.01*math.Sin(float64(7*n))),
					}
					if p.change != nil {
						p.change(&r)
					}
					records = append(records, r)
				}
			}
		}
	}
	return records
}

// inOrder numbers the experiments from 1, and runs one each day.
func inOrder(plans ...plan) (records []comparisontest.Record) {
	for i, p := range plans {
		records = append(records, p.records(int64(i+1), i)...)
	}
	return records
}

func experimentsIn(l *conclusion.Workload) []int64 {
	return comparison.ExperimentsOf(l.Runs)
}

func invalidate(r *comparisontest.Record) {
	r.Warnings = []string{"the clock jumped"}
	r.WarningDetails = []archived.Warning{{Code: "made-up", Severity: archived.SeverityInvalid, Text: "the clock jumped"}}
}

func TestBasisOfAConclusion(t *testing.T) {
	threads := func(stores string, n int) plan { return plan{stores, []int{3}, []int{n}, 5, false, nil} }
	var nights []plan
	for night := range 8 {
		nights = append(nights, simplePlan("ab", 5).withLabel("commit", fmt.Sprint(night)))
	}
	for name, c := range map[string]struct {
		plans []plan
		by    []string
		want  []int64
	}{
		"a try-out":                       {plans: []plan{matrixPlan("abc"), simplePlan("c", 1)}, want: []int64{1}},
		"a shorter copy":                  {plans: []plan{matrixPlan("ab").withParam("duration", "2s"), matrixPlan("ab").withParam("duration", "100ms")}, want: []int64{2}},
		"a try-out with all stores":       {plans: []plan{matrixPlan("abc"), simplePlan("abc", 3)}, want: []int64{1}},
		"try-outs that add up":            {plans: []plan{matrixPlan("abc"), simplePlan("abc", 3), simplePlan("abc", 3)}, want: []int64{1}},
		"a trial of two of the stores":    {plans: []plan{matrixPlan("abc"), simplePlan("ab", 6)}, want: []int64{1}},
		"that trial on another machine":   {plans: []plan{matrixPlan("abc"), simplePlan("ab", 6).with(func(r *comparisontest.Record) { r.Machine = "Baker" })}, want: []int64{1}},
		"a newer matrix of other stores":  {plans: []plan{matrixPlan("abc"), matrixPlan("abd")}, want: []int64{2}},
		"a newer matrix with a parameter": {plans: []plan{matrixPlan("abc"), matrixPlan("abc").withParam("size", "4096")}, want: []int64{2}},
		"a sweep over that parameter":     {plans: []plan{matrixPlan("abc").withParam("size", "1"), simplePlan("c", 1), matrixPlan("abc").withParam("size", "2")}, by: []string{"param.size"}, want: []int64{1, 3}},
		"repeats of one design":           {plans: []plan{matrixPlan("abc"), simplePlan("c", 1), matrixPlan("abc")}, want: []int64{3}},
		"a rebuilt plugin":                {plans: []plan{matrixPlan("ab"), matrixPlan("ab").with(func(r *comparisontest.Record) { r.Plugin = "fedcba9876543210" })}, want: []int64{2}},
		"an upgraded store":               {plans: []plan{matrixPlan("ab"), matrixPlan("ab").with(func(r *comparisontest.Record) { r.StoreVersion = "2" })}, want: []int64{2}},
		"an invalid repeat":               {plans: []plan{matrixPlan("ab"), matrixPlan("ab").with(invalidate)}, want: []int64{1}},
		"only invalid experiments":        {plans: []plan{matrixPlan("ab").with(invalidate), matrixPlan("abc").with(invalidate)}, want: []int64{2}},
		"a newer import":                  {plans: []plan{matrixPlan("ab"), simplePlan("xy", 20).with(func(r *comparisontest.Record) { r.Imported = true })}, want: []int64{1}},
		"nightly runs of one store":       {plans: []plan{matrixPlan("ab"), matrixPlan("a"), matrixPlan("a")}, want: []int64{1}},
		"nightly runs with a commit":      {plans: nights, want: []int64{8}},
		"those by commit":                 {plans: nights[:6], by: []string{"label.commit"}, want: []int64{1, 2, 3, 4, 5, 6}},
		"two labelled disks":              {plans: []plan{simplePlan("ab", 5).withLabel("disk", "ssd"), simplePlan("ab", 5).withLabel("disk", "hdd")}, want: []int64{2}},
		"those by disk":                   {plans: []plan{simplePlan("ab", 5).withLabel("disk", "ssd"), simplePlan("ab", 5).withLabel("disk", "hdd")}, by: []string{"label.disk"}, want: []int64{1, 2}},
		"a store that was dropped":        {plans: []plan{matrixPlan("abc"), matrixPlan("ab")}, want: []int64{2}},
		"the main setup after an upgrade": {plans: []plan{matrixPlan("ab"), plan{"ab", []int{3}, []int{4}, 5, true, nil}.with(func(r *comparisontest.Record) { r.StoreVersion = "2" })}, want: []int64{2}},
		"single runs":                     {plans: []plan{simplePlan("ab", 1), simplePlan("ab", 1), simplePlan("ab", 1)}, want: []int64{1, 2, 3}},
		"one command for each store":      {plans: []plan{simplePlan("a", 5), simplePlan("b", 5), threads("a", 7).withParam("duration", "1s")}, want: []int64{1, 2}},
		"a paired command for each store": {plans: []plan{matrixPlan("a"), matrixPlan("b"), simplePlan("b", 1)}, want: []int64{1, 2}},
		"a store that is added later":     {plans: []plan{simplePlan("ab", 5), simplePlan("c", 5)}, want: []int64{1, 2}},
		"a grid of separate commands":     {plans: []plan{threads("a", 1), threads("a", 4), threads("b", 1), threads("b", 4)}, want: []int64{1, 2, 3, 4}},
		"no common setup":                 {plans: []plan{threads("a", 1), threads("b", 4), threads("c", 1).withParam("duration", "1s")}, by: []string{"threads"}, want: []int64{1, 2, 3}},
		"nothing to compare":              {plans: []plan{threads("a", 1), threads("b", 4).withParam("size", "1")}, want: []int64{1, 2}},
	} {
		t.Run(name, func(t *testing.T) {
			records := inOrder(c.plans...)
			l := comparisontest.Workload(t, records)
			if got := experimentsIn(l.Basis(c.by...)); !slices.Equal(got, c.want) {
				t.Errorf("the basis has the experiments %v, want %v", got, c.want)
			}
			if l.Compared != len(records) {
				t.Errorf("the tables have %d of %d runs", l.Compared, len(records))
			}
			if line := l.Summarize().Basis; c.by == nil && strings.Contains(line, "Left out") != (len(c.want) < len(c.plans)) {
				t.Errorf("the basis is described as %q", line)
			}
		})
	}
}

func TestBasisNamesWhatItLeavesOut(t *testing.T) {
	line := comparisontest.Workload(t, inOrder(matrixPlan("ab"), simplePlan("zed", 1))).Summarize().Basis
	for _, fact := range []string{"40 runs of experiment 1", "2026-01-0", "3 runs of experiment 2", "d, e and z", "report experiment:2"} {
		if !strings.Contains(line, fact) {
			t.Errorf("%q lacks %q", line, fact)
		}
	}
}

func TestNamedBaselineIsPartOfTheBasis(t *testing.T) {
	c := comparisontest.Compare(t, inOrder(matrixPlan("abc"), matrixPlan("abd")))
	all, err := comparison.Criteria{}.Split(c.Comparison, []string{"store"}, "c")
	if err != nil {
		t.Fatal(err)
	}
	if d := all[0].Summarize().Differences; d.Sides[0].Name != "c" || !slices.Equal(comparison.ExperimentsOf(d.Workload.Runs), []int64{1}) {
		t.Errorf("the baseline is %s, in the experiments %v", d.Sides[0].Name, comparison.ExperimentsOf(d.Workload.Runs))
	}
}

func TestGateConcludesFromAllRuns(t *testing.T) {
	c := comparisontest.Compare(t, inOrder(matrixPlan("ab"), simplePlan("ab", 3)))
	threshold, err := comparison.ParseThreshold("throughput<-10%")
	if err != nil {
		t.Fatal(err)
	}
	all, err := comparison.Criteria{Thresholds: []comparison.Threshold{threshold}}.Split(c.Comparison, []string{"store"}, "")
	if err != nil {
		t.Fatal(err)
	}
	if s := all[0].Summarize(); s.Differences != all[0] || s.Basis != "" {
		t.Errorf("the summary of a gate omits runs: %q", s.Basis)
	}
}

// drawIncomparable draws an experiment that contradicts every matrixPlan, usually with another setting.
func drawIncomparable(t *rapid.T) plan {
	p := plan{
		stores:  rapid.SampledFrom([]string{"a", "b", "ab", "abc", "bz"}).Draw(t, "stores"),
		nodes:   rapid.SampledFrom([][]int{{1}, {3}, {1, 3}}).Draw(t, "nodes"),
		threads: rapid.SampledFrom([][]int{{1}, {10}, {1, 4}}).Draw(t, "threads"),
		repeats: rapid.IntRange(1, 6).Draw(t, "repeats"), paired: rapid.Bool().Draw(t, "paired"),
	}
	differences := []func(*comparisontest.Record){
		func(r *comparisontest.Record) { r.Params = map[string]string{"duration": "1s"} },
		func(r *comparisontest.Record) { r.Params = map[string]string{"size": "4096"} },
		func(r *comparisontest.Record) { r.Options = map[string]string{"sync": "false"} },
		func(r *comparisontest.Record) { r.Labels = map[string]string{"job": "nightly"} },
		func(r *comparisontest.Record) { r.Machine = "Baker" },
		func(r *comparisontest.Record) { r.StoreVersion = "2" },
		func(r *comparisontest.Record) { r.Imported, r.Paired = true, false },
		func(r *comparisontest.Record) { r.State = archived.Failed },
		func(r *comparisontest.Record) { r.Paired = false },
		invalidate,
		func(*comparisontest.Record) {},
	}
	differ := differences[rapid.IntRange(0, len(differences)-1).Draw(t, "difference")]
	return p.with(func(r *comparisontest.Record) {
		differ(r)
		r.Throughput = 1e6 / r.Throughput // the opposite ranking
	})
}

func TestLawSmallerExperimentsNeverChangeFindings(t *testing.T) {
	findings := func(s *comparison.Summary) []string {
		return slices.Concat([]string{s.Headline, s.Guarantees, fmt.Sprint(len(s.Invalid), s.RepeatsNeeded)}, s.Sentences, s.Notes)
	}
	lawtest.Check(t, 40, func(r *rapid.T) {
		const today = 10
		own := matrixPlan(rapid.SampledFrom([]string{"ab", "abc"}).Draw(r, "matrix")).records(1, today)
		all := slices.Clone(own)
		room := 8 // the matrix has four setups, and a third store adds nothing to its size
		for i := range rapid.IntRange(1, 4).Draw(r, "others") {
			p, day := drawIncomparable(r), rapid.IntRange(0, 2*today).Draw(r, "day")
			// Experiments that are together as large as the matrix may take its place.
			size := min(2, len(p.stores)) * len(p.nodes) * len(p.threads)
			// So may a comparison of stores that measures its main setup again.
			if size >= room || len(p.stores) > 1 && slices.Contains(p.nodes, 3) && slices.Contains(p.threads, 4) {
				continue
			}
			room -= size
			all = append(all, p.records(int64(i+2), day)...)
		}
		want := findings(comparisontest.Workload(t, own).Summarize())
		c := comparisontest.Compare(t, all)
		if diff := cmp.Diff(want, findings(c.Workloads[0].Summarize())); diff != "" {
			r.Fatalf("the default summary changed: %s", diff)
		}
		byStore, err := comparison.Criteria{}.Split(c.Comparison, []string{"store"}, "")
		if err != nil {
			r.Fatal(err)
		}
		if got := byStore[0].Summarize().Headline; got != want[0] {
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
		m := comparisontest.Measured(t, inOrder(simplePlan("a", 5), simplePlan("a", 5).with(func(r *comparisontest.Record) { r.Machine = "Baker" })))
		m.Environments[1] = archived.Environment{ID: 1, CPU: "Able", Cores: 2, MemoryBytes: halfway}
		m.Environments[2] = archived.Environment{ID: 2, CPU: "Able", Cores: 2, MemoryBytes: c.memory}
		compared, err := conclusion.OfRead(comparison.Of(m))
		if err != nil {
			t.Fatal(err)
		}
		if n := len(compared.Workloads[0].Series); n != c.series || len(compared.Machines) != c.series {
			t.Errorf("%s: %d series on the machines %q, want %d", name, n, compared.Machines, c.series)
		}
	}
}
