package comparison

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/benchctl/benchctl/core/selection"
	"github.com/benchctl/benchctl/internal/analysis/gate"
	"github.com/benchctl/benchctl/internal/analysis/runchoice"
	"github.com/benchctl/benchctl/internal/values/phrase"
	"github.com/benchctl/benchctl/internal/values/storename"
)

// benchmark is what a result measures, under any conditions.
type benchmark struct{ workload, operation string }

func benchmarkOf(r *Run, part Part) benchmark {
	if part.Op == "" {
		return benchmark{r.Workload, part.Phase}
	}
	return benchmark{r.Workload, part.Label()}
}

// unpairedResults describes the results of a candidate that have no baseline, for [gate.Excuse].
type unpairedResults struct {
	sides     map[int64]string // by run; empty for the baseline
	drivers   map[string][]string
	runs      map[benchmark][]*Run // one for each configuration and experiment
	baselines map[int64]*Run       // a run with which a run of a candidate was compared
	ends      map[*Run]time.Time
}

func (g *Gate) newUnpairedResults(workloads []*Workload) *unpairedResults {
	u := &unpairedResults{
		sides:     map[int64]string{},
		drivers:   map[string][]string{},
		runs:      map[benchmark][]*Run{},
		baselines: map[int64]*Run{},
		ends:      map[*Run]time.Time{},
	}
	for _, t := range g.tests {
		for _, d := range t.of {
			u.addSides(d.everySide, d.Sides[0].Name)
			u.addSides(d.Sides, d.Sides[0].Name)
		}
		for _, c := range t.cells {
			for _, r := range c.runsOf(c.Side) {
				u.baselines[r.ID] = c.RowsOf(0)[0].Run
			}
		}
	}
	for _, l := range workloads {
		u.addRuns(l)
	}
	return u
}

func (u *unpairedResults) addSides(sides []*Side, baseline string) {
	for _, s := range sides {
		name := phrase.If(s.Name != baseline, s.Name)
		for _, r := range s.runs {
			u.sides[r.ID] = name
		}
		for _, r := range onePerConfiguration(s.runs) {
			if driver := storename.Driver(r.Store); !slices.Contains(u.drivers[name], driver) {
				u.drivers[name] = append(u.drivers[name], driver)
			}
		}
	}
}

func (u *unpairedResults) addRuns(l *Workload) {
	type result struct {
		benchmark
		configuration *Run
		experiment    int64
		end           time.Time
	}
	maps.Copy(u.ends, endsOfExperiments(l.Runs))
	listed := map[result]bool{}
	for _, r := range l.Rows {
		side, sided := u.sides[r.ID]
		for _, b := range []benchmark{benchmarkOf(r.Run, r.part()), {r.Workload, r.Phase}, {workload: r.Workload}} {
			id := result{b, r.configured(), r.Experiment, u.ends[r.Run]}
			if sided && !listed[id] && (side == "" || !r.copied) {
				listed[id] = true
				u.runs[b] = append(u.runs[b], r.Run)
			}
		}
	}
}

// describe returns the facts about a result of a run.
func (u *unpairedResults) describe(r *Run, part Part) gate.Uncompared {
	runs := u.runs[benchmarkOf(r, part)]
	if runs == nil { // the part is a fault
		runs = u.runs[benchmark{workload: r.Workload}]
	}
	side := u.sides[r.ID]
	sameStores := slices.ContainsFunc(u.drivers[side], func(driver string) bool { return slices.Contains(u.drivers[""], driver) })
	var facts gate.Uncompared
	var baseline, experiment []*Run
	for _, other := range runs {
		switch age := olderFirst(u.ends, other, r); {
		case sameStores && storename.Driver(other.Store) != storename.Driver(r.Store):
		case u.sides[other.ID] == "":
			baseline = append(baseline, other)
		case u.sides[other.ID] != side:
		case age == 0:
			experiment = append(experiment, other)
		case age > 0:
			facts.Older = true
		}
	}
	facts.NewBenchmark = len(baseline) == 0 || u.baselines[r.ID] != nil // the latter lacks only this phase
	if facts.NewBenchmark || facts.Older {
		return facts
	}
	facts.AddedValue = slices.ContainsFunc(experiment, func(judged *Run) bool { return u.extendsSweep(r, judged, experiment, baseline) })
	facts.Differences = describeDifferences(r, baseline)
	return facts
}

// extendsSweep reports whether a run differs from a judged run of its experiment in planned settings, of
// which that experiment has every value that the baseline's experiment has.
func (u *unpairedResults) extendsSweep(r, judged *Run, experiment, baseline []*Run) bool {
	counterpart := u.baselines[judged.ID]
	if counterpart == nil || r.StoreVersion != judged.StoreVersion {
		return false
	}
	swept := slices.DeleteFunc(differingSettings(r, judged), func(name string) bool {
		key, _ := selection.Lookup(name)
		return !key.Planned
	})
	for _, key := range swept {
		values := selection.ValuesOf(experiment, key)
		uncovered := func(b *Run) bool {
			return b.Store == r.Store && olderFirst(u.ends, b, counterpart) == 0 && !slices.Contains(values, b.Value(key))
		}
		if slices.ContainsFunc(baseline, uncovered) {
			return false
		}
	}
	return len(swept) > 0
}

// differingSettings returns the keys in which two runs differ, except those that name a build.
func differingSettings(a, b *Run) []string {
	return slices.DeleteFunc(selection.KeysOf([]*Run{a, b}), func(key string) bool {
		return !runchoice.IsSetting(key) || runchoice.NamesBuild(key) || a.Value(key) == b.Value(key)
	})
}

// describeDifferences names the settings in which a run differs from the most similar of the baseline's.
func describeDifferences(r *Run, baseline []*Run) string {
	closest := slices.MinFunc(baseline, func(a, b *Run) int { return len(differingSettings(r, a)) - len(differingSettings(r, b)) })
	var differences []string
	for _, key := range differingSettings(r, closest) {
		values := []string{r.Value(key), closest.Value(key)}
		if r.Store != closest.Store && runchoice.Follows(key, "store") && (key == "store" || slices.Contains(values, "")) {
			continue
		}
		values = named(values, false)
		differences = append(differences, fmt.Sprintf("%s (%s against %s)", key, values[0], values[1]))
	}
	return strings.Join(differences, ", ")
}
