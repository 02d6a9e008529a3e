package plot

import (
	"math"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/benchctl/benchctl/internal/analysis/wording/condition"
	"github.com/benchctl/benchctl/internal/model/load"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/testing/comparisontest"
	"github.com/benchctl/benchctl/internal/view/chart"
)

// ownRuns returns a run of etcd and one of ZooKeeper in a workload with the parameter n and one phase.
func ownRuns(phase, answers string, ops ...string) (records []testRecord) {
	definition := "{name: own, version: 1, params: {n: {default: 7, help: h}}, keys: {space: shared, count: $n}, values: {size: 8}, " +
		"phases: [{name: fill, warmup: true, mix: {create: 1}, fill: true}, {name: load, for: 9s, " + phase + "}]" + answers + "}"
	for i, store := range []string{"etcd", "zookeeper"} {
		for _, op := range ops {
			records = append(records, testRecord{
				Run: int64(i + 1), Store: store, Nodes: 3, Threads: 2, Workload: "own", Definition: definition, Params: map[string]string{"n": "7"},
				Phase: "load", Op: op, Ops: 5000, Throughput: 100, P50: time.Millisecond, P99: time.Second, Max: time.Second,
			})
		}
	}
	return records
}

func briefAnswers(t *testing.T, records []testRecord) chart.Figure {
	t.Helper()
	kind, _ := Find("answers")
	f, err := kind.Make(comparisontest.Workload(t, records), Options{Brief: true})
	if err != nil {
		t.Fatal(err)
	}
	return f
}

func TestTheBriefChartHasTheMetricsThatAnswerTheWorkload(t *testing.T) {
	for name, c := range map[string]struct {
		phase, answers string
		rate           float64
		ops, want      string
	}{
		"a closed loop": {"mix: {get: 1}", ", answers: {figures: [throughput, p50, p99]}", 0, "get", "throughput"},
		"an open loop":  {"mix: {get: 1}, rate: 100", "", 100, "get", "p50 p99 p999"},
		"a recipe":      {"mix: {election: 1}", ", answers: {figures: [throughput, p50, p99]}", 0, "election", "throughput p50 p99"},
		"staleness":     {"mix: {get: 1}", ", answers: {figures: [throughput, stale-reads, staleness, staleness-max]}", 0, "get", "throughput stale-reads staleness"},
		"watchers":      {"mix: {set: 1}, watchers: $n", "", 0, "set watch", "p99 p99 throughput p50 p50"},
		"only watches":  {"mix: {set: 1}, watchers: $n", ", answers: {figures: [p99], ops: [watch]}", 0, "set watch", "p99"},
	} {
		records := ownRuns(c.phase, c.answers, strings.Fields(c.ops)...)
		for i := range records {
			records[i].Offered.Rate = c.rate
			records[i].Values = map[string]float64{"stale-reads": 0.1, "staleness": 1e6, "staleness-max": 2e6}
		}
		f := briefAnswers(t, records)
		var drawn []string
		for _, p := range f.Panels {
			drawn = append(drawn, p.Set)
		}
		if strings.Join(drawn, " ") != c.want {
			t.Errorf("%s: got %q, want %q", name, drawn, c.want)
		}
		for _, fact := range []string{"etcd", "ZooKeeper", "own"} {
			if !strings.Contains(f.Title, fact) {
				t.Errorf("%s: the title %q lacks %s", name, f.Title, fact)
			}
		}
	}
}

func TestABarSaysIfItIsATimeoutOrNeverEnded(t *testing.T) {
	const timeout = 5 * time.Second
	for _, outage := range []time.Duration{time.Second, timeout} {
		records := ownRuns("mix: {set: 1}", "", "set")
		for i, end := range []*time.Duration{&outage, nil} {
			recovery := &record.Recovery{Outage: outage, FirstAck: end, Recovered: end, RateBefore: 100}
			records[i].Faults = []record.Fault{{Phase: "load", Action: "kill", Target: "leader", Recovery: recovery}}
			records[i].Timeout = timeout
			records[i].Failures = []record.Failure{{Status: "timeout", Count: 1}}
		}
		for _, p := range briefAnswers(t, records).Panels[:2] {
			bars := p.Marks[0].(chart.Bars)
			if strings.Contains(bars.Remarks[0][0], clientTimeout) != (outage == timeout) || !math.IsInf(bars.Estimates[1][0].Value, 1) {
				t.Errorf("%s of %s: got %+v", p.Set, outage, bars)
			}
		}
	}
}

func TestHeadingsCountWatchersAndLocks(t *testing.T) {
	for phase, want := range map[string][]string{
		"mix: {set: 1}":               nil,
		"mix: {set: 1}, watchers: $n": {"7 watchers"},
		"mix: {lock: 1}":              {"7 locks"},
	} {
		records := ownRuns(phase, "", "set")
		w := comparisontest.Workload(t, records)
		got := condition.Of(w).Texts(condition.Coordination)
		fact := strings.Join(want, "")
		if !slices.Equal(got, want) || !strings.Contains(condition.Heading(w), fact) || !strings.Contains(briefAnswers(t, records).Subtitle, fact) {
			t.Errorf("%s: got %q in %q, want %q", phase, got, condition.Heading(w), want)
		}
		records[1].Params = map[string]string{"n": "8"}
		got = condition.Of(comparisontest.Workload(t, records)).Texts(condition.Coordination)
		if got != nil {
			t.Errorf("%s: a sweep has %q", phase, got)
		}
	}
}

func TestEveryFaultHasWords(t *testing.T) {
	for _, needs := range load.Actions {
		if actionPhrases[needs.Action] == "" {
			t.Errorf("the action %s has none", needs.Action)
		}
	}
	for _, target := range load.Targets {
		if targetPhrases[target] == "" {
			t.Errorf("the target %s has none", target)
		}
	}
}

func TestTheBriefChartIsPerThreadOnlyIfItsWorkloadListsThat(t *testing.T) {
	for answers, want := range map[string]bool{"": false, ", answers: {figures: [p99, throughput-per-thread]}": true} {
		records := ownRuns("mix: {set: 1}", answers, "set")
		for i := range records {
			records[i].Faults = faultyRun().faults[:1]
		}
		f := briefAnswers(t, records)
		if slices.ContainsFunc(f.Panels, func(p chart.Panel) bool { return strings.Contains(p.Title, "thread") }) != want {
			t.Errorf("%q: want a panel per thread = %v: %+v", answers, want, f.Panels)
		}
	}
}
