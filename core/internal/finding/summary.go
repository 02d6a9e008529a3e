// Package finding holds findings as typed values, and writes their sentences.
//
// A [Summary] makes one [Claim] about a workload, and lists the concerns that the claim would hide.
// Code that needs to know what was found inspects these values, never the text. The words for a
// metric come from the registry: see [metric.Phrases].
package finding

import (
	"fmt"
	"slices"

	"github.com/benchctl/benchctl/core/internal/metric"
)

// Summary is everything that was found about one workload.
type Summary struct {
	Metric metric.Metric // the primary metric
	Margin float64       // for equivalence, as a fraction
	Sides  []string      // the name of each side, as the subject of a sentence
	Keys   []string      // the keys that distinguish the cases
	Size   Position      // the node and thread counts that all runs share
	Series string        // the name of the series, if there is only one
	Runs   int
	// Incomparable is set if some case has no two sides with the same guarantees and transport.
	Incomparable bool

	Claim    Claim
	Concerns Concerns
	Absent   []Absence
	Stopping *Stopping
}

// Claim is the main finding: [Ranked], [Grouped], [Matrix], [Anomaly], [ReadModes] or [Unranked].
type Claim interface {
	// headline states the claim briefly, without a full stop.
	headline(writer) string
	// sentences states the claim in full, with the summary's concerns and without full stops.
	sentences(writer) []string
}

// ranking is a [Claim] that orders the sides.
type ranking interface{ undecided(*Summary) bool }

// writer puts the findings of a summary into words.
type writer struct {
	*Summary
	words     metric.Phrases
	bare      bool // omit confidence intervals
	explained bool // the sentence already says why there is no confidence interval
}

func (s *Summary) writer() writer { return writer{Summary: s, words: s.Metric.Phrasing()} }

func (w writer) withoutIntervals() writer {
	w.bare = true
	return w
}

func (w writer) withoutExplanation() writer {
	w.explained = true
	return w
}

// Headline states the claim and its concerns without confidence intervals or a full stop.
func (s *Summary) Headline() string { return s.writer().withoutIntervals().headline() }

// Brief is the headline as a sentence, with confidence intervals.
func (s *Summary) Brief() string { return s.writer().headline() + "." }

func (w writer) headline() string {
	return w.Claim.headline(w) + prefix(", but ", w.describeConcerns(w.Concerns.Regressions))
}

// Sentences states all findings in full.
func (s *Summary) Sentences() []string {
	sentences := s.Claim.sentences(s.writer())
	for _, a := range s.Absent {
		sentences = append(sentences, a.sentence())
	}
	if s.Stopping != nil {
		sentences = append(sentences, s.Stopping.sentence())
	}
	for i := range sentences {
		sentences[i] += "."
	}
	return sentences
}

// Undecided reports whether the claim is that the best side could not be determined.
func (s *Summary) Undecided() bool {
	claim, ranks := s.Claim.(ranking)
	return ranks && claim.undecided(s)
}

// Title completes the summary's headline for a chart, where it stands alone.
func (s *Summary) Title(headline string) string {
	switch {
	case s.Undecided(): // such a headline does not name the metric
		return Capitalize(s.Metric.Phrasing().ChartNoun) + ": " + lowerFirst(headline)
	case s.Incomparable:
		return headline + " (not like for like)"
	}
	return headline
}

// nameSeries turns a clause into a sentence that names the only series, if there is just one.
func (w writer) nameSeries(clause string) string {
	if w.Series != "" {
		return w.Series + ": " + clause
	}
	return Capitalize(clause)
}

// Stopping describes the sequential test from which a claim comes.
type Stopping struct {
	Repeats []int // of each primary result
	Limit   int
	Decided bool
}

func (s Stopping) sentence() string {
	text := "The experiment was to repeat until decided, and has %s of at most %d repeats; the verdict allows for its interim analyses"
	if s.Decided && slices.Min(s.Repeats) < s.Limit {
		text = "The experiment stopped early, after %s of at most %d repeats; the verdict allows for that"
	}
	return fmt.Sprintf(text, CountRange(s.Repeats), s.Limit)
}
