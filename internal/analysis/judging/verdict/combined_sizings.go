package verdict

import (
	"cmp"
	"slices"

	"github.com/benchctl/benchctl/internal/analysis/judging/sizing"
)

// SharingRows returns the verdicts of those sizings that are shown in one table with `first`, the newest first. All must ask
// the same question. Unless the user has `listed` them, each must add a candidate. Any but `first` must then also
// have ended, and share a machine with `first`.
func SharingRows(first *Verdict, all []*Verdict, listed bool) (shown []*Verdict) {
	newerFirst := func(a, b *Verdict) int { return cmp.Compare(b.Experiment, a.Experiment) }
	var covered []*sizing.Candidate
	isNew := func(c *sizing.Candidate) bool {
		return !slices.ContainsFunc(covered, func(newer *sizing.Candidate) bool { return newer.Name() == c.Name() && (newer.Valid() || !c.Valid()) })
	}
	for _, v := range slices.SortedFunc(slices.Values(all), newerFirst) {
		s := v.Sizing
		ended := len(v.Obstacles) == 0 || s.Violated > 0
		adds := slices.ContainsFunc(s.Candidates, isNew) && (v == first || ended && s.SharesMachine(first.Sizing))
		if s.Question == first.Sizing.Question && (listed || adds) {
			shown = append(shown, v)
			covered = append(covered, s.Candidates...)
		}
	}
	return shown
}

// Combine returns the verdict on all candidates of [SharingRows]. Only views use it: each experiment's own verdict
// decides the exit code.
func Combine(all []*Verdict) *Verdict {
	if len(all) == 1 {
		return all[0]
	}
	sizings := map[int64]*sizing.Sizing{}
	violated := 0
	for _, v := range all {
		sizings[v.Experiment] = v.Sizing
		violated += v.Sizing.Violated
	}
	combined := OfSizing(sizing.Combine(sizings), violated)
	combined.Experiment = all[0].Experiment
	for _, v := range all {
		if v.Sizing.Recommendation == "" { // it has not ended, or the selection omits its smallest cluster
			combined.Sizing.Recommendation = ""
		}
		if len(v.Obstacles) > 0 {
			combined.Notes = append(combined.Notes, v.Notes...) // they say how to resume the experiment
		}
	}
	return combined
}

// Experiments returns the experiments that the verdict covers, in ascending order.
func (v *Verdict) Experiments() []int64 {
	if v.Sizing != nil && v.Sizing.Experiments != nil {
		return v.Sizing.Experiments
	}
	return []int64{v.Experiment}
}
