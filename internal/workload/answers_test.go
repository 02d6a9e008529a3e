package workload_test

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/workload"
)

const asking = `name: w
version: 1
summary: s
source: t
keys: {space: shared, choose: uniform, count: 10}
values: {size: 10}
phases:
  - {name: fill, warmup: true, mix: {create: 1}, fill: true}
  - {name: busy, mix: {get: 1, set: 1}, for: 1s}
`

// Without a declaration, the primary metrics are derived from the phases.
func TestPrimaryMetricsOfLoad(t *testing.T) {
	latency := []workload.MetricName{"p50", "p99", "p999"}
	cases := map[string]struct {
		busy string
		want workload.Answers
	}{
		"closed loop": {"", workload.Answers{Figures: []workload.MetricName{"throughput-per-thread"}}},
		"open loop":   {", rate: 10", workload.Answers{Figures: append([]workload.MetricName{"offered", "throughput"}, latency...)}},
		"search":      {", rate: 10, rate-to: 90, until: p99 < 5ms", workload.Answers{Figures: append([]workload.MetricName{"rate"}, latency...), Phases: []string{"busy"}}},
		"faults":      {", rate: 10, faults: [{do: compact, at: 0s}]", workload.Answers{Figures: []workload.MetricName{"outage", "recovery", "throughput", "p99"}, Phases: []string{"busy"}}},
		"watchers":    {", rate: 10, watchers: 3", workload.Answers{Figures: []workload.MetricName{"p50", "p99", "max"}, Phases: []string{"busy"}, Ops: []sample.Op{sample.OpWatch}}},
	}
	for name, c := range cases {
		d, err := workload.Parse("w.yaml", []byte(strings.Replace(asking, "for: 1s", "for: 1s"+c.busy, 1)))
		if err != nil {
			t.Errorf("%s: %v", name, err)
			continue
		}
		if diff := cmp.Diff(c.want, d.Answers()); diff != "" {
			t.Errorf("%s: %s", name, diff)
		}
	}
}

func TestPrimaryMetricsDoNotAffectHash(t *testing.T) {
	bare, err := workload.Parse("w.yaml", []byte(asking))
	if err != nil {
		t.Fatal(err)
	}
	d, err := workload.Parse("w.yaml", []byte(asking+"answers: {figures: [p99, throughput], phases: [busy], ops: [get]}\n"))
	if err != nil {
		t.Fatal(err)
	}
	want := workload.Answers{Figures: []workload.MetricName{"p99", "throughput"}, Phases: []string{"busy"}, Ops: []sample.Op{sample.OpGet}, Declared: true}
	if diff := cmp.Diff(want, d.Answers()); diff != "" {
		t.Error(diff)
	}
	if d.SHA256() != bare.SHA256() {
		t.Error("it is another workload")
	}
	if a := d.Answers(); !a.Of("busy", "get") || a.Of("busy", "set") || a.Of("fill", "get") {
		t.Error("of what it is the answer")
	}
}

func TestQuestionKeepsHashAndDefaultMetrics(t *testing.T) {
	bare, err := workload.Parse("w.yaml", []byte(asking))
	if err != nil {
		t.Fatal(err)
	}
	d, err := workload.Parse("w.yaml", []byte(asking+"answers: {question: 'Does it scale?', chart: sweep, over: threads}\n"))
	if err != nil {
		t.Fatal(err)
	}
	want := workload.Answers{Question: "Does it scale?", Chart: workload.ChartSweep, Over: workload.OverThreads, Figures: bare.Answers().Figures}
	if diff := cmp.Diff(want, d.Answers()); diff != "" {
		t.Error(diff)
	}
	if d.SHA256() != bare.SHA256() {
		t.Error("the question changed the hash")
	}
}

func TestInvalidPrimaryMetrics(t *testing.T) {
	for text, want := range map[string]string{
		"{}":                                                   "w.yaml:10:1: `answers` needs `figures`, a list of metrics such as [p50, p99]",
		"{figures: [p98]}":                                     `w.yaml:10:21: answers: "p98" is not one of rate, offered, throughput, throughput-per-thread, slowest-second, p50, p90, p95, p99, p999, max, mean, `,
		"{figures: [p50, median]}":                             "w.yaml:10:26: answers: `figures` lists \"p50\" twice",
		"{figures: [p99, p99]}":                                "w.yaml:10:26: answers: `figures` lists \"p99\" twice",
		"{figures: [p99], phases: [fill]}":                     `w.yaml:10:36: answers: there is no measured phase "fill"`,
		"{figures: [p99], ops: [sett]}":                        `w.yaml:10:33: answers: `,
		"{figures: [rate]}":                                    "w.yaml:10:1: answers: the metric `rate` needs a phase with a rate search (`until`)",
		"{figures: [p99, recovery]}":                           "w.yaml:10:1: answers: metric recovery needs a phase with faults",
		"{figures: [p99], of: [set]}":                          `w.yaml:10:27: answers has no field "of"; it can have question, chart, over, values, figures, phases, ops`,
		"{question: q, ops: [get]}":                            "w.yaml:10:1: `answers` needs `figures`",
		`{question: "a\nb"}`:                                   "w.yaml:10:21: answers: `question` should be one line",
		"{values: [1, 10]}":                                    "w.yaml:10:11: answers: `values` needs `over`",
		"{chart: sweep, over: threads, values: [1, 2]}":        "w.yaml:10:40: answers: `values` should list the default, 10,",
		"{chart: sweep, over: threads, values: [1, 2, 3, 10]}": "w.yaml:10:40: answers: `values` should list the default, 10,",
		"{chart: sweep, over: threads, values: [0, 10]}":       "w.yaml:10:49: answers: `values`: invalid thread count",
		"{chart: sweep, over: threads, values: [10, 10]}":      "w.yaml:10:53: answers: `values` lists \"10\" twice",
		"{chart: pie}":                                         "w.yaml:10:18: answers: `chart` is \"pie\", which is not one of bars, sweep, timeline, targets",
		"{chart: sweep}":                                       "w.yaml:10:1: answers: `chart: sweep` and `over` need each other",
		"{over: threads}":                                      "w.yaml:10:1: answers: `chart: sweep` and `over` need each other",
		"{chart: sweep, over: keys}":                           "w.yaml:10:31: answers: `over` is \"keys\", which is not one of threads",
	} {
		if _, err := workload.Parse("w.yaml", []byte(asking+"answers: "+text)); err == nil || !strings.HasPrefix(err.Error(), want) {
			t.Errorf("%s: %v", text, err)
		}
	}
}
