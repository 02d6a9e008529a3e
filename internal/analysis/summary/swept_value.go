package summary

import (
	"slices"

	"github.com/benchctl/benchctl/internal/analysis/comparison"
	"github.com/benchctl/benchctl/internal/analysis/finding"
	"github.com/benchctl/benchctl/internal/workload"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// This file narrows a claim to the default value of a workload's sweep. The other values ran only once.

func (r Ranking) firstRun() *comparison.Run { return r.Row.Samples[r.Entries[0].SideIndex].Rows[0].Run }

func showsTrend(l *comparison.Workload) bool {
	return slices.ContainsFunc(l.Runs, func(r *comparison.Run) bool { return r.ShowsTrend })
}

// withoutTrend omits the rankings of the values that only show the trend, unless there are no others.
func withoutTrend(l *comparison.Workload, all []Ranking) []Ranking {
	if !showsTrend(l) {
		return all
	}
	deciding := slices.DeleteFunc(slices.Clone(all), func(r Ranking) bool { return r.firstRun().ShowsTrend })
	if len(deciding) == 0 {
		return all
	}
	return deciding
}

// nameSwept returns the value of [finding.Summary.Swept] for a claim about some rankings, or "".
func nameSwept(l *comparison.Workload, claimed []Ranking) string {
	if l.Answers.Over == "" || !showsTrend(l) {
		return ""
	}
	key := l.Answers.Over
	if key != workload.OverThreads {
		key = selection.ParamPrefix + key
	}
	var runs []*comparison.Run
	for _, r := range claimed {
		runs = append(runs, r.firstRun())
	}
	values := selection.ValuesOf(runs, key)
	if len(values) != 1 {
		return ""
	}
	return "with " + selection.Name([]string{key}, values)
}

// trendTurns returns the values of a sweep at which another store measured best than at the default value.
func trendTurns(l *comparison.Workload, all []Ranking) (turns []finding.Turn) {
	var deciding []string
	for _, r := range withoutTrend(l, all) {
		deciding = append(deciding, r.firstRun().Store)
	}
	for _, r := range all {
		turn := finding.Turn{Store: r.firstRun().Store, At: nameSwept(l, []Ranking{r})}
		isRanked := r.Entries[0].Rank == 1 && len(r.Entries) > 1 && r.Entries[1].Ratio != nil && !r.Entries[1].Ratio.IsEven()
		if isRanked && turn.At != "" && !slices.Contains(deciding, turn.Store) && !slices.Contains(turns, turn) {
			turns = append(turns, turn)
		}
	}
	return turns
}
