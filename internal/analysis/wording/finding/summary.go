// Package finding holds findings as typed values, and writes their sentences.
//
// A [Findings] holds the answer about a workload, and lists the concerns that it would hide.
// Code that needs to know what was found inspects these values, never the text. The words for a
// metric come from the registry: see [metric.Phrases].
//
// # Map of the files
//
//   - summary.go, finding.go, ratio*, matrix_position.go: the types of findings
//   - headline.go, title.go, statements.go, unknown.go, lead_text.go, unranked_text.go: stating a ranking, or results without one
//   - setups*, shared_connections.go, scaling.go, replication.go, hardware_text.go: stores compared setup by setup
//   - concerns.go, shortfalls.go, anomaly_text.go, like_for_like_text.go, bottleneck_text.go, memory_text.go, precision.go: what qualifies a claim
//   - used_runs_text.go, left_out_text.go: the runs that a conclusion uses and omits
//   - verdict_headline.go, who_meets_target.go: the sentences on gates and targets
//   - sizing*, failover*: the answer of a sizing, and its failures of the leader
//   - signed_change.go, word_lists.go, writes_or_reads.go: small parts of sentences
package finding

import (
	"fmt"
	"slices"

	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/model/storename"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/text/format"
)

// Findings is everything that was found about one workload.
type Findings struct {
	Impact *Outage       // nil without faults, or if a required target leads
	Metric metric.Metric // the primary metric
	Margin float64       // for equivalence, as a fraction
	Sides  []string      // the name of each side, as the subject of a sentence
	// StoreNames names the stores of the summary's runs.
	StoreNames storename.Names
	Series     string // the name of the series, if there is only one
	Runs       int
	// Verified counts the runs that passed a verification of all their values.
	Verified int
	// RunsInMemory counts the runs whose nodes kept their data on a filesystem in memory.
	RunsInMemory int
	// Incomparable is set if some case has no two sides with the same guarantees and transport.
	Incomparable bool
	// HasHistory means that the selected results changed over time.
	HasHistory bool

	Variation *Variation // nil unless a setting varies within a store
	// SharedCores counts the cores of the one machine that ran all nodes. It is 0 if there were several, or it is unknown.
	SharedCores int

	// Opening quotes the values that the workload asks for, if that is no ranking.
	Opening     []Quote
	LostNoWrite bool // the faults lost no acknowledged write
	// Cases are the rankings that the headline states, and Elsewhere are those of the other setups, apart from [Setups.Sharing].
	Cases, Elsewhere []Case
	Axes             []Axis
	Where            string // the conditions of the Cases, such as "on 3 nodes with 64 threads"
	Essential        string // a condition that even the first sentence must name, or ""
	BySetup          Setups // empty unless the results are arranged by setup
	Omitted          []Omission
	Unrecovered      []string // the setups whose outage did not end, and which therefore have no rank
	NoFailover       bool     // the outages of all of them lasted for as long as their faults were held
	NotRanked        string   // why sides have no cases, as a clause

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
	Unlike      string     // the result of [Findings.Obstacle]
	Conditions  Conditions // of the primary results
	MakesFair   bool       // the advised command makes the sides like for like
	Longer      string     // what the advised command lengthens, such as "a longer warm-up", or ""
}

// writer puts the findings of a summary into words.
type writer struct {
	*Findings
	words   metric.Phrases
	bare    bool // omit confidence intervals
	terse   bool // give one ratio in place of a range, because the line has another ratio
	medians bool // give the medians behind a regression
}

func (s *Findings) writer() writer { return writer{Findings: s, words: s.Metric.Phrasing()} }

func (w writer) withoutIntervals() writer {
	w.bare = true
	return w
}

// MainFinding returns the finding with which the ranking begins. There must be cases.
func (s *Findings) MainFinding() Finding { return s.findings(s.Cases)[0] }

// Decided reports whether the answer orders the sides, or shows that the best are tied.
func (s *Findings) Decided() bool { return len(s.Cases)+len(s.BySetup.All) > 0 && !s.Undecided() }

// Undecided reports whether more repeats are needed to tell which side is best.
func (s *Findings) Undecided() bool {
	if s.AtTimer() {
		return false
	}
	if len(s.BySetup.Stores) == 1 {
		return every(s.BySetup.MainPairs(), func(p Pair) bool { return p.Ratio.Undecided() })
	}
	findings := Group(s.Cases)
	switch {
	case len(s.Cases) == 0:
		return false
	case s.BySetup.All != nil && s.BySetup.MainSetup().SplitsWritesAndReads():
		return slices.ContainsFunc(findings, func(f Finding) bool { return f.Outcome == Inconclusive })
	case s.BySetup.All != nil:
		findings = leadersFirst(findings)
	case s.Cases[0].Group != "" || Opposed(s.Cases): // most cases would hide opposite leads
		findings = s.latencyFirst(s.Cases)
	}
	return findings[0].Outcome == Inconclusive
}

// RepeatsNeeded estimates the repeats that would decide what the answer states as open, or returns 0. The sentence of a
// finding gives the reason of its first case, so the finding counts only if repeats can remove that reason.
func (s *Findings) RepeatsNeeded() int {
	if len(s.BySetup.Stores) == 1 {
		var counts Case
		for _, p := range s.BySetup.MainPairs() {
			counts.Rivals = append(counts.Rivals, Rival{Ratio: p.Ratio})
		}
		return RepeatsNeeded([]Case{counts})
	}
	var open []Case
	for _, f := range s.findings(s.Cases) {
		if f.Cases[0].openRatio().Repeats > 0 {
			open = append(open, f.Cases...)
		}
	}
	return RepeatsNeeded(open)
}

// NamesLeader reports whether some side clearly leads one of the cases on which the headline rests.
func (s *Findings) NamesLeader() bool {
	return slices.ContainsFunc(s.Cases, func(c Case) bool { return c.Outcome() == Differs })
}

// LacksRepeats reports whether too few runs are all that keeps the sides from getting a verdict.
func (s *Findings) LacksRepeats() bool {
	return len(s.Cases) > 0 && every(s.Cases, func(c Case) bool { return c.Unknown().Reason == TooFewRuns })
}

// latencyFirst groups the cases that are ranked by latency, and then those of throughput.
func (s *Findings) latencyFirst(cases []Case) (all []Finding) {
	for _, additive := range []bool{false, true} {
		own := moreslices.Filter(cases, func(c Case) bool { return s.metricOf(c).Additive == additive })
		all = append(all, leadersFirst(Group(own))...)
	}
	return all
}

// metricOf returns the metric by which a case is ranked.
func (s *Findings) metricOf(c Case) metric.Metric {
	if c.Metric != "" {
		return metric.Of(c.Metric)
	}
	return s.Metric
}

const notLikeForLike = " (not like for like)"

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
func (s *Findings) names() []string {
	return append(s.StoreNames.Each(s.BySetup.Stores), s.Sides...)
}

// sentence capitalizes a clause, unless it begins with a name.
func (w writer) sentence(clause string) string {
	if beginsWithName(clause, w.names()) {
		return clause
	}
	return format.Capitalize(clause)
}
