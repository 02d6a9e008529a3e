package kinds

import (
	"errors"
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/benchctl/benchctl/core/chart"
	"github.com/benchctl/benchctl/core/comparison"
	"github.com/benchctl/benchctl/core/format"
	"github.com/benchctl/benchctl/core/published"
	measured "github.com/benchctl/benchctl/core/record"
	"github.com/benchctl/benchctl/core/stats"
	"github.com/benchctl/benchctl/core/workload"
	"github.com/benchctl/benchctl/internal/analysis/finding"
	"github.com/benchctl/benchctl/internal/values/errkind"
	"github.com/benchctl/benchctl/internal/values/hint"
)

// ErrNoFaults marks errors for a selection in which no fault was injected.
var ErrNoFaults = errors.New("no faults")

// withFaults rejects a workload that has no fault with a measured impact.
func withFaults(l *comparison.Workload) error {
	if len(l.Faults) == 0 {
		return hint.With(hint.RunFaults, errkind.Errorf(ErrNoFaults, "no fault was injected in the selected runs"))
	}
	return nil
}

const withoutWrites = "an outage is the longest time without an acknowledged write after a fault"

// faultCost is a duration that the outage chart shows. Its function also returns the number of faults for
// which the duration never ended.
type faultCost struct {
	name   string
	figure workload.Figure // empty if no target can limit the duration
	of     func(*comparison.Fault) (e stats.Estimate, endless int)
}

var costsOfFaults = []faultCost{
	{"outage", workload.FigureOutage, func(f *comparison.Fault) (stats.Estimate, int) { return f.Outage, f.Silent }},
	{"outage of the worst thread", "", func(f *comparison.Fault) (stats.Estimate, int) { return f.OfThread, f.Silent }},
	{"until throughput recovered", workload.FigureRecovery, func(f *comparison.Fault) (stats.Estimate, int) {
		if f.LostOps.N == 0 { // without a pre-fault throughput, recovery is undefined
			return f.Recovered, 0
		}
		return f.Recovered, f.NotBack
	}},
}

// leadingCosts returns the durations that precede the outage, such as the stall of a defragmentation.
func leadingCosts(l *comparison.Workload) (costs []faultCost) {
	impact := finding.Of(l.Summarize()).Impact
	if impact == nil {
		return nil
	}
	for _, period := range impact.Periods {
		m := period.Metric
		costs = append(costs, faultCost{m.Label, workload.Figure(m.Name), func(f *comparison.Fault) (stats.Estimate, int) {
			unended := slices.DeleteFunc(slices.Clone(f.All), func(one measured.Fault) bool { return !one.Unended || !m.AppliesTo(one) })
			return f.Period(m.Name), len(unended)
		}})
	}
	return costs
}

// spans are the durations whose distributions the recovery chart shows.
var spans = [...]struct {
	name, ended string
	figure      workload.Figure
	of          func(measured.Fault) (float64, bool)
}{
	{"outage", "whose outage had ended", workload.FigureOutage, comparison.OutageOf},
	{"throughput recovery", "after which throughput had recovered", workload.FigureRecovery, comparison.RecoveredOf},
}

// outage shows the impact of faults on each series. It has a panel for each kind of fault, or a
// single panel if each series had only one kind.
func outage(l *comparison.Workload, _ Options) (chart.Figure, error) {
	f := figure("", withoutWrites, l)
	stateHeadline(&f, l, workload.FigureOutage)
	leading := leadingCosts(l)
	costs := slices.Concat(leading, costsOfFaults)
	if f.Finding != nil || len(leading) > 0 {
		f.Title = "outage and recovery time"
		if len(leading) > 0 {
			f.Title = leading[0].name + ", " + f.Title
		}
		observe(&f, l, rangeAt(0, "the "+costs[0].name))
	}
	f.Series = legend(l)
	var endless, partly bool
	var timeouts []string // the values that reflect the operation timeout
	for _, part := range l.Suffered() {
		panel := chart.Panel{Title: part.Name, YLabel: "duration, less is better", Y: chart.Scale{Unit: chart.Time}}
		bars, flags := make(chart.Estimates, len(l.Series)), make(chart.Flags, len(l.Series))
		some := false
		for c, cost := range costs {
			panel.Groups = append(panel.Groups, cost.name)
			for i, s := range l.Series {
				var e stats.Estimate
				open, timeout := 0, false
				if found := s.Fault(part); found != nil {
					if e, open = cost.of(found); e.N == 0 && open > 0 {
						e = chart.Endless(found.Runs)
					}
					timeout = c == len(leading) && found.OutageIsTimeout || c == len(leading)+1 && found.OfThreadIsTimeout
				}
				ends := e.N > 0 && !math.IsInf(e.Value, 1)
				some, partly, endless = some || ends, partly || ends && open > 0, endless || !ends && open > 0
				bars[i], flags[i] = append(bars[i], e), append(flags[i], ends && open > 0 || timeout)
				if timeout {
					timeouts = append(timeouts, format.Duration(time.Duration(e.Value)))
				}
			}
		}
		if !some {
			f.Missing = append(f.Missing, part.Name+": did not finish in most runs")
			continue
		}
		panel.Marks = []chart.Mark{chart.Bars{Estimates: bars, Flags: flags}}
		for place, cost := range costs {
			for _, limit := range l.TargetLimits(cost.figure, part) {
				addTarget(&panel, placedLimit{limit, []int{place}})
			}
		}
		f.Panels = append(f.Panels, panel)
	}
	chart.Match(f.Panels)
	if note := circleLegend(timeouts, partly); note != "" {
		f.Notes = append(f.Notes, note)
	}
	if endless {
		f.Notes = append(f.Notes, "dashed arrow: no recovery in at least half of the runs")
	}
	f.Notes = append(f.Notes, l.FailureDetection()...)
	return f, nil
}

// circleLegend explains the circled bars of the outage chart, or returns "" if there are none.
func circleLegend(timeouts []string, partly bool) string {
	var reasons []string
	if slices.Sort(timeouts); len(timeouts) > 0 {
		reasons = append(reasons, "operation timeout ("+strings.Join(slices.Compact(timeouts), ", ")+")")
	}
	if partly {
		reasons = append(reasons, "no recovery in some runs")
	}
	if len(reasons) == 0 {
		return ""
	}
	return "circled: " + strings.Join(reasons, ", or else ")
}

// recovery shows the CDF of outage and recovery times for each kind of fault, in the style of
// Figure 16 of the Raft paper.
func recovery(l *comparison.Workload, o Options) (chart.Figure, error) {
	f := figure("distribution of outage and recovery times", withoutWrites, l)
	observe(&f, l, medianOfCurves("the median outage", func(p chart.Panel) bool { return strings.HasSuffix(p.YLabel, spans[0].ended) }))
	f.Series, f.XLabel = legend(l), "time since the fault"
	var rows [len(spans)][]chart.Panel
	var some [len(spans)]bool // whether any panel in the row has a curve
	for _, part := range l.Suffered() {
		axis := &chart.Axis{Unit: chart.Time, Log: true, Low: math.Inf(1)}
		for row, span := range spans {
			curves := chart.Curves{Stepped: true}
			for _, s := range l.Series {
				curves.Series = append(curves.Series, steps(s.Fault(part), span.of, axis))
			}
			if slices.ContainsFunc(curves.Series, func(of []chart.Point) bool { return len(of) > 0 }) {
				some[row] = true
			} else {
				f.Missing = append(f.Missing, part.Name+", "+span.name+": did not finish after any fault")
			}
			rows[row] = append(rows[row], chart.Panel{
				Title: part.Name, YLabel: "share of faults " + span.ended, X: axis, Y: chart.Scale{Unit: chart.Share, High: 1}, Marks: []chart.Mark{curves},
			})
			addVerticalTargets(&rows[row][len(rows[row])-1], l, span.figure, part)
		}
		if o.Published && (killsLeaders(part) || part.Op == comparison.AnyFault && slices.ContainsFunc(l.Faults, killsLeaders)) {
			var rules chart.Rules
			for _, e := range published.Elections {
				extendAxis(axis, float64(e.Took))
				rules.X = append(rules.X, chart.Rule{At: float64(e.Took), Label: e.Label + " " + format.Duration(e.Took)})
			}
			above := &rows[0][len(rows[0])-1]
			above.Marks = append(above.Marks, rules)
		}
	}
	for row := range rows {
		if !some[row] {
			rows[row] = nil
		}
	}
	f.Panels, f.Columns = arrangeInRows(rows[0], rows[1])
	if o.Published {
		var err error
		if f, err = ofOthers(f, l); err != nil {
			return f, err
		}
	}
	f.Notes = append(f.Notes, l.FailureDetection()...)
	return f, nil
}

// steps returns the empirical CDF of a duration over all faults, and extends the axis to cover
// it.
func steps(f *comparison.Fault, of func(measured.Fault) (float64, bool), axis *chart.Axis) []chart.Point {
	if f == nil {
		return nil
	}
	var times []float64 // only the durations that ended
	for _, one := range f.All {
		if t, over := of(one); over {
			times = append(times, max(t, shortest))
		}
	}
	slices.Sort(times)
	var points []chart.Point
	for i, t := range times {
		extendAxis(axis, t)
		if i == 0 {
			points = append(points, chart.Point{X: t})
		}
		points = append(points, chart.Point{X: t, Y: float64(i+1) / float64(f.Faults)})
	}
	return points
}

// extendAxis extends an axis to include x.
func extendAxis(axis *chart.Axis, x float64) {
	axis.Low, axis.High = min(axis.Low, x*0.9), max(axis.High, x*1.1)
}

// shortest is the resolution of recovery times, in nanoseconds. It replaces zero on a
// logarithmic axis.
const shortest = 10e6

func killsLeaders(part comparison.Part) bool { return part.Op == "kill:leader" }

// ofOthers cites the sources of the published election times. These times apply only to
// runs that kill the leader.
func ofOthers(f chart.Figure, l *comparison.Workload) (chart.Figure, error) {
	if !slices.ContainsFunc(l.Faults, killsLeaders) {
		return f, errkind.Errorf(ErrPublished, "no published result is comparable with these runs: results exist only for kill:leader")
	}
	f.Notes = append(f.Notes, "dashed: published leader election times, which end before the first write succeeds")
	for _, e := range published.Elections {
		f.Caption = append(f.Caption, fmt.Sprintf("dashed, %s %s: published in %s: %s", e.Label, format.Duration(e.Took), e.Source, e.Lacks))
	}
	return f, nil
}
