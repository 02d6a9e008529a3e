package explain

import "math"

// load describes how the clients' results differ between the sides of a case.
type load struct {
	throughput float64 // logarithm of the ratio
	slower     float64 // the change of the mean latency in seconds
	rate       float64 // the lower of the throughputs
	ops        float64 // the lower of the numbers of operations
	// mean and p99 are the latency changes to explain, in seconds. They are at least a tenth
	// of the baseline's latency.
	mean, p99 float64
}

func loadOf(c Case) load {
	rate := medians(c, func(r Phase) float64 { return r.Ops / r.Seconds })
	means, tails := medians(c, func(r Phase) float64 { return r.Mean }), medians(c, func(r Phase) float64 { return r.P99 })
	ops := medians(c, func(r Phase) float64 { return r.Ops })
	change := func(v [2]float64) float64 { return max(math.Abs(v[1]-v[0]), v[0]/10, 1e-6) }
	return load{
		throughput: math.Log(rate[1] / rate[0]),
		slower:     means[1] - means[0],
		rate:       min(rate[0], rate[1]),
		ops:        min(ops[0], ops[1]),
		mean:       change(means),
		p99:        change(tails),
	}
}

// weight returns a score from 0 to 1 for how much the absolute size of a change matters to
// clients.
func (s signal) weight(before, after float64, l load) float64 {
	change := math.Abs(after - before)
	half := func(at float64) float64 { return change / (change + at) } // 0.5 if the change is `at`
	switch {
	case s.kind == function: // if all functions slow down alike, none explains anything
		return min(1, 2*math.Abs(s.share[1]-s.share[0]))
	case s.kind == gap: // without gaps, even a short job starves requests and sets the tail latency
		return min(1, 10*max(s.share[0], s.share[1])) * change / max(before, after)
	case s.kind == tail: // weighted less than a histogram's mean, because the mean is exact and the p99 is an estimate
		return min(1, change/l.p99) / 4
	case s.kind == mean && s.unit == seconds:
		// The chance that a request coincides with the measured activity is about the
		// fraction of time that the activity is in progress. The request then waits for
		// the activity, or for the queue that builds up behind the activity.
		return max(s.share[0], s.share[1]) * min(1, max(change/l.mean, change/max(before, after)))
	case s.kind == perOp && s.unit == seconds:
		return min(1, max(change/l.mean, change*l.rate))
	case s.kind == perOp && s.unit == bytes:
		return half(1<<10) / 2
	case s.kind == event && min(before, after) == 0: // only one side has elections, for example
		return 0.3
	case s.kind == event:
		return min(1, math.Sqrt(change/l.ops))
	case s.kind == perOp && min(before, after) == 0:
		return min(1, max(0.3, math.Sqrt(change)))
	case s.kind == perOp:
		return min(1, math.Sqrt(change))
	case s.unit == seconds:
		return min(1, change/l.mean) / 2
	case s.unit == bytes:
		return half(32<<20) / 2
	}
	return half(10) / 2
}

// discount returns a factor below 1 for changes that are more often symptoms than causes.
// It also reports whether the change in throughput alone could have caused the change.
func (s signal) discount(effect float64, l load) (factor float64, consequence bool) {
	factor = 1
	switch s.topic {
	case "requests", "runtime", "memory": // these move with almost any cause
		factor = 0.5
	}
	within := math.Abs(l.throughput) > math.Log(minRatio)/2 && math.Abs(effect) < math.Abs(l.throughput)+math.Log(minRatio)
	switch {
	case s.kind == perOp:
		if effect*l.slower < 0 && math.Abs(l.slower) >= l.mean { // less work cannot explain a slower store
			factor /= 4
		}
		// If throughput falls, periodic events are divided among fewer operations, so
		// their count per operation rises. CPU time is excluded, because it limits
		// throughput and is therefore a cause.
		return factor, s.unit != seconds && within && effect*l.throughput < 0
	case s.kind == level && s.unit != seconds:
		return factor, within && effect*l.throughput > 0 // more operations leave more data
	case s.kind == mean && s.unit != seconds:
		return factor, within // batch sizes
	}
	return factor, false
}
