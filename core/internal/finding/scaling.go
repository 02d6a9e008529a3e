package finding

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/benchctl/benchctl/core/format"
	"github.com/benchctl/benchctl/core/internal/metric"
)

// Scaling compares the main setup with one that differs only in its count of nodes or threads.
type Scaling struct {
	Dimension   Dimension
	Fewer, More string
	Where       string // the settings that the two setups share
	Pairs       []Pair // one for each store, or for each of its operations if they disagree
	Partial     bool   // some store lacks one of the setups
	Peaks       []Pair // for each store that has one, the best count that is clearly ahead of both

	SharedCores int  // of the one machine that ran all nodes; 0 if there were several, or it is unknown
	Saturated   bool // the shared cores limited at least half of the stores on the larger cluster
}

// Title states the finding without confidence intervals or a full stop.
func (s Scaling) Title(of *Summary) string {
	return Capitalize(s.clause(of.writer().withoutIntervals()) + s.stateSharedCores() + s.statePeaks())
}

// clause gives the metric at the higher count relative to the lower, as a range over the stores.
func (s Scaling) clause(w writer) string {
	gain := func(p Pair) Ratio {
		if (p.Ahead == s.More) == (w.Metric.Better == metric.Higher) {
			return p.Ratio
		}
		return p.Ratio.Inverse()
	}
	byGain := func(a, b Pair) int { return byValue(gain(a), gain(b)) }
	least, most := slices.MinFunc(s.Pairs, byGain), slices.MaxFunc(s.Pairs, byGain)
	amount := func(write func(Ratio) string) string {
		low, high := write(gain(least)), write(gain(most))
		switch {
		case low == high:
			return low
		case gain(least).High < gain(most).Low, len(s.Pairs) == 2:
			return fmt.Sprintf("%s (%s) to %s (%s)", low, distinguish(least, most), high, distinguish(most, least))
		}
		return low + " to " + high
	}
	base := s.Dimension.Name(s.Fewer)
	if s.Fewer == "1" {
		base = "one" + strings.TrimPrefix(base, s.Fewer)
	}
	claim := "give " + amount(Ratio.Factor)
	if w.Metric.Better == metric.Higher && gain(most).Value < 1 {
		claim = "reach " + amount(formatFraction) + " of"
	}
	text := fmt.Sprintf("%s %s the %s of %s", s.Dimension.Name(s.More), claim, w.words.Noun, base)
	if least.Ratio.Undecided() && most.Ratio.Undecided() {
		text += " (inconclusive)"
	}
	if i := slices.IndexFunc(s.Pairs, func(p Pair) bool { return p.Incomparable != "" }); i >= 0 {
		text += ", with " + s.Pairs[i].Incomparable
	}
	return join(", ", join(" ", s.nameStores(), s.Where), text)
}

// distinguish names a pair by its store, unless the other pair has the same, and by its operation.
func distinguish(p, other Pair) string {
	return join(" ", textIf(p.At != other.At, p.At[Stores]), p.Operation)
}

// nameStores names the stores that the finding covers, unless it covers all.
func (s Scaling) nameStores() string {
	var stores []string
	for _, p := range s.Pairs {
		stores = append(stores, p.At[Stores])
	}
	slices.Sort(stores)
	return textIf(s.Partial, Stores.Place(slices.Compact(stores)...))
}

func (s Scaling) statePeaks() string {
	var clauses []string
	for _, p := range s.Peaks {
		clauses = append(clauses, join(" ", p.At[Stores], "peaks at", s.Dimension.Name(p.Ahead), prefix("for ", p.Operation)))
	}
	return prefix("; ", joinClauses(clauses))
}

// formatFraction formats a ratio in percent, without rounding a small loss to 100 % or a small
// remainder to 0 %.
func formatFraction(r Ratio) string {
	percent := 100 * r.Value
	if percent >= 10 && percent <= 99 {
		return strconv.FormatFloat(percent, 'f', 0, 64) + " %"
	}
	return format.Number(percent) + " %"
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
