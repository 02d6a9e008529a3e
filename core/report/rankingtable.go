package report

import (
	"fmt"
	"slices"
	"strconv"

	"github.com/benchctl/benchctl/core/comparison"
	"github.com/benchctl/benchctl/core/format"
	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/core/selection"
	"github.com/benchctl/benchctl/internal/analysis/finding"
	"github.com/benchctl/benchctl/internal/values/average"
	"github.com/benchctl/benchctl/internal/values/metric"
	"github.com/benchctl/benchctl/internal/values/storename"
)

// mostRanked is the number of ranking rows that fit on the first screen.
const mostRanked = 12

// supportingTable returns the table below the findings, which has their confidence intervals and
// the pairs that they do not name.
func supportingTable(s *comparison.Summary) Named {
	// The page has each operation in its next table, so the chart keeps its place on the first screen.
	claim, _ := finding.Of(s).Claim.(finding.Setups)
	values := setupValuesOf(s, &footnotes{onlyMeans: !claim.PerThread})
	if values != nil {
		return values.named()
	}
	cases := casesShown(s)
	t := rankingTable(s, s.Ranking[:cases])
	if cases < len(s.Ranking) {
		t.Name += fmt.Sprintf(". Showing %s of %s (the report has all under Statistical details)", format.Integer(cases), format.Count(len(s.Ranking), "case"))
	}
	return t
}

// casesShown returns the number of cases whose rankings are shown with the conclusion.
func casesShown(s *comparison.Summary) int {
	rows := 0
	most := mostRanked
	if len(s.Ranking) > 0 && s.Ranking[0].Group != "" {
		most *= 2 // a client group must not be left out for being listed last
	}
	for i, r := range s.Ranking {
		rows += len(r.Entries)
		if rows > most && i > 0 {
			return i
		}
	}
	return len(s.Ranking)
}

// rankingTable returns the table of some of a summary's rankings.
func rankingTable(s *comparison.Summary, rankings []comparison.Ranking) Named {
	t := Named{Name: "Ranking by " + rankedBy(s) + rankingLegend(s), Folds: true}
	if len(rankings) == 0 {
		return t
	}
	side := "setup"
	if by := s.Differences.By; len(slices.Compact(slices.Clone(by))) == 1 {
		side = selection.Short(by[0])
	}
	var averages average.Kinds
	for _, r := range rankings {
		for _, e := range r.Entries {
			averages.Add(e.Estimate)
		}
	}
	t.Columns = []Column{{"case", false}, {"rank", false}, {side, false}, {averages.Singular(), true}, {"against those above", false}, {"CI", false}}
	names := storename.Of(s.Differences.Workload.Runs)
	nameSide := sideNamer(s.Differences)
	for _, r := range rankings {
		name := r.Case
		if len(s.Differences.Keys) > 0 && s.Differences.Keys[0] == "store" {
			name = names.Series(name)
		}
		for _, e := range r.Entries {
			others := slices.DeleteFunc(slices.Clone(r.Pairs), func(p comparison.Rivalry) bool { return p.Side != e.Side })
			e.Side = nameSide(e.Side)
			e.Versus = nameSide(e.Versus)
			gap, interval := gapOf(s, s.MetricOf(r), e, len(others) > 0)
			value := e.Estimate
			if e.PerThread.N > 0 {
				value = e.PerThread
			}
			t.Rows = append(t.Rows, []string{name, rankOf(r, e), e.Side, estimateCells(s.MetricOf(r).Unit, value)[0], gap, interval})
			name = "" // do not repeat the case
			for _, other := range others {
				e.Ratio = &other.Ratio
				e.Versus = nameSide(other.Versus)
				gap, interval = gapOf(s, s.MetricOf(r), e, true)
				t.Rows = append(t.Rows, []string{"", "", "", "", gap, interval})
			}
		}
	}
	t.dropEmptyIntervals()
	return t
}

// confidenceLevels returns the level of each confidence interval in a summary's rankings.
func confidenceLevels(s *comparison.Summary) (levels []float64) {
	for _, r := range s.Ranking {
		for _, e := range r.Entries {
			if e.Ratio != nil && e.Ratio.Bounded() {
				levels = append(levels, e.Ratio.Confidence)
			}
		}
		for _, p := range r.Pairs {
			if p.Ratio.Bounded() {
				levels = append(levels, p.Ratio.Confidence)
			}
		}
	}
	return levels
}

// rankingLegend continues the name of a ranking with sentences that explain its columns.
func rankingLegend(s *comparison.Summary) (text string) {
	if levels := confidenceLevels(s); len(levels) > 0 {
		text = ". CI is the confidence interval (" + format.Confidence(slices.Min(levels)) + " or higher)"
	}
	if len(s.Ranking) > 0 && s.Ranking[0].Op == sample.OpWatch.String() {
		text += ". " + sentence(watchDelay)
	}
	return text
}

// watchDelay explains a watch latency of zero.
const watchDelay = "watch delay counts from the write's acknowledgement, and is 0 if the event came first"

func rankedBy(s *comparison.Summary) string {
	m := s.Metric
	if len(s.Ranking) > 0 && s.Ranking[0].Entries[0].PerThread.N > 0 {
		return "ops/s per thread"
	}
	if metric.Of(m.Name).Group == metric.Throughput {
		return "total ops/s"
	}
	if slices.ContainsFunc(s.Ranking, func(r comparison.Ranking) bool { return r.Metric != "" }) {
		return metric.Of(m.Name).Label + ", unless the case names another metric"
	}
	return metric.Of(m.Name).Label
}

// rankOf formats a rank. Equivalent sides are tied, and sides whose order is undecided get
// the range of their possible ranks.
func rankOf(r comparison.Ranking, e comparison.Entry) string {
	if e.Rank == 0 {
		return "–"
	}
	sharing := 0
	undecided := false
	for _, other := range r.Entries {
		if other.Group == e.Group && other.Rank == e.Rank {
			sharing++
			undecided = undecided || other.Undecided
		}
	}
	rank := strconv.Itoa(e.Rank)
	switch {
	case undecided:
		rank += "–" + strconv.Itoa(e.Rank+sharing-1)
	case e.Tied:
		rank += " (tie)"
	}
	if e.Group > 0 {
		rank += fmt.Sprintf(" in group %d", e.Group+1)
	}
	return rank
}

// gapOf describes an entry's ratio and its interval. `several` says that the entry has further ratios.
func gapOf(s *comparison.Summary, m comparison.Metric, e comparison.Entry, several bool) (gap, interval string) {
	switch {
	case e.Estimate.N == 0:
		return "no value", ""
	case e.Ratio == nil:
		return "", ""
	}
	gap, r := m.Lead(*e.Ratio, e.Side, e.Versus)
	if e.Ratio.Value < 1 && e.Group > 0 {
		gap = "against " + e.Versus + ", " + gap
	}
	switch r.Outcome {
	case comparison.Equivalent:
		gap = "within " + Margin(s.Margin)
		if e.Group > 0 || several {
			gap += " of " + e.Versus
		}
	case comparison.Inconclusive:
		gap += ", inconclusive"
	case comparison.NotTested:
		return "fixed rate", ""
	}
	if e.Group > 0 && e.Rank == 0 {
		gap += ", not comparable"
	}
	if !r.Bounded() {
		return gap, "–"
	}
	return gap, r.Interval()
}
