package history

import (
	"slices"

	"github.com/benchctl/benchctl/core/record"
)

// AcceptedResultsIn counts the results of an accepted level that consist only of the given experiments' runs.
func AcceptedResultsIn(all []*Series, a record.Acceptance, experiments []int64) (count int) {
	isAccepted := func(r Run) bool { return r.ID == a.Run }
	isOther := func(r Run) bool { return !slices.Contains(experiments, r.Experiment) }
	for _, s := range all {
		last := slices.IndexFunc(s.Points, func(p Point) bool { return slices.ContainsFunc(p.Runs, isAccepted) })
		for _, l := range s.Lines {
			if last < 0 || l.Metric.Name != a.Metric || AcceptedPart(l.Part.Phase, l.Part.Group, l.Part.Op) != a.Part {
				continue
			}
			known := l.Known(last)
			for _, at := range known[max(len(known)-max(a.Results, 0), 0):] {
				if !slices.ContainsFunc(s.Points[at].Runs, isOther) {
					count++
				}
			}
			return count
		}
	}
	return 0
}

// AcceptedPart identifies the part of a line in an acceptance.
func AcceptedPart(phase, group, op string) string { return phase + "/" + group + "/" + op }
