package comparison

import (
	"slices"

	"github.com/benchctl/benchctl/core/record"
	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/core/stats"
	"github.com/benchctl/benchctl/core/workload"
	"github.com/benchctl/benchctl/internal/values/opname"
	"github.com/benchctl/benchctl/internal/values/warning"
)

// Primary returns the workload's primary metric, which is the first of its `answers`. If
// the workload fixes the request rate, throughput is predetermined, so the first latency
// metric is used instead. Watch delay is judged by p99. Client groups can differ in their
// primary metric; Primary then returns the first latency metric among them. The metric of a
// required target takes precedence over all of these.
func (l *Workload) Primary() Metric {
	if l.lead.figure != "" {
		return metricOf(l.lead.figure)
	}
	if _, used := l.groupPrimaries(); len(used) > 0 {
		return metricOf(used[0])
	}
	figures := l.Answers.Figures
	if len(figures) > 0 && !l.Ranks(string(figures[0])) {
		figures = figures[1:]
	}
	if len(figures) == 0 {
		return metricOf(workload.FigureThroughput)
	}
	// Watch delay counts from the write's acknowledgement, so its median is often zero.
	if figures[0] == workload.FigureP50 && l.Answers.Has(workload.FigureP99) && slices.Equal(l.Answers.Ops, []sample.Op{sample.OpWatch}) {
		return metricOf(workload.FigureP99)
	}
	offered := l.Answers.Has(workload.FigureOffered)
	if !offered {
		first := metricOf(figures[0])
		closedLoop := func(r *Row) bool { return l.Answers.Of(r.Phase, r.Op) && r.fixedRate(r.Phase, r.Group) == 0 }
		if first.Name != string(workload.FigureThroughput) || slices.ContainsFunc(l.Rows, closedLoop) {
			return first
		}
	}
	if i := slices.IndexFunc(figures, workload.Figure.OfLatency); i >= 0 {
		return metricOf(figures[i])
	}
	return metricOf(workload.FigureThroughput)
}

// primaryFigure returns the primary metric as the workload's result table shows it.
func (l *Workload) primaryFigure() workload.Figure {
	if l.lead.figure != "" {
		return l.lead.figure
	}
	f := workload.Figure(l.Primary().Name)
	if f == workload.FigureThroughput && l.Answers.Has(workload.FigurePerThread) {
		return workload.FigurePerThread
	}
	return f
}

// metricOf returns the metric used to compare f. Both sides have the same thread count, so total
// throughput stands in for throughput per thread.
func metricOf(f workload.Figure) Metric {
	if f == workload.FigurePerThread {
		f = workload.FigureThroughput
	}
	m, _ := FindMetric(string(f))
	return m
}

// coversPart returns a function that reports whether the workload's primary metrics cover a
// part.
func (l *Workload) coversPart(m Metric) func(Part) bool {
	key := func(p Part) Part {
		if m.phase || m.fault {
			return Part{Phase: p.Phase}
		}
		return p.key()
	}
	asked := map[Part]bool{}
	for _, p := range l.rankedParts() {
		asked[key(p)] = true
	}
	return func(p Part) bool { return asked[key(p)] }
}

// fixedRate returns the request rate that the workload prescribes for a phase or for a
// client group in it, or 0. A rate found by a search is measured, not prescribed, so it gives 0.
func (r *Run) fixedRate(phase, group string) float64 {
	if group != "" {
		g, _ := r.clients(phase, group)
		return g.OfferedRate
	}
	if o := r.offered[phase]; o.Bound == "" {
		return o.Rate
	}
	return 0
}

// noteThroughput adds up the operations of a fixed-rate phase or group, whether selected or not.
func (r *Run) noteThroughput(s *record.Summary) {
	if r.fixedRate(s.Phase, s.Group) == 0 || !opname.InTotal(s.Op) {
		return
	}
	if r.achieved == nil {
		r.achieved = map[Part]float64{}
	}
	r.achieved[Part{Phase: s.Phase, Group: s.Group}] += s.Throughput
}

// KeptRate reports whether the phase or client group of a part ran at a fixed rate, and achieved it.
// No run may have the warning that the phase fell behind.
func (s *Series) KeptRate(of Part) bool {
	rows := slices.DeleteFunc(slices.Clone(s.inPhase(of.Phase)), func(r *Row) bool { return r.Group != of.Group })
	fellBehind := func(r *Row) bool {
		return slices.ContainsFunc(r.WarningDetails, func(w record.Warning) bool { return warning.FellBehind(w, r.Phase) })
	}
	return len(rows) > 0 && achievedRate(rows) && !slices.ContainsFunc(rows, fellBehind)
}

// achievedRate reports whether the rows ran at a fixed rate and the median run achieved that
// rate. If a store falls behind, its throughput is a real result and must be tested.
func achievedRate(rows []*Row) bool {
	const enough = 0.95 // random arrivals vary by a few percent
	var fractions []float64
	for _, r := range rows {
		rate := r.fixedRate(r.Phase, r.Group)
		if rate == 0 {
			return false
		}
		achieved := r.achieved[Part{Phase: r.Phase, Group: r.Group}]
		if r.Group != "" {
			achieved += slack(rate, r.Seconds)
		}
		fractions = append(fractions, achieved/rate)
	}
	return stats.Summarize(fractions).Value >= enough
}
