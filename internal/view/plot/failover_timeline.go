package plot

import (
	"slices"
	"strings"
	"time"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/results/concluded"
	"github.com/benchctl/benchctl/internal/analysis/wording/finding"
	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/view/chart"
	"github.com/benchctl/benchctl/internal/workload"
)

// faultsForm has each series' writes after the faults of each phase, on one time axis. Without samples, it has bars.
func faultsForm(w *concluded.Workload, o Options) (form, error) {
	f := form{metrics: []workload.MetricName{workload.FigureOutage}, whole: true, mark: (*builder).faultStrips, subtitle: stateUndecided(w)}
	if primary := primaryOf(w); primary[0].OfFaults() {
		f.metrics = slices.Compact(append(primary, workload.FigureOutage))
		f.ranks = primaryOf(w)
	}
	shown := w
	if o.Brief {
		shown = withMainSetup(w)
	}
	if slices.ContainsFunc(shown.Runs, func(r *comparison.ComparedRun) bool { return slices.ContainsFunc(r.Faults, metric.StoppedWrites) }) {
		f.questions = []string{stateOutages(shown, "Writes stopped for ", func(f *comparison.FaultImpact) float64 { return f.Outage.Value })}
	}
	f.questions = append(f.questions, format.If(w.Answers.Chart == workload.ChartTimeline, w.Answers.Question))
	if len(w.Details.FaultCourses) > 0 {
		f.metrics = append(f.metrics, leadingPeriods(w)...)
		return f, nil
	}
	f.mark = (*builder).bars
	if len(f.metrics) == 1 {
		f.metrics = append(f.metrics, workload.FigureRecovery)
	}
	return f, nil
}

// faultStrips draws a panel for each series and phase, whose heading has the results.
func (b *builder) faultStrips() {
	f := &b.f
	b.without = missing{}
	f.Series = legend(b.shown)
	axis := &chart.Axis{Unit: chart.Count}
	var waiting []string
	for i, s := range b.shown.Series {
		for _, course := range b.workload.Details.FaultCourses[s] {
			f.Panels = append(f.Panels, b.faultStrip(i, course, axis))
			if course.Waited {
				waiting = appendOnce(waiting, b.workload.Names.Name(s.Store))
			}
		}
		f.Columns = max(f.Columns, len(b.workload.Details.FaultCourses[s]))
	}
	f.XLabel = "seconds after the first fault"
	if faults := b.workload.ComparedFaults(); len(faults) == 1 {
		f.XLabel = "seconds after " + describeFault(faults[0].Op)
	}
	appendMark(f, "The lines show the writes per second, and the longest gap after a fault is shaded.")
	if waiting != nil {
		f.Subtitle += " After it, " + finding.List(waiting) + " accepted new writes while the load still waited for older requests."
	}
	b.note(format.If(len(b.shown.Runs) > len(b.shown.Series), "Each line is the run with the median outage, or the next longer."))
}

// faultStrip draws one phase of a series, and extends the axis to it.
func (b *builder) faultStrip(series int, c metric.FaultCourse, axis *chart.Axis) chart.Panel {
	line := chart.Curves{Series: make([][]chart.Point, len(b.shown.Series))}
	for i, rate := range c.Rates {
		middle := c.Begin + time.Duration(i)*c.Width + c.Width/2
		line.Series[series] = append(line.Series[series], chart.Point{X: middle.Seconds(), Y: rate})
	}
	axis.Low = min(axis.Low, c.Begin.Seconds())
	axis.High = max(axis.High, (c.Begin + time.Duration(len(c.Rates)+1)*c.Width).Seconds())
	var outages chart.Bands
	for _, stretch := range c.Outages {
		outages = append(outages, chart.Band{From: stretch.From.Seconds(), To: stretch.To.Seconds()})
	}
	var faults chart.Rules
	for _, at := range c.Faults {
		faults.X = append(faults.X, chart.Rule{At: at.Seconds()})
	}
	if len(c.Faults) == 1 && len(c.Ends) == 1 {
		faults.X = append(faults.X, chart.Rule{At: c.Ends[0].Seconds(), Label: "fault ends"})
	}
	s := b.shown.Series[series]
	name := b.f.Series[series].Words[0]
	p := chart.Panel{Title: name + ": " + b.stateImpact(s, c.Phase), Set: string(b.metrics[0]), X: axis, Marks: []chart.Mark{outages, faults, line}}
	if s.Runs%2 == 0 && len(c.Outages) == 1 { // the median lies between two runs
		p.Title += " (" + formatNanoseconds(float64(c.Outages[0].To-c.Outages[0].From)) + " shaded in this run)"
	}
	p.Y = LinearScale(metric.PerSecond)
	if len(c.Rates) > 0 {
		p.Y.To = belowPeak(c.Rates[0], c.Rates)
	}
	return p
}

// stateImpact gives a series' results for each kind of fault in a phase.
func (b *builder) stateImpact(s *comparison.Series, phase string) string {
	var texts []string
	faults := b.workload.ComparedFaults()
	for _, part := range faults {
		var values []string
		for _, of := range b.metrics {
			fault := s.Fault(part)
			e, remark := costOf(of).bar(fault)
			name := metric.Of(of).Label
			switch {
			case part.Phase != phase || e.N == 0:
			case of == workload.FigureOutage && fault.HasNoOutage():
				values = append(values, "no outage"+stateThreadWait(fault))
			case of == workload.FigureOutage && fault.Repeated() && fault.Silent == 0:
				values = append(values, "outages of up to "+formatNanoseconds(fault.Longest().Value))
			case isFinite(e):
				values = append(values, joinWords(name+" of "+format.If(e.AtLeast, "at least ")+formatNanoseconds(e.Value), remark))
				if of == workload.FigureOutage && len(faults) == 1 {
					values[len(values)-1] += stateThreadWait(fault)
				}
			default:
				values = append(values, "the "+name+" did not end")
			}
		}
		if values != nil {
			texts = append(texts, joinWords(values...)+format.If(len(faults) > 1, " after "+describeFault(part.Op)))
		}
	}
	return strings.Join(texts, "; ")
}

// stateThreadWait returns a clause if single threads waited long, although the store accepted writes.
func stateThreadWait(f *comparison.FaultImpact) string {
	text := ", but a thread waited " + formatNanoseconds(f.OfThread.Value) + format.If(f.OfThreadIsTimeout, " ("+clientTimeout+")")
	if !f.LeftThreadsWaiting() {
		return ""
	}
	return text
}
