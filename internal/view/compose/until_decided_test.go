package compose

import (
	"strings"
	"testing"

	"github.com/benchctl/benchctl/internal/analysis/comparing/difference"
	"github.com/benchctl/benchctl/internal/model/stats"
)

func decisions(change ...func([]difference.Decided)) *Decisions {
	of := func(n int, effect, low, high float64) *stats.Difference {
		return &stats.Difference{Paired: true, A: n, B: n, Effect: effect, Low: low, High: high}
	}
	pairs := []difference.Decided{
		{A: "etcd", B: "raftembed", Both: "3 nodes, 1 thread", Decided: true, Parts: []difference.Look{
			{Metric: "throughput", Name: "create", Blocks: 13, Decision: difference.DecidedDifferent, Difference: of(8, -0.2, -0.25, -0.15)},
			{Metric: "throughput", Name: "set", Blocks: 13, Decision: difference.DecidedEqual, Difference: of(13, 0.01, -0.02, 0.04)},
		}},
		{A: "etcd", B: "zookeeper", Both: "3 nodes, 1 thread", Parts: []difference.Look{
			{Metric: "throughput", Name: "create", Blocks: 14, Decision: difference.DecidedEqual, Difference: of(10, 0, -0.04, 0.04)},
			{Metric: "throughput", Name: "set", Blocks: 14, Decision: difference.Undecided, Difference: of(13, 0.03, -0.01, 0.07), RepeatsNeeded: 24},
			{Metric: "throughput", Name: "delete", Blocks: 3, Decision: difference.Undecided},
		}},
		{A: "raftembed", B: "zookeeper", Both: "3 nodes, 1 thread"},
	}
	for _, f := range change {
		f(pairs)
	}
	return &Decisions{Margin: 0.05, Looks: []int{8, 10, 13}, Level: 0.02, Pairs: pairs}
}

func TestDecisionsArePrinted(t *testing.T) {
	var b strings.Builder
	if err := decisions().Print(&b); err != nil {
		t.Fatal(err)
	}
	const want = `
decided with a margin of 5 %: 3 nodes, 1 thread

pair                                 metric      difference                                blocks
─────────────────────────────────────────────────────────────────────────────────────────────────────────────────────
raftembed against etcd       create  throughput  etcd is 1.2× as fast        1.2 to 1.3         8  different
raftembed against etcd       set     throughput  raftembed is 1.01× as fast  0.98 to 1.04      13  equal within 5 %
ZooKeeper against etcd       create  throughput  etcd is 1.00× as fast       0.96 to 1.04      10  equal within 5 %
ZooKeeper against etcd       set     throughput  ZooKeeper is 1.03× as fast  0.99 to 1.07      13  inconclusive
ZooKeeper against etcd       delete  throughput  –                                              3  not judged
ZooKeeper against raftembed                      –                                              0  not judged

· interim analyses after 8, 10 and 13 blocks; allowing for repeated testing, fewer than 5 % of experiments have a wrong decision
· 3 results without a verdict: use a wider margin or more repeats (about 24 at the current variance)
`
	if got := b.String(); got != want {
		t.Errorf("got\n%s\nwant\n%s", got, want)
	}
}

func TestOmitsErrorRateIfNothingIsDecided(t *testing.T) {
	d := decisions()
	d.Pairs, d.Looks = d.Pairs[2:], []int{6}
	var b strings.Builder
	if err := d.Print(&b); err != nil || !strings.HasSuffix(b.String(), "\n· interim analyses after 6 blocks\n· 1 result without a verdict: there were too few blocks for an interim analysis\n") {
		t.Errorf("%v\n%s", err, b.String())
	}
}

func TestInterimAnalysisSummary(t *testing.T) {
	d := decisions(func(pairs []difference.Decided) { pairs[2].Both = "1 node, 1 thread" })
	names, both := NamesOfPairs(d.Pairs)
	if both != "" {
		t.Errorf("they have %q in common", both)
	}
	want := []string{
		"raftembed against etcd (3 nodes, 1 thread) is decided after 13 blocks: create (etcd is 1.2× as fast), set equal",
		"ZooKeeper against etcd (3 nodes, 1 thread) is inconclusive after 13 blocks: set (ZooKeeper is 1.03× as fast, CI 0.99 to 1.07), delete; decided: create equal",
	}
	for i, want := range want {
		if got := DescribeLook(names[i], d.Pairs[i]); got != want {
			t.Errorf("got  %s\nwant %s", got, want)
		}
	}
	d.Pairs[1].Parts = d.Pairs[1].Parts[1:]
	if got, want := DescribeLook(names[1], d.Pairs[1]), "ZooKeeper against etcd (3 nodes, 1 thread) is inconclusive after 13 blocks: set (ZooKeeper is 1.03× as fast, CI 0.99 to 1.07), delete"; got != want {
		t.Errorf("got  %s\nwant %s", got, want)
	}
}

func TestForetellPrintsStoppingRule(t *testing.T) {
	cases := map[string]struct {
		change func([]difference.Decided)
		want   string
	}{
		"alike": {func([]difference.Decided) {}, "The experiment ends when 2 pairs of 3 nodes, 1 thread are decided with a margin of 5 %; interim analyses follow 8, 10 and 13 blocks. " +
			"Only setups in an inconclusive pair keep running.\n  ZooKeeper against etcd\n  ZooKeeper against raftembed\n"},
		"apart": {func(p []difference.Decided) { p[2].Both = "1 node" }, "The experiment ends when 2 pairs are decided with a margin of 5 %; interim analyses follow 8, 10 and 13 blocks. " +
			"Only setups in an inconclusive pair keep running.\n  ZooKeeper against etcd (3 nodes, 1 thread)\n  ZooKeeper against raftembed (1 node)\n"},
		"one": {func(p []difference.Decided) { p[1].Decided = true }, "The experiment ends when 1 pair of 3 nodes, 1 thread is decided with a margin of 5 %; interim analyses follow 8, 10 and 13 blocks. " +
			"Only setups in an inconclusive pair keep running.\n  ZooKeeper against raftembed\n"},
		"none": {func(p []difference.Decided) { p[1].Decided, p[2].Decided = true, true }, ""},
	}
	for name, c := range cases {
		var b strings.Builder
		decisions(c.change).Foretell(&b)
		if got := b.String(); got != c.want {
			t.Errorf("%s:\n got %s\nwant %s", name, got, c.want)
		}
	}
}

func TestAWithheldLeadGetsNoAdvice(t *testing.T) {
	for noLead, want := range map[string]int{"": 2, "never came back": 1} {
		d := decisions()
		d.Pairs = d.Pairs[1:2]
		d.Pairs[0].Parts = d.Pairs[0].Parts[1:2]
		d.Pairs[0].Parts[0].NoLead = noLead
		if len(d.notes()) != want {
			t.Errorf("with the flaw %q: got %q, want %d notes", noLead, d.notes(), want)
		}
	}
}
