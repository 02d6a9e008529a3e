package summary_test

import (
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/comparing/difference"
	"github.com/benchctl/benchctl/internal/analysis/judging/gate"
	"github.com/benchctl/benchctl/internal/analysis/wording/scorecard"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/testing/comparisontest"
)

const noValue = -1

// anomalyRuns returns a run for each value of a metric. Each list of values is one store.
func anomalyRuns(answers, metric string, stores ...[]float64) (records []comparisontest.Record) {
	definition := "{name: w, version: 1, summary: s, source: s, keys: {space: thread}, values: {size: 8}, " +
		"phases: [{name: p, mix: {get: 1, put: 1}, for: 1s}], answers: {figures: [" + answers + "]}}"
	for store, values := range stores {
		for repeat, value := range values {
			r := comparisontest.Record{
				Run: int64(len(records) + 1), Repeat: repeat, Store: "s" + strconv.Itoa(store), Nodes: 3, Threads: 1, Phase: "p", Op: "get",
				Ops: 1000, Throughput: float64((1000 + repeat) * (1 + 2*store)), Workload: "w", Definition: definition,
			}
			if value != noValue {
				r.Values = map[string]float64{metric: value, "staleness-max": 40e6}
			}
			records = append(records, r)
		}
	}
	return records
}

func eightOf(value float64, last ...float64) []float64 {
	return append(slices.Repeat([]float64{value}, 8-len(last)), last...)
}

func TestHeadlineStatesAnomalies(t *testing.T) {
	const leases, stale = "lost-leases", "stale-reads"
	modes := func(values []float64) []comparisontest.Record {
		records := anomalyRuns("throughput, "+stale, stale, eightOf(0), values)
		for i := range records {
			records[i].Store, records[i].Reads = "s", []driver.Consistency{driver.Linearizable, driver.Sequential}[i/8]
		}
		return records
	}
	for name, c := range map[string]struct {
		records    []comparisontest.Record
		has, lacks string
	}{
		"none":             {anomalyRuns("throughput", leases, eightOf(0), eightOf(0)), "3.00×", "lease"},
		"in one run":       {anomalyRuns("throughput", leases, eightOf(0), eightOf(0, 0.25)), "up to 25.0 %", "stale"},
		"one without":      {anomalyRuns("throughput", leases, eightOf(1, noValue)), "100 %", "stale"},
		"primary":          {anomalyRuns(leases, leases, eightOf(0), eightOf(1)), "100 %", "lost on s0"},
		"18 series":        {anomalyRuns(leases, leases, slices.Repeat([][]float64{{0.5}}, 18)...), "17 other", "×"},
		"never measured":   {anomalyRuns(leases, leases, eightOf(noValue)), "not be measured", "was lost"},
		"one not measured": {anomalyRuns(leases, leases, eightOf(0), eightOf(noValue)), "unknown in some runs on s1", "s0"},
		"stale":            {anomalyRuns("throughput", stale, eightOf(0), eightOf(0.02)), "40.0 ms", "lease"},
		"read modes":       {modes(eightOf(0.02)), "3.00× as fast as s with reads linearizable, but 2.00 %", "lease"},
		"rarely stale":     {modes(eightOf(0, 0.02)), "up to 2.00 %", "none"},
	} {
		if got := comparisontest.Workload(t, c.records).Summarize().Headline; !strings.Contains(got, c.has) || strings.Contains(got, c.lacks) {
			t.Errorf("%s: %q, want %q and not %q", name, got, c.has, c.lacks)
		}
	}
	text := comparisontest.Workload(t, modes(eightOf(0, noValue))).Summarize().Text()
	if !strings.Contains(text, "unknown in some runs") {
		t.Errorf("a run without a count of stale reads is not named in %q", text)
	}
	for ops, unknown := range map[string]bool{"get": false, "put": false, "get put": true} {
		records := anomalyRuns("throughput", stale, []float64{0.02}, []float64{noValue})
		unchecked := records[1]
		records = records[:1]
		for unchecked.Op = range strings.FieldsSeq(ops) {
			records = append(records, unchecked)
		}
		text = comparisontest.Workload(t, records).Summarize().Text()
		if !strings.Contains(text, "were stale") || strings.Contains(text, "unknown in some runs") != unknown {
			t.Errorf("with an unchecked run of %s: %q", ops, text)
		}
	}
}

func TestGateOnAnomalies(t *testing.T) {
	const unjudged = gate.Status("")
	for _, c := range []struct {
		threshold           string
		baseline, candidate []float64
		want                gate.Status
	}{
		{"lost-leases>+5pp", eightOf(0), eightOf(0), gate.Passed},
		{"lost-leases>+5pp", eightOf(0, 0.25, 0.2), eightOf(1), gate.Regressed},
		{"lost-leases>+5%", eightOf(0), eightOf(1), gate.Regressed},
		{"lost-leases>+5pp", eightOf(0), eightOf(0, 1), unjudged},
		{"lost-leases>+5pp", eightOf(0), eightOf(0, noValue), unjudged},
		{"stale-reads>+1pp", eightOf(noValue), eightOf(noValue), unjudged},
		{"staleness>+10%", eightOf(0), eightOf(0), gate.Passed},
		{"staleness>+10%", eightOf(0), eightOf(1e8, 1.1e8), gate.Regressed},
		{"staleness>+10%", eightOf(1e6), eightOf(0), gate.Passed},
	} {
		metric, _, _ := strings.Cut(c.threshold, ">")
		threshold, err := difference.ParseThreshold(c.threshold)
		if err != nil {
			t.Fatal(err)
		}
		criteria := difference.Criteria{Thresholds: []comparison.Threshold{threshold}}
		all, err := criteria.Split(comparisontest.Compare(t, anomalyRuns(metric, metric, c.baseline, c.candidate)).Comparison, []string{"store"}, "s0")
		if err != nil {
			t.Fatal(err)
		}
		gate := gate.Of(criteria, all)
		if gate.Err() != nil != (c.want == unjudged) || c.want != unjudged && len(gate.With(c.want)) != 1 {
			t.Errorf("%+v: results %v, error %v", c, gate.Results, gate.Err())
		}
	}
}

func TestScorecardShowsAnomalies(t *testing.T) {
	w := comparisontest.Workload(t, anomalyRuns("lost-leases", "lost-leases", eightOf(0, 0.5), eightOf(noValue)))
	m := w.Primary()
	for i, want := range []string{"0 % (worst run: 50.0 %)", "not measured"} {
		got := scorecard.ResultCell(w.Series[i], m, m.Parts(w.Workload)[0]).Text
		if got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestFailuresUnderAFaultDoNotVoidLostLeases(t *testing.T) {
	for _, faults := range [][]record.Fault{nil, {{Phase: "p", Action: "kill", Recovery: &record.Recovery{FirstAck: new(time.Second)}}}} {
		records := anomalyRuns("lost-leases", "lost-leases", []float64{1})
		records[0].Errors, records[0].Faults = 9000, faults
		if invalid := comparisontest.Workload(t, records).Summarize().Invalid; len(invalid) > 0 != (faults == nil) {
			t.Errorf("with the faults %v, the result is invalid because of %v", faults, invalid)
		}
	}
}
