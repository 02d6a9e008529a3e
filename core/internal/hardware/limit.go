package hardware

import "math"

// Limit is the resource that limited a result.
type Limit string

// The limits.
const (
	CPU       Limit = "cores"
	Disk      Limit = "disk"
	Network   Limit = "network"
	Generator Limit = "load generator"
	Unknown   Limit = "unknown"
)

// Limits lists all limits.
var Limits = []Limit{CPU, Disk, Network, Generator, Unknown}

// GeneratorBusy is the fraction of its cores above which a load generator may limit throughput.
const GeneratorBusy = 0.9

const (
	// Processes that wait for each other leave gaps on saturated cores, and the kernel's work is not
	// counted. The cores are the limit from coresSaturated, or from coresBusy if no wait exceeds that.
	coresSaturated = 0.85
	coresBusy      = 0.75
	coresHalfBusy  = 0.5
	// A wait is the limit if it takes muchOfTime and exceeds the utilization of the cores, because
	// waiting for a core also prolongs a sync. If that is unknown, it must take mostOfTime.
	mostOfTime = 0.6
	muchOfTime = 0.25
)

// Saturated reports whether cores that were busy for a fraction of the time limited throughput.
func Saturated(busy float64) bool { return busy >= coresSaturated }

// Contended reports whether processes often had to wait for such cores. That raises tail latency
// before it limits throughput.
func Contended(busy float64) bool { return busy >= coresBusy }

// UnderPressure is like [Contended], for cores on which some task was waiting for a fraction of the
// time. Many processes that wake each other queue for the cores in bursts, and the CPU time of the
// kernel and of the emulated network is not counted as theirs.
func UnderPressure(busy, waiting float64) bool { return busy >= coresHalfBusy && waiting >= mostOfTime }

// Evidence describes one measured phase. A value is NaN if it is unknown.
type Evidence struct {
	CPU       float64 // the fraction of the nodes' cores that was busy
	Generator float64 // the fraction of the load generator's cores that was busy
	Disk      float64 // the fraction of the time in which a node was syncing

	Sync, RoundTrip float64 // mean durations, in nanoseconds
	Latency         float64 // of an operation, in nanoseconds
}

// Limit names the resource that limited the phase. Unknown values are evidence of nothing.
func (e Evidence) Limit() Limit {
	dominates := func(share float64) bool {
		return share >= muchOfTime && share > e.CPU || share >= mostOfTime && math.IsNaN(e.CPU)
	}
	inFlight := e.RoundTrip / e.Latency
	disk, network := dominates(e.Disk), dominates(inFlight) && inFlight <= 1 // faster operations wait for no round trip
	switch {
	case e.Generator > GeneratorBusy:
		return Generator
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
		if counts[l]++; 2*counts[l] > len(limits) {
			return l
		}
	}
	return Unknown
}
