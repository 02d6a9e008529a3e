package metric

import (
	"cmp"
	"slices"
	"time"

	"github.com/benchctl/benchctl/internal/model/record"
)

// FaultCourse is the rate of acknowledged writes in one phase of a run. Its times count from the phase's first fault.
type FaultCourse struct {
	Phase        string
	Begin, Width time.Duration // of the first column; one column begins with the fault
	Rates        []float64     // per second, by column
	Faults       []time.Duration
	Ends         []time.Duration // of the faults that were lifted
	Outages      []Stretch       // of the faults that [StoppedWrites]
	Waited       bool            // the load was still waiting for replies long after a probe had written
}

// Stretch is a range of time.
type Stretch struct{ From, To time.Duration }

// NewFaultCourse counts a phase's writes by column. `faults` has those of its faults that have a Recovery, and `acks`
// the sorted times of its acknowledged writes. Neither may be empty.
func NewFaultCourse(phase record.Phase, faults []record.Fault, acks []time.Duration) FaultCourse {
	const columns, writesInColumn = 120, 10
	faults = inOrder(faults)
	zero := faults[0].Injected
	after := phase.Ended - zero
	usualGap := (phase.Ended - phase.Started) / time.Duration(len(acks))
	c := FaultCourse{Phase: phase.Name, Width: max(after/columns, min(writesInColumn*usualGap, time.Second), time.Millisecond)}
	leadIn := min(max(after/10, time.Second), zero-phase.Started) // the time that is shown before the fault
	c.Begin = -leadIn.Truncate(c.Width)
	for at := zero + c.Begin; at+c.Width <= phase.Ended; at += c.Width {
		c.Rates = append(c.Rates, float64(countBefore(acks, at+c.Width)-countBefore(acks, at))/c.Width.Seconds())
	}
	for _, f := range faults {
		c.Faults = append(c.Faults, f.Injected-zero)
		if f.Lifted > 0 {
			c.Ends = append(c.Ends, f.Lifted-zero)
		}
	}
	for _, outage := range LocateOutages(phase, faults, acks) {
		c.Outages = append(c.Outages, Stretch{outage.From - zero, outage.To - zero})
		c.Waited = c.Waited || outage.resumed-outage.To > 2*c.Width
	}
	return c
}

// LocatedOutage is the time of an outage, from the start of its run.
type LocatedOutage struct {
	Stretch
	resumed time.Duration // the load's next write, which a probe's may precede
}

// LocateOutages returns the outage of each fault of a phase that [StoppedWrites], in order. It takes the sorted times
// of the phase's acknowledged writes, because the archive has only the length of an outage.
func LocateOutages(phase record.Phase, faults []record.Fault, acks []time.Duration) (outages []LocatedOutage) {
	faults = inOrder(faults)
	for i, f := range faults {
		if !StoppedWrites(f) {
			continue
		}
		until := phase.Ended
		if i+1 < len(faults) {
			until = faults[i+1].Injected
		}
		until = max(until, f.Injected)
		gap := longestGap(f.Injected, acks[countBefore(acks, f.Injected):countBefore(acks, until)], until)
		outage := Stretch{max(gap.To-f.Recovery.Outage, gap.From), gap.To} // the gap can be longer than the outage, if no write was due at first
		if f.Probed() && gap.From < f.Injected+f.Recovery.Outage {
			outage = Stretch{gap.From, gap.From + f.Recovery.Outage}
		}
		outages = append(outages, LocatedOutage{outage, gap.To})
	}
	return outages
}

func inOrder(faults []record.Fault) []record.Fault {
	return slices.SortedFunc(slices.Values(faults), func(a, b record.Fault) int { return cmp.Compare(a.Injected, b.Injected) })
}

func countBefore(sorted []time.Duration, at time.Duration) int {
	n, _ := slices.BinarySearch(sorted, at)
	return n
}

func longestGap(from time.Duration, acks []time.Duration, until time.Duration) (longest Stretch) {
	for _, at := range append(slices.Clip(acks), until) {
		if at-from >= longest.To-longest.From {
			longest = Stretch{from, at}
		}
		from = at
	}
	return longest
}
