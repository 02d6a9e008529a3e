package targetcheck

import (
	"cmp"
	"math"
	"time"

	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/judging/judge"
	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/workload/target"
)

// This file finds the missed targets that the distance between the load and the nodes explains.

// nearby is the longest round trip within a data centre. Real clients need that time too, so it excuses nothing.
const nearby = time.Millisecond

// DistanceLimit returns an obstacle if a value that misses its target might have met it with the load
// next to the nodes.
func (r *CheckedRun) DistanceLimit(t target.Target, v Value) judge.Obstacle {
	distance := r.LoadDistance(r.Account.PhaseValues)
	if distance > nearby && r.distanceExplains(float64(distance), t, v) {
		return judge.DistantLoad(float64(distance))
	}
	return judge.Obstacle{}
}

// unknownDistanceLimit returns an obstacle for a latency if the round trip to remote nodes was not measured.
func (r *CheckedRun) unknownDistanceLimit(t target.Target) judge.Obstacle {
	if r.Bed == nil || len(r.Bed.Nodes) == 0 || t.Metric.Group != metric.Latency && t.Metric.Group != metric.ServiceTime {
		return judge.Obstacle{}
	}
	if _, known := r.Bed.LoadDistance(); known {
		return judge.Obstacle{}
	}
	return judge.UnknownDistance()
}

func (r *CheckedRun) distanceExplains(roundTrip float64, t target.Target, v Value) bool {
	const dominantShare = 0.5
	switch t.Metric.Group {
	case metric.Latency, metric.ServiceTime:
		// Operations that travel also occupy their threads for longer, which makes others wait.
		t.Limit += r.longestTravel(roundTrip, v)
		return t.Meets(v.Value) || cmp.Or(r.threadLimit(t, v), r.oldPluginLimit(t, v)).Reason != ""
	case metric.Search, metric.Arrivals:
		// A store that cannot keep up makes requests wait. If they mostly travel instead, it is the
		// distance that keeps the threads from starting the next ones.
		return r.travelFraction(roundTrip, v) >= dominantShare
	case metric.Throughput, metric.PerThread:
		fraction := r.travelFraction(roundTrip, v)
		if len(v.Clients) > 0 && v.Clients[0].Offered > 0 {
			return fraction >= dominantShare && r.threadLimit(t, v).Reason != ""
		}
		return t.Meets(v.Value / (1 - fraction))
	}
	return false
}

// travel returns the most time that an operation can have spent in round trips to the cluster. Drivers
// do not declare their number, so it is as many as fit into the median service time, up to a bound.
func travel(roundTrip float64, s record.Summary) float64 {
	const (
		maxOfPlain  = 2 // such as a sync before a read
		maxOfOthers = 5
		jitter      = 1.1 // the round trip was measured at another time
	)
	maxTrips := float64(maxOfOthers)
	switch s.Op {
	case sample.OpCreate.String(), sample.OpSet.String(), sample.OpPut.String(), sample.OpGet.String(), sample.OpDelete.String():
		maxTrips = maxOfPlain
	}
	fitting := math.Floor(jitter * float64(s.ServiceP50NS) / roundTrip)
	return roundTrip * min(max(fitting, 1), maxTrips)
}

// longestTravel returns the longest travel time of the operations that a latency describes.
func (r *CheckedRun) longestTravel(roundTrip float64, v Value) (longest float64) {
	if v.input.Summary != nil {
		longest = travel(roundTrip, *v.input.Summary)
	}
	for _, op := range sample.Ops() {
		if v.Tail == nil || !v.Tail.Has(op) {
			continue
		}
		for _, c := range v.Clients {
			for _, s := range r.rows(c, op.String()) {
				longest = max(longest, travel(roundTrip, s))
			}
		}
	}
	return longest
}

// travelFraction returns the fraction of their service time that the clients of a value spent in round trips.
func (r *CheckedRun) travelFraction(roundTrip float64, v Value) float64 {
	var travelled, busy float64
	for _, c := range v.Clients {
		for _, s := range r.rows(c, "") {
			if !comparison.IsWatchDelivery(s.Op) {
				travelled += float64(s.Ops) * min(travel(roundTrip, s), float64(s.ServiceMeanNS))
				busy += float64(s.Ops) * float64(s.ServiceMeanNS)
			}
		}
	}
	return travelled / max(busy, 1)
}
