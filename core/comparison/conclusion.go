package comparison

import (
	"cmp"
	"slices"

	"github.com/benchctl/benchctl/core/selection"
	"github.com/benchctl/benchctl/core/workload"
	"github.com/benchctl/benchctl/internal/analysis/finding"
)

// This file gathers the findings of a summary. Package finding writes their sentences.

// carrier gives the charts a summary's typed findings: see [finding.Of].
type carrier = finding.Carrier

// conclude determines the summary's findings, and sets its texts.
func (s *Summary) conclude(l *Workload) {
	found := &finding.Summary{Metric: s.Metric.definition(), Margin: s.Margin, Keys: s.Keys, Size: l.sharedSize(), Runs: l.Compared}
	for _, r := range l.Runs {
		if r.dataInMemory() {
			found.RunsInMemory++
		}
	}
	if len(l.Series) == 1 {
		found.Series = l.Series[0].Name
	}
	if len(s.Ranking) > 0 {
		s.claimRanking(l, found)
		s.addNotes(l)
	} else {
		found.Claim = s.unranked(l)
		s.Guarantees = finding.StateGuarantees(selection.ValuesOf(l.Runs, promiseWords))
	}
	if o, is := s.opening(l).(finding.Outage); is && l.lead.figure == "" {
		found.Impact = &o
	}
	found.Concerns.Failures = l.unexpectedFailures(s.Differences)
	s.addAnomalies(l, found)
	s.carrier = finding.Carry(found)
	s.Headline, s.Sentences = found.LeadingHeadline(), found.Sentences()
	s.Brief = s.Headline + "."
	s.averageMatrix(l.withoutSharing(), found)
}

// claimRanking makes the ranking the claim, and adds its conditions and the regressions it hides.
func (s *Summary) claimRanking(l *Workload, found *finding.Summary) {
	d, all := s.Differences, plainCases(s.Ranking)
	for side := range d.Sides {
		found.Sides = append(found.Sides, d.subject(side))
	}
	found.Incomparable = slices.ContainsFunc(all, func(c finding.Case) bool { return c.Incomparable })
	found.Stopping = d.stopping()

	var stated []finding.Case
	var main finding.Finding
	setups, bySetup := s.claimSetups(l)
	allMetrics := d.withAllMetrics()
	if bySetup {
		setups.Latency = allMetrics.mainLatency(setups)
		found.Claim = setups
		s.NotAtLimit = setups.RisingStores()
		found.Opposed = len(setups.Reversals()) > 0
		stated = setups.MainSetup().Cases()
		s.RepeatsNeeded = setups.RepeatsNeeded()
	} else {
		stated = plainCases(s.statedCases(l))
		found.Opposed = finding.Opposed(stated)
		s.RepeatsNeeded = finding.RepeatsNeeded(all)
		if all[0].Group != "" {
			claim := finding.Grouped{Opening: s.opening(l), Cases: all, Omitted: s.primaryGaps(l)}
			found.Claim, main = claim, claim.Findings(found)[0]
		} else {
			claim := s.ranked(l, stated)
			found.Claim, main = claim, claim.Main()
		}
	}
	found.Concerns.Regressions = s.hiddenRegressions(allMetrics, found.Claim, main)
	under := d.primaryConditions()
	s.Guarantees, s.unlike = found.StateConditions(under, stated), under.Unequal || under.Transports
}

// ranked returns the claim that goes case by case.
func (s *Summary) ranked(l *Workload, cases []finding.Case) finding.Ranked {
	claim := finding.Ranked{Opening: s.opening(l), Cases: cases}
	if s.Metric.fault {
		claim.Unrecovered = s.medians(l, workload.FigureOutage).Unmeasured()
		return claim
	}
	for _, g := range s.Differences.Gaps {
		if g.Metric == s.Metric.Name && (len(l.Answers.Phases) == 0 || slices.Contains(l.Answers.Phases, g.Phase)) {
			claim.Omitted = append(claim.Omitted, finding.Omission{Name: g.Name, Reason: g.Reason})
		}
	}
	return claim
}

// unranked returns the claim of a summary that ranks nothing.
func (s *Summary) unranked(l *Workload) finding.Unranked {
	claim := finding.Unranked{Opening: s.opening(l), Reason: finding.NoCommonCase}
	if claim.Opening == nil {
		claim.Opening = finding.Quantities{s.medians(l, workload.Figure(s.Metric.Name))}
	}
	switch {
	case s.Differences == nil:
		claim.Reason = finding.NoSides
	case l.lostNodes():
		claim.Reason = finding.LostNodes
	case s.Differences.betweenLoads():
		claim.Reason = finding.DifferentLoads
	}
	return claim
}

// sharedSize returns the node and thread counts that all runs share.
func (l *Workload) sharedSize() (size finding.Position) {
	for _, dim := range []finding.Dimension{finding.Nodes, finding.Threads} {
		key := finding.MatrixKeys[dim]
		if value := l.Runs[0].Value(key); value != "0" && !selection.Varies(l.Runs, key) {
			size[dim] = value
		}
	}
	return size
}

// subject returns a side's name as the subject of a sentence. A setting such as "3 nodes"
// cannot be a subject, so the store's name precedes it.
func (d *Differences) subject(side int) string {
	key, s := d.By, d.Sides[side]
	if s.label == "" || len(key) != 1 || key[0] == "store" || key[0] == "workload" || selection.Varies(s.runs, "store") {
		return d.Label(side)
	}
	if key[0] == selection.LabelPrefix+selection.SetupLabel {
		return s.Name
	}
	return s.runs[0].Store + " with " + s.label
}

// primaryGaps returns the results that could not be compared in their primary metric.
func (s *Summary) primaryGaps(l *Workload) (gaps []finding.Omission) {
	for _, m := range l.primaries() {
		primary := l.primaryFor(m)
		for _, g := range s.Differences.Gaps {
			if g.Metric == m.Name && primary(Part{Phase: g.Phase, Group: g.Group, Op: g.Op}) {
				gaps = append(gaps, finding.Omission{Name: g.Name, Reason: g.Reason})
			}
		}
	}
	return gaps
}

// statedCases returns the cases that the sentences describe. The operations of a mixed
// phase share one throughput, so only the most frequent operation is described. Its ratio
// is the most precise.
func (s *Summary) statedCases(l *Workload) []Ranking {
	if !s.Metric.definition().Additive || !l.Mixed() {
		return s.Ranking
	}
	var cases []Ranking
	for rest := s.Ranking; len(rest) > 0; {
		n := 1
		for n < len(rest) && slices.Equal(rest[n].Values, rest[0].Values) {
			n++
		}
		mix := rest[:n]
		rest = rest[n:]
		most := mostFrequent(mix)
		if n == 1 || slices.ContainsFunc(mix, func(r Ranking) bool { return !r.agrees(most) }) {
			return s.Ranking
		}
		most.Name = "the mixed load"
		cases = append(cases, most)
	}
	return cases
}

// mostFrequent returns the throughput ranking of the most frequent operation of a mixed phase.
func mostFrequent(mix []Ranking) Ranking {
	return slices.MaxFunc(mix, func(a, b Ranking) int { return cmp.Compare(a.Entries[0].Estimate.Value, b.Entries[0].Estimate.Value) })
}

// agrees reports whether two rankings have the same order and outcome, and whether their
// ratios differ by no more than a random mix of operations would explain. The rankings can
// disagree if separate clients run the operations.
func (r Ranking) agrees(other Ranking) bool {
	const apart = 1.15
	return r.plain().Outcome() == other.plain().Outcome() && slices.EqualFunc(r.Entries, other.Entries, func(a, b Entry) bool {
		if a.Ratio == nil || b.Ratio == nil {
			return a.side == b.side && a.Ratio == b.Ratio
		}
		return a.side == b.side && max(a.Ratio.Value/b.Ratio.Value, b.Ratio.Value/a.Ratio.Value) <= apart
	})
}
