package comparison

import (
	"cmp"
	"math"
	"time"

	"github.com/benchctl/benchctl/core/record"
	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/analysis/gate"
	"github.com/benchctl/benchctl/internal/values/metric"
	"github.com/benchctl/benchctl/internal/values/target"
)

// This file finds the missed targets that the distance between the load and the nodes explains.

// nearby is the longest round trip within a data centre. Real clients need that time too, so it excuses nothing.
const nearby = time.Millisecond

// distanceLimit returns an obstacle if a value that misses its target might have met it with the load
// next to the nodes.
func (r *targetRun) distanceLimit(t target.Target, v targetValue) gate.Obstacle {
	distance := r.loadDistance(r.account.PhaseValues)
	if distance > nearby && r.distanceExplains(float64(distance), t, v) {
		return gate.DistantLoad(float64(distance))
	}
	return gate.Obstacle{}
}

// unknownDistanceLimit returns an obstacle for a latency if the round trip to remote nodes was not measured.
func (r *targetRun) unknownDistanceLimit(t target.Target) gate.Obstacle {
	if r.bed == nil || len(r.bed.Nodes) == 0 || t.Metric.Group != metric.Latency && t.Metric.Group != metric.ServiceTime {
		return gate.Obstacle{}
	}
	if _, known := r.bed.LoadDistance(); known {
		return gate.Obstacle{}
	}
	return gate.UnknownDistance()
}

func (r *targetRun) distanceExplains(roundTrip float64, t target.Target, v targetValue) bool {
	const mostOfTime = 0.5
	switch t.Metric.Group {
	case metric.Latency, metric.ServiceTime:
		// Operations that travel also occupy their threads for longer, which makes others wait.
		t.Limit += r.longestTravel(roundTrip, v)
		return t.Meets(v.value) || cmp.Or(r.threadLimit(t, v), r.oldPluginLimit(t, v)).Reason != ""
	case metric.Search, metric.Arrivals:
		// A store that cannot keep up makes requests wait. If they mostly travel instead, it is the
		// distance that keeps the threads from starting the next ones.
		return r.travelFraction(roundTrip, v) >= mostOfTime
	case metric.Throughput, metric.PerThread:
		fraction := r.travelFraction(roundTrip, v)
		if len(v.clients) > 0 && v.clients[0].Offered > 0 {
			return fraction >= mostOfTime && r.threadLimit(t, v).Reason != ""
		}
		return t.Meets(v.value / (1 - fraction))
	}
	return false
}

// travel returns the most time that an operation can have spent in round trips to the cluster. Drivers
// do not declare their number, so it is as many as fit into the median service time, up to a bound.
func travel(roundTrip float64, s record.Summary) float64 {
	const (
		mostOfPlain  = 2 // such as a sync before a read
		mostOfOthers = 5
		jitter       = 1.1 // the round trip was measured at another time
	)
	most := float64(mostOfOthers)
	switch s.Op {
	case sample.OpCreate.String(), sample.OpSet.String(), sample.OpPut.String(), sample.OpGet.String(), sample.OpDelete.String():
		most = mostOfPlain
	}
	fitting := math.Floor(jitter * float64(s.ServiceP50NS) / roundTrip)
	return roundTrip * min(max(fitting, 1), most)
}

// longestTravel returns the longest travel time of the operations that a latency describes.
func (r *targetRun) longestTravel(roundTrip float64, v targetValue) (longest float64) {
	if v.input.Summary != nil {
		longest = travel(roundTrip, *v.input.Summary)
	}
	for _, op := range sample.Ops() {
		if v.tail == nil || !v.tail.Has(op) {
			continue
		}
		for _, c := range v.clients {
			for _, s := range r.rows(c, op.String()) {
				longest = max(longest, travel(roundTrip, s))
			}
		}
	}
	return longest
}

// travelFraction returns the fraction of their service time that the clients of a value spent in round trips.
func (r *targetRun) travelFraction(roundTrip float64, v targetValue) float64 {
	var travelled, busy float64
	for _, c := range v.clients {
		for _, s := range r.rows(c, "") {
			if !watched(s.Op) {
				travelled += float64(s.Ops) * min(travel(roundTrip, s), float64(s.ServiceMeanNS))
				busy += float64(s.Ops) * float64(s.ServiceMeanNS)
			}
		}
	}
	return travelled / max(busy, 1)
}
