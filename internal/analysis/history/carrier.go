package history

// Carrier lets a public type carry its series to a view. Embedded under an unexported name, it adds
// nothing to the public API.
type Carrier struct{ series []*Series }

// Carrier returns the carrier of a history's series.
func (h *History) Carrier() Carrier { return Carrier{h.Series} }

func (c Carrier) carried() []*Series { return c.series }

// SeriesIn returns the series of a value that embeds a [Carrier].
func SeriesIn(value interface{ carried() []*Series }) []*Series { return value.carried() }
