package history

import (
	"slices"

	"github.com/benchctl/benchctl/internal/model/record"
)

// Acceptance is an acceptance that applies to a series of a history, or that a gate proposes.
type Acceptance struct {
	record.Acceptance
	Subject string // names the result or the series
	At      int    // the point that has the run
}

// Retired reports whether the user retired the series, and it was not measured since.
func (s *Series) Retired() bool {
	return slices.ContainsFunc(s.Acceptances, func(a Acceptance) bool { return a.Metric == "" && a.At == len(s.Points)-1 })
}

// AcceptedResultsWithout returns the number of results in an accepted level once some experiments are gone.
// Earlier results take their place only if they follow the same regression.
func AcceptedResultsWithout(all []*Series, a record.Acceptance, experiments []int64) int {
	isAccepted := func(r KeyedRun) bool { return r.ID == a.Run }
	isOther := func(r KeyedRun) bool { return !slices.Contains(experiments, r.Experiment) }
	for _, s := range all {
		last := slices.IndexFunc(s.Points, func(p Point) bool { return slices.ContainsFunc(p.Runs, isAccepted) })
		for _, l := range s.Lines {
			if last < 0 || !l.AcceptedBy(a) {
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

// InAcceptance returns the text that identifies the part in an acceptance.
func (p Part) InAcceptance() string { return p.Phase + "/" + p.Group + "/" + p.Op }

// AcceptedBy reports whether an acceptance names the line's metric and part.
func (l *Line) AcceptedBy(a record.Acceptance) bool {
	return a.Metric == l.Metric.Name && a.Part == l.Part.InAcceptance()
}

// SinceAcceptance drops the points before the last accepted level, and counts those of that level.
type SinceAcceptance func(points []int) (_ []int, accepted int)
