package finding

import (
	"fmt"
	"slices"
)

// This file states a setup in which writes and reads were measured separately. Neither can stand for
// the other, so every sentence has both, and writes come first whichever is decided.

// The names of the results of such a setup.
const (
	Writes = "writes"
	Reads  = "reads"
)

// SplitsWritesAndReads reports whether the setup has one result for writes and one for reads.
func (s Setup) SplitsWritesAndReads() bool {
	return len(s.Results) == 2 && s.Results[0].Name == Writes && s.Results[1].Name == Reads
}

// ranksWritesAndReads also requires that both results compare stores.
func (s Setup) ranksWritesAndReads() bool { return s.SplitsWritesAndReads() && len(s.Cases()) == 2 }

func (s Setup) writesAndReads() (writes, reads Finding) {
	cases := s.Cases()
	return Group(cases[:1])[0], Group(cases[1:])[0]
}

// titleWritesAndReads states both results in one sentence.
func (s Setup) titleWritesAndReads(w writer) string {
	writes, reads := s.writesAndReads()
	together := Group(s.Cases())
	if len(together) > 1 {
		return writes.open(join(", ", s.String(), "for "+Writes), w.stateBriefly(writes)) + "; for " + Reads + ", " + w.stateBriefly(reads)
	}
	both := together[0]
	sameRivals := len(both.standings(anyRatio)) == len(writes.Cases[0].Rivals)
	if both.Outcome != Differs || w.terse || !sameRivals || !allKnown(pool(both.standings(anyRatio))) {
		return both.open(s.String(), w.stateBriefly(both)) + " for " + Writes + " and " + Reads
	}
	lead := w.factors(reads.Cases[0].Rivals[0].Ratio)
	return both.open(s.String(), fmt.Sprintf("%s for %s and %s for %s", w.stateBriefly(writes), Writes, lead, Reads))
}

// stateWritesAndReads gives each result a sentence, unless one leader has both. The table has the
// confidence intervals.
func (s Setup) stateWritesAndReads(w writer) []Statement {
	w = w.withoutIntervals()
	together := Group(s.Cases())
	if len(together) == 1 && together[0].Outcome == Differs {
		return []Statement{{Stores.Topic(), s.titleWritesAndReads(w)}}
	}
	writes, reads := s.writesAndReads()
	return []Statement{
		{Stores.Topic(), writes.open(join(", ", s.String(), "for "+Writes), w.stateFully(writes))},
		{Stores.Topic(), reads.open("for "+Reads, w.stateFully(reads))},
	}
}

// hasInconclusive reports whether some result of the setup is undecided.
func (s Setup) hasInconclusive() bool {
	return slices.ContainsFunc(s.Cases(), func(c Case) bool { return c.Outcome() == Inconclusive })
}
