package judge

import (
	"strings"
	"time"

	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/model/record"
)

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

// HeldTooBriefly describes a failover that did not come, but could still have come in time for its target.
func HeldTooBriefly(missing string) Obstacle {
	return Obstacle{
		Reason: missing + ", but the fault was held for less time than the target allows",
		Remedy: "hold the fault for longer than the target's limit, with a duration such as failover:2m",
	}
}

// OutageIsTimeout describes an outage in which the store may have been back while all writers still waited.
func OutageIsTimeout(timeout float64) Obstacle {
	return Obstacle{
		Reason: "the writers were waiting for their timeout of " + metric.Nanoseconds.Format(timeout) + ", so the store may have been back sooner",
		Remedy: "shorten the operation timeout",
	}
}

// DetectionTime returns the longest time in a store's declared setting, such as "election timeout 5s", or 0.
func DetectionTime(detection string) (longest time.Duration) {
	for word := range strings.FieldsSeq(detection) {
		if timeout, err := time.ParseDuration(word); err == nil {
			longest = max(longest, timeout)
		}
	}
	return longest
}

// DownTime returns for how long a leader should stay down, after some faults were too short for a failover.
// A randomized timeout lasts up to twice the detection time, and a split vote doubles that.
func DownTime(detection string, faults []record.Fault) time.Duration {
	const step = 5 * time.Second
	down := max(3*step, 4*DetectionTime(detection))
	for _, f := range faults {
		down = max(down, 2*(f.Lifted-f.Injected))
	}
	return down.Round(step)
}
