package finding

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
)

// Provisional returns the ratio behind the headline as measured so far, whether or not it is decided.
// Among several stores, it compares the first with the second.
func (s *Summary) Provisional() string {
	claim, _ := s.Claim.(Setups)
	if len(claim.Stores) < 2 {
		return s.Headline()
	}
	text := s.writer().stateProvisional(claim.MainSetup())
	if text == "" {
		return s.Headline()
	}
	if claim.Sharing != nil {
		text += prefix("; "+claim.Sharing.Settings+", ", s.writer().stateProvisional(claim.Sharing.Setup))
	}
	return text
}

// stateProvisional returns a clause for each result of a setup, or "" if some result gives no order.
func (w writer) stateProvisional(setup Setup) string {
	var clauses []string
	for _, r := range setup.Results {
		clause := w.stateClosest(r.Pairs)
		if clause == "" || len(setup.Results) > 1 && !setup.SplitsWritesAndReads() {
			return ""
		}
		clauses = append(clauses, clause+prefix(" for ", r.Name))
	}
	return strings.Join(clauses, "; ")
}

// Precise reports whether the confidence intervals of the headline's ratios are within a fraction of
// them. It is true if that fraction is 0, or if the claim has no main setup.
func (s *Summary) Precise(fraction float64) bool {
	claim, bySetup := s.Claim.(Setups)
	if !bySetup || fraction == 0 {
		return true
	}
	return !slices.ContainsFunc(claim.MainPairs(), func(p Pair) bool {
		return p.Ratio.Known() && p.Ratio.High > (1+fraction)*p.Ratio.Value
	})
}

// stateClosest compares the first store with the second, or returns "" if the pairs give no order.
func (w writer) stateClosest(pairs []Pair) string {
	unusable := func(p Pair) bool { return p.Incomparable != "" || !p.Ratio.Known() }
	leading := slices.DeleteFunc(slices.Clone(pairs), func(p Pair) bool {
		return slices.ContainsFunc(pairs, func(other Pair) bool { return other.Behind == p.Ahead })
	})
	if len(leading) == 0 || slices.ContainsFunc(pairs, unusable) {
		return ""
	}
	closest := slices.MinFunc(leading, func(a, b Pair) int { return cmp.Compare(a.Ratio.Value, b.Ratio.Value) })
	if closest.Ratio.lacksRepeats() {
		w = w.withoutIntervals()
	}
	return fmt.Sprintf("%s %s %s", closest.Ahead, w.words.Verb, w.compareWith(closest.Behind, closest.Ratio))
}
