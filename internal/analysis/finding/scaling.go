package finding

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/model/storename"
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
	Setups []Setup

	SharedCores int  // of the one machine that ran all nodes; 0 if there were several, or it is unknown
	Saturated   bool // the shared cores limited at least half of the stores on the larger cluster
}

// Title states the finding without confidence intervals or a full stop.
func (s Scaling) Title(of *Summary) string {
	return format.Capitalize(s.clause(of.writer().withoutIntervals()) + s.stateSharedCores() + s.statePeaks(of.StoreNames))
}

// stateOrder says for the only store which of the two counts does better. The next sentence has the ratios.
func (s Scaling) stateOrder(w writer, store string) string {
	decided := slices.DeleteFunc(slices.Clone(s.Pairs), func(p Pair) bool { return !p.Ratio.Behind() })
	counts := s.Dimension.Name(s.Fewer) + " and " + s.Dimension.Name(s.More)
	if len(decided) == 0 || !every(decided, decided[0].Matches) || !every(decided, func(p Pair) bool { return p.Incomparable == "" }) {
		return "the table compares " + store + " with " + counts
	}
	verb := cmp.Or(format.If(w.Metric.Additive, "is faster"), "has better "+w.words.Noun)
	var operations []string
	for _, p := range decided {
		operations = append(operations, p.Operation)
	}
	text := join(" ", store, verb, s.Dimension.Place(decided[0].Ahead), "than", s.Dimension.Place(decided[0].Behind))
	text += format.If(len(decided) < len(s.Pairs), " for "+List(operations))
	return join(", ", format.If(s.SharedCores > 0, "on shared cores"), text)
}

// gain returns a pair's metric at the higher count relative to the lower.
func (s Scaling) gain(of *Summary, p Pair) Ratio {
	if (p.Ahead == s.More) == (of.Metric.Better == metric.Higher) {
		return p.Ratio
	}
	return p.Ratio.Inverse()
}

// inPercent reports whether the finding is about a loss: the higher count gives less of a desirable
// metric in every pair, except perhaps for reads.
func (s Scaling) inPercent(of *Summary) bool {
	pairs := s.pairsOf(Writes)
	if len(pairs) == 0 {
		pairs = s.Pairs
	}
	gains := func(p Pair) bool { return s.gain(of, p).Value >= 1 }
	return of.Metric.Better == metric.Higher && !slices.ContainsFunc(pairs, gains)
}

// FormatGain formats a pair's ratio as the title does.
func (s Scaling) FormatGain(of *Summary, p Pair) string {
	if s.inPercent(of) {
		return formatFraction(s.gain(of, p))
	}
	return s.gain(of, p).Factor()
}

// extremes returns the pairs with the lowest and the highest gain.
func (s Scaling) extremes(of *Summary, pairs []Pair) (least, most Pair) {
	byGain := func(a, b Pair) int { return byValue(s.gain(of, a), s.gain(of, b)) }
	return slices.MinFunc(pairs, byGain), slices.MaxFunc(pairs, byGain)
}

// clause gives the metric at the higher count relative to the lower, as a range over the stores. Writes
// and reads have a range each.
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
	var text string
	writes := s.pairsOf(Writes)
	reads := s.pairsOf(Reads)
	if len(writes) > 0 && len(reads) > 0 {
		text = s.stateWritesAndReads(w, writes, reads)
	} else {
		text = s.stateAmount(w, s.formatRange(w)) + prefix(" for ", s.nameOperations()) + s.noteUndecided(w, s.Pairs)
	}
	if i := slices.IndexFunc(s.Pairs, func(p Pair) bool { return p.Incomparable != "" }); i >= 0 {
		text += ", with " + s.Pairs[i].Incomparable
	}
	return join(", ", join(" ", s.nameStores(w), s.Where), text)
}

func (s Scaling) stateWritesAndReads(w writer, writes, reads []Pair) string {
	undecided := s.noteUndecided(w, writes) != "" && s.noteUndecided(w, reads) != ""
	scope := func(pairs []Pair) string {
		partial := len(pairs) < len(storesOf(s.Pairs))
		stores := format.If(partial, " on "+List(w.StoreNames.Each(storesOf(pairs))))
		return " for " + pairs[0].Operation + stores + format.If(!undecided, s.noteUndecided(w, pairs))
	}
	first := s.stateAmount(w, s.formatShortRange(w, writes)) + scope(writes)
	return first + " and " + s.formatShortRange(w, reads) + scope(reads) + format.If(undecided, " (both inconclusive)")
}

func (s Scaling) pairsOf(operation string) []Pair {
	return slices.DeleteFunc(slices.Clone(s.Pairs), func(p Pair) bool { return p.Operation != operation })
}

// stateAmount returns a clause such as "3 nodes reach 45 % of the throughput of one node".
func (s Scaling) stateAmount(w writer, amount string) string {
	base := s.Dimension.Name(s.Fewer)
	if s.Fewer == "1" {
		base = "one" + strings.TrimPrefix(base, s.Fewer)
	}
	claim := "give " + amount
	if s.inPercent(w.Summary) {
		claim = "reach " + amount + " of"
	}
	return fmt.Sprintf("%s %s the %s of %s", s.Dimension.Name(s.More), claim, w.words.Noun, base)
}

// formatRange formats the range of all gains, and names its ends if they clearly differ or are the only two.
func (s Scaling) formatRange(w writer) string {
	least, most := s.extremes(w.Summary, s.Pairs)
	low, high := s.formatEnds(w.Summary, least, most)
	switch {
	case low == high:
		return low
	case s.gain(w.Summary, least).High < s.gain(w.Summary, most).Low, len(s.Pairs) == 2:
		return fmt.Sprintf("%s (%s) to %s (%s)", low, w.distinguish(least, most), high, w.distinguish(most, least))
	}
	return low + " to " + high
}

// formatShortRange formats the range of some gains, as in "35–45 %".
func (s Scaling) formatShortRange(w writer, pairs []Pair) string {
	least, most := s.extremes(w.Summary, pairs)
	low, high := s.formatEnds(w.Summary, least, most)
	return format.If(low != high, strings.TrimRight(low, " %×")+"–") + high
}

func (s Scaling) noteUndecided(w writer, pairs []Pair) string {
	least, most := s.extremes(w.Summary, pairs)
	return format.If(least.Ratio.Undecided() && most.Ratio.Undecided(), " (inconclusive)")
}

// nameOperations names the operation of all pairs, or else the subject of the setups.
func (s Scaling) nameOperations() string {
	first := s.Pairs[0].Operation
	return cmp.Or(format.If(len(s.pairsOf(first)) == len(s.Pairs), first), s.Setups[0].Subject)
}

// distinguish names a pair by its store, unless the other pair has the same, and by its operation.
func (w writer) distinguish(p, other Pair) string {
	return join(" ", format.If(p.At != other.At, w.StoreNames.Name(p.At[Stores])), p.Operation)
}

// nameStores names the stores that the finding covers, unless it covers all.
func (s Scaling) nameStores(w writer) string {
	return format.If(s.Partial, Stores.Place(w.StoreNames.Each(storesOf(s.Pairs))...))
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

// formatEnds formats the lowest and the highest gain alike, so that rounding cannot reverse them.
func (s Scaling) formatEnds(of *Summary, least, most Pair) (low, high string) {
	if s.inPercent(of) {
		return s.FormatGain(of, least), s.FormatGain(of, most)
	}
	first := s.gain(of, least)
	return first.Factor(), first.format(s.gain(of, most).Value) + "×"
}
