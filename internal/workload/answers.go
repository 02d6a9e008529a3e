package workload

import (
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/model/load"
	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/text/input"
	"github.com/benchctl/benchctl/internal/text/limits"
	"github.com/benchctl/benchctl/internal/text/yamlfile"
)

// Answers is a workload's question, with the primary metrics and the chart that answer it.
// They do not affect the load, so they are not part of the workload's hash.
type Answers struct {
	Question string `json:"question,omitempty"` // one line
	Chart    Chart  `json:"chart,omitempty"`
	Over     string `json:"over,omitempty"` // the axis of a sweep: "threads", or the name of a parameter
	// Values are the points of a sweep that a plain run measures. They include the default.
	Values []string `json:"values,omitempty"`

	Figures []MetricName `json:"figures"`          // metrics, in display order
	Phases  []string     `json:"phases,omitempty"` // phases that they apply to; empty means all measured phases
	Ops     []sample.Op  `json:"ops,omitempty"`    // operations that they apply to; empty means all

	Declared bool `json:"-"` // the definition lists the metrics; otherwise they are defaults
}

// Chart is the form of the chart that answers a workload's question.
type Chart string

// The forms of charts.
const (
	ChartBars     Chart = "bars"
	ChartSweep    Chart = "sweep"
	ChartTimeline Chart = "timeline"
	ChartTargets  Chart = "targets"
)

var charts = load.Words[Chart]{ChartBars, ChartSweep, ChartTimeline, ChartTargets}

// OverThreads is the value of [Answers.Over] for a sweep of the thread count.
const OverThreads = "threads"

// DefaultThreads is the thread count of a run for which nothing sets one.
const DefaultThreads = 10

// maxValues keeps a plain run of a sweep short.
const maxValues = 3

// MetricName is the name of a metric.
type MetricName string

// The most common metrics. Any name in Figures is valid; docs/reference/metrics.md describes them.
const (
	FigureRate       MetricName = "rate"    // arrivals per second found by a rate search
	FigureOffered    MetricName = "offered" // arrivals per second
	FigureThroughput MetricName = "throughput"
	FigurePerThread  MetricName = "throughput-per-thread"
	FigureP50        MetricName = "p50"
	FigureP90        MetricName = "p90"
	FigureP99        MetricName = "p99"
	FigureP999       MetricName = "p999"
	FigureMax        MetricName = "max"

	// Fault impact. internal/archive/recovery has the exact definitions.
	FigureOutage   MetricName = "outage"
	FigureRecovery MetricName = "recovery"
)

// Figures are the names of all metrics.
var Figures = load.Words[MetricName](moreslices.Map(metric.All(), func(m metric.Metric) MetricName { return MetricName(m.Name) }))

// OfLatency reports whether the metric is a statistic of the latency of successful
// operations.
func (f MetricName) OfLatency() bool { return metric.Of(f).Group == metric.Latency }

// OfFaults reports whether the metric measures the impact of faults.
func (f MetricName) OfFaults() bool { return metric.Of(f).Scope == metric.Fault }

// OfPhase reports whether the metric covers all operations of a phase together.
func (f MetricName) OfPhase() bool {
	m := metric.Of(f)
	return m.Scope == metric.Phase || m.Additive
}

// Has reports whether f is one of the primary metrics.
func (a Answers) Has(f MetricName) bool { return slices.Contains(a.Figures, f) }

// Leading returns the primary metric that shows first whether a store is still improving. An open loop
// fixes the throughput, so that is its first latency, if it has any.
func (a Answers) Leading(openLoop bool) MetricName {
	if i := slices.IndexFunc(a.Figures, MetricName.OfLatency); openLoop && i >= 0 {
		return a.Figures[i]
	}
	return a.Figures[0]
}

// Of reports whether the primary metrics apply to an operation in a phase.
func (a Answers) Of(phase, op string) bool {
	return (len(a.Phases) == 0 || slices.Contains(a.Phases, phase)) &&
		(len(a.Ops) == 0 || slices.ContainsFunc(a.Ops, func(o sample.Op) bool { return o.String() == op }))
}

// Answers returns the declaration, with default metrics if it lists none. The chart is empty
// unless it is declared, because its default depends on the faults and targets of the runs.
func (d *Definition) Answers() Answers {
	if len(d.answers.Figures) > 0 {
		declared := d.answers
		declared.Declared = true
		return declared
	}
	return d.answers.WithMetrics(d.defaultMetrics())
}

// WithMetrics returns the question and the chart of a with the metrics of other.
func (a Answers) WithMetrics(other Answers) Answers {
	other.Question = a.Question
	other.Chart = a.Chart
	other.Over = a.Over
	other.Values = a.Values
	return other
}

// defaultMetrics returns the first entry of this list that applies to the workload: the rate found
// by a search; watch latency; fault impact; the offered and achieved rate of an open loop;
// session expiry time; throughput per thread. For a workload that has groups and no
// faults, the primary metrics are throughput and latency.
func (d *Definition) defaultMetrics() Answers {
	measured := moreslices.Filter(d.phases, func(p phaseDefinition) bool { return !p.warmup })
	having := func(has func(phaseDefinition) bool) (names []string) {
		for _, p := range measured {
			if has(p) {
				names = append(names, p.name)
			}
		}
		return names
	}
	given := func(field string) func(phaseDefinition) bool {
		return func(p phaseDefinition) bool { return p.fields[field].given }
	}
	latency := []MetricName{FigureP50, FigureP99, FigureP999}
	if len(d.groups) > 0 && !slices.ContainsFunc(measured, func(p phaseDefinition) bool { return len(p.faults) > 0 }) {
		return Answers{Figures: []MetricName{FigureThroughput, FigureP99, FigureP50}}
	}
	if phases := having(given("until")); len(phases) > 0 {
		return Answers{Figures: append([]MetricName{FigureRate}, latency...), Phases: phases}
	}
	if phases := having(given("watchers")); len(phases) > 0 {
		return Answers{Figures: []MetricName{FigureP50, FigureP99, FigureMax}, Phases: phases, Ops: []sample.Op{sample.OpWatch}}
	}
	hasFaults := func(p phaseDefinition) bool { return len(p.faults) > 0 }
	if phases := having(hasFaults); len(phases) > 0 {
		return Answers{Figures: []MetricName{FigureOutage, FigureRecovery, FigureThroughput, FigureP99}, Phases: phases}
	}
	if phases := having(given("rate")); len(phases) == len(measured) {
		return Answers{Figures: append([]MetricName{FigureOffered, FigureThroughput}, latency...)}
	}
	mixes := func(op sample.Op) func(phaseDefinition) bool {
		return func(p phaseDefinition) bool {
			return slices.ContainsFunc(p.mix, func(s shareDefinition) bool { return s.op == op })
		}
	}
	expires := func(p phaseDefinition) bool {
		return slices.ContainsFunc(p.mix, func(s shareDefinition) bool { return s.op.Expires() })
	}
	if phases := having(expires); len(phases) > 0 {
		unused := func(op sample.Op) bool { return !op.Expires() || len(having(mixes(op))) == 0 }
		return Answers{Figures: []MetricName{FigureP50, FigureMax}, Phases: phases, Ops: slices.DeleteFunc(sample.Ops(), unused)}
	}
	return Answers{Figures: []MetricName{FigurePerThread}}
}

// readAnswers reads the "answers" mapping.
func (r *reading) readAnswers(e yamlfile.Entry) {
	entries := r.Fields(e.Value, "answers", "question", "chart", "over", "values", "figures", "phases", "ops")
	has := func(name string) bool {
		_, given := entries[name]
		return given
	}
	if !has("figures") && (len(entries) == 0 || has("phases") || has("ops")) {
		r.Fail(e.At, "`answers` needs `figures`, a list of metrics such as [p50, p99]")
	}
	r.Field(entries, "question", r.readQuestion)
	isRead := r.Field(entries, "chart", r.readChart)
	if isRead && has("over") != (r.answers.Chart == ChartSweep) {
		r.Report(e.At, "answers: `chart: sweep` and `over` need each other, as in {chart: sweep, over: threads}")
	}
	r.Field(entries, "over", r.readOver)
	r.Field(entries, "values", r.readSweptValues)
	r.eachWord(entries, "figures", func(at place, word string) {
		m, known := metric.Find(word)
		if !known {
			r.Fail(at, "answers: %q is not one of %s", word, Figures)
		}
		if r.answers.Has(MetricName(m.Name)) { // already listed under an alias
			r.Fail(at, "answers: `figures` lists %q twice", m.Name)
		}
		r.answers.Figures = append(r.answers.Figures, MetricName(m.Name))
	})
	r.eachWord(entries, "phases", func(at place, word string) {
		if !r.partial && !slices.ContainsFunc(r.phases, func(phase phaseDefinition) bool { return phase.name == word && !phase.warmup }) {
			r.Fail(at, "answers: there is no measured phase %q", word)
		}
		r.answers.Phases = append(r.answers.Phases, word)
	})
	r.eachWord(entries, "ops", func(at place, word string) {
		op, err := sample.ParseOp(word)
		if err != nil {
			r.Fail(at, "answers: %v", err)
		}
		r.answers.Ops = append(r.answers.Ops, op)
	})
	if r.partial {
		return
	}
	searched := func(phase phaseDefinition) bool { return phase.fields["until"].given }
	if r.answers.Has(FigureRate) && !slices.ContainsFunc(r.phases, searched) {
		r.Report(e.At, "answers: the metric `rate` needs a phase with a rate search (`until`)")
	}
	hasFaults := func(phase phaseDefinition) bool { return len(phase.faults) > 0 }
	if i := slices.IndexFunc(r.answers.Figures, MetricName.OfFaults); i >= 0 && !slices.ContainsFunc(r.phases, hasFaults) {
		r.Fail(e.At, "answers: metric %s needs a phase with faults", r.answers.Figures[i])
	}
}

func (r *reading) readQuestion(e yamlfile.Entry) {
	r.answers.Question = strings.TrimSpace(r.TextOf(e))
	if r.answers.Question == "" || strings.Contains(r.answers.Question, "\n") {
		r.Fail(r.At(e.Value), "answers: `question` should be one line")
	}
}

func (r *reading) readChart(e yamlfile.Entry) {
	r.answers.Chart = Chart(r.TextOf(e))
	if !slices.Contains(charts, r.answers.Chart) {
		r.Fail(r.At(e.Value), "answers: `chart` is %q, which is not one of %s", r.answers.Chart, charts)
	}
}

func (r *reading) readOver(e yamlfile.Entry) {
	r.answers.Over = r.TextOf(e)
	axes := append(load.Words[string]{OverThreads}, r.Definition.params()...)
	if !r.paramsUnread && !slices.Contains(axes, r.answers.Over) {
		r.Fail(r.At(e.Value), "answers: `over` is %q, which is not one of %s", r.answers.Over, axes)
	}
}

func (r *reading) readSweptValues(e yamlfile.Entry) {
	if r.Errors() > 0 { // the axis or its type may be unknown
		return
	}
	if r.answers.Over == "" {
		r.Fail(e.At, "answers: `values` needs `over`")
	}
	for _, item := range r.Items(e) {
		value, err := r.sweptValue(r.TextOf(item))
		if err != nil {
			r.Fail(r.At(item.Value), "answers: `values`: %v", err)
		}
		if slices.Contains(r.answers.Values, value) {
			r.Fail(r.At(item.Value), "answers: `values` lists %q twice", value)
		}
		r.answers.Values = append(r.answers.Values, value)
	}
	values := r.answers.Values
	if len(values) < 2 || len(values) > maxValues || !slices.Contains(values, r.DefaultOfSweep()) {
		r.Fail(e.At, "answers: `values` should list the default, %s, and one or two other values", r.DefaultOfSweep())
	}
}

// sweptValue returns a value of the sweep's axis in canonical form.
func (d *Definition) sweptValue(text string) (string, error) {
	if d.answers.Over == OverThreads {
		threads, valid := input.Int64(text)
		if !valid || threads < 1 || threads > limits.Threads.Max {
			return "", fmt.Errorf("invalid thread count %q", text)
		}
		return strconv.FormatInt(threads, 10), nil
	}
	value, err := d.ParamValue(d.answers.Over, text)
	if mistake, found := errors.AsType[*Error](err); found {
		return "", errors.New(mistake.Msg) // its position is not that of the value
	}
	return value, err
}

// DefaultOfSweep returns the value of [Answers.Over] in a run that does not set it.
func (d *Definition) DefaultOfSweep() string {
	for _, param := range d.Params {
		if param.Name == d.answers.Over && param.Name != OverThreads {
			return param.Default
		}
	}
	return strconv.Itoa(DefaultThreads)
}

// eachWord calls the function `take` for each item of a list, and fails on duplicates.
func (r *reading) eachWord(entries map[string]yamlfile.Entry, name string, take func(at place, word string)) {
	seen := map[string]bool{}
	r.Field(entries, name, func(e yamlfile.Entry) {
		for _, item := range r.Items(e) {
			r.Try(func() {
				word := r.TextOf(item)
				if seen[word] {
					r.Fail(r.At(item.Value), "answers: `%s` lists %q twice", name, word)
				}
				seen[word] = true
				take(r.At(item.Value), word)
			})
		}
	})
}
