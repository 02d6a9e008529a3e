package plot

import (
	"cmp"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/analysis/comparison"
	"github.com/benchctl/benchctl/internal/analysis/conclusion"
	"github.com/benchctl/benchctl/internal/analysis/condition"
	"github.com/benchctl/benchctl/internal/analysis/finding"
	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/text/usererr"
	"github.com/benchctl/benchctl/internal/view/chart"
	"github.com/benchctl/benchctl/internal/view/slide"
	"github.com/benchctl/benchctl/internal/workload"
)

// percentiles are the x positions of a latency chart.
var percentiles = []workload.Figure{workload.FigureP50, workload.FigureP90, workload.FigureP99, workload.FigureP999, workload.FigureMax}

// latency shows the latency percentiles of successful operations, with a panel for each operation. One setup
// has bars. A matrix has lines against the thread count, and other setups have lines through their percentiles.
func latency(b *briefing, f *chart.Figure) error {
	if len(b.requested) > 0 && b.o.Floor {
		return usererr.Errorf(ErrFloor, "the fsync time is drawn only with all percentiles, and not with chosen metrics")
	}
	b.claimLatency()
	parts := b.l.Parts
	figures := b.metrics(percentiles...)
	if b.o.Brief && !b.o.Floor {
		parts = withAllOperations(b.l).Answering()
		figures = b.metrics(workload.FigureP50, b.tail())
	}
	b.explain(f, figures, parts)
	b.askOfLatency(parts)
	rows := setupRowsOf(b.shown)
	switch {
	case b.o.Floor:
		return b.addFloor(f, b.addPercentileLines(f, parts))
	case !b.o.Brief && isMatrix(b.l):
		b.chooseLines(f, b.slide, underLowest(b.l), "threads")
		over := b.groupLines(f, "threads") // the title compares the stores at one point, in all of its rounds
		b.noteUnequalRounds(over)
		for _, of := range b.lineLatencies(b.tail(), b.l.Answering()) {
			b.addLines(f, over, of, b.known(of, b.source.separately(of, partsOf(b.l, of))))
		}
	case len(b.requested) > 0:
		for _, of := range figures {
			b.addBars(f, rows, of)
		}
	case b.o.Brief || len(rows.names) == 1:
		b.addPercentileBars(f, rows, parts, figures)
	default:
		b.addPercentileLines(f, parts)
	}
	if b.o.inDeck && len(f.Panels) == 0 {
		return usererr.Errorf(ErrBrief, "this slide needs the latency of the main setup")
	}
	return nil
}

// askOfLatency names the drawn operations in the question, if they fit.
func (b *briefing) askOfLatency(parts []comparison.Part) {
	var nouns []string
	for _, p := range parts {
		nouns = appendOnce(nouns, cmp.Or(metric.OpPlural(p.Op), finding.AccessOf(p.Op), p.Op))
	}
	if len(nouns) > 0 {
		b.question = slide.Title("What is the latency of "+finding.List(nouns)+"?", b.question)
	}
}

// claimLatency ranks the stores by one percentile of the main setup.
func (b *briefing) claimLatency() {
	b.choose(withMainSetup(b.l), b.l)
	b.about = workload.FigureP99
	if b.Latency != nil {
		b.about = workload.Figure(b.Latency.Metric.Name)
		b.claims = b.OfLatency()
		b.claimed = b.Latency.Setup.Cases()
	}
	if len(b.Stores) > 1 && b.Metric.Additive && !condition.HasImports(b.shown.Runs) {
		b.notes = append(b.notes, "Each store ran at its own throughput.")
	}
}

func (b *briefing) noteUnequalRounds(over lines) {
	for _, line := range over.placed(b.shown) {
		narrowed, disjoint := newSetupValues(b.l).align(line)
		if narrowed || disjoint {
			b.notes = appendOnce(b.notes, "Some rounds lack a thread count, so compare only the stores.")
		}
	}
}

// tail returns the percentile that is shown with the median.
func (b *briefing) tail() workload.Figure {
	if b.about == workload.FigureP50 {
		return workload.FigureP99
	}
	return b.about
}

// lineLatencies returns the percentiles of a chart with lines.
func (b *briefing) lineLatencies(tail workload.Figure, parts []comparison.Part) []workload.Figure {
	if len(b.requested) > 0 || b.needsMedian(tail, parts) {
		return b.metrics(tail, workload.FigureP50)
	}
	return []workload.Figure{tail}
}

// needsMedian reports whether the median joins the tail: if both fit one row, if it ranks the stores, or if some
// series has too few samples for the tail.
func (b *briefing) needsMedian(tail workload.Figure, parts []comparison.Part) bool {
	lacksTail := func(s *comparison.Series) bool {
		return slices.ContainsFunc(parts, func(p comparison.Part) bool { return s.Operation(p) != nil && s.Answer(tail, p).N == 0 })
	}
	ranks := b.primary == workload.FigureP50 || b.about == workload.FigureP50 || len(placedLimits(b.l, workload.FigureP50, parts)) > 0
	return len(parts) == 1 || ranks || slices.ContainsFunc(b.shown.Series, lacksTail)
}

// latencyPanel returns a panel for several percentiles of one operation.
func (b *briefing) latencyPanel(part comparison.Part, figures []workload.Figure) chart.Panel {
	name, _ := b.nameOperations("", []comparison.Part{part})
	p := chart.Panel{Title: "Latency of " + name, Set: string(b.about), Y: chart.Scale{Unit: chart.Time}}
	for _, of := range figures {
		p.Results = append(p.Results, resultsOf(of, part)...)
	}
	return p
}

// addPercentileBars adds a row for each setup and percentile.
func (b *briefing) addPercentileBars(f *chart.Figure, rows setupRows, parts []comparison.Part, figures []workload.Figure) {
	f.Series = rows.stores
	f.Subtitle = joinSentences(f.Subtitle, "shorter is better")
	figures = slices.DeleteFunc(slices.Clone(figures), func(of workload.Figure) bool { return len(b.known(of, b.source.separately(of, parts))) == 0 })
	for _, part := range parts {
		panel := b.latencyPanel(part, figures)
		var bars chart.Bars
		before := len(b.leads)
		for row, setup := range rows.names {
			for i, of := range figures {
				var ranked []finding.SetupResult
				if b.Latency != nil && of == b.about {
					ranked = b.Latency.Setup.Results
				}
				values := b.source.separately(of, []comparison.Part{part})[0]
				values.marked = i > 0
				b.addRow(&bars, rows, row, values, ranked, metric.Lower)
				for _, limit := range b.l.TargetLimits(of, part) {
					addTarget(&panel, placedLimit{limit, []int{len(panel.Groups)}})
				}
				panel.Groups = append(panel.Groups, joinWords(setup, shortLabel(of)))
			}
		}
		b.nameLeads(&bars, b.leads[before:])
		panel.Marks = slices.Insert(panel.Marks, 0, chart.Mark(bars))
		if anyOf(bars.Estimates) {
			f.Panels = append(f.Panels, panel)
		}
	}
}

// addPercentileLines adds a line for each series, and returns the parts that have a panel.
func (b *briefing) addPercentileLines(f *chart.Figure, parts []comparison.Part) (drawn []comparison.Part) {
	f.Series = legend(b.shown)
	for _, part := range parts {
		panel := b.latencyPanel(part, percentiles)
		n := len(b.shown.Series)
		mark := chart.Lines{Estimates: make(chart.Estimates, n), Alerts: make(chart.Alerts, n), Ranges: true, Labelled: []int{}}
		for _, of := range percentiles {
			for _, values := range b.known(of, b.source.separately(of, []comparison.Part{part})) {
				if of == workload.FigureP50 || of == workload.FigureP99 {
					mark.Labelled = append(mark.Labelled, len(panel.Groups))
				}
				panel.Groups = append(panel.Groups, shortLabel(of))
				for i, s := range b.shown.Series {
					mark.Estimates[i] = append(mark.Estimates[i], values.of(s))
					mark.Alerts[i] = append(mark.Alerts[i], values.alert(s))
				}
			}
		}
		panel.Marks = []chart.Mark{mark}
		for _, of := range percentiles {
			addTargets(&panel, b.l, of, part)
		}
		if anyOf(mark.Estimates) {
			drawn = append(drawn, part)
			f.Panels = append(f.Panels, withOwnScale(panel))
		}
	}
	return drawn
}

const fromRequest = "from request to reply"

// measuredFrom describes when the latency measurement of the parts starts and ends. This
// depends on the operation, and on whether the load is an open or a closed loop.
func measuredFrom(l *conclusion.Workload, parts []comparison.Part) string {
	const answered, due = fromRequest, "from intended start to reply"
	const gone = "from session loss until its key is deleted"
	told := "from intended start of the write to watch event"
	if l.WatchStart == comparison.FromAcknowledgement {
		told = "from write acknowledgement to watch event"
	}
	type kind struct{ op, from string }
	var kinds []kind
	for _, p := range parts {
		k := kind{from: answered}
		switch {
		case p.Op == sample.OpWatch.String():
			k = kind{p.Op, told}
		case p.Op == sample.OpExpire.String():
			k = kind{p.Op, gone}
		case p.Op == sample.OpCrashTakeover.String(), p.Op == sample.OpSilenceTakeover.String():
			k = kind{"takeovers", "from the holder's failure until the waiter has the lock"}
		case open(l, p):
			k.from = due
		}
		kinds = appendOnce(kinds, k)
	}
	if slices.Contains(kinds, kind{from: due}) { // in a closed loop the intended start is when the request is sent, so one phrase covers both loops
		kinds = slices.DeleteFunc(kinds, func(k kind) bool { return k.from == answered })
	}
	slices.SortStableFunc(kinds, func(a, b kind) int { return strings.Compare(a.op, b.op) })
	var said []string
	for i, k := range kinds {
		if i > 0 {
			k.from = "for " + k.op + " " + k.from
		}
		said = append(said, k.from)
	}
	return strings.Join(said, ", ")
}

// open reports whether a part's client group or phase was an open loop in any run.
func open(l *conclusion.Workload, of comparison.Part) bool {
	return slices.ContainsFunc(l.Series, func(s *comparison.Series) bool { return s.Load(of).Offered.N > 0 })
}
