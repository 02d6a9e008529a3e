package kinds

import (
	"slices"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/core/comparison"
	"github.com/benchctl/benchctl/core/comparison/comparisontest"
	measured "github.com/benchctl/benchctl/core/record"
)

// at returns the runs of gridded with the given shares of reads.
func at(reads ...string) []record {
	return only(gridded(), func(r record) bool { return r.Params["size"] == "256" && slices.Contains(reads, r.Params["reads"]) })
}

func TestTitleStatesOnlyWhatTheVerdictsShow(t *testing.T) {
	unequal := at("90")
	for i, r := range unequal {
		if r.Store == "zookeeper" {
			unequal[i].Durability = "memory"
		}
	}
	for name, c := range map[string]struct {
		records []record
		want    string
	}{
		"different":   {at("90"), "ZooKeeper is 2.00× as fast as etcd"},
		"unequal":     {unequal, "ZooKeeper is 2.00× as fast as etcd (not like for like)"},
		"equivalent":  {at("10"), "are within 5 % of each other in throughput"},
		"noisy":       {at("50"), "no clear lead between"},
		"one repeat":  {only(at("90"), func(r record) bool { return r.Repeat == 0 }), "too few runs (1 each) to decide between"},
		"partly sure": {at("50", "90"), "with reads 50, there is no clear lead"},
	} {
		reported := comparisontest.Workload(t, c.records).Summarize().Headline
		for _, kind := range []string{"verdict", "throughput", "answers"} {
			if got := figureOf(t, kind, c.records).Title; !strings.Contains(strings.ToLower(got), strings.ToLower(c.want)) || !strings.Contains(got, reported[1:]) {
				t.Errorf("%s, %s: %q; want %q, as in %q", name, kind, got, c.want, reported)
			}
		}
	}
}

func TestInvalidatingWarningComesFirstAndWithholdsTheFinding(t *testing.T) {
	l := comparisontest.Workload(t, only(at("90"), func(r record) bool { return r.Repeat < 5 }))
	busy := comparison.Caveat{
		Warning: measured.Warning{Code: "background-load", Severity: measured.SeverityInvalid, Text: "other processes were busy"}, Runs: 1,
		Affects: []comparison.Affected{{Series: l.Series[0].Name, Severity: measured.SeverityInvalid}},
	}
	l.Caveats = append(l.Caveats, busy)
	for _, name := range []string{"verdict", "throughput", "latency"} {
		kind, _ := Find(name)
		f, err := kind.Make(l, Options{})
		if err != nil || len(f.Warnings) == 0 || f.Warnings[0] != "Invalid result: "+busy.String() || f.Finding != nil || strings.Contains(f.Title, "×") {
			t.Errorf("%s: %v, title %q, warnings %q", name, err, f.Title, f.Warnings)
		}
	}
}

func TestSubtitleStatesTheConditions(t *testing.T) {
	const want = "Workload read-write with reads=90, values of 256 B, 3 nodes, 10 threads. Successful operations per second, all threads together. " +
		"Medians of 10 runs; whiskers show the 95 % confidence interval. The title's ratio compares individual runs, not these medians."
	if got := figureOf(t, "throughput", at("90")).Subtitle; got != want {
		t.Errorf("got %q", got)
	}
}

func TestDuplicateKinds(t *testing.T) {
	ten := only(records(), func(r record) bool { return r.Threads == 10 })
	for _, c := range []struct {
		kind    string
		records []record
		want    string
	}{{"answers", ten, "throughput"}, {"answers", searched(), ""}, {"sweep", costed(), "replication"}, {"threads", ten, "throughput"}, {"threads", records(), ""}, {"sweep", records(), ""}, {"throughput", ten, ""}} {
		kind, _ := Find(c.kind)
		if got := kind.Duplicates(comparisontest.Workload(t, c.records)); got != c.want {
			t.Errorf("%s duplicates %q; want %q", c.kind, got, c.want)
		}
	}
}

func TestCostNamesUnmeasuredSeries(t *testing.T) {
	all := costed()
	for i, r := range all {
		if r.Store == "etcd" && r.Nodes == 1 && r.Op == "set" {
			all[i].Cost = measured.Cost{}
		}
	}
	p := figureOf(t, "cost", all).Panels[0]
	for row, e := range valuesIn(p)[0] {
		if (e.N == 0) != (p.Groups[row] == "set, 1 node") {
			t.Errorf("%s: %+v", p.Groups[row], e)
		}
	}
}

func TestOnlyThePartWithTheMainSetupHasTheHeadline(t *testing.T) {
	f := figureOf(t, "throughput", onTwoDisks())
	parts := f.Pictures()
	if len(parts) != 2 || !strings.HasPrefix(parts[0].Title, "1 node: ") || parts[1].Title != f.Title {
		t.Errorf("%d parts, from %q to %q", len(parts), parts[0].Title, parts[len(parts)-1].Title)
	}
}
