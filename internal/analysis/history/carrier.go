package history

// Findings holds the typed results of an analysis.
type Findings struct {
	Series  []*Series
	Changes []*Change
	Recent  []Effect // one for each of History.Unconfirmed
}

// Carrier lets a public type carry its findings to a view. Embedded under an unexported name, it adds
// nothing to the public API.
type Carrier struct{ findings Findings }

// Carrier returns the carrier of a history's findings.
func (h *History) Carrier() Carrier {
	return Carrier{Findings{h.Series, h.Changes, h.recent}}
}

func (c Carrier) carried() Findings { return c.findings }

// FindingsIn returns the findings of a value that embeds a [Carrier].
func FindingsIn(value interface{ carried() Findings }) Findings { return value.carried() }

// SeriesIn returns the series of a value that embeds a [Carrier].
func SeriesIn(value interface{ carried() Findings }) []*Series { return value.carried().Series }
