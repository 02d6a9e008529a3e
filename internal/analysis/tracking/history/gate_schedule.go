package history

import (
	"slices"
	"strings"
	"time"

	"github.com/benchctl/benchctl/internal/model/stats"
)

// Role says how a series relates to the regular job.
type Role int

// The roles.
const (
	Current      Role = iota // the newest job measured it
	Absent                   // it is regular, but the newest job did not measure it
	OtherMachine             // the newest job measured the same configuration on another machine
	Occasional               // it has too few results, unlike other series
)

// configuration identifies a series apart from its machine.
func (s *Series) configuration() string {
	last := s.Points[len(s.Points)-1].Runs[0]
	values := []string{s.Workload}
	for _, key := range s.Keys {
		values = append(values, last.Value(key))
	}
	for _, key := range s.Concurrent {
		if KindOf(key) != EventMachine && key != KernelKey {
			values = append(values, key, last.Value(key))
		}
	}
	return strings.Join(values, "\x00")
}

// schedule is the times at which a configuration was measured, in ascending order.
type schedule []time.Time

func (s schedule) last() time.Time { return s[len(s)-1] }

func (s schedule) regular() bool { return len(s) >= stats.FewestForChanges }

// interval returns the usual time between the newest results. It needs two results.
func (s schedule) interval() time.Duration {
	var pauses []float64
	for i := max(1, len(s)-stats.FewestForChanges); i < len(s); i++ {
		pauses = append(pauses, float64(s[i].Sub(s[i-1])))
	}
	return time.Duration(median(pauses))
}

// overtakenBy reports whether another configuration was measured when this one was due. A new
// configuration counts once it has gone on for as long as two of this one's intervals, so that a
// job cannot pass on the results of a series that it has replaced.
func (s schedule) overtakenBy(other schedule, interval time.Duration) bool {
	lag := other.last().Sub(s.last())
	tooNew := !other.regular() && (len(other) < 3 || 2*other.last().Sub(other[0]) < 3*interval)
	if lag <= 0 || tooNew {
		return false
	}
	return lag > interval-min(interval, other.interval())/4
}

// Roles returns the role of each series, and whether any is regular. If none is, all are current.
func (h *History) Roles() (roles []Role, anyRegular bool) {
	schedules, ids := map[string]schedule{}, make([]string, len(h.Series))
	for i, s := range h.Series {
		ids[i] = s.configuration()
		for _, p := range s.Points {
			schedules[ids[i]] = append(schedules[ids[i]], p.Time)
		}
	}
	for id, s := range schedules {
		slices.SortFunc(s, time.Time.Compare)
		schedules[id] = slices.CompactFunc(s, time.Time.Equal)
		anyRegular = anyRegular || schedules[id].regular()
	}
	roles = make([]Role, len(h.Series))
	for i, s := range h.Series {
		own := schedules[ids[i]]
		switch {
		case s.Points[len(s.Points)-1].Time.Before(own.last()):
			roles[i] = OtherMachine
		case !anyRegular:
		case !own.regular():
			roles[i] = Occasional
		default:
			interval := own.interval()
			for _, other := range schedules {
				if own.overtakenBy(other, interval) {
					roles[i] = Absent
					break
				}
			}
		}
	}
	return roles, anyRegular
}

// comparablePoints returns the points up to `last` that have its machine, workload version and baseline.
func (s *Series) comparablePoints(last int) (points []int) {
	newest := map[string]string{}
	differing := map[string]bool{}
	next := len(s.eventsIn(0, last)) - 1
	for at := last; at >= 0; at-- {
		if len(differing) == 0 {
			points = append(points, at)
		}
		for ; next >= 0 && s.Events[next].At == at; next-- {
			e := s.Events[next]
			if !e.Breaks() {
				continue
			}
			if _, known := newest[e.Key]; !known {
				newest[e.Key] = e.To
			}
			differing[e.Key] = true
			if e.From == newest[e.Key] && e.From != e.To {
				delete(differing, e.Key)
			}
		}
	}
	slices.Reverse(points)
	return points
}
