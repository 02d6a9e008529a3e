package summary

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"github.com/benchctl/benchctl/internal/analysis/comparison"
	"github.com/benchctl/benchctl/internal/analysis/difference"
	"github.com/benchctl/benchctl/internal/analysis/finding"
	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/storename"
	"github.com/benchctl/benchctl/internal/model/warning"
	"github.com/benchctl/benchctl/internal/workload"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// This file gathers the findings of a summary. Package finding writes their sentences.

// conclude determines the summary's findings, and sets its texts.
func (s *Summary) conclude(l *comparison.Workload) {
	found := &finding.Summary{Metric: s.Metric.Definition(), Margin: s.Margin, Keys: s.Keys, Size: l.SharedSize(), Runs: l.Compared}
	found.StoreNames = storename.Of(l.Runs)
	for _, r := range l.Runs {
		found.Voters = found.Voters || r.HasNonVoters()
		if r.Verified == record.Held && !r.IsSampled() {
			found.Verified++
		}
		if r.DataInMemory() {
			found.RunsInMemory++
		}
	}
	if len(l.Series) == 1 {
		found.Series = found.StoreNames.Series(l.Series[0].Name)
	}
	if len(s.Ranking) > 0 {
		s.claimRanking(l, found)
		s.notePairing(l)
		found.Concerns.FaultFailures = faultFailures(l, s.Differences)
	} else {
		found.Claim = s.unranked(l)
		s.Guarantees = finding.StateGuarantees(selection.ValuesOf(l.Runs, comparison.PromiseKey))
		s.unlike = s.Differences != nil && slices.ContainsFunc(l.Caveats, isAboutUnlikeSides)
	}
	if l.Lead.Figure == "" {
		_, found.Impact = s.opening(l)
	}
	found.Concerns.Failures = unexpectedFailures(l, s.Differences)
	found.Concerns.KeptLocks = keptLocks(l)
	found.Concerns.MissedRates = missedRates(l)
	s.addAnomalies(l, found)
	s.Findings = found
	s.Headline, s.Sentences = found.LeadingHeadline(), found.Sentences()
	s.Brief = s.Headline + "."
}

func isAboutUnlikeSides(c comparison.Caveat) bool {
	return warning.KindOf(c.Warning).Prominence == warning.Unlike && !comparison.IsAboutPremise(c)
}

// claimRanking makes the ranking the claim, and adds its conditions and the regressions it hides.
func (s *Summary) claimRanking(l *comparison.Workload, found *finding.Summary) {
	d, all := s.Differences, PlainCases(s.Ranking)
	found.Sides, found.Versions = nameSides(d)
	found.Incomparable = slices.ContainsFunc(all, func(c finding.Case) bool { return c.Incomparable })
	found.Stopping = d.Stopping()

	var stated []finding.Case
	var main finding.Finding
	setups, bySetup := s.claimSetups(l)
	allMetrics := withAllMetrics(d)
	if bySetup {
		setups.StoreNames = found.StoreNames
		setups.Latency = rankLatency(allMetrics, setups.MainSetup())
		found.Claim = setups
		s.NotAtLimit = setups.RisingStores()
		found.Opposed = len(setups.Reversals()) > 0
		stated = setups.MainSetup().Cases()
		s.RepeatsNeeded = setups.RepeatsNeeded()
		found.Swept = nameSwept(l, slices.DeleteFunc(slices.Clone(s.Setups), func(r Ranking) bool { return !r.Main }))
		found.Turns = trendTurns(l, s.Setups)
	} else {
		all = PlainCases(withoutTrend(l, s.Ranking))
		stated = PlainCases(withoutTrend(l, s.statedCases(l)))
		found.Swept = nameSwept(l, withoutTrend(l, s.Ranking))
		found.Turns = trendTurns(l, s.Ranking)
		found.Opposed = finding.Opposed(stated)
		s.RepeatsNeeded = finding.RepeatsNeeded(all)
		claim := s.ranked(l, stated)
		if all[0].Group != "" {
			claim.Cases = all
		}
		found.Claim = claim
		main = claim.Main(found)
	}
	found.Concerns.Regressions = s.hiddenRegressions(allMetrics, found.Claim, main)
	found.Conditions = primaryConditions(d, s.Ranking)
	found.Unlike = found.Obstacle(found.Conditions)
	s.Guarantees = found.StateConditions(found.Conditions, stated)
	s.unlike = found.Unlike != ""
}

// ranked returns the claim that goes case by case.
func (s *Summary) ranked(l *comparison.Workload, cases []finding.Case) finding.Results {
	claim := finding.Results{Cases: cases}
	claim.Opening, _ = s.opening(l)
	if s.Metric.Fault {
		outages := s.medians(l, workload.FigureOutage)
		claim.Unrecovered = outages.Unmeasured()
		claim.NoFailover = outages.LacksFailovers()
	} else {
		claim.Omitted = s.primaryGaps(l)
	}
	return claim
}

// unranked returns the claim of a summary that ranks nothing.
func (s *Summary) unranked(l *comparison.Workload) (claim finding.Results) {
	claim.Opening, _ = s.opening(l)
	if claim.Opening == nil {
		claim.Opening = []finding.Quote{s.medians(l, workload.Figure(s.Metric.Name))}
	}
	switch {
	case s.Differences == nil:
	case l.LostNodes():
		claim.Unranked = "some runs lost a node"
	case s.Differences.BetweenLoads():
		claim.Unranked = "the series have different offered loads"
	default:
		claim.Unranked = "no two setups have a comparable " + s.Metric.Noun()
	}
	return claim
}

// notePairing records whether all sides were measured in alternating slices, and adds the note on that.
func (s *Summary) notePairing(l *comparison.Workload) {
	s.paired = !slices.ContainsFunc(l.Runs, func(r *comparison.Run) bool { return !r.Setup.Paired }) &&
		!slices.ContainsFunc(s.Differences.Sides[1:], func(side *difference.Side) bool { return side.Blocks == 0 })
	note := "Ratios compare single runs, so they can differ from the ratios of the values."
	if s.paired {
		note = "Paired runs took turns in short slices, so that the machine's drift affects them alike."
	}
	s.Notes = append(s.Notes, note)
}

// nameSides returns the subject of each side. It also returns their versions if they are named by nothing else.
func nameSides(d *difference.Differences) (subjects, versions []string) {
	byVersion := slices.Equal(d.By, []string{"store-version"})
	storeOf := func(side int, r *comparison.Run) string {
		if byVersion { // each version counts as a store
			return storename.Driver(r.Store) + "/" + strconv.Itoa(side)
		}
		return r.Store
	}
	names := storename.Displayed(storename.SidesOf(d.Workload.Runs))
	for i, side := range d.Sides {
		for _, r := range side.RunList {
			names.Add(storeOf(i, r), r.StoreVersion, r.Setup.External)
		}
	}
	products := map[string]bool{}
	for i, side := range d.Sides {
		store := storeOf(i, side.RunList[0])
		release := names.Release(store)
		subject := d.Subject(i, names)
		if byVersion && names.Given(d.By[0], side.Name) != "" {
			release = ""
		}
		if release != "" && (byVersion || slices.Equal(d.By, []string{"store"})) {
			subject = names.Name(store)
			versions = append(versions, release)
			products[strings.TrimSuffix(subject, release)] = true
		}
		subjects = append(subjects, subject)
	}
	if len(versions) < len(subjects) || len(products) > 1 {
		return subjects, nil
	}
	return subjects, versions
}

// primaryGaps returns the results that could not be compared in their primary metric.
func (s *Summary) primaryGaps(l *comparison.Workload) (gaps []finding.Omission) {
	for _, m := range l.Primaries() {
		primary := l.PrimaryFor(m)
		for _, g := range s.Differences.Gaps {
			part := comparison.Part{Phase: g.Phase, Group: g.Group, Op: g.Op}
			if g.Metric == m.Name && primary(part) && !keepsLocks(l, part) {
				gaps = append(gaps, finding.Omission{Name: g.Name, Reason: g.Reason})
			}
		}
	}
	return gaps
}

// statedCases returns the cases that the sentences describe. The operations of a mixed
// phase share one throughput, so only their total is described or, if the table has none, the
// most frequent operation.
func (s *Summary) statedCases(l *comparison.Workload) []Ranking {
	if !s.Metric.Definition().Additive {
		return s.Ranking
	}
	counted := metric.CountedOps(s.Ranking, func(r Ranking) string { return r.Op })
	if !l.Mixed() {
		return counted
	}
	var cases []Ranking
	for rest := counted; len(rest) > 0; {
		n := 1
		for n < len(rest) && slices.Equal(rest[n].Values, rest[0].Values) {
			n++
		}
		mix := rest[:n]
		rest = rest[n:]
		most := MostFrequent(slices.Concat(mix, rankTotal(s.Differences, mix[0])))
		if n == 1 || slices.ContainsFunc(mix, func(r Ranking) bool { return !r.agrees(most) }) {
			return counted
		}
		most.Name = "the mixed load"
		cases = append(cases, most)
	}
	return cases
}

// rankTotal ranks the sides in the row that adds up the phase of an operation, if there is such a row.
func rankTotal(d *difference.Differences, op Ranking) []Ranking {
	t := d.Table(d.Primary)
	return rankRows(d, t, slices.DeleteFunc(slices.Clone(t.Rows), func(row *difference.Cells) bool {
		return row.Op != "" || row.Phase != op.Phase || row.Group != op.Group || !slices.Equal(row.Values, op.Values)
	}))
}

// MostFrequent returns the throughput ranking of the most frequent operation of a mixed phase.
func MostFrequent(mix []Ranking) Ranking {
	return slices.MaxFunc(mix, func(a, b Ranking) int { return cmp.Compare(a.Entries[0].Estimate.Value, b.Entries[0].Estimate.Value) })
}

// agrees reports whether two rankings have the same order and outcome, and whether their
// ratios differ by no more than a random mix of operations would explain. The rankings can
// disagree if separate clients run the operations.
func (r Ranking) agrees(other Ranking) bool {
	const apart = 1.15
	return r.asCase().Outcome() == other.asCase().Outcome() && slices.EqualFunc(r.Entries, other.Entries, func(a, b Entry) bool {
		if a.Ratio == nil || b.Ratio == nil {
			return a.SideIndex == b.SideIndex && a.Ratio == b.Ratio
		}
		return a.SideIndex == b.SideIndex && max(a.Ratio.Value/b.Ratio.Value, b.Ratio.Value/a.Ratio.Value) <= apart
	})
}
