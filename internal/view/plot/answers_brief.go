package plot

import (
	"slices"

	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/analysis/comparison"
	"github.com/benchctl/benchctl/internal/analysis/conclusion"
	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/view/chart"
	"github.com/benchctl/benchctl/internal/workload"
)

// This file fits a workload's `answers` on one slide.

const (
	mostBriefMetrics   = 3
	mostBriefLatencies = 2
)

// briefMetrics returns the leading metric, and the next of the workload's `answers`, the most important first.
// It omits the throughput that the workload prescribes, the latencies that have a slide of their own,
// and memory that an option sets.
func (b *briefing) briefMetrics() []workload.Figure {
	figures := []workload.Figure{b.leadingMetric()}
	if figures[0] == workload.FigureOutage {
		figures = slices.Concat(figures, leadingPeriods(b.l), []workload.Figure{workload.FigureRecovery})
	}
	// The latency of a recipe includes its wait for other threads, which no throughput shows.
	hasOwnSlide := b.comparesSetups() && isThroughput(b.primary) && !slices.ContainsFunc(b.l.Answering(), isRecipe)
	mostLatencies := mostBriefLatencies
	if len(b.l.Answering()) == 1 {
		mostLatencies = mostBriefMetrics
	}
	closedLoop := func(p comparison.Part) bool { return !open(b.l, p) }
	prescribed := len(b.l.Faults) == 0 && !slices.ContainsFunc(b.l.Answering(), closedLoop)
	latencies := 0
	if figures[0].OfLatency() {
		latencies++
	}
	for _, of := range answersOf(b.l) {
		if of == workload.FigurePerThread {
			of = defaultThroughput(b.l, b.o)
		}
		switch {
		case slices.Contains(figures, of), groupOf(of) == metric.Arrivals, !b.l.Ranks(string(of)):
		case isThroughput(of) && (prescribed || slices.ContainsFunc(figures, isThroughput)):
		case !of.OfLatency():
			figures = append(figures, of)
		case latencies < mostLatencies && !hasOwnSlide:
			figures = append(figures, of)
			latencies++
		}
	}
	return figures[:min(len(figures), mostBriefMetrics-b.o.fewerMetrics)]
}

func isRecipe(p comparison.Part) bool {
	op, err := sample.ParseOp(p.Op)
	return err == nil && op.Recipe()
}

// leadingPeriods returns the metrics that describe the workload's planned actions, such as the stall of a defragmentation.
func leadingPeriods(l *conclusion.Workload) (figures []workload.Figure) {
	for _, m := range metric.Periods() {
		if slices.ContainsFunc(l.Runs, func(r *comparison.Run) bool { return slices.ContainsFunc(r.Faults, m.LeadsAfter) }) {
			figures = append(figures, workload.Figure(m.Name))
		}
	}
	return figures
}

// leadingMetric returns the primary metric, or the outage if the results open with that and no target leads.
func (b *briefing) leadingMetric() workload.Figure {
	switch {
	case b.o.Brief && b.l.AboutOutages() && !b.primary.OfFaults() && b.l.Lead.Figure == "":
		return workload.FigureOutage
	case b.o.Published && b.l.Answers.Has(workload.FigurePerThread):
		return workload.FigurePerThread
	}
	return b.primary
}

// buildOneSlide omits the last metrics, and then the last panels, until the figure has one part.
func (k Kind) buildOneSlide(l *conclusion.Workload, o Options) (f chart.Figure, err error) {
	l = summarized(l)
	for o.fewerMetrics = range mostBriefMetrics {
		f, err = k.buildComparison(l, o)
		if err != nil || len(f.Pictures()) == 1 {
			return f, err
		}
	}
	const mostOnSlide = 12
	for n := min(len(f.Panels)-1, mostOnSlide); n > 0; n-- {
		first := f
		first.Panels = f.Panels[:n]
		note := "Not shown: " + format.Count(len(f.Panels)-n, "further panel") + " of the full chart."
		first.Subtitle = joinSentences(f.Subtitle, note)
		if len(first.Pictures()) == 1 {
			return first, nil
		}
	}
	return f, nil // no panel fits by itself, and a slide must not omit a store
}
