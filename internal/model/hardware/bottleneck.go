package hardware

import "math"

// Limit is the resource that limited a result.
type Limit string

// The limits.
const (
	CPU       Limit = "cores"
	Quota     Limit = "CPU quota"
	Disk      Limit = "disk"
	Network   Limit = "network"
	Generator Limit = "load generator"
	Unknown   Limit = "unknown"
)

// Limits lists all limits.
var Limits = []Limit{CPU, Quota, Disk, Network, Generator, Unknown}

// GeneratorBusy is the fraction of its cores above which a load generator may limit throughput.
const GeneratorBusy = 0.9

const (
	// Processes that wait for each other leave gaps on saturated cores, and the kernel's work is not
	// counted. So the cores are the limit once they are busy for coresSaturated of the time, or for
	// coresBusy if no wait for the disk or the network dominates.
	coresSaturated = 0.85
	coresBusy      = 0.75
	coresHalfBusy  = 0.5
	// The fractions of the time from which a wait can be the limit: see [Evidence.dominates].
	nearlyAllTime = 0.85
	maxOfTime     = 0.6
	muchOfTime    = 0.25
	// The fractions of a quota's periods in which throttling limits throughput, and in which it shapes the p99.
	mostlyThrottled    = 0.5
	sometimesThrottled = 0.02
)

// DelaysRequests reports whether a node that was throttled in a fraction of the periods has a higher tail latency.
func DelaysRequests(throttled float64) bool { return throttled >= sometimesThrottled }

// Saturated reports whether cores that were busy for a fraction of the time limited throughput.
func Saturated(busy float64) bool { return busy >= coresSaturated }

// Contended reports whether processes often had to wait for such cores. That raises tail latency
// before it limits throughput.
func Contended(busy float64) bool { return busy >= coresBusy }

// UnderPressure is like [Contended], for cores on which some task was waiting for a fraction of the
// time. Many processes that wake each other queue for the cores in bursts, and the CPU time of the
// kernel and of the emulated network is not counted as theirs.
func UnderPressure(busy, waiting float64) bool { return busy >= coresHalfBusy && waiting >= maxOfTime }

// Evidence describes one measured phase. A value is NaN if it is unknown.
type Evidence struct {
	CPU       float64 // the fraction of the nodes' cores that was busy
	Generator float64 // the fraction of the load generator's cores that was busy
	Disk      float64 // the fraction of the time in which a node was syncing

	Sync, RoundTrip float64 // mean durations, in nanoseconds
	Latency         float64 // of an operation, in nanoseconds

	Cores float64 // the number of cores that CPU refers to

	Throttled float64 // the fraction of the periods in which a node used up its CPU quota
}

// dominates reports whether a wait that takes a share of the time outweighs the computation. The wait
// must exceed half of the CPU time, because a client and a server compute concurrently. Utilization
// is no measure of that, because idle cores lower it.
func (e Evidence) dominates(share float64) bool {
	busyCores := e.CPU * e.Cores
	switch {
	case Contended(e.CPU) && share <= e.CPU: // waiting for a core also prolongs a sync
		return false
	case math.IsNaN(busyCores):
		return share >= maxOfTime
	}
	return share >= nearlyAllTime || share >= muchOfTime && share > busyCores/2
}

// Limit names the resource that limited the phase. Unknown values are evidence of nothing.
func (e Evidence) Limit() Limit {
	inFlight := e.RoundTrip / e.Latency
	disk := e.dominates(e.Disk)
	network := e.dominates(inFlight) && inFlight <= 1 // faster operations wait for no round trip
	switch {
	case e.Generator > GeneratorBusy:
		return Generator
	case e.Throttled >= mostlyThrottled:
		return Quota
	case Saturated(e.CPU), Contended(e.CPU) && !disk && !network:
		return CPU
	case disk && network: // a log can be busy all the time while writes mostly wait for the network
		if e.RoundTrip > e.Sync || math.IsNaN(e.Sync) && inFlight > e.Disk {
			return Network
		}
		return Disk
	case disk:
		return Disk
	case network:
		return Network
	}
	return Unknown
}

// Prevailing returns the limit of more than half of some phases, or Unknown.
func Prevailing(limits []Limit) Limit {
	counts := map[Limit]int{}
	for _, l := range limits {
		counts[l]++
		if 2*counts[l] > len(limits) {
			return l
		}
	}
	return Unknown
}
