package comparison

import (
	"slices"

	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/stats"
	"github.com/benchctl/benchctl/internal/model/warning"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/workload"
)

// Primary returns the workload's primary metric, which is the first of its `answers` that the
// load does not fix: a fixed request rate predetermines the throughput. Client groups can differ in their
// primary metric; Primary then returns the first latency metric among them. The metric of a
// required target takes precedence over all of these.
func (w *Workload) Primary() RunMetric {
	if w.Lead.Figure != "" {
		return MetricOf(w.Lead.Figure)
	}
	if _, used := w.GroupPrimaries(); len(used) > 0 {
		return MetricOf(used[0])
	}
	figures := w.Answers.Figures
	if len(figures) > 0 && !w.Ranks(string(figures[0])) {
		figures = figures[1:]
	}
	if len(figures) == 0 {
		return MetricOf(workload.FigureThroughput)
	}
	// Events often overtake the acknowledgement, so the median of the time since then ranks nothing.
	onlyServiceTimes := w.WatchStart == FromAcknowledgement && slices.Equal(w.Answers.Ops, []sample.Op{sample.OpWatch})
	if onlyServiceTimes && figures[0] == workload.FigureP50 && w.Answers.Has(workload.FigureP99) {
		return MetricOf(workload.FigureP99)
	}
	offered := w.Answers.Has(workload.FigureOffered)
	if !offered {
		first := MetricOf(figures[0])
		closedLoop := func(r *Row) bool { return w.Answers.Of(r.Phase, r.Op) && r.FixedRate(r.Phase, r.Group) == 0 }
		if first.Name != string(workload.FigureThroughput) || slices.ContainsFunc(w.Rows, closedLoop) {
			return first
		}
	}
	isFree := func(f workload.MetricName) bool {
		return f != workload.FigureOffered && MetricOf(f).Name != string(workload.FigureThroughput) && w.Ranks(string(f))
	}
	if w.Definition == nil || w.Definition.Answers().Question == "" { // the gates of such a workload have always judged a latency
		isFree = workload.MetricName.OfLatency
	}
	if i := slices.IndexFunc(figures, isFree); i >= 0 {
		return MetricOf(figures[i])
	}
	return MetricOf(workload.FigureThroughput)
}

// PrimaryFigure returns the primary metric as the workload's result table shows it.
func (w *Workload) PrimaryFigure() workload.MetricName {
	if w.Lead.Figure != "" {
		return w.Lead.Figure
	}
	f := workload.MetricName(w.Primary().Name)
	if f == workload.FigureThroughput && w.Answers.Has(workload.FigurePerThread) {
		return workload.FigurePerThread
	}
	return f
}

// MetricOf returns the metric used to compare f. Both sides have the same thread count, so total
// throughput stands in for throughput per thread.
func MetricOf(f workload.MetricName) RunMetric {
	if f == workload.FigurePerThread {
		f = workload.FigureThroughput
	}
	m, _ := FindMetric(string(f))
	return m
}

// CoversPart returns a function that reports whether the workload's primary metrics cover a
// part.
func (w *Workload) CoversPart(m RunMetric) func(Part) bool {
	key := func(p Part) Part {
		if m.Phase || m.Fault {
			return Part{Phase: p.Phase}
		}
		return p.Key()
	}
	asked := map[Part]bool{}
	for _, p := range w.RankedParts() {
		asked[key(p)] = true
	}
	return func(p Part) bool { return asked[key(p)] }
}

// FixedRate returns the request rate that the workload prescribes for a phase or for a
// client group in it, or 0. A rate found by a search is measured, not prescribed, so it gives 0.
func (r *ComparedRun) FixedRate(phase, group string) float64 {
	if group != "" {
		g, _ := r.Clients(phase, group)
		return g.OfferedRate
	}
	if o := r.Offered[phase]; o.Bound == "" {
		return o.Rate
	}
	return 0
}

// rates holds the requests per second of all operations.
type rates struct{ succeeded, failed float64 }

// noteThroughput adds up the operations of a fixed-rate phase or group, whether selected or not.
func (r *ComparedRun) noteThroughput(s *record.Summary) {
	if r.FixedRate(s.Phase, s.Group) == 0 || !metric.OpInTotal(s.Op) {
		return
	}
	if r.achieved == nil {
		r.achieved = map[Part]rates{}
	}
	of := Part{Phase: s.Phase, Group: s.Group}
	sum := r.achieved[of]
	sum.succeeded += s.Throughput
	if s.Seconds > 0 {
		sum.failed += float64(s.Errors) / s.Seconds
	}
	r.achieved[of] = sum
}

// KeptRate reports whether the phase or client group of a part ran at a fixed rate, and achieved it.
// No run may have the warning that the phase fell behind.
func (s *Series) KeptRate(of Part) bool {
	rows := moreslices.Filter(s.InPhase(of.Phase), func(r *Row) bool { return r.Group == of.Group })
	return len(rows) > 0 && AchievedRate(rows) && !slices.ContainsFunc(rows, (*Row).fellBehind)
}

// MissedRate reports whether some run fell behind the fixed rate of a part's phase or client group, and returns the
// lowest rate that such a run achieved. A gap that random arrivals explain counts only if operations were left waiting.
func (s *Series) MissedRate(of Part) (achieved float64, missed bool) {
	for _, r := range s.InPhase(of.Phase) {
		rate := r.FixedRate(of.Phase, of.Group)
		if r.Group != of.Group || rate == 0 {
			continue
		}
		own := r.achieved[Part{Phase: of.Phase, Group: of.Group}].succeeded
		byChance := slack(rate, r.Seconds)
		isBehind := own+byChance < enoughOfRate*rate
		if r.fellBehind() { // the warning may be about another client group of the phase
			isBehind = of.Group == "" && own < rate || own+byChance < rate
		}
		if isBehind && (!missed || own < achieved) {
			achieved, missed = own, true
		}
	}
	return achieved, missed
}

func (r *Row) fellBehind() bool {
	return slices.ContainsFunc(r.WarningDetails, func(w record.Warning) bool { return warning.FellBehind(w, r.Phase) })
}

// enoughOfRate is the share of a fixed rate that counts as achieving it, because random arrivals vary by a few percent.
const enoughOfRate = 0.95

// AchievedRate reports whether the rows ran at a fixed rate and the median run achieved that
// rate. If a store falls behind, its throughput is a real result and must be tested.
func AchievedRate(rows []*Row) bool {
	var fractions []float64
	for _, r := range rows {
		rate := r.FixedRate(r.Phase, r.Group)
		if rate == 0 {
			return false
		}
		achieved := r.achieved[Part{Phase: r.Phase, Group: r.Group}].succeeded
		if r.Group != "" {
			achieved += slack(rate, r.Seconds)
		}
		fractions = append(fractions, achieved/rate)
	}
	return stats.Summarize(fractions).Value >= enoughOfRate
}
