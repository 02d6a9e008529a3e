package finding

import (
	"cmp"
	"fmt"
	"slices"
)

// Provisional returns the ratio behind the headline as measured so far, whether or not it is decided.
// Among several stores, it compares the first with the second.
func (s *Summary) Provisional() string {
	claim, _ := s.Claim.(Setups)
	if len(claim.Stores) < 2 || len(claim.MainSetup().Results) != 1 {
		return s.Headline()
	}
	pairs := claim.MainPairs()
	unusable := func(p Pair) bool { return p.Incomparable != "" || !p.Ratio.Known() }
	if slices.ContainsFunc(pairs, unusable) {
		return s.Headline()
	}
	leading := slices.DeleteFunc(slices.Clone(pairs), func(p Pair) bool {
		return slices.ContainsFunc(pairs, func(other Pair) bool { return other.Behind == p.Ahead })
	})
	if len(leading) == 0 {
		return s.Headline()
	}
	closest := slices.MinFunc(leading, func(a, b Pair) int { return cmp.Compare(a.Ratio.Value, b.Ratio.Value) })
	w := s.writer()
	if closest.Ratio.lacksRepeats() {
		w = w.withoutIntervals()
	}
	return fmt.Sprintf("%s %s %s", closest.Ahead, w.words.Verb, w.compareWith(closest.Behind, closest.Ratio))
}
