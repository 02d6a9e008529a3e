package kinds

import (
	"fmt"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/core/chart"
	"github.com/benchctl/benchctl/core/comparison"
	"github.com/benchctl/benchctl/core/stats"
	"github.com/benchctl/benchctl/core/workload"
	"github.com/benchctl/benchctl/internal/values/metric"
)

// answers draws a workload's primary metrics: a bar panel for each metric, by operation and
// setup.
func answers(l *comparison.Workload, o Options) (chart.Figure, error) {
	f := figure(topic(l, l.Answers.Figures[0]), meaningOf(l), l)
	if slices.ContainsFunc(l.Answers.Figures, workload.Figure.OfLatency) {
		f.Subtitle += "; latency is " + measuredFrom(l, l.Answering())
	}
	f.Series = legend(l)
	var without missing
	for _, figure := range l.Answers.Figures {
		if groupOf(figure) == metric.Arrivals {
			continue // the offered rate is configured, not measured
		}
		parts := partsOf(l, figure)
		flags := saturated(l, parts)
		if panel, measured := bars(l, figure, parts, flags); measured {
			addRingNote(&f, flags)
			f.Panels = append(f.Panels, panel)
			noteWorstRun(&f, l, figure, parts)
		}
		for _, p := range parts {
			if !slices.ContainsFunc(l.Series, func(s *comparison.Series) bool { return answer(s, figure, p).N > 0 }) {
				without.add(l, figure, p)
			}
		}
	}
	f.Missing = without.lines()
	if o.Metric == "" { // a requested metric never counts as the primary metric, even if it is listed first
		stateHeadline(&f, l, l.Answers.Figures...)
	} else {
		observe(&f, l, rangeOf(l, l.Answers.Figures...))
	}
	if o.Published {
		return withPublished(f, l)
	}
	return f, nil
}

// noteWorstRun names the worst run that a bar of zero hides, if the metric's worst run counts.
func noteWorstRun(f *chart.Figure, l *comparison.Workload, of workload.Figure, parts []comparison.Part) {
	definition := metric.Of(of)
	m, known := comparison.FindMetric(definition.Name)
	if !known || definition.Aggregation != metric.Worst {
		return
	}
	worst, where := 0.0, ""
	for _, s := range l.Series {
		for _, p := range parts {
			values := m.Values(inPhase(s, p.Phase))
			if len(values) > 0 && slices.Max(values) > worst && answer(s, of, p).Value == 0 {
				worst, where = slices.Max(values), s.Name+", phase "+p.Phase
			}
		}
	}
	if worst > 0 {
		f.Subtitle += fmt.Sprintf(". A median of zero hides a run with %s %s (%s)", definition.Unit.Format(worst), definition.Label, where)
	}
}

// meaningOf says what a workload's primary metrics measure.
func meaningOf(l *comparison.Workload) string {
	figures := l.Answers.Figures
	switch legend := legendOf(figures); {
	case legend != "":
		return legend
	case figures[0].OfFaults():
		return withoutWrites
	case l.Answers.Has(workload.FigureRate):
		return "the highest request rate that met the latency target, and the latency at that rate"
	}
	return topicOf(figures) + " of successful operations"
}

// topicOf lists the metrics' groups, as in "throughput and latency".
func topicOf(figures []workload.Figure) string {
	var all []string
	for _, figure := range figures {
		of := string(metric.Of(figure).Group)
		if (groupOf(figure) != metric.Arrivals || len(figures) == 1) && !slices.Contains(all, of) {
			all = append(all, of)
		}
	}
	last := len(all) - 1
	title := all[last]
	if last > 0 {
		title = strings.Join(all[:last], ", ") + " and " + title
	}
	return title
}

// legendOf explains the metrics that the usual subtitles do not cover, or returns "".
func legendOf(figures []workload.Figure) string {
	var legends []string
	for _, f := range figures {
		if legend := metric.Of(f).Legend(); legend != "" {
			legends = append(legends, legend)
		}
	}
	return strings.Join(legends, "; ")
}

// definitionOf defines a metric as the workload's runs do, because only they know a plugin's own
// server metrics.
func definitionOf(l *comparison.Workload, f workload.Figure) metric.Metric {
	of := metric.Of(f)
	if of.Server == nil {
		return of
	}
	for _, m := range l.Metrics() {
		if m.Name == of.Name {
			of.Label, of.Help, of.Unit, of.Better = m.Label(), m.Help, metric.Unit(m.Unit), m.Better
		}
	}
	return of
}

func groupOf(f workload.Figure) metric.Group { return metric.Of(f).Group }

// scaleOf returns the y axis for a unit. Durations get a logarithmic axis.
func scaleOf(unit metric.Unit) chart.Scale {
	switch unit {
	case metric.Nanoseconds:
		return chart.Scale{Unit: chart.Time, Log: true}
	case metric.Bytes:
		return chart.Scale{Unit: chart.Bytes}
	case metric.Fraction:
		return chart.Scale{Unit: chart.Share}
	}
	return chart.Scale{}
}

// partsOf lists the phases, operations or faults that a primary metric applies to. Watch
// deliveries have no per-thread throughput.
func partsOf(l *comparison.Workload, of workload.Figure) []comparison.Part {
	parts := l.ResultsOf(of)
	if groupOf(of) == metric.PerThread {
		executed := map[comparison.Part]bool{}
		for _, p := range l.Executed() {
			executed[p] = true
		}
		parts = slices.DeleteFunc(parts, func(p comparison.Part) bool { return !executed[p] })
	}
	return parts
}

// answer returns a series' estimate for a metric and part. N is 0 if there is nothing to draw,
// such as a percentile with too few samples or a search that found no rate.
func answer(s *comparison.Series, f workload.Figure, of comparison.Part) stats.Estimate {
	e := s.Answer(f, of)
	if groupOf(f) == metric.Search && e.Value == 0 {
		return stats.Estimate{}
	}
	return e
}

// label returns a metric's axis label. For a rate search, the label includes the latency
// target. In an open loop, throughput is labelled "achieved".
func label(l *comparison.Workload, of workload.Figure) string {
	switch {
	case groupOf(of) == metric.Throughput && l.Answers.Has(workload.FigureOffered):
		return "ops/s achieved in total"
	case groupOf(of) == metric.Search && l.Bound != "":
		return "highest requests/s with " + l.Bound
	case groupOf(of) == metric.Search:
		return "highest sustainable requests/s"
	}
	return definitionOf(l, of).Label
}

// bars returns a metric's panel, with a bar for each part of each series. Flagged bars are
// ringed.
func bars(l *comparison.Workload, of workload.Figure, parts []comparison.Part, flags chart.Flags) (panel chart.Panel, measured bool) {
	panel.YLabel, panel.Y = label(l, of), scaleOf(definitionOf(l, of).Unit)
	for _, p := range parts {
		panel.Groups = append(panel.Groups, p.Name)
	}
	var bars chart.Estimates
	for _, s := range l.Series {
		values := make([]stats.Estimate, len(parts))
		for i, p := range parts {
			values[i] = answer(s, of, p)
			measured = measured || values[i].N > 0
		}
		bars = append(bars, values)
	}
	panel.Y.Log = spansMagnitudes(bars)
	panel.Marks = []chart.Mark{chart.Bars{Estimates: bars, Flags: flags}}
	addTargets(&panel, l, of, answered(of, parts...)...)
	return panel, measured
}
