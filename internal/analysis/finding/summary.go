// Package finding holds findings as typed values, and writes their sentences.
//
// A [Summary] makes one [Claim] about a workload, and lists the concerns that the claim would hide.
// Code that needs to know what was found inspects these values, never the text. The words for a
// metric come from the registry: see [metric.Phrases].
//
// # Map of the files
//
//   - summary.go, finding.go, ratio*, matrix_position.go: the types of findings
//   - first_sentence.go, verdict_on_sides.go, ranked_cases.go, lead_text.go, unranked_text.go: stating a ranking, or results without one
//   - setups*, shared_connections.go, scaling.go, replication.go, hardware_text.go: stores compared setup by setup
//   - concerns.go, shortfalls.go, anomaly_text.go, like_for_like_text.go, bottleneck_text.go, memory_text.go, precision.go: what qualifies a claim
//   - used_runs_text.go, left_out_text.go: the runs that a conclusion uses and omits
//   - verdict_headline.go, who_meets_target.go: the sentences on gates and targets
//   - sizing*, failover*: the answer of a sizing, and its failures of the leader
//   - slide_titles*: the titles of slides
//   - signed_change.go, word_lists.go, writes_or_reads.go: small parts of sentences
package finding

import (
	"fmt"
	"slices"

	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/model/storename"
	"github.com/benchctl/benchctl/internal/text/format"
)

// Summary is everything that was found about one workload.
type Summary struct {
	Impact *Outage       // nil without faults, or if a required target leads
	Metric metric.Metric // the primary metric
	Margin float64       // for equivalence, as a fraction
	Sides  []string      // the name of each side, as the subject of a sentence
	// StoreNames names the stores of the summary's runs.
	StoreNames storename.Names
	// Versions has the version of each side, if the sides are versions of one store.
	Versions []string
	Keys     []string // the keys that distinguish the cases
	Size     Position // the node and thread counts that all runs share
	Voters   bool     // some cluster has further members, which do not vote
	Series   string   // the name of the series, if there is only one
	Swept    string   // the value of a workload's sweep for which the claim holds, such as "with 10 threads"
	Turns    []Turn   // the other values, if another store measured best there
	Runs     int
	// Verified counts the runs that passed a verification of all their values.
	Verified int
	// RunsInMemory counts the runs whose nodes kept their data on a filesystem in memory.
	RunsInMemory int
	// Incomparable is set if some case has no two sides with the same guarantees and transport.
	Incomparable bool
	// Opposed is set if two sides clearly differ in opposite directions, in different setups or
	// operations. No sentence then blames noise or calls the sides equal.
	Opposed bool
	// HasHistory is that of the summary's [Basis].
	HasHistory bool

	Variation *Variation // nil unless a setting varies within a store
	Rounds    Rounds
	// SharedCores counts the cores of the one machine that ran all nodes. It is 0 if there were several, or it is unknown.
	SharedCores int

	Claim    Claim
	Concerns Concerns
	Absent   []Anomaly // those that the workload looked for, and did not find
	Stopping *Stopping
	Goal     Goal   // set by package results
	Limits   string // the result of [StateLimits], unless all limits are unknown
	// MainLimit says what limited the main setup, or that all shared some cores. It is empty without a main setup.
	MainLimit string
	// OfOneRun has the codes of the cautions that concern one run of a series. An interval includes their effect.
	OfOneRun []string

	MoreThreads string     // the command that goes on where [Setups.Rising] ends, or ""
	Unlike      string     // the result of [Summary.Obstacle]
	Conditions  Conditions // of the primary results
	MakesFair   bool       // the advised command makes the sides like for like
	Longer      string     // what the advised command lengthens, such as "a longer warm-up", or ""
}

// Claim is the main finding: [Setups] or [Results].
type Claim interface {
	// headline states the claim briefly, with the concerns that contradict it and without a full stop.
	headline(writer) string
	// statements states the claim in full, with the summary's concerns and without full stops. The first is
	// short, and others may be empty.
	statements(writer) []Statement
	undecided(*Summary) bool
}

// Statement is a finding in one sentence, which has one claim and at most two ratios.
type Statement struct {
	Topic string // empty unless the claim is [Setups]
	Text  string
}

// withTopic turns sentences into statements.
func withTopic(topic string, sentences ...string) (all []Statement) {
	for _, text := range sentences {
		all = append(all, Statement{topic, text})
	}
	return all
}

// writer puts the findings of a summary into words.
type writer struct {
	*Summary
	words metric.Phrases
	bare  bool // omit confidence intervals
	terse bool // give one ratio in place of a range, because the sentence has another ratio
	plain bool // give neither ratios nor rivals

	medians      bool // give the medians behind a regression
	rankingFirst bool // see [Summary.StatementsAfterVerdict]
}

func (s *Summary) writer() writer { return writer{Summary: s, words: s.Metric.Phrasing()} }

func (w writer) withoutIntervals() writer {
	w.bare = true
	return w
}

// Headline states the claim and its concerns without confidence intervals or a full stop.
func (s *Summary) Headline() string {
	return s.noteMemory(s.Claim.headline(s.writer().withoutIntervals()))
}

// Statements states all findings in full. It returns nil if there is no claim.
func (s *Summary) Statements() []Statement { return s.writer().statements() }

func (w writer) statements() []Statement {
	s := w.Summary
	if s.Claim == nil {
		return nil
	}
	all := s.Claim.statements(w.withoutIntervals())
	all = append(all, Statement{Topic: "Precision", Text: s.StateMissedGoal()})
	all = slices.DeleteFunc(all, func(st Statement) bool { return st.Text == "" })
	if len(all) > 0 {
		all[0].Text = s.noteMemory(all[0].Text)
	}
	for _, a := range s.Absent {
		all = append(all, Statement{Text: format.Capitalize(a.clause(false))})
	}
	if s.Stopping != nil {
		all = append(all, Statement{Text: s.Stopping.Sentence()})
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

// Setups returns the comparison of setups, which is empty if the summary makes another claim.
func (s *Summary) Setups() Setups {
	claim, _ := s.Claim.(Setups)
	return claim
}

// cases returns the rankings on which the headline rests.
func (s *Summary) cases() []Case {
	m, bySetup := s.Claim.(Setups)
	if bySetup {
		return m.MainSetup().Cases()
	}
	results, _ := s.Claim.(Results)
	return results.Cases
}

// Decided reports whether the claim orders the sides, or shows that the best are tied.
func (s *Summary) Decided() bool {
	_, bySetup := s.Claim.(Setups)
	return (bySetup || len(s.cases()) > 0) && !s.Undecided()
}

// Undecided reports whether the claim is that the best side could not be determined.
func (s *Summary) Undecided() bool { return s.Claim != nil && s.Claim.undecided(s) && !s.AtTimer() }

// NamesLeader reports whether some side clearly leads one of the cases on which the headline rests.
func (s *Summary) NamesLeader() bool {
	return slices.ContainsFunc(s.cases(), func(c Case) bool { return c.Outcome() == Differs })
}

const notLikeForLike = " (not like for like)"

// Title completes the summary's headline for a chart, where it stands alone.
func (s *Summary) Title(headline string) string {
	switch {
	case s.Undecided() && !s.NamesLeader(): // such a headline does not name the metric
		return format.Capitalize(s.Metric.Phrasing().ChartNoun) + ": " + lowerUnlessNamed(headline, s.names())
	case s.Incomparable:
		return headline + notLikeForLike
	}
	return headline
}

// Stopping describes the sequential test from which a claim comes.
type Stopping struct {
	Repeats []int // of each primary result
	Limit   int
	Decided bool
}

// Sentence says when the experiment stopped, without a full stop.
func (s Stopping) Sentence() string {
	text := "The experiment was to repeat until decided, and has %s of at most %d repeats; the verdict allows for its interim analyses"
	if s.Decided && slices.Min(s.Repeats) < s.Limit {
		text = "The experiment stopped early, after %s of at most %d repeats; the verdict allows for that"
	}
	return fmt.Sprintf(text, CountRange(s.Repeats), s.Limit)
}

// names returns the names with which a sentence can begin. They keep their case.
func (s *Summary) names() []string {
	return append(s.StoreNames.Each(s.Setups().Stores), s.Sides...)
}

// sentence capitalizes a clause, unless it begins with a name.
func (w writer) sentence(clause string) string {
	if beginsWithName(clause, w.names()) {
		return clause
	}
	return format.Capitalize(clause)
}
