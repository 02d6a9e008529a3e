package gate

import "github.com/benchctl/benchctl/internal/values/metric"

// The obstacles in this file take times in nanoseconds.

// OutageCutShort describes an outage that was observed for less time than its target allows.
func OutageCutShort(observed float64) Obstacle {
	return Obstacle{
		Reason: "the outage had not ended after " + metric.Nanoseconds.Format(observed) + ", which is only a lower bound",
		Remedy: "make the fault and its phase last longer than the target's limit",
	}
}

// NoFailover describes a recovery that may have needed the old leader.
func NoFailover(down float64) Obstacle {
	return Obstacle{
		Reason: "no failover was seen: writes resumed only once benchctl had brought the leader back, after " + metric.Nanoseconds.Format(down),
		Remedy: "keep the leader down for longer than the target's limit",
	}
}

// OutageIsTimeout describes an outage in which the store may have been back while all writers still waited.
func OutageIsTimeout(timeout float64) Obstacle {
	return Obstacle{
		Reason: "the writers were waiting for their timeout of " + metric.Nanoseconds.Format(timeout) + ", so the store may have been back sooner",
		Remedy: "shorten the operation timeout",
	}
}
