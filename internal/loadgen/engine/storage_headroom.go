package engine

import "time"

const (
	spaceLag        = time.Second            // how long a store may take to report the space of a write
	spaceHorizon    = time.Second            // how far ahead unexplained growth is projected
	spaceRateWindow = 250 * time.Millisecond // the shortest time over which that growth is averaged
)

// headroom reconciles a cluster's reported usage with the writes of the run. All amounts are
// in bytes for the whole run.
//
// A write is unreported until the usage has grown by its cost, or for at most [spaceLag].
// Growth beyond the run's writes is unexplained: it comes from other clients, from a cost that
// is too low, or from a store that rarely updates its usage.
type headroom struct {
	readings   []spaceReading // back to the first that is older than spaceLag
	unreported float64        // negative if the usage already includes writes that had not ended
}

type spaceReading struct {
	at          time.Time // when the poll began
	used        float64
	held        float64 // by the writes that had ended when the poll began
	open        float64 // charged in addition when the poll ended
	unexplained float64 // growth since the first reading
}

// add records a reading. It returns the space to keep free for unexplained growth: enough for
// its current rate to go on for [spaceHorizon], and for two more steps like the last.
func (h *headroom) add(r spaceReading) (reserve float64) {
	if len(h.readings) == 0 {
		h.readings, h.unreported = append(h.readings, r), r.held
		return 0
	}
	for len(h.readings) > 1 && r.at.Sub(h.readings[1].at) >= spaceLag {
		h.readings = h.readings[1:]
	}
	oldest, last := h.readings[0], h.readings[len(h.readings)-1]
	written := max(r.held-last.held, -max(h.unreported, 0)) // deletions can cancel only unreported writes
	reported := max(r.used-last.used, 0)
	balance := h.unreported + written - reported
	step := max(-balance-r.open, 0) // the growth that not even the writes in flight explain
	r.unexplained = last.unexplained + step
	h.unreported = balance + step
	if r.at.Sub(oldest.at) >= spaceLag {
		h.unreported = min(h.unreported, max(r.held-oldest.held, 0))
	}
	since := oldest
	for _, earlier := range h.readings {
		if r.at.Sub(earlier.at) >= spaceRateWindow {
			since = earlier
		}
	}
	h.readings = append(h.readings, r)
	// Unexplained growth counts twice, because it also hides the run's unreported writes. Usage
	// that rises and falls, as behind a load balancer, is not growth.
	growth := min(2*(r.unexplained-since.unexplained), r.used-since.used)
	rate := growth / max(r.at.Sub(since.at), spaceRateWindow).Seconds()
	return max(rate*spaceHorizon.Seconds(), 2*step)
}

// ceiling returns how much the run may have been charged in total before the usage could
// reach `stop`.
func (h *headroom) ceiling(stop float64) float64 {
	last := h.readings[len(h.readings)-1]
	return last.held + stop - last.used - max(h.unreported, 0)
}
