package history

import (
	"slices"

	"github.com/benchctl/benchctl/core/record"
)

// AcceptedResultsWithout returns the number of results in an accepted level once some experiments are gone.
// Earlier results take their place only if they follow the same regression.
func AcceptedResultsWithout(all []*Series, a record.Acceptance, experiments []int64) int {
	isAccepted := func(r Run) bool { return r.ID == a.Run }
	isOther := func(r Run) bool { return !slices.Contains(experiments, r.Experiment) }
	for _, s := range all {
		last := slices.IndexFunc(s.Points, func(p Point) bool { return slices.ContainsFunc(p.Runs, isAccepted) })
		for _, l := range s.Lines {
			if last < 0 || l.Metric.Name != a.Metric || AcceptedPart(l.Part.Phase, l.Part.Group, l.Part.Op) != a.Part {
				continue
			}
			points := l.acceptedLevel(last, a.Results)
			isGone := func(at int) bool { return !slices.ContainsFunc(s.Points[at].Runs, isOther) }
			if slices.ContainsFunc(points, isGone) {
				return min(len(slices.DeleteFunc(points, isGone)), a.Results)
			}
		}
	}
	return a.Results
}

// acceptedLevel returns the points of the accepted results, and the earlier points since their regression.
func (l *Line) acceptedLevel(last, results int) []int {
	known := l.Known(last)
	first := max(len(known)-max(results, 0), 0)
	if results < FewestInLevel { // the regression was too recent to be a shift
		return known[first:]
	}
	for _, s := range l.Shifts {
		if s.Worse && s.At <= last && last < s.Until {
			since, _ := slices.BinarySearch(known, s.At)
			first = min(first, since)
		}
	}
	return known[first:]
}

// AcceptedPart identifies the part of a line in an acceptance.
func AcceptedPart(phase, group, op string) string { return phase + "/" + group + "/" + op }

// Acceptance drops the points before the last accepted level, and counts those of that level.
type Acceptance func(points []int) (_ []int, accepted int)
