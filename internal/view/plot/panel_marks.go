package plot

import (
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/results/concluded"
	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/model/stats"
	"github.com/benchctl/benchctl/internal/model/warning"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/view/chart"
	"github.com/benchctl/benchctl/internal/workload"
)

// This file adds to a drawn value what its average hides: its marks, and a timeout.

// panelValues supplies the values of one metric in one part.
type panelValues struct {
	figure workload.MetricName
	part   comparison.Part
	of     func(*comparison.Series) stats.Estimate
	marked bool // an earlier row has the marks of the same requests
}

// marksOf returns the marks of a metric in some parts of a series, which may be nil.
func marksOf(s *comparison.Series, of workload.MetricName, parts ...comparison.Part) comparison.Marks {
	return s.Marks(comparison.MetricOf(of), parts...)
}

// alertOf words the marks of a value. It also counts failed requests that are too few for a mark.
func alertOf(marks comparison.Marks) string {
	few, _ := warning.StateFailed(marks.Failed, marks.Total)
	return joinWords(format.If(!marks.Has(comparison.Failing), few), marks.String())
}

func (v panelValues) marks(s *comparison.Series) comparison.Marks {
	if v.marked {
		return comparison.Marks{}
	}
	return marksOf(s, v.figure, v.part)
}

func (v panelValues) alert(s *comparison.Series) string { return alertOf(v.marks(s)) }

// addBar appends a bar with the range of its runs to a series. A few failed requests are not red.
func addBar(bars *chart.Bars, series int, value stats.Estimate, remark string, marks comparison.Marks) {
	if series == len(bars.Estimates) {
		bars.Estimates = append(bars.Estimates, nil)
		bars.Remarks = append(bars.Remarks, nil)
		bars.Alerts = append(bars.Alerts, nil)
	}
	alert := alertOf(marks)
	if marks.List() == nil {
		remark = joinWords(remark, alert)
		alert = ""
	}
	bars.Ranges = true
	bars.Estimates[series] = append(bars.Estimates[series], value)
	bars.Remarks[series] = append(bars.Remarks[series], remark)
	bars.Alerts[series] = append(bars.Alerts[series], alert)
}

// noteMarks names the marked series of a chart that has no mark for each result.
func noteMarks(f *chart.Figure, w *concluded.Workload) {
	names, marks := summarizeMarks(f, w)
	switch {
	case len(names) > 1:
		addNotes(f, "in "+format.Count(len(names), "setup")+": "+marks)
	case len(names) == 1:
		addNotes(f, "for "+names[0]+": "+marks)
	}
}

// summarizeMarks returns the names of the marked series, and words that hold for each of their drawn results with a mark.
func summarizeMarks(f *chart.Figure, w *concluded.Workload) (names []string, text string) {
	var all comparison.Marks
	for _, s := range w.Series {
		marks := marksOf(s, workload.FigureThroughput, drawnParts(f.Panels, w)...)
		if alertOf(marks) != "" {
			names = append(names, s.Label)
		}
		all = all.Join(marks)
	}
	failures := highestErrorRate(drawnParts(f.Panels, w), w.Series...)
	texts := []string{failures.text + format.If(failures.varies, " at worst")}
	for _, m := range all.List() {
		texts = append(texts, format.If(m != comparison.Failing, m.String()))
	}
	return names, strings.Join(slices.DeleteFunc(texts, func(text string) bool { return text == "" }), ", or ")
}

// clientTimeout marks a value that benchctl's timeout has set, and not the store.
const clientTimeout = "client timeout"

// isTimeout reports whether a latency is about as long as the timeout in a phase with failures.
func isTimeout(s *comparison.Series, phase string, latency stats.Estimate) bool {
	hasFailures := func(r *comparison.Row) bool { return r.Errors > 0 }
	return isNearTimeout(latency.Value, float64(s.Rows[0].Setup.Timeout)) && slices.ContainsFunc(s.InPhase(phase), hasFailures)
}

func isNearTimeout(duration, timeout float64) bool {
	const tolerance = 0.1
	return math.Abs(duration-timeout) < tolerance*timeout
}

// remark returns any reason not to take a series' value at face value, or "".
func (v panelValues) remark(s *comparison.Series) (text string) {
	switch {
	case s == nil:
	case v.figure.OfFaults():
		_, text = costOf(v.figure).bar(s.Fault(v.part))
	case v.figure.OfLatency() && isTimeout(s, v.part.Phase, v.of(s)):
		text = clientTimeout
	}
	return text
}

// stateTimeout returns a sentence if a latency is about as long as the timeout in a phase with failures, or "".
func stateTimeout(w *concluded.Workload, figures []workload.MetricName, parts []comparison.Part) string {
	var timeouts []string
	for _, s := range w.Series {
		timeout := s.Rows[0].Setup.Timeout
		for _, part := range parts {
			isNear := func(of workload.MetricName) bool {
				return of.OfLatency() && isTimeout(s, part.Phase, s.Answer(of, part))
			}
			if slices.ContainsFunc(figures, isNear) {
				timeouts = appendOnce(timeouts, format.ExactDuration(timeout))
			}
		}
	}
	if timeouts == nil {
		return ""
	}
	return "Latencies near " + strings.Join(timeouts, " or ") + " reflect benchctl's operation timeout."
}

// noteWorstRun names the worst run that a bar of zero hides, if the metric's worst run counts.
func noteWorstRun(f *chart.Figure, w *concluded.Workload, of workload.MetricName) {
	definition := metric.Of(of)
	m, known := comparison.FindMetric(definition.Name)
	if !known || definition.Aggregation != metric.Worst {
		return
	}
	worst, where := 0.0, ""
	for _, s := range w.Series {
		for _, p := range partsOf(w, of) {
			values := m.Values(s.InPhase(p.Phase))
			if len(values) > 0 && slices.Max(values) > worst && answer(s, of, p).Value == 0 {
				worst, where = slices.Max(values), s.Label+", phase "+p.Phase
			}
		}
	}
	if worst > 0 {
		note := fmt.Sprintf("A median of zero hides a run with %s %s (%s)", definition.Unit.Format(worst), definition.Label, where)
		appendMark(f, note)
	}
}
