package comparison

import (
	"math"
	"slices"
	"strings"
	"time"

	"github.com/benchctl/benchctl/core/internal/metric"
	"github.com/benchctl/benchctl/core/record"
	"github.com/benchctl/benchctl/core/stats"
	"github.com/benchctl/benchctl/internal/warning"
)

// Fault is what faults of one kind cost in a phase of a series: medians of its runs, in
// each of which the median of such faults counts. One after which no write was acknowledged
// has an outage without an end, and one after which the rate was not back none of recovery:
// they count as longer than any other, and there is no estimate where that is the median.
type Fault struct {
	Phase     string         `json:"phase"`
	Fault     string         `json:"fault"` // what was done, and to whom, such as kill:leader
	Runs      int            `json:"runs"`
	Faults    int            `json:"faults"`   // in all of them
	Silent    int            `json:"silent"`   // of these, after which no write was acknowledged
	NotBack   int            `json:"not_back"` // and after which the rate was not back
	Outage    stats.Estimate `json:"outage_ns"`
	Before    stats.Estimate `json:"outage_before_ns"` // what was usual until then; none if the fault came too early to tell
	OfThread  stats.Estimate `json:"thread_outage_ns"` // of the thread that waited longest
	FirstAck  stats.Estimate `json:"first_ack_ns"`
	Recovered stats.Estimate `json:"recovered_ns"`
	LostOps   stats.Estimate `json:"lost_ops"`
	LostTime  stats.Estimate `json:"lost_time_ns"` // what these take at the rate before: unlike their number, it says nothing of how fast a store is
	Done      stats.Estimate `json:"done_ns"`      // from the beginning to the end of what operators do; none of other faults
	All       []record.Fault `json:"-"`

	FailureDetection string `json:"failure_detection,omitempty"` // the store's setting, if it is known
	// Whether Outage and OfThread measure the operation timeout: see OutageSettings.IsTimeout.
	OutageIsTimeout   bool `json:"outage_is_timeout,omitempty"`
	OfThreadIsTimeout bool `json:"thread_outage_is_timeout,omitempty"`
}

// FaultName is what was done, and to whom: kill:leader, as at the command line.
func FaultName(f record.Fault) string {
	if f.Target == "" {
		return f.Action
	}
	return f.Action + ":" + f.Target
}

// endless is what a time counts as that did not come to its end while anybody looked: more
// nanoseconds than any run lasts, with which a median can be computed.
const endless = 1e18

// ended reports whether a median is of times that have.
func ended(median float64) bool { return median < endless/4 }

// OutageOf is how long no write was acknowledged after a fault, and whether that came to its end.
func OutageOf(f record.Fault) (ns float64, over bool) { return metric.Outage(f) }

// before is the longest time without an acknowledged write ahead of a fault.
func before(f record.Fault) (ns float64, known bool) {
	return float64(f.Recovery.OutageBefore), f.Recovery.RateBefore > 0
}

// ofThread is OutageOf of the thread that waited longest.
func ofThread(f record.Fault) (ns float64, over bool) {
	return float64(f.Recovery.ThreadOutage), f.Recovery.FirstAck != nil
}

// firstAckOf is the time until a write that began after a fault was acknowledged.
func firstAckOf(f record.Fault) (ns float64, over bool) { return timeOf(f.Recovery.FirstAck) }

// RecoveredOf is how long it took until the rate was back after a fault, and whether it was.
func RecoveredOf(f record.Fault) (ns float64, over bool) { return metric.Recovery(f) }

func timeOf(d *time.Duration) (ns float64, over bool) {
	if d == nil {
		return 0, false
	}
	return float64(*d), true
}

// AnyFault stands in the place of a kind of fault where kinds are held against each other.
const AnyFault = "fault"

// ofFault finds the faults of one kind, or of any, in a phase of a run of which it is known
// what they cost.
func (r *Run) ofFault(phase, name string) []record.Fault {
	var found []record.Fault
	for _, f := range r.Faults {
		if f.Phase == phase && f.Recovery != nil && (name == AnyFault || FaultName(f) == name) {
			found = append(found, f)
		}
	}
	return found
}

// suffered names the kinds of faults that came in a run.
func (r *Run) suffered() string {
	var names []string
	for _, f := range r.Faults {
		names = append(names, FaultName(f))
	}
	slices.Sort(names)
	return strings.Join(slices.Compact(names), " ")
}

// faultsOf lists the kinds of faults in the phases of runs, in the order in which they come.
func faultsOf(runs []*Run, phases []string) []Part {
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

// Suffered returns the faults as the series are held against each other by them.
func (l *Workload) Suffered() []Part {
	series := make([][]*Run, len(l.Series))
	for i, s := range l.Series {
		series[i] = runsOf(s.Rows)
	}
	return against(l.Faults, l.Phases, series)
}

// against returns kinds of faults as some runs are held against others by them: where none
// of these have suffered several kinds in a phase, what each has suffered is one part.
func against(kinds []Part, phases []string, sides [][]*Run) []Part {
	var parts []Part
	for _, phase := range phases {
		of := slices.DeleteFunc(slices.Clone(kinds), func(p Part) bool { return p.Phase != phase })
		several := func(runs []*Run) bool { return len(faultsOf(runs, []string{phase})) > 1 }
		if len(of) > 1 && !slices.ContainsFunc(sides, several) {
			of = []Part{{Phase: phase, Op: AnyFault, Name: AnyFault}}
		}
		parts = append(parts, of...)
	}
	return withPhases(parts)
}

// faultOf computes what the faults of one kind cost in some runs.
func faultOf(of Part, runs []*Run) Fault {
	f := Fault{Phase: of.Phase, Fault: of.Op}
	figures := []struct {
		of   func(record.Fault) (float64, bool)
		into *stats.Estimate
	}{
		{OutageOf, &f.Outage}, {before, &f.Before}, {ofThread, &f.OfThread}, {firstAckOf, &f.FirstAck}, {RecoveredOf, &f.Recovered},
		{lostOps, &f.LostOps}, {lostTime, &f.LostTime}, {doneAfter, &f.Done},
	}
	costs := make([][]float64, len(figures))
	for _, r := range runs {
		found := r.ofFault(of.Phase, of.Op)
		if len(found) == 0 {
			continue
		}
		f.Runs, f.All = f.Runs+1, append(f.All, found...)
		for i, figure := range figures {
			costs[i] = append(costs[i], median(found, figure.of))
		}
	}
	for i, figure := range figures {
		*figure.into = estimated(costs[i])
	}
	f.addSettings(runs)
	f.Faults = len(f.All)
	for _, one := range f.All {
		if one.Recovery.FirstAck == nil {
			f.Silent++
		}
		if one.Recovery.Recovered == nil {
			f.NotBack++
		}
	}
	return f
}

// lostOps are the operations that a fault cost, which nobody knows without a rate before.
func lostOps(f record.Fault) (float64, bool) { return f.Recovery.LostOps, f.Recovery.RateBefore > 0 }

// lostTime is what the operations that a fault cost take at the rate before.
func lostTime(f record.Fault) (ns float64, known bool) {
	if f.Recovery.RateBefore == 0 {
		return 0, false
	}
	return f.Recovery.LostOps / f.Recovery.RateBefore * float64(time.Second), true
}

// doneAfter is how long a fault lasted that ends by itself, as what operators do.
func doneAfter(f record.Fault) (ns float64, known bool) {
	return float64(f.Undone - f.Injected), f.Undone > 0 && f.Lifted == 0
}

// estimated is the estimate of times, or none if their median did not come to its end.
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

// OfFault has a row for each run of some rows that has suffered a kind of fault: metrics of
// faults are of such.
func OfFault(rows []*Row, of Part) []*Row { return faultRows(runsOf(rows), of) }

func faultRows(runs []*Run, of Part) []*Row {
	var rows []*Row
	for _, r := range runs {
		if len(r.ofFault(of.Phase, of.Op)) > 0 {
			rows = append(rows, &Row{r, &record.Summary{RunID: r.ID, Phase: of.Phase, Op: of.Op}})
		}
	}
	return rows
}

// ofFaults are the faults by which sides are held against each other, and their rows.
func ofFaults(l *Workload, sides []*Side) (parts []Part, rows []sided) {
	runs := make([][]*Run, len(sides))
	for i, s := range sides {
		runs[i] = s.runs
	}
	parts = against(l.Faults, l.Phases, runs)
	for i, s := range sides {
		for _, part := range parts {
			for _, r := range faultRows(s.runs, part) {
				rows = append(rows, sided{r, i})
			}
		}
	}
	return parts, rows
}

// costOfFault is a metric of a row that is of faults. One without an end has none.
func costOfFault(figure func(record.Fault) (float64, bool)) func(*Row) (float64, bool) {
	return func(r *Row) (float64, bool) {
		found := r.ofFault(r.Phase, r.Op)
		if len(found) == 0 {
			return 0, false
		}
		value := median(found, figure)
		return value, ended(value)
	}
}

// notBack warns of faults whose recovery was not observed. Each warning names the worst case.
func notBack(l *Workload) (caveats []Caveat) {
	for _, lack := range []struct {
		of   func(Fault) int
		kind *warning.Kind
	}{
		{func(f Fault) int { return f.Silent }, warning.OutageUnended},
		{func(f Fault) int { return f.NotBack - f.Silent }, warning.NotRecovered},
	} {
		var worst Fault
		var name string
		var cases []Affected
		for _, s := range l.Series {
			for _, f := range s.Faults {
				if lack.of(f) == 0 {
					continue
				}
				if len(cases) == 0 || lack.of(f)*worst.Faults > lack.of(worst)*f.Faults {
					worst, name = f, s.Name
				}
				cases = append(cases, Affected{Series: s.Name, Phase: f.Phase, Op: f.Fault})
			}
		}
		if len(cases) == 0 {
			continue
		}
		w := lack.kind.New(warning.Phase(worst.Phase), warning.String("fault", worst.Fault), warning.Int("times", lack.of(worst)),
			warning.Count("faults", worst.Faults, "time"), warning.Int("cases", len(cases)).If(len(cases) > 1))
		caveats = append(caveats, caveat(warning.Named(name, w), cases...)...)
	}
	return caveats
}

// Fault finds what faults of a kind, or the only one, cost the series, or nil.
func (s *Series) Fault(of Part) *Fault {
	is := func(f Fault) bool { return f.Phase == of.Phase && (f.Fault == of.Op || of.Op == AnyFault) }
	if i := slices.IndexFunc(s.Faults, is); i >= 0 {
		return &s.Faults[i]
	}
	return nil
}

// addFaults computes what faults cost the series of a workload.
func (l *Workload) addFaults() {
	for _, s := range l.Series {
		for _, part := range l.Faults {
			if f := faultOf(part, runsOf(s.Rows)); f.Runs > 0 {
				s.Faults = append(s.Faults, f)
			}
		}
	}
}
