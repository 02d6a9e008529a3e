package finding

import (
	"github.com/benchctl/benchctl/core/format"
	"github.com/benchctl/benchctl/internal/values/average"
)

// Unranked is the claim that only quotes results.
type Unranked struct {
	Opening Opening
	Reason  Reason
}

// Reason says why nothing is ranked.
type Reason int

// The reasons.
const (
	NoSides Reason = iota
	LostNodes
	DifferentLoads
	NoCommonCase
)

func (u Unranked) headline(w writer) string {
	return w.qualifyHeadline(w.nameSeries(u.Opening.clause()))
}

func (u Unranked) statements(w writer) []Statement {
	text := w.nameSeries(u.Opening.clause())
	var reason string
	switch u.Reason {
	case NoSides:
		text += " (" + textIf(w.Runs > 1, u.averages().Singular()+" of ") + format.Count(w.Runs, "run") + ")"
	case LostNodes:
		reason = "some runs lost a node"
	case DifferentLoads:
		reason = "the series have different offered loads"
	case NoCommonCase:
		reason = "no two setups have a comparable " + w.words.Noun
	}
	return withoutTopics(text, w.stateUncovered(), prefix("Nothing is ranked, because ", reason))
}

// averages returns the kinds of the quoted values. Those of faults and searches are always medians.
func (u Unranked) averages() (kinds average.Kinds) {
	quantities, _ := u.Opening.(Quantities)
	for _, m := range quantities {
		for _, r := range m.Results {
			kinds.Add(r.Estimate)
		}
	}
	return kinds
}
