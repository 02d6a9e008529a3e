package finding

import (
	"fmt"
	"slices"

	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/model/storename"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/text/format"
)

// Scaling compares the main setup with one that differs only in its count of nodes or threads.
type Scaling struct {
	Dimension   Dimension
	Fewer, More string
	Where       string // the settings that the two setups share
	Pairs       []Pair // one for each store, or for each of its operations if any disagree
	Partial     bool   // some store lacks one of the setups
	Peaks       []Pair // for each store that has one, the best count that is clearly ahead of both

	// Setups are those that differ from the main setup only in this count. All have the same results,
	// whose names are the Operation of the pairs.
	Setups []NamedSetup

	SharedCores int  // of the one machine that ran all nodes; 0 if there were several, or it is unknown
	Saturated   bool // the shared cores limited at least half of the stores on the larger cluster
}

// gain returns a pair's metric at the higher count relative to the lower.
func (s Scaling) gain(of *Findings, p Pair) Ratio {
	if (p.Ahead == s.More) == (of.Metric.Better == metric.Higher) {
		return p.Ratio
	}
	return p.Ratio.Inverse()
}

// extremes returns the pairs with the lowest and the highest gain.
func (s Scaling) extremes(of *Findings, pairs []Pair) (least, most Pair) {
	byGain := func(a, b Pair) int { return byValue(s.gain(of, a), s.gain(of, b)) }
	return slices.MinFunc(pairs, byGain), slices.MaxFunc(pairs, byGain)
}

// clause gives the metric at the higher count relative to the lower, as a range over the stores.
func (s Scaling) clause(w writer) string {
	var limited, others []Pair
	for _, p := range s.Pairs {
		if p.atTimer() {
			limited = append(limited, p)
		} else {
			others = append(others, p)
		}
	}
	switch {
	case limited == nil:
		return s.stateGains(w)
	case others == nil:
		return join(", ", s.Where, s.stateTimer(w, limited))
	}
	s.Pairs = others
	s.Partial = true
	return s.stateGains(w) + "; " + s.stateTimer(w, limited)
}

func (s Scaling) stateGains(w writer) string {
	least, most := s.extremes(w.Findings, s.Pairs)
	text := fmt.Sprintf("%s give %s the %s of %s", s.Dimension.Name(s.More), s.formatRange(w), w.words.Noun, s.Dimension.Name(s.Fewer))
	text += prefix(" for ", s.nameOperations())
	if least.Ratio.Undecided() && most.Ratio.Undecided() {
		text += prefix(", which is ", least.Ratio.Unknown().String())
	}
	if i := slices.IndexFunc(s.Pairs, func(p Pair) bool { return p.Incomparable != "" }); i >= 0 {
		text += ", with " + s.Pairs[i].Incomparable
	}
	return join(", ", join(" ", s.nameStores(w), s.Where), text)
}

// formatRange formats the lowest and the highest gain alike, so that rounding cannot reverse them, and names them.
func (s Scaling) formatRange(w writer) string {
	least, most := s.extremes(w.Findings, s.Pairs)
	low := s.gain(w.Findings, least).Factor()
	high := s.gain(w.Findings, least).format(s.gain(w.Findings, most).Value) + "×"
	if low == high {
		return low
	}
	return fmt.Sprintf("%s (%s) to %s (%s)", low, w.distinguish(least, most), high, w.distinguish(most, least))
}

func (s Scaling) pairsOf(operation string) []Pair {
	return moreslices.Filter(s.Pairs, func(p Pair) bool { return p.Operation == operation })
}

// nameOperations names the operation of all pairs, or else the subject of the setups.
func (s Scaling) nameOperations() string {
	first := s.Pairs[0].Operation
	if first != "" && len(s.pairsOf(first)) == len(s.Pairs) {
		return first
	}
	return s.Setups[0].Subject
}

// distinguish names a pair by its store, unless the other pair has the same, and by its operation.
func (w writer) distinguish(p, other Pair) string {
	return join(" ", format.If(p.At != other.At, w.StoreNames.Name(p.At[Stores])), p.Operation)
}

// nameStores names the stores that the finding covers, unless it covers all of several.
func (s Scaling) nameStores(w writer) string {
	if !s.Partial && len(w.BySetup.Stores) != 1 {
		return ""
	}
	return Stores.Place(w.StoreNames.Each(storesOf(s.Pairs))...)
}

func storesOf(pairs []Pair) (stores []string) {
	for _, p := range pairs {
		stores = append(stores, p.At[Stores])
	}
	slices.Sort(stores)
	return slices.Compact(stores)
}

// statePeaks names the stores that do best below the higher count, and that count if they share it.
func (s Scaling) statePeaks(names storename.Names) string {
	if len(s.Peaks) == 0 {
		return ""
	}
	count := "at " + s.Dimension.Name(s.Peaks[0].Ahead)
	operation := prefix("for ", s.Peaks[0].Operation)
	stores := names.Each(storesOf(s.Peaks))
	for _, p := range s.Peaks {
		if p.Ahead != s.Peaks[0].Ahead {
			count = "below " + s.Dimension.Name(s.More)
		}
		if p.Operation != s.Peaks[0].Operation {
			operation = "for some operations"
		}
	}
	return "; " + join(" ", listOrCount(stores, "store"), "peak"+format.If(len(stores) == 1, "s"), count, operation)
}

// stateSharedCores qualifies the effect of nodes that competed for the cores of one machine.
func (s Scaling) stateSharedCores() string {
	switch {
	case s.SharedCores == 0:
		return ""
	case s.Saturated:
		return ", limited by " + format.Count(s.SharedCores, "shared core")
	}
	return ", on " + format.Count(s.SharedCores, "shared core")
}
