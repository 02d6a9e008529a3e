package comparison

import (
	"cmp"
	"maps"
	"math"
	"slices"
	"strconv"
	"sync"
	"time"

	"github.com/benchctl/benchctl/internal/analysis/choosing/runchoice"
	"github.com/benchctl/benchctl/internal/analysis/tracking/history"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/warning"
	"github.com/benchctl/benchctl/internal/plan/design"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// mixture holds the runs of a workload that come from several experiments, so that subsets of them can be
// aggregated again. Package runchoice chooses the subsets.
type mixture struct {
	Input  *Measured
	All    *Workload // with every selected run
	Survey func() *Survey
	// History returns the changes of all runs. The survey calls it at most once.
	History func() LevelChanges

	mutex   sync.Mutex
	subsets map[string]*Workload
}

// Survey describes the experiments of a workload.
type Survey struct {
	*runchoice.Candidates
	Metric      RunMetric
	Setups      []*surveyedSetup
	Settings    runchoice.Setups // of the same setups
	Experiments []*runchoice.Experiment
	Runs        map[*ComparedRun]*surveyedRun
	Changed     bool // the history was needed, and lists a change
}

type surveyedSetup struct {
	number  int
	Series  *Series
	Parts   []Part // of runchoice.Cell.Results
	indexes map[surveyedPart]int
}

type surveyedPart struct {
	metric string
	Part
}

// LevelChanges is all that the choice of runs needs from a history.
type LevelChanges struct {
	Listed  bool                     // the history lists a change
	Periods map[int64]history.Period // no pool spans two of them
}

func newMixture(input *Measured, w *Workload) *mixture {
	m := &mixture{Input: input, All: w, subsets: map[string]*Workload{}}
	m.History = func() LevelChanges { return input.FindChanges(w) }
	m.Survey = sync.OnceValue(m.surveyExperiments)
	return m
}

// Basis returns the part of the workload that a conclusion rests on: the largest comparison by the
// keys, or by any key if there are none, with every value that the selection names. It returns the
// workload itself if those are all of its runs. docs/reference/selections.md has the rules.
func (w *Workload) Basis(keys ...string) *Workload {
	return w.BasisFor(runchoice.Question{By: keys})
}

// NamedKeys returns the keys whose values the selection names.
func (w *Workload) NamedKeys() []string { return w.named }

// Selected returns the workload with all selected runs, including those that a newer experiment has
// superseded. A history needs these.
func (w *Workload) Selected() *Workload {
	if w.Experiments == nil {
		return w
	}
	return w.Experiments.All
}

// Current returns the workload with all runs that no newer experiment has superseded, except for try-outs
// of a sweep. Its summary covers all of them.
func (w *Workload) Current() *Workload {
	if w.Experiments == nil {
		return w
	}
	return w.Experiments.Chosen(w.Experiments.Survey().WithoutTryOuts())
}

// Undivided returns a copy of the workload that is its own basis, so that its default summary covers all of its runs.
func (w *Workload) Undivided() *Workload {
	whole := *w
	whole.Experiments = nil
	return &whole
}

// BasisFor returns the part of the workload whose runs answer a question.
func (w *Workload) BasisFor(q runchoice.Question) *Workload {
	if w.Experiments == nil || !runchoice.AreSettings(q.By) { // sides such as two experiments name their runs themselves
		return w.Selected()
	}
	choice := w.Experiments.Survey().Choose(q)
	if choice.Count() == len(w.Runs) && !slices.ContainsFunc(w.Runs, notIn(choice.Runs())) {
		return w
	}
	return w.Experiments.Chosen(choice)
}

func notIn(runs map[int64]bool) func(*ComparedRun) bool {
	return func(r *ComparedRun) bool { return !runs[r.ID] }
}

// surveyExperiments describes the workload's runs to package runchoice.
func (m *mixture) surveyExperiments() *Survey {
	w := m.All
	found := w.DescribeExperiments(nil)
	w.SurveyResults(found.Metric, found.Runs, func(r *Row) bool { return found.Metric.Fault || w.Answers.Of(r.Phase, r.Op) })
	for _, r := range w.Rows {
		if (r.Errors > 0 || len(r.Warnings) > 0) && r.IsInvalid() {
			found.Runs[r.ComparedRun].cell.Invalid = true
		}
	}
	for r, surveyed := range found.Runs {
		cell := surveyed.cell
		if i, known := slices.BinarySearch(cell.Builds, r.PluginSHA256); !known {
			cell.Builds = slices.Insert(cell.Builds, i, r.PluginSHA256)
		}
	}
	found.Runs = nil
	stopped := map[int64]bool{}
	for _, r := range w.SelectedRuns {
		if !design.HasResult(r.State) && !r.Replaced && !r.Cancelled {
			stopped[r.Experiment] = true
		}
	}
	for _, e := range found.Experiments {
		e.Stopped = stopped[e.ID]
	}
	request := m.Input.Requested
	request.Periods = sync.OnceValue(func() map[int64]history.Period {
		changes := m.History()
		found.Changed = changes.Listed
		return changes.Periods
	})
	found.Candidates = runchoice.New(found.Settings, found.Experiments, request)
	if m.Input.TwoSelections && !request.Pooled && len(found.Changes()) > 0 {
		request.Periods() // sets found.Changed
	}
	return found
}

// DescribeExperiments returns a survey without results. If `side` is not nil, each side has its own setups.
func (w *Workload) DescribeExperiments(side func(run int64) int) *Survey {
	distinct := OnePerConfiguration(w.Runs)
	var setups runchoice.Setups
	irrelevant := func(key string) bool { return !runchoice.IsSetting(key) || !selection.Varies(distinct, key) }
	setups.Keys = slices.DeleteFunc(selection.KeysOf(distinct), irrelevant)
	found := &Survey{Metric: w.Primary()}
	groups := selection.GroupBy(distinct, setups.Keys...)
	groupOf := map[*ComparedRun]int{}
	for i, g := range groups {
		setups.Values = append(setups.Values, g.Values)
		found.Setups = append(found.Setups, &surveyedSetup{number: i, Series: w.Series[g.Rows[0].GroupIndex], indexes: map[surveyedPart]int{}})
		for _, r := range g.Rows {
			groupOf[r.Configured()] = i
		}
	}
	setupOf := func(r *ComparedRun) *surveyedSetup { return found.Setups[groupOf[r.Configured()]] }
	if side != nil {
		setups = runchoice.Setups{Keys: append(setups.Keys, runchoice.SideKey)}
		type sidedSetup struct {
			group, side int
			excused     bool
		}
		known := map[sidedSetup]*surveyedSetup{}
		repeated := map[int]time.Time{} // the newest run of each group that its plan repeats
		for _, r := range w.Runs {
			if group := groupOf[r.Configured()]; !r.Once && r.StartedAt.After(repeated[group]) {
				repeated[group] = r.StartedAt
			}
		}
		setupOf = func(r *ComparedRun) *surveyedSetup {
			id := sidedSetup{group: groupOf[r.Configured()], side: side(r.ID)}
			// A gate excuses a newer run that was planned only once, so it must not supersede a result that can be judged.
			id.excused = r.Once && r.StartedAt.After(repeated[id.group])
			if known[id] == nil {
				known[id] = &surveyedSetup{number: len(known), indexes: map[surveyedPart]int{}}
				setups.Values = append(setups.Values, append(slices.Clone(groups[id.group].Values), strconv.Itoa(id.side)))
			}
			return known[id]
		}
	}
	type place struct {
		experiment *runchoice.Experiment
		setup      *surveyedSetup
	}
	var experiments []*runchoice.Experiment
	cells := map[place]*runchoice.Cell{}
	runs := make(map[*ComparedRun]*surveyedRun, len(w.Runs))
	ordered := InSessionOrder(w.Runs)
	for i, r := range ordered {
		if i == 0 || !r.Continues(ordered[i-1]) {
			next := &runchoice.Experiment{ID: r.Experiment, Imported: r.Origin != nil, Paired: r.Setup.Paired}
			next.FewestRepeats = design.FewestRounds(r.Setup.Paired && r.Budget > 0)
			experiments = append(experiments, next)
		}
		e := experiments[len(experiments)-1]
		e.Invalid = e.Invalid || r.isInvalid()
		if r.StartedAt.After(e.Newest) {
			e.Newest = r.StartedAt
		}
		at := place{e, setupOf(r)}
		cell := cells[at]
		if cell == nil {
			cell = &runchoice.Cell{Setup: at.setup.number, Once: r.Once}
			cells[at] = cell
			e.Cells = append(e.Cells, cell)
		}
		cell.Runs = append(cell.Runs, r.ID)
		runs[r] = &surveyedRun{r.ID, cell, at.setup}
	}
	found.Settings = setups
	found.Experiments = experiments
	found.Runs = runs
	return found
}

// InSessionOrder returns the runs sorted by experiment, and then by start time.
func InSessionOrder(runs []*ComparedRun) []*ComparedRun {
	return slices.SortedStableFunc(slices.Values(runs), func(a, b *ComparedRun) int {
		return cmp.Or(cmp.Compare(a.Experiment, b.Experiment), a.StartedAt.Compare(b.StartedAt))
	})
}

// Continues reports whether a run belongs to the experiment, or the session of an import, of the run before it.
func (r *ComparedRun) Continues(previous *ComparedRun) bool {
	return r.Experiment == previous.Experiment && (r.Origin == nil || !history.StartsSession(previous.StartedAt, r.StartedAt))
}

// mixesExperiments reports whether the runs come from several experiments. The sessions of an import
// count as experiments if it has repeats of several stores.
func (w *Workload) mixesExperiments() bool {
	if w.Runs[0].Origin == nil || selection.Varies(w.Runs, "experiment") {
		return selection.Varies(w.Runs, "experiment")
	}
	return history.StartsSession(w.From, w.Until) && len(w.Stores()) > 1 && len(w.Runs) > len(w.Series)
}

type surveyedRun struct {
	ID    int64
	cell  *runchoice.Cell
	setup *surveyedSetup
}

// SurveyResults adds a metric's values in some rows to the cells.
func (w *Workload) SurveyResults(m RunMetric, runs map[*ComparedRun]*surveyedRun, counts func(*Row) bool) {
	rows := w.Rows
	switch {
	case m.Of == nil:
		return
	case m.Fault:
		_, rows = FaultsOfSides(w, [][]*ComparedRun{w.Runs})
	}
	var run *surveyedRun
	var previous Part
	for _, r := range rows {
		value, known := m.Of(r)
		if !known || value <= 0 || !counts(r) {
			continue
		}
		part := r.Part()
		if m.Phase {
			part = Part{Phase: r.Phase}
		}
		if run == nil || run.ID != r.ID {
			run = runs[r.ComparedRun]
		} else if part == previous { // the operations of a phase share its value
			continue
		}
		previous = part
		run.add(surveyedPart{m.Name, part}, math.Log(value))
	}
}

func (r *surveyedRun) add(part surveyedPart, value float64) {
	i, known := r.setup.indexes[part]
	if !known {
		i = len(r.setup.Parts)
		r.setup.indexes[part] = i
		r.setup.Parts = append(r.setup.Parts, part.Part)
	}
	if i >= len(r.cell.Results) {
		r.cell.Results = append(r.cell.Results, make([]runchoice.Moments, len(r.setup.Parts)-len(r.cell.Results))...)
	}
	r.cell.Results[i].Add(value)
}

// isInvalid reports whether one of the run's warnings invalidates comparisons with it.
func (r *ComparedRun) isInvalid() bool {
	return len(r.Warnings) > 0 && slices.ContainsFunc(warning.Join(r.Warnings, r.WarningDetails), func(w record.Warning) bool {
		return r.InComparison(w).Severity == record.SeverityInvalid
	})
}

// ExperimentsOf returns the sorted ids of the experiments of some runs.
func ExperimentsOf(runs []*ComparedRun) []int64 {
	found := map[int64]bool{}
	for _, r := range runs {
		found[r.Experiment] = true
	}
	return slices.Sorted(maps.Keys(found))
}
