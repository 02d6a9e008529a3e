package history

import (
	"slices"
	"time"

	"github.com/benchctl/benchctl/internal/model/stats"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// BaselineKey is the key of the event that the baseline of a series changed.
const BaselineKey = "baseline"

// FindBaselines sets the baseline of each series of one workload that is measured together with
// one. That is the setup named "baseline" or, in paired runs, the only side that never changed.
// Next to a side that changes at most points, a side that rarely changes will do too.
func FindBaselines(all []*Series) {
	for _, s := range all {
		if !slices.Contains(s.Concurrent, setupLabel) && !s.paired() || s.namedBaseline() {
			continue
		}
		var named, unchanged, rarelyChanged []*Series
		for _, other := range all {
			switch {
			case other == s || !s.accompaniedBy(other):
			case other.namedBaseline() && !other.changesRoutinely():
				named = append(named, other)
			case s.paired() && len(other.storeEvents()) == 0 && (s.changedEarly() || s.changesRoutinely()):
				unchanged = append(unchanged, other)
			case s.paired() && s.changesRoutinely() && !other.changesRoutinely():
				rarelyChanged = append(rarelyChanged, other)
			}
		}
		if len(unchanged) == 0 {
			unchanged = rarelyChanged
		}
		if len(named) == 1 {
			s.Baseline = named[0]
		} else if len(named) == 0 && len(unchanged) == 1 {
			s.Baseline = unchanged[0]
		}
	}
	for _, s := range all {
		if s.Baseline != nil {
			s.breakAtBaselineChanges()
		}
	}
}

func (s *Series) paired() bool { return s.Points[0].Runs[0].Value(selection.Paired) == "true" }

func (s *Series) namedBaseline() bool {
	return s.Points[len(s.Points)-1].Runs[0].Value(setupLabel) == BaselineKey
}

// changedEarly reports whether the store changed before a gate could judge it. A later first change
// may as well be a patch of the baseline, and must not take the other side out of the gate.
func (s *Series) changedEarly() bool {
	events := s.storeEvents()
	return len(events) > 0 && events[0].At < lasting
}

func (s *Series) changesRoutinely() bool {
	return slices.ContainsFunc(s.storeEvents(), func(e Event) bool { return e.Routine })
}

// storeEvents returns the changes of the store's version and setup.
func (s *Series) storeEvents() []Event {
	return moreslices.Filter(s.Events, func(e Event) bool {
		return e.Kind == EventVersion || e.Kind == EventSetup && KindOf(e.Key) == EventSetup && e.Key != "endpoints"
	})
}

// PointAt returns the first point that is not before a time, and whether it is at that time.
func (s *Series) PointAt(t time.Time) (int, bool) {
	return slices.BinarySearchFunc(s.Points, t, func(p Point, t time.Time) int { return p.Time.Compare(t) })
}

// runAt returns a run of the first point that is not before a time, or else of the last point.
func (s *Series) runAt(t time.Time) KeyedRun {
	at, _ := s.PointAt(t)
	return s.Points[min(at, len(s.Points)-1)].Runs[0]
}

// accompaniedBy reports whether another series has the same load, and enough of the same times.
func (s *Series) accompaniedBy(other *Series) bool {
	// An upgrade may have changed the load before the later of the two series began.
	ours, theirs := s.runAt(other.Points[0].Time), other.runAt(s.Points[0].Time)
	if slices.ContainsFunc(s.Keys, func(key string) bool { return ours.Value(key) != theirs.Value(key) }) {
		return false
	}
	shared := 0
	for _, p := range s.Points {
		if _, has := other.PointAt(p.Time); has {
			shared++
		}
	}
	return shared == len(s.Points) || shared >= stats.FewestForChanges
}

// breakAtBaselineChanges adds a break wherever the baseline changed, because the ratios before and
// after it are not comparable.
func (s *Series) breakAtBaselineChanges() {
	for _, e := range s.Baseline.storeEvents() {
		at, _ := s.PointAt(s.Baseline.Points[e.At].Time)
		if at > 0 && at < len(s.Points) {
			s.Events = append(s.Events, Event{At: at, Kind: EventWorkload, Key: BaselineKey, From: e.From, To: e.To, Text: "in the baseline, " + e.Text})
			s.Breaks = append(s.Breaks, at)
		}
	}
	slices.SortStableFunc(s.Events, func(a, b Event) int { return a.At - b.At })
	slices.Sort(s.Breaks)
	s.Breaks = slices.Compact(s.Breaks)
}
