package finding

import (
	"cmp"
	"slices"

	"github.com/benchctl/benchctl/internal/moreslices"
)

// Titles returns alternative titles for a chart of the `shown` cases, or none if no case is decided. Each is the first clause
// of a headline, with its factors if `withFactors` is set, and then without them. Shorter titles follow, which cover only
// the cases that one axis can name. A case without rivals only limits the scope. The `subject`, which may be empty,
// is the scope of a title that covers all cases.
func (s *Findings) Titles(shown []Case, subject string, withFactors bool) []string {
	ranked := moreslices.Filter(shown, func(c Case) bool { return len(c.Rivals) > 0 && !c.Incomparable })
	if len(ranked) == 0 {
		return nil
	}
	w := s.writer().withoutIntervals()
	own := Findings{Sides: s.Sides, Axes: s.Axes, Cases: ranked}
	if dependence := own.StateDependence(); dependence != "" {
		return []string{w.sentence(dependence)}
	}
	f := s.findings(ranked)[0]
	titles := w.titlesOf(f, placesOf(shown), subject, withFactors)
	_, rest := exclusiveAxis(s.Axes, placesOf(f.Cases), placesOf(shown))
	if len(rest) > 0 && len(rest) < len(f.Cases) {
		f.Cases = moreslices.Filter(f.Cases, func(c Case) bool {
			return !slices.ContainsFunc(rest, func(p Place) bool { return slices.Equal(p, c.Place) })
		})
		titles = append(titles, w.titlesOf(f, placesOf(shown), subject, withFactors)...)
	}
	return titles
}

func (w writer) titlesOf(f Finding, shown []Place, subject string, withFactors bool) []string {
	w = w.forCases(f.Cases)
	scope := join(", ", w.nameEssential(shown), cmp.Or(describePlaces(w.Axes, placesOf(f.Cases), shown), subject))
	state := func(clause string) string { return w.sentence(join(", ", scope, clause)) }
	switch {
	case f.Outcome == Differs && withFactors:
		return []string{state(w.stateFinding(f)), state(w.stateLeader(f.Cases))}
	case f.Outcome == Differs:
		return []string{state(w.stateLeader(f.Cases))}
	case f.Outcome == Equivalent:
		return []string{state(w.stateFinding(f))}
	}
	return nil
}

// nameEssential names the values that some places share, and without which a claim about them would mislead. Those are
// the connections if both kinds were measured, and all values if another setup has another leader.
func (s *Findings) nameEssential(shown []Place) string {
	depends := s.StateDependence() != ""
	var words []string
	all := placesOf(s.allCases())
	for i, axis := range s.Axes {
		differs := func(p Place) bool { return p[i] != shown[0][i] }
		matters := depends && axis != OperationAxis || axis == ConnectionsAxis
		if matters && !slices.ContainsFunc(shown, differs) && slices.ContainsFunc(all, differs) {
			words = append(words, axis.name(shown[0][i]))
		}
	}
	return join(" ", words...)
}
