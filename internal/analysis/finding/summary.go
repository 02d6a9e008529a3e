// Package finding holds findings as typed values, and writes their sentences.
//
// A [Summary] makes one [Claim] about a workload, and lists the concerns that the claim would hide.
// Code that needs to know what was found inspects these values, never the text. The words for a
// metric come from the registry: see [metric.Phrases].
package finding

import (
	"fmt"
	"slices"

	"github.com/benchctl/benchctl/internal/values/metric"
)

// Summary is everything that was found about one workload.
type Summary struct {
	Impact *Outage       // nil without faults, or if a required target leads
	Metric metric.Metric // the primary metric
	Margin float64       // for equivalence, as a fraction
	Sides  []string      // the name of each side, as the subject of a sentence
	Keys   []string      // the keys that distinguish the cases
	Size   Position      // the node and thread counts that all runs share
	Series string        // the name of the series, if there is only one
	Runs   int
	// RunsInMemory counts the runs whose nodes kept their data on a filesystem in memory.
	RunsInMemory int
	// Incomparable is set if some case has no two sides with the same guarantees and transport.
	Incomparable bool
	// Opposed is set if two sides clearly differ in opposite directions, in different setups or
	// operations. No sentence then blames noise or calls the sides equal.
	Opposed bool

	Claim    Claim
	Concerns Concerns
	Absent   []Absence
	Stopping *Stopping
	Goal     Goal   // set by package results
	Limits   string // the result of [StateLimits], unless all limits are unknown
	// MainLimit says what limited the main setup, or that all shared some cores. It is empty without a main setup.
	MainLimit string
	// OfOneRun has the codes of the cautions that concern one run of a series. An interval includes their effect.
	OfOneRun []string

	MoreThreads string // the command that goes on where [Setups.Rising] ends, or ""
}

// Claim is the main finding: [Ranked], [Grouped], [Setups], [Anomaly], [ReadModes] or [Unranked].
type Claim interface {
	// headline states the claim briefly, with the concerns that contradict it and without a full stop.
	headline(writer) string
	// statements states the claim in full, with the summary's concerns and without full stops. It may
	// return empty statements.
	statements(writer) []Statement
}

// Statement is a finding in one sentence, which has one claim and at most two ratios.
type Statement struct {
	Topic string // empty unless the claim is [Setups]
	Text  string
}

// withoutTopics turns sentences into statements.
func withoutTopics(sentences ...string) []Statement {
	all := make([]Statement, len(sentences))
	for i, text := range sentences {
		all[i].Text = text
	}
	return all
}

// ranking is a [Claim] that orders the sides.
type ranking interface{ undecided(*Summary) bool }

// writer puts the findings of a summary into words.
type writer struct {
	*Summary
	words metric.Phrases
	bare  bool // omit confidence intervals
	terse bool // give one ratio in place of a range, because the sentence has another ratio

	medians bool // give the medians behind a regression
}

func (s *Summary) writer() writer { return writer{Summary: s, words: s.Metric.Phrasing()} }

func (w writer) withoutIntervals() writer {
	w.bare = true
	return w
}

func (w writer) tersely() writer {
	w.terse = true
	return w
}

// Headline states the claim and its concerns without confidence intervals or a full stop.
func (s *Summary) Headline() string {
	return s.noteMemory(s.Claim.headline(s.writer().withoutIntervals()))
}

// Statements states all findings in full. It returns nil if there is no claim.
func (s *Summary) Statements() []Statement {
	if s.Claim == nil {
		return nil
	}
	all := s.Claim.statements(s.writer())
	if _, bySetup := s.Claim.(Setups); bySetup && s.Impact != nil { // the other claims open with it
		all = append(withoutTopics(Capitalize(s.Impact.clause())), all...)
	}
	all = append(all, Statement{Topic: "Precision", Text: s.StateMissedGoal()})
	all = slices.DeleteFunc(all, func(st Statement) bool { return st.Text == "" })
	if len(all) > 0 {
		all[0].Text = s.noteMemory(all[0].Text)
	}
	for _, a := range s.Absent {
		all = append(all, Statement{Text: a.sentence()})
	}
	if s.Stopping != nil {
		all = append(all, Statement{Text: s.Stopping.sentence()})
	}
	for i := range all {
		all[i].Text += "."
	}
	return all
}

// Sentences returns the texts of the statements.
func (s *Summary) Sentences() (sentences []string) {
	for _, st := range s.Statements() {
		sentences = append(sentences, st.Text)
	}
	return sentences
}

// Decided reports whether the claim orders the sides, or shows that the best are tied.
func (s *Summary) Decided() bool {
	claim, ranks := s.Claim.(ranking)
	return ranks && !claim.undecided(s)
}

// Undecided reports whether the claim is that the best side could not be determined.
func (s *Summary) Undecided() bool {
	claim, ranks := s.Claim.(ranking)
	return ranks && claim.undecided(s)
}

// Title completes the summary's headline for a chart, where it stands alone.
func (s *Summary) Title(headline string) string {
	claim, bySetup := s.Claim.(Setups)
	namesLeader := bySetup && slices.ContainsFunc(claim.MainSetup().Cases(), func(c Case) bool { return c.Outcome() == Differs })
	switch {
	case s.Undecided() && !namesLeader: // such a headline does not name the metric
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
