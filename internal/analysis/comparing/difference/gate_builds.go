package difference

import (
	"cmp"
	"slices"
	"time"

	"github.com/benchctl/benchctl/internal/analysis/choosing/runchoice"
	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/moreslices"
)

// This file lets a gate compare the newest build with the baseline, whichever other builds the sides have.

// EndsOfExperiments returns for each run when the last run of its experiment started.
func EndsOfExperiments(runs []*comparison.ComparedRun) map[*comparison.ComparedRun]time.Time {
	ends := make(map[*comparison.ComparedRun]time.Time, len(runs))
	ordered := comparison.InSessionOrder(runs)
	for i, r := range slices.Backward(ordered) {
		ends[r] = r.StartedAt
		if i+1 < len(ordered) && ordered[i+1].Continues(r) {
			ends[r] = ends[ordered[i+1]]
		}
	}
	return ends
}

// OlderFirst orders runs by their experiments, whose ends are those of [EndsOfExperiments].
func OlderFirst(ends map[*comparison.ComparedRun]time.Time, a, b *comparison.ComparedRun) int {
	return cmp.Or(ends[a].Compare(ends[b]), cmp.Compare(a.Experiment, b.Experiment))
}

// pairBuilds gives a baseline to the results that lack one only because they are of another build. Of the
// builds that meet one result of the baseline, it takes the newest.
func (p *resultPairs) pairBuilds() {
	index := p.Index
	baselines := map[string][]int32{}
	for i, r := range p.results {
		if r.side == 0 {
			settings := p.settingsOf(r)
			baselines[settings] = append(baselines[settings], int32(i))
		}
	}
	var unpaired []int32
	for i, r := range p.results {
		if r.side > 0 && !p.isCopy(r) && p.counterpart(int32(i), 0) < 0 {
			unpaired = append(unpaired, int32(i))
		}
	}
	p.noteParts()
	ends := EndsOfExperiments(p.Workload.Runs)
	order := func(a, b int32) int { return OlderFirst(ends, p.results[a].newest, p.results[b].newest) }
	slices.SortStableFunc(unpaired, order)
	for _, i := range slices.Backward(unpaired) {
		own := p.results[i]
		baseline := p.closestBuild(own, baselines[p.settingsOf(own)])
		hasNewer := func(row []int32) bool {
			other := row[own.side]
			return row[0] == baseline && other >= 0 && order(other, i) > 0 && p.canReplace(p.results[other], own)
		}
		if baseline >= 0 && !slices.ContainsFunc(index.Rows, hasNewer) {
			p.place(i, baseline)
		}
	}
	p.dropIdleRows()
}

func (p *resultPairs) noteParts() {
	for _, r := range p.Workload.Rows {
		at, sided := p.Index.Places[r.ComparedRun]
		if sided && !p.results[at.Series].has(r.Part()) {
			p.results[at.Series].parts = append(p.results[at.Series].parts, r.Part())
		}
	}
}

func (r sideResult) has(part comparison.Part) bool { return slices.Contains(r.parts, part) }

// canReplace reports whether a newer build has measured all that an older one has, and often enough.
func (p *resultPairs) canReplace(newer, older sideResult) bool {
	lacksPart := slices.ContainsFunc(older.parts, func(part comparison.Part) bool { return !newer.has(part) })
	return !lacksPart && (p.isRepeated(newer) || !p.isRepeated(older))
}

// settingsOf is like [resultPairs.caseOf], but is equal for all builds.
func (p *resultPairs) settingsOf(r sideResult) string {
	return p.caseOf(r.newest, moreslices.Filter(p.Keys, func(key string) bool { return !runchoice.NamesBuild(key) }))
}

func (p *resultPairs) isCopy(r sideResult) bool { return r.side > 0 && r.newest.Copied }

// isRepeated reports whether a result has enough repeats for a verdict.
func (p *resultPairs) isRepeated(r sideResult) bool { return p.Workload.GatedResults[r.newest.ID] > 0 }

// closestBuild returns the baseline for a result, or -1. It prefers those that have enough repeats.
func (p *resultPairs) closestBuild(own sideResult, baselines []int32) int32 {
	settings := moreslices.Filter(p.owned, func(key string) bool { return !runchoice.NamesBuild(key) })
	baselines = moreslices.Filter(baselines, func(i int32) bool {
		return p.comparable(own, p.results[i], settings) && slices.ContainsFunc(own.parts, p.results[i].has)
	})
	repeated := moreslices.Filter(baselines, func(i int32) bool { return p.isRepeated(p.results[i]) })
	if len(repeated) > 0 {
		return p.closest(own, repeated)
	}
	return p.closest(own, baselines)
}

// place moves a result into a row of a baseline.
func (p *resultPairs) place(result, baseline int32) {
	i := p.Index
	side := p.results[result].side
	for _, row := range i.Rows {
		if row[side] == result {
			row[side] = -1
		}
	}
	at := slices.IndexFunc(i.Rows, func(row []int32) bool { return row[0] == baseline })
	if i.Rows[at][side] >= 0 {
		i.Rows = slices.Insert(i.Rows, at, slices.Clone(i.Rows[at]))
	}
	i.Rows[at][side] = result
}

// dropIdleRows removes the empty rows, and those of the earlier builds that both archives have.
func (p *resultPairs) dropIdleRows() {
	i := p.Index
	hasCandidate := func(row []int32) bool { return slices.Max(row[1:]) >= 0 }
	compared := map[string]time.Time{} // the newest baseline, by its settings
	for _, row := range i.Rows {
		if row[0] < 0 || !hasCandidate(row) {
			continue
		}
		baseline := p.results[row[0]]
		if settings := p.settingsOf(baseline); baseline.newest.StartedAt.After(compared[settings]) {
			compared[settings] = baseline.newest.StartedAt
		}
	}
	i.Rows = slices.DeleteFunc(i.Rows, func(row []int32) bool {
		if hasCandidate(row) {
			return false
		}
		if row[0] < 0 {
			return true
		}
		baseline := p.results[row[0]]
		return baseline.newest.Copied && baseline.newest.StartedAt.Before(compared[p.settingsOf(baseline)])
	})
}

// ArchiveSideOf returns 0 for runs of the baseline, and 1 for all other runs.
func ArchiveSideOf(run int64) int {
	if run >= runchoice.BaselineOffset {
		return 0
	}
	return 1
}
