package comparison

import (
	"math"
	"slices"
	"strings"
	"time"

	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/stats"
	"github.com/benchctl/benchctl/internal/model/warning"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/workload"
)

// FaultImpact is the impact of one kind of fault in one phase of a series. Each estimate is
// computed by taking the median within each run, and then the median across runs. An
// outage that never ended, or a recovery that never happened, counts as longer than any
// measured time. If the median is such a value, there is no estimate.
type FaultImpact struct {
	Phase     string
	Fault     string // ACTION:TARGET, such as kill:leader
	Runs      int
	Faults    int // the total over all runs
	Silent    int // faults after which no write was acknowledged
	NotBack   int // faults after which throughput did not recover
	Outage    stats.Estimate
	Before    stats.Estimate // the longest gap between writes before the fault; empty if the fault came too early
	OfThread  stats.Estimate // the outage of the thread that waited longest
	FirstAck  stats.Estimate
	Recovered stats.Estimate
	LostOps   stats.Estimate
	LostTime  stats.Estimate // LostOps divided by the pre-fault throughput, which makes fast and slow stores comparable
	Done      stats.Estimate // the duration of a maintenance operation; empty for other faults
	Restart   stats.Estimate
	CatchUp   stats.Estimate
	Stall     stats.Estimate
	All       []record.Fault

	// NoFailover counts the faults that were held to their limit without a write being acknowledged. They are also Silent.
	NoFailover int
	// LeaderChanges is the highest number of leader changes in the phase of any run. It is nil unless the
	// servers' metrics show it for every run.
	LeaderChanges *int

	FailureDetection string // the store's setting, if it is known
	// OutageIsTimeout and OfThreadIsTimeout report whether Outage and OfThread reflect the operation
	// timeout rather than the store: see [OutageSettings.IsTimeout].
	OutageIsTimeout   bool
	OfThreadIsTimeout bool

	recoveredAtTimeout bool // Recovered is as long as the operation timeout
}

// LacksFailover reports whether the outage has no estimate because the store did not fail over. f may be nil.
func (f *FaultImpact) LacksFailover() bool { return f != nil && f.NoFailover > 0 && f.Outage.N == 0 }

// HasNoOutage reports whether writes went on after each of the faults. f may be nil.
func (f *FaultImpact) HasNoOutage() bool {
	return f != nil && f.Outage.N > 0 && f.Silent == 0 && !slices.ContainsFunc(f.All, metric.StoppedWrites)
}

// HasRareOutages reports whether some faults stopped the writes, although the median is an ordinary pause. f may be nil.
func (f *FaultImpact) HasRareOutages() bool {
	return f != nil && f.Outage.N > 0 && !f.HasNoOutage() && !metric.IsOutage(time.Duration(f.Outage.Value), time.Duration(f.Before.Value))
}

// LeftThreadsWaiting reports whether a thread waited for over a second, and much longer than the outage lasted.
func (f *FaultImpact) LeftThreadsWaiting() bool {
	return f.Outage.N > 0 && f.OfThread.N > 0 && f.OfThread.Value > max(2*f.Outage.Value, float64(time.Second))
}

// Repeated reports whether a run had this fault several times, so that its outage is their median. f may be nil.
func (f *FaultImpact) Repeated() bool { return f != nil && f.Faults > f.Runs }

// Longest returns the longest outage of all runs. It is empty if one did not end.
func (f *FaultImpact) Longest() stats.Estimate {
	var longest time.Duration
	for _, one := range f.All {
		longest = max(longest, one.Recovery.Outage)
	}
	if f.Silent > 0 || len(f.All) == 0 {
		return stats.Estimate{}
	}
	e := stats.Summarize([]float64{float64(longest)})
	e.N = f.Runs
	return e
}

// FaultName returns a fault's action and target as on the command line, such as kill:leader.
func FaultName(f record.Fault) string {
	if f.Target == "" {
		return f.Action
	}
	return f.Action + ":" + f.Target
}

// endless is the value, in nanoseconds, of a duration that had not ended when observation
// stopped. It is longer than any run, but finite so that medians can be computed.
const endless = 1e18

// ended reports whether a median is unaffected by [endless] values. A median of medians can halve such a value twice.
func ended(median float64) bool { return median < endless/4 }

// OutageOf returns the longest time without an acknowledged write after a fault, and whether the
// outage ended.
func OutageOf(f record.Fault) (ns float64, over bool) { return metric.Outage(f) }

// before returns the longest time without an acknowledged write before a fault.
func before(f record.Fault) (ns float64, known bool) {
	return float64(f.Recovery.OutageBefore), f.Recovery.RateBefore > 0
}

// ofThread is like OutageOf for the thread that waited longest.
func ofThread(f record.Fault) (ns float64, over bool) {
	return float64(f.Recovery.ThreadOutage), f.Recovery.FirstAck != nil
}

// firstAckOf returns the time until a write that started after a fault was acknowledged.
func firstAckOf(f record.Fault) (ns float64, over bool) { return timeOf(f.Recovery.FirstAck) }

// RecoveredOf returns how long writes and throughput took to recover after a fault, and whether they did.
func RecoveredOf(f record.Fault) (ns float64, over bool) { return metric.Recovery(f) }

func timeOf(d *time.Duration) (ns float64, over bool) {
	if d == nil {
		return 0, false
	}
	return float64(*d), true
}

// AnyFault replaces the fault name when different kinds of faults are compared with each other.
const AnyFault = "fault"

// ofFault returns the run's faults in a phase that have the given name and a measured impact.
// AnyFault matches every name.
func (r *ComparedRun) ofFault(phase, name string) []record.Fault {
	var found []record.Fault
	for _, f := range r.Faults {
		if f.Phase == phase && f.Recovery != nil && (name == AnyFault || FaultName(f) == name) {
			found = append(found, f)
		}
	}
	return found
}

// faultKinds lists the kinds of faults injected in a run.
func (r *ComparedRun) faultKinds() string {
	names := moreslices.Map(r.Faults, FaultName)
	slices.Sort(names)
	return strings.Join(slices.Compact(names), " ")
}

// faultsOf lists the kinds of faults in each phase, in order of first appearance.
func faultsOf(runs []*ComparedRun, phases []string) []Part {
	var parts []Part
	for _, phase := range phases {
		for _, r := range runs {
			for _, f := range r.Faults {
				p := Part{Phase: phase, Op: FaultName(f), Name: FaultName(f)}
				if f.Phase == phase && f.Recovery != nil && !slices.Contains(parts, p) {
					parts = append(parts, p)
				}
			}
		}
	}
	return withPhases(parts)
}

// ComparedFaults returns the fault parts by which the series are compared.
func (w *Workload) ComparedFaults() []Part {
	series := make([][]*ComparedRun, len(w.Series))
	for i, s := range w.Series {
		series[i] = RunsOf(s.Rows)
	}
	return comparedFaults(w.Faults, w.Phases, series)
}

// comparedFaults returns the fault parts by which groups of runs are compared. If a phase has
// several kinds of faults but each group has at most one kind, the kinds are merged into a
// single [AnyFault] part.
func comparedFaults(kinds []Part, phases []string, sides [][]*ComparedRun) []Part {
	var parts []Part
	for _, phase := range phases {
		of := moreslices.Filter(kinds, func(p Part) bool { return p.Phase == phase })
		several := func(runs []*ComparedRun) bool { return len(faultsOf(runs, []string{phase})) > 1 }
		if len(of) > 1 && !slices.ContainsFunc(sides, several) {
			of = []Part{{Phase: phase, Op: AnyFault, Name: AnyFault}}
		}
		parts = append(parts, of...)
	}
	return withPhases(parts)
}

// FaultOf computes the impact of one kind of fault in the given runs.
func FaultOf(of Part, runs []*ComparedRun) FaultImpact {
	f := FaultImpact{Phase: of.Phase, Fault: of.Op}
	figures := []struct {
		of   func(record.Fault) (float64, bool)
		into *stats.Estimate
	}{
		{OutageOf, &f.Outage}, {before, &f.Before}, {ofThread, &f.OfThread}, {firstAckOf, &f.FirstAck}, {RecoveredOf, &f.Recovered},
		{lostOps, &f.LostOps}, {lostTime, &f.LostTime}, {actionDuration, &f.Done},
	}
	costs := make([][]float64, len(figures))
	var faulted []*ComparedRun
	for _, r := range runs {
		found := r.ofFault(of.Phase, of.Op)
		if len(found) == 0 {
			continue
		}
		faulted = append(faulted, r)
		f.Runs, f.All = f.Runs+1, append(f.All, found...)
		for i, figure := range figures {
			costs[i] = append(costs[i], median(found, figure.of))
		}
	}
	for i, figure := range figures {
		*figure.into = estimated(IndependentValues(costs[i], faulted))
	}
	f.addPeriods(of, faulted)
	f.addSettings(runs)
	f.LeaderChanges = maxLeaderChanges(faulted, of.Phase)
	f.Faults = len(f.All)
	for _, one := range f.All {
		if one.Recovery.FirstAck == nil {
			f.Silent++
		}
		if one.NoFailover() {
			f.NoFailover++
		}
		if one.Recovery.FirstAck == nil || one.Recovery.Recovered == nil && !one.EndsPhase {
			f.NotBack++
		}
	}
	return f
}

// lostOps returns the number of operations lost to a fault. It is unknown without a pre-fault
// throughput, or without a failover.
func lostOps(f record.Fault) (float64, bool) {
	return f.Recovery.LostOps, f.Recovery.RateBefore > 0 && !f.NoFailover()
}

// lostTime returns how long the lost operations would take at the pre-fault throughput.
func lostTime(f record.Fault) (ns float64, known bool) {
	lost, known := lostOps(f)
	if !known {
		return 0, false
	}
	return lost / f.Recovery.RateBefore * float64(time.Second), true
}

// actionDuration returns the duration of a fault that needs no undoing, such as a maintenance
// operation.
func actionDuration(f record.Fault) (ns float64, known bool) {
	return float64(f.Undone - f.Injected), f.Undone > 0 && f.Lifted == 0
}

// estimated summarizes durations. The estimate is empty if the median is [endless].
func estimated(times []float64) stats.Estimate {
	e := stats.Summarize(times)
	switch {
	case !ended(e.Value):
		return stats.Estimate{}
	case !ended(e.High):
		e.High = math.Inf(1)
	}
	return e
}

// median returns the median of a measurement of some faults. A fault without a value counts as [endless].
func median(faults []record.Fault, figure func(record.Fault) (float64, bool)) float64 {
	values := make([]float64, len(faults))
	for i, f := range faults {
		value, over := figure(f)
		if !over {
			value = endless
		}
		values[i] = value
	}
	slices.Sort(values)
	return (values[(len(values)-1)/2] + values[len(values)/2]) / 2
}

// FaultRowsOf returns the [FaultRows] of the runs that the rows belong to.
func FaultRowsOf(rows []*Row, of Part) []*Row { return FaultRows(RunsOf(rows), of) }

// FaultRows returns one synthetic row for each run that had the given kind of fault. Fault metrics are computed from such rows.
func FaultRows(runs []*ComparedRun, of Part) []*Row {
	var rows []*Row
	for _, r := range runs {
		if len(r.ofFault(of.Phase, of.Op)) > 0 {
			rows = append(rows, &Row{r, &record.Summary{RunID: r.ID, Phase: of.Phase, Op: of.Op}})
		}
	}
	return rows
}

// FaultsOfSides returns the fault parts by which the sides are compared, and their rows.
func FaultsOfSides(w *Workload, sides [][]*ComparedRun) (parts []Part, rows []*Row) {
	parts = comparedFaults(w.Faults, w.Phases, sides)
	for _, runs := range sides {
		for _, part := range parts {
			rows = append(rows, FaultRows(runs, part)...)
		}
	}
	return parts, rows
}

// faultMetric turns a per-fault measurement into a metric of fault rows. The metric has no
// value if the median is [endless], or if a fault was not measured.
func faultMetric(m metric.Metric) func(*Row) (float64, bool) {
	return func(r *Row) (float64, bool) {
		found := measuredBy(m, r.ofFault(r.Phase, r.Op))
		if len(found) == 0 {
			return 0, false
		}
		value := median(found, m.OfFault)
		return value, ended(value)
	}
}

// warnUnrecovered warns of faults whose recovery was not observed. Each warning names the worst case.
func warnUnrecovered(wl *Workload) (caveats []Caveat) {
	for _, lack := range []struct {
		of   func(FaultImpact) int
		kind *warning.Kind
	}{
		{func(f FaultImpact) int { return f.NoFailover }, warning.DidNotFailOver},
		{func(f FaultImpact) int { return f.Silent - f.NoFailover }, warning.OutageUnended},
		{func(f FaultImpact) int { return f.NotBack - f.Silent }, warning.NotRecovered},
	} {
		var worst FaultImpact
		var name string
		var cases []Affected
		for _, s := range wl.Series {
			for _, f := range s.Faults {
				if lack.of(f) == 0 {
					continue
				}
				hasLargerFraction := lack.of(f)*worst.Faults > lack.of(worst)*f.Faults
				if len(cases) == 0 || hasLargerFraction {
					worst, name = f, s.Label
				}
				cases = append(cases, Affected{Series: s.Name, Phase: f.Phase, Op: f.Fault})
			}
		}
		// A workload that asks about something else leaves no time to recover.
		if len(cases) == 0 || lack.kind == warning.NotRecovered && !wl.AboutOutages() && !wl.Answers.Has(workload.FigureRecovery) {
			continue
		}
		w := lack.kind.New(warning.Phase(worst.Phase), warning.String("fault", worst.Fault), warning.Int("times", lack.of(worst)),
			warning.Count("faults", worst.Faults, "time"), warning.Int("cases", len(cases)).If(len(cases) > 1))
		caveats = append(caveats, NewCaveat(warning.Named(name, w), cases...)...)
	}
	return caveats
}

// Fault returns the impact of a kind of fault on the series, or nil. AnyFault matches any kind.
func (s *Series) Fault(of Part) *FaultImpact {
	is := func(f FaultImpact) bool { return f.Phase == of.Phase && (f.Fault == of.Op || of.Op == AnyFault) }
	if i := slices.IndexFunc(s.Faults, is); i >= 0 {
		return &s.Faults[i]
	}
	return nil
}

// faultImpacts returns the impact of each of the workload's faults in the runs of some rows.
func (w *Workload) faultImpacts(rows []*Row) (impacts []FaultImpact) {
	for _, part := range w.Faults {
		if f := FaultOf(part, RunsOf(rows)); f.Runs > 0 {
			impacts = append(impacts, f)
		}
	}
	return impacts
}

// HasAddedFaults reports whether the user has added faults to the workload in some run.
func (w *Workload) HasAddedFaults() bool {
	return slices.ContainsFunc(w.Runs, func(r *ComparedRun) bool { return r.Params[workload.ParamFaults] != "" })
}

// AboutOutages reports whether the results open with the outage: the workload asks for the impact of
// its faults first, or lists no metrics, or the user has added faults.
func (w *Workload) AboutOutages() bool {
	asked := !w.Answers.Declared || w.Primary().Fault || w.Answers.Figures[0].OfFaults()
	return len(w.Faults) > 0 && (asked || w.HasAddedFaults() && !w.AboutAnomalies())
}

// AboutFreshness reports whether stale reads are among the workload's primary metrics.
func (w *Workload) AboutFreshness() bool { return w.Answers.Has(metric.StaleReads) }

// AboutAnomalies reports whether a workload injects faults only to provoke lost leases or stale reads.
func (w *Workload) AboutAnomalies() bool {
	asked := func(m metric.Metric) bool { return w.Answers.Has(workload.MetricName(m.Name)) }
	return slices.ContainsFunc(metric.Anomalies(), asked) && !slices.ContainsFunc(w.Answers.Figures, workload.MetricName.OfFaults)
}
