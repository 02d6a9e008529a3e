package finding

import "slices"

// Matrix is the claim about a workload in which at least two of store, nodes and threads vary.
type Matrix struct {
	Effects       []Effect // at least one, in the order of the dimensions
	Stores        *Case    // the overall ranking, if the first effect is that of the stores
	Best          string   // the store that comes first
	Cells, Rounds int

	// The effects omit these.
	Missing     []Position  // the cells without a complete run
	Unmatched   []Dimension // those that vary, but whose values have no cell in common
	OmittedRuns int         // of incomplete rounds
}

// Effect compares the values of one dimension, averaged over the other two.
type Effect struct {
	Dimension Dimension
	Values    []string // in ascending order
	// Over holds the combinations of the other dimensions that are averaged, and All holds those
	// that were measured.
	Over, All  []Position
	Pairs      []Pair // all pairs of stores, or each count with the lowest
	PerThread  *Pair  // the widest pair of thread counts, in throughput per thread
	Departures []Pair // reversed orders first, then the largest
}

// Pair compares two values of a dimension.
type Pair struct {
	Ahead, Behind string   // as measured
	Ratio         Ratio    // at least 1
	Incomparable  string   // the reason why neither can be called better, or ""
	At            Position // the cells of a departure
	// Reversed marks a departure whose order is significantly the opposite of the overall order
	// or, if there is none, of another departure's.
	Reversed bool
}

// Matches reports whether two pairs have the same values in the same order.
func (p Pair) Matches(other Pair) bool { return p.Ahead == other.Ahead && p.Behind == other.Behind }

// Mirrors reports whether two pairs have the same values in the opposite order.
func (p Pair) Mirrors(other Pair) bool { return p.Ahead == other.Behind && p.Behind == other.Ahead }

// Widest returns the pair of the lowest and the highest count.
func (e Effect) Widest() Pair { return e.Pairs[len(e.Pairs)-1] }

// Reversals returns the largest reversed departure, and its opposite if that is reversed too.
func (e Effect) Reversals() []Pair {
	if len(e.Departures) == 0 || !e.Departures[0].Reversed {
		return nil
	}
	first := e.Departures[0]
	if i := slices.IndexFunc(e.Departures, func(p Pair) bool { return p.Reversed && p.Mirrors(first) }); i >= 0 {
		return []Pair{first, e.Departures[i]}
	}
	return []Pair{first}
}

// peak returns the pair with a count that is clearly better than both the lowest and the highest.
func (e Effect) peak() (_ Pair, found bool) {
	gain := func(p Pair) Ratio {
		if p.Ahead == e.Values[0] {
			return p.Ratio.Inverse()
		}
		return p.Ratio
	}
	best := slices.MaxFunc(e.Pairs, func(a, b Pair) int { return byValue(gain(a), gain(b)) })
	return best, gain(best).Low > max(1, gain(e.Widest()).High)
}

// Qualifiers returns the departures without which an effect would mislead. These are its reversals,
// or else a lead that the best store has, or that another has over it, only in some cells.
func (m Matrix) Qualifiers(e Effect) []Pair {
	if reversals := e.Reversals(); len(reversals) > 0 || e.Dimension != Stores {
		return reversals
	}
	for _, p := range e.Departures {
		if !p.Ratio.Behind() || p.Ahead != m.Best && p.Behind != m.Best {
			continue
		}
		same := func(other Pair) bool { return p.Matches(other) || p.Mirrors(other) }
		if !e.Pairs[slices.IndexFunc(e.Pairs, same)].Ratio.Behind() {
			return []Pair{p}
		}
		if i := slices.IndexFunc(e.Departures, func(other Pair) bool { return same(other) && other.Ratio.Outcome == Equivalent }); i >= 0 {
			return []Pair{p, e.Departures[i]}
		}
	}
	return nil
}

// StatedRatios returns the ratios on which the headline of an effect rests.
func (m Matrix) StatedRatios(e Effect) []Ratio {
	if e.Dimension == Stores {
		return pool(m.overall().standings(anyRatio))
	}
	return []Ratio{e.Widest().Ratio}
}

func (m Matrix) overall() Finding { return Finding{m.Stores.Outcome(), []Case{*m.Stores}} }

// dependsOnSetup reports whether each of two stores leads in some cells, and neither overall.
func (m Matrix) dependsOnSetup() bool {
	e := m.Effects[0]
	return len(e.Reversals()) > 1 && len(e.Pairs) == 1 && m.Stores.Outcome() != Differs
}

func (m Matrix) undecided(*Summary) bool {
	return m.Stores != nil && m.Stores.Outcome() == Inconclusive && !m.dependsOnSetup()
}
