package gate

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/benchctl/benchctl/internal/analysis/choosing/runchoice"
	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/comparing/difference"
	"github.com/benchctl/benchctl/internal/analysis/judging/judge"
	"github.com/benchctl/benchctl/internal/model/storename"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// benchmark is what a result measures, under any conditions.
type benchmark struct{ workload, operation string }

func benchmarkOf(r *comparison.ComparedRun, part comparison.Part) benchmark {
	if part.Op == "" {
		return benchmark{r.Workload, part.Phase}
	}
	return benchmark{r.Workload, part.Label()}
}

// UnpairedResults describes the results of a candidate that have no baseline, for [judge.Excuse].
type UnpairedResults struct {
	sides     map[int64]string                        // by run; empty for the baseline
	drivers   map[string][]string                     // by the name in sides
	runs      map[benchmark][]*comparison.ComparedRun // one for each configuration and experiment
	baselines map[int64]*comparison.ComparedRun       // a run with which a run of a candidate was compared
	ends      map[*comparison.ComparedRun]time.Time
}

// NewUnpairedResults indexes the runs of the workloads, in order to explain why a result has no counterpart.
func (g *Gate) NewUnpairedResults(workloads []*comparison.Workload) *UnpairedResults {
	u := &UnpairedResults{
		sides:     map[int64]string{},
		drivers:   map[string][]string{},
		runs:      map[benchmark][]*comparison.ComparedRun{},
		baselines: map[int64]*comparison.ComparedRun{},
		ends:      map[*comparison.ComparedRun]time.Time{},
	}
	for _, t := range g.Tests {
		for _, d := range t.Of {
			u.addSides(d.EverySide, d.Sides[0].Name)
			u.addSides(d.Sides, d.Sides[0].Name)
		}
		for _, c := range t.Cells {
			for _, r := range c.RunsOf(c.Side) {
				u.baselines[r.ID] = c.RowsOf(0)[0].ComparedRun
			}
		}
	}
	for _, w := range workloads {
		u.addRuns(w)
	}
	return u
}

func (u *UnpairedResults) addSides(sides []*difference.Side, baseline string) {
	for _, s := range sides {
		name := format.If(s.Name != baseline, s.Name)
		for _, r := range s.RunList {
			u.sides[r.ID] = name
		}
		for _, r := range comparison.OnePerConfiguration(s.RunList) {
			if driver := storename.Driver(r.Store); !slices.Contains(u.drivers[name], driver) {
				u.drivers[name] = append(u.drivers[name], driver)
			}
		}
	}
}

func (u *UnpairedResults) addRuns(w *comparison.Workload) {
	type result struct {
		benchmark
		configuration *comparison.ComparedRun
		experiment    int64
		end           time.Time
	}
	maps.Copy(u.ends, difference.EndsOfExperiments(w.Runs))
	listed := map[result]bool{}
	for _, r := range w.Rows {
		side, sided := u.sides[r.ID]
		for _, b := range []benchmark{benchmarkOf(r.ComparedRun, r.Part()), {r.Workload, r.Phase}, {workload: r.Workload}} {
			id := result{b, r.Configured(), r.Experiment, u.ends[r.ComparedRun]}
			if sided && !listed[id] && (side == "" || !r.Copied) {
				listed[id] = true
				u.runs[b] = append(u.runs[b], r.ComparedRun)
			}
		}
	}
}

// describe returns the facts about a result of a run.
func (u *UnpairedResults) describe(r *comparison.ComparedRun, part comparison.Part) judge.Uncompared {
	runs := u.runs[benchmarkOf(r, part)]
	if runs == nil { // the part is a fault
		runs = u.runs[benchmark{workload: r.Workload}]
	}
	side := u.sides[r.ID]
	sameStores := slices.ContainsFunc(u.drivers[side], func(driver string) bool { return slices.Contains(u.drivers[""], driver) })
	var facts judge.Uncompared
	var baseline, experiment []*comparison.ComparedRun
	for _, other := range runs {
		switch age := difference.OlderFirst(u.ends, other, r); {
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
	facts.AddedValue = slices.ContainsFunc(experiment, func(judged *comparison.ComparedRun) bool { return u.extendsSweep(r, judged, experiment, baseline) })
	facts.Differences = describeDifferences(r, baseline)
	return facts
}

// extendsSweep reports whether r only adds a value to a sweep. For that, r must differ from `judged` in a planned setting.
// Their experiment must also cover every value that the baseline's experiment has for those settings.
func (u *UnpairedResults) extendsSweep(r, judged *comparison.ComparedRun, experiment, baseline []*comparison.ComparedRun) bool {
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
		uncovered := func(run *comparison.ComparedRun) bool {
			return run.Store == r.Store && difference.OlderFirst(u.ends, run, counterpart) == 0 && !slices.Contains(values, run.Value(key))
		}
		if slices.ContainsFunc(baseline, uncovered) {
			return false
		}
	}
	return len(swept) > 0
}

// differingSettings returns the keys in which two runs differ, except those that name a build.
func differingSettings(a, b *comparison.ComparedRun) []string {
	return moreslices.Filter(selection.KeysOf([]*comparison.ComparedRun{a, b}), func(key string) bool {
		return runchoice.IsSetting(key) && !runchoice.NamesBuild(key) && a.Value(key) != b.Value(key)
	})
}

// describeDifferences names the settings in which a run differs from the most similar of the baseline's.
func describeDifferences(r *comparison.ComparedRun, baseline []*comparison.ComparedRun) string {
	closest := slices.MinFunc(baseline, func(a, b *comparison.ComparedRun) int {
		return len(differingSettings(r, a)) - len(differingSettings(r, b))
	})
	var differences []string
	for _, key := range differingSettings(r, closest) {
		values := []string{r.Value(key), closest.Value(key)}
		if r.Store != closest.Store && runchoice.Follows(key, "store") && (key == "store" || slices.Contains(values, "")) {
			continue
		}
		values = difference.ValueNames(values, false)
		differences = append(differences, fmt.Sprintf("%s (%s against %s)", key, values[0], values[1]))
	}
	return strings.Join(differences, ", ")
}
