package summary

import (
	"cmp"
	"slices"
	"strconv"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/comparing/difference"
	"github.com/benchctl/benchctl/internal/analysis/wording/finding"
	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/storename"
	"github.com/benchctl/benchctl/internal/model/warning"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/workload"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// This file gathers the findings of a summary. Package finding writes their sentences.

// conclude determines the summary's findings, and sets its texts.
func (s *Summary) conclude(w *comparison.Workload) {
	found := &finding.Findings{Metric: s.Metric.Definition(), Margin: s.Margin, Runs: w.Compared, LostNoWrite: w.LostNoWrite()}
	found.StoreNames = storename.Of(w.Runs)
	for _, r := range w.Runs {
		if r.Verified == record.Held && !r.IsSampled() {
			found.Verified++
		}
		if r.DataInMemory() {
			found.RunsInMemory++
		}
	}
	if len(w.Series) == 1 && len(s.Ranking) == 0 {
		found.Series = found.StoreNames.Series(w.Series[0].Name)
		if w.Runs[0].HasNonVoters() {
			found.Series = found.StoreNames.Name(w.Series[0].Store) + " " + w.SharedSize().Describe(true)
		}
	}
	if len(w.Series) > 1 || len(s.Ranking) > 0 {
		size := w.SharedSize()
		if w.Grouped() { // its threads follow from its clients
			size[finding.Threads] = ""
		}
		found.Where = size.Describe(slices.ContainsFunc(w.Runs, (*comparison.ComparedRun).HasNonVoters))
	}
	found.Opening, found.Impact = s.opening(w)
	if len(s.Ranking) > 0 {
		s.claimRanking(w, found)
		s.notePairing(w)
		found.Concerns.FaultFailures = faultFailures(w, s.Differences)
	} else {
		s.quoteUnranked(w, found)
		s.Guarantees = finding.StateGuarantees(selection.ValuesOf(w.Runs, comparison.PromiseKey))
		s.unlike = s.Differences != nil && slices.ContainsFunc(w.Caveats, isAboutUnlikeSides)
	}
	if w.Lead.Figure != "" {
		found.Impact = nil
	}
	found.Concerns.Failures = unexpectedFailures(w, s.Differences)
	found.Concerns.KeptLocks = keptLocks(w)
	found.Concerns.MissedRates = missedRates(w)
	s.addAnomalies(w, found)
	s.Findings = found
	s.Headline = found.Headline()
	s.Sentences = found.Sentences()
	s.Brief = s.Headline + "."
}

func isAboutUnlikeSides(c comparison.Caveat) bool {
	return warning.KindOf(c.Warning).Prominence == warning.Unlike && !comparison.IsAboutPremise(c)
}

// claimRanking sets the cases that the headline states, their conditions and the regressions that they hide.
func (s *Summary) claimRanking(w *comparison.Workload, found *finding.Findings) {
	d := s.Differences
	places := newPlacer(d)
	found.Axes = places.axes
	found.Sides = nameSides(d)
	found.Incomparable = slices.ContainsFunc(s.Ranking, func(r Ranking) bool { return r.Entries[0].Rank == 0 })
	found.Stopping = d.Stopping()
	var main finding.Finding
	if !s.claimSetups(w, found, places) {
		s.claimCases(w, found, places)
		main = found.MainFinding()
	}
	s.RepeatsNeeded = found.RepeatsNeeded()
	found.Concerns.Regressions = s.hiddenRegressions(d, found.BySetup, main)
	found.Conditions = primaryConditions(d, s.Ranking)
	found.Unlike = found.Obstacle(found.Conditions)
	s.Guarantees = found.StateConditions(found.Conditions, found.Cases)
	s.unlike = found.Unlike != ""
}

// claimCases lets the headline state every ranking, apart from those that only show the trend of a sweep.
func (s *Summary) claimCases(w *comparison.Workload, found *finding.Findings, places placer) {
	deciding, _ := splitTrend(s.Ranking)
	stated, trend := splitTrend(s.statedCases(w))
	if w.Grouped() {
		stated = deciding
	}
	found.Cases = moreslices.Map(stated, places.caseOf)
	found.Elsewhere = moreslices.Map(trend, places.caseOf)
	found.Essential = nameSwept(w, deciding)
	found.Where = format.JoinNames(found.Where, found.Essential)
	if s.Metric.Fault {
		outages := s.medians(w, workload.FigureOutage)
		found.Unrecovered = outages.Unmeasured()
		found.NoFailover = outages.LacksFailovers()
	} else {
		found.Omitted = s.primaryGaps(w)
	}
}

// quoteUnranked sets the answer of a summary that ranks nothing.
func (s *Summary) quoteUnranked(w *comparison.Workload, found *finding.Findings) {
	if found.Opening == nil {
		found.Opening = []finding.Quote{s.medians(w, workload.MetricName(s.Metric.Name))}
	}
	switch {
	case s.Differences == nil:
	case w.LostNodes():
		found.NotRanked = "some runs lost a node"
	case s.Differences.BetweenLoads():
		found.NotRanked = "the series have different offered loads"
	default:
		found.NotRanked = "no two setups have a comparable " + s.Metric.Noun()
	}
}

// notePairing records whether all sides were measured in alternating slices, and adds the note on that.
func (s *Summary) notePairing(w *comparison.Workload) {
	s.paired = !slices.ContainsFunc(w.Runs, func(r *comparison.ComparedRun) bool { return !r.Setup.Paired }) &&
		!slices.ContainsFunc(s.Differences.Sides[1:], func(side *difference.Side) bool { return side.Blocks == 0 })
	note := "Ratios compare single runs, so they can differ from the ratios of the values."
	if s.paired {
		note = "Paired runs took turns in short slices, so that the machine's drift affects them alike."
	}
	s.Notes = append(s.Notes, note)
}

// nameSides returns the subject of each side.
func nameSides(d *difference.Differences) (subjects []string) {
	byVersion := slices.Equal(d.By, []string{"store-version"})
	storeOf := func(side int, r *comparison.ComparedRun) string {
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
	for i, side := range d.Sides {
		store := storeOf(i, side.RunList[0])
		release := names.Release(store)
		subject := d.Subject(i, names)
		if byVersion && names.Given(d.By[0], side.Name) != "" {
			release = ""
		}
		if release != "" && (byVersion || slices.Equal(d.By, []string{"store"})) {
			subject = names.Name(store)
		}
		subjects = append(subjects, subject)
	}
	return subjects
}

// primaryGaps returns the results that could not be compared in their primary metric.
func (s *Summary) primaryGaps(w *comparison.Workload) (gaps []finding.Omission) {
	for _, m := range w.Primaries() {
		primary := w.PrimaryFor(m)
		gaps = append(gaps, gapsOfBaseline(s.Differences, m.Name)...)
		for _, g := range s.Differences.Gaps {
			part := g.Row.Part()
			if g.Metric == m.Name && primary(part) && !keepsLocks(w, part) {
				gaps = append(gaps, finding.Omission{Name: g.Name, Reason: g.Reason})
			}
		}
	}
	return gaps
}

// gapsOfBaseline returns the primary results of a metric that only other sides have, which are no gaps for a gate.
func gapsOfBaseline(d *difference.Differences, metric string) (gaps []finding.Omission) {
	for _, row := range cmp.Or(d.Table(metric), &difference.Table{}).AllRows() {
		if row.IsPrimary() && !row.Cells[0].Ran {
			gaps = append(gaps, finding.Omission{Name: d.RowLabel(row), Reason: "no complete run of " + d.ShortLabel(0) + " measured it"})
		}
	}
	return gaps
}

// statedCases returns the cases that the sentences describe. The operations of a mixed
// phase share one throughput, so only their total is described or, if the table has none, the
// most frequent operation.
func (s *Summary) statedCases(w *comparison.Workload) []Ranking {
	if !s.Metric.Definition().Additive {
		return s.Ranking
	}
	counted := metric.CountedOps(s.Ranking, func(r Ranking) string { return r.Op })
	if !w.Mixed() {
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
	return rankRows(d, t, func(row *difference.Cells) bool {
		return row.Op == "" && row.Phase == op.Phase && row.Group == op.Group && slices.Equal(row.Values, op.Values)
	})
}

// MostFrequent returns the throughput ranking of the most frequent operation of a mixed phase.
func MostFrequent(mix []Ranking) Ranking {
	return slices.MaxFunc(mix, func(a, b Ranking) int { return cmp.Compare(a.Entries[0].Estimate.Value, b.Entries[0].Estimate.Value) })
}

// agrees reports whether two rankings have the same order and outcome, and whether their
// ratios differ by no more than a random mix of operations would explain. The rankings can
// disagree if separate clients run the operations.
func (r Ranking) agrees(other Ranking) bool {
	const maxFactor = 1.15
	return r.asCase().Outcome() == other.asCase().Outcome() && slices.EqualFunc(r.Entries, other.Entries, func(a, b Entry) bool {
		if a.Ratio == nil || b.Ratio == nil {
			return a.SideIndex == b.SideIndex && a.Ratio == b.Ratio
		}
		return a.SideIndex == b.SideIndex && max(a.Ratio.Value/b.Ratio.Value, b.Ratio.Value/a.Ratio.Value) <= maxFactor
	})
}
