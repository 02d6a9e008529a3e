package plot

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/testing/comparisontest"
)

// at returns the runs of gridded with the given shares of reads.
func at(reads ...string) []testRecord {
	return only(gridded(), func(r testRecord) bool { return r.Params["size"] == "256" && slices.Contains(reads, r.Params["reads"]) })
}

func TestTitleStatesOnlyWhatTheVerdictsShow(t *testing.T) {
	unequal := at("90")
	for i, r := range unequal {
		if r.Store == "zookeeper" {
			unequal[i].Durability = "memory"
		}
	}
	third := only(at("10"), func(r testRecord) bool { return r.Store == "etcd" })
	for i := range third {
		third[i].Store = "consul"
		third[i].Run += 1000
		third[i].Throughput /= 3
	}
	for name, c := range map[string]struct {
		records []testRecord
		want    string
	}{
		"a tie above a third": {append(at("10"), third...), "etcd and ZooKeeper are within 5 % of each other in throughput"},
		"different":           {at("90"), "ZooKeeper is 2.00× as fast as etcd"},
		"unequal":             {unequal, "How do etcd and ZooKeeper compare in the read-write workload?"},
		"equivalent":          {at("10"), "etcd and ZooKeeper are within 5 % of each other in throughput"},
		"noisy":               {at("50"), "How do etcd and ZooKeeper compare in the read-write workload?"},
		"one repeat":          {only(at("90"), func(r testRecord) bool { return r.Repeat == 0 }), "How do etcd and ZooKeeper compare in the read-write workload?"},
		"partly sure":         {at("50", "90"), "With reads 90, ZooKeeper is 2.00× as fast as etcd"},
	} {
		for _, kind := range []string{"throughput", "answers"} {
			got := figureOf(t, kind, c.records).Title
			if got != c.want {
				t.Errorf("%s, %s: got %q, want %q", name, kind, got, c.want)
			}
		}
	}
}

func TestInvalidatingWarningComesFirstAndWithholdsTheFinding(t *testing.T) {
	w := comparisontest.Workload(t, only(at("90"), func(r testRecord) bool { return r.Repeat < 5 }))
	busy := comparison.Caveat{
		Code: "background-load", Severity: record.SeverityInvalid, Text: "other processes were busy", Runs: 1,
		Affects: []comparison.Affected{{Series: w.Series[0].Name, Severity: record.SeverityInvalid}},
	}
	w.Caveats = append(w.Caveats, busy)
	for _, name := range []string{"verdict", "throughput", "latency"} {
		kind, _ := Find(name)
		f, err := kind.Make(w, Options{})
		if err != nil || len(f.Warnings) == 0 || f.Warnings[0] != "Invalid result: "+busy.String() || f.Finding != nil || strings.Contains(f.Title, "×") {
			t.Errorf("%s: %v, title %q, warnings %q", name, err, f.Title, f.Warnings)
		}
	}
}

func TestAnInvalidResultNamesOnlyTheInvalidSeries(t *testing.T) {
	for other, want := range map[record.Severity]string{
		record.SeverityCaution: "Invalid result of etcd: other processes were busy.",
		record.SeverityInvalid: "Invalid result of etcd and ZooKeeper: other processes were busy.",
	} {
		w := comparisontest.Workload(t, at("90"))
		w.Caveats = append(w.Caveats, comparison.Caveat{
			Code: "background-load", Severity: record.SeverityInvalid, Text: "other processes were busy", Runs: 2,
			Affects: []comparison.Affected{{Series: w.Series[0].Name, Severity: record.SeverityInvalid}, {Series: w.Series[1].Name, Severity: other}},
		})
		kind, _ := Find("throughput")
		f, err := kind.Make(w, Options{})
		if err != nil || f.Wordings[f.Warnings[0]] != want {
			t.Errorf("%s: %v, %q", other, err, f.Wordings)
		}
	}
}

func TestSubtitleStatesTheConditions(t *testing.T) {
	const want = "3 nodes, 10 threads, values of 256 B."
	if got := figureOf(t, "throughput", at("50", "90")).Subtitle; got != want {
		t.Errorf("got %q", got)
	}
}

func TestCostNamesUnmeasuredSeries(t *testing.T) {
	all := costed()
	for i, r := range all {
		if r.Store == "etcd" && r.Nodes == 1 && r.Op == "set" {
			all[i].Cost = record.Cost{}
		}
	}
	p := figureOf(t, "cost", all).Panels[0]
	for row, e := range valuesIn(p)[0] {
		if (e.N == 0) != (p.Groups[row] == "set, 1 node") {
			t.Errorf("%s: %+v", p.Groups[row], e)
		}
	}
}

func TestAPartWithoutAllTheEvidenceHasNoClaim(t *testing.T) {
	details, all := matrixOf(threeStores[:2])
	w := comparisontest.Workload(t, all)
	kind, _ := Find("cdf")
	err := kind.Read(t.Context(), details, w)
	if err != nil {
		t.Fatal(err)
	}
	f, err := kind.Make(w, Options{})
	if err != nil || len(f.Pictures()) != 6 || f.Panels[0].YLabel != "3 nodes, 16 threads" {
		t.Fatalf("%q: %v", headingsOf(f), err)
	}
	for i, part := range f.Pictures() {
		if strings.HasSuffix(f.Title, "?") || !strings.HasSuffix(part.Title, "?") {
			t.Errorf("part %d has the title %q", i+1, part.Title)
		}
	}
}

func TestASubtitleStatesAParameterOnce(t *testing.T) {
	const definition = `{name: w, version: 1, params: {audience: {default: 1, help: h}, keys: {default: 1, help: h}, size: {default: 1, help: h}},
		keys: {space: shared, count: $keys}, values: {size: $size}, phases: [{name: p, mix: {set: 1}, watchers: $audience, for: 1s}]}`
	for varied, want := range map[string]string{
		"audience":      "1 thread, 2 watchers, values of 2 B.",
		"size":          "1 thread, 2 watchers, values of 2 B.",
		"keys":          "1 thread, with keys 2, 2 watchers, values of 2 B.",
		"audience keys": "1 thread, with audience 2, keys 2, 2 watchers, values of 2 B.",
	} {
		all := pairedMatrix(func(r *testRecord) {
			r.Definition = definition
			r.Params = map[string]string{"audience": "2", "keys": "2", "size": "2"}
			for name := range strings.FieldsSeq(varied) {
				if r.Threads > 1 {
					r.Params[name] = "5"
				}
			}
			r.Threads = 1
		})
		kind, _ := Find("answers")
		f, err := kind.Make(comparisontest.Workload(t, only(all, func(r testRecord) bool { return r.Nodes == 1 })), Options{Brief: true})
		if err != nil || !strings.Contains(f.Subtitle, want) {
			t.Errorf("%s: got %q, %v", varied, f.Subtitle, err)
		}
	}
}

func TestATitleNamesWhatIsMeasured(t *testing.T) {
	for _, c := range []struct {
		op, kind string
		repeats  int
		want     string
	}{
		{"lock", "throughput", 6, "For locks, ZooKeeper is 2.00× as fast as etcd"},
		{"lock", "latency", 6, "For locks, ZooKeeper has 2.00× lower p99 latency than etcd"},
		{"lock", "latency", 1, "What is the latency of locks?"},
		{"watch", "latency", 1, "What is the latency of watch events?"},
		{"put", "latency", 1, "What is the latency of writes?"},
	} {
		var records []testRecord
		for round := range c.repeats {
			for i, store := range []string{"etcd", "zookeeper"} {
				r := testRecord{Run: int64(len(records) + 1), Experiment: 1, Repeat: round, Paired: true, Store: store, Nodes: 3, Threads: 8}
				r.Phase = "load"
				r.Op = c.op
				r.Ops = 20000
				r.Throughput = float64((1 + i) * (1000 + round + i*(round%2)))
				r.P50 = time.Duration(1e10 / r.Throughput)
				r.P99 = 3 * r.P50
				records = append(records, r)
			}
		}
		got := figureOf(t, c.kind, records).Title
		if got != c.want {
			t.Errorf("%s of %s: got %q, want %q", c.kind, c.op, got, c.want)
		}
	}
}
