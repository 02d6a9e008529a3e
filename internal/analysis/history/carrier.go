package history

import (
	"cmp"
)

// Carrier lets a public type carry its analysis to a view. Embedded under an unexported name, it adds
// nothing to the public API.
type Carrier struct{ history *History }

// Holder is a value that embeds a [Carrier].
type Holder interface{ carried() *History }

// Carrier returns the carrier of a history.
func (h *History) Carrier() Carrier { return Carrier{h} }

func (c Carrier) carried() *History { return c.history }

// FindingsIn returns the analysis of a holder. It is empty if the source was read from JSON.
func FindingsIn(s Holder) *History { return cmp.Or(s.carried(), &History{}) }

// SeriesIn returns the series of a holder.
func SeriesIn(s Holder) []*Series { return FindingsIn(s).Series }
