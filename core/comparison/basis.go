package comparison

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"

	"github.com/benchctl/benchctl/core/internal/basis"
	"github.com/benchctl/benchctl/core/internal/finding"
	"github.com/benchctl/benchctl/core/record"
	"github.com/benchctl/benchctl/core/selection"
	"github.com/benchctl/benchctl/internal/warning"
)

// mixture holds what a workload with runs of several experiments needs to aggregate some of those
// experiments again. Package basis chooses them.
type mixture struct {
	input *Measured

	mutex      sync.Mutex
	candidates *basis.Candidates
	subsets    map[string]*Workload // by their experiments
}

// Basis returns the part of the workload that a conclusion rests on: the newest runs that form a
// sound comparison by the keys, or without keys by the first key that allows one. It returns the
// workload itself if those are all of its runs, or if no runs form a comparison.
func (l *Workload) Basis(keys ...string) *Workload {
	return l.basisFor(basis.Question{Keys: keys})
}

// Charted returns the part of the workload that a chart shows. This is its [Workload.Basis],
// unless the selection lists the experiments or runs to draw.
func (l *Workload) Charted(keys ...string) *Workload {
	if l.mixture == nil || !l.mixture.input.listed || l.Basis(keys...) == l {
		return l.Basis(keys...)
	}
	l.mixture.mutex.Lock()
	defer l.mixture.mutex.Unlock()
	return l.subset(experimentsOf(l.Runs))
}

func (l *Workload) basisFor(q basis.Question) *Workload {
	chosen, found := l.chooseBasis(q)
	if !found || len(chosen.Experiments) == len(experimentsOf(l.Runs)) {
		return l
	}
	l.mixture.mutex.Lock()
	defer l.mixture.mutex.Unlock()
	return l.subset(chosen.Experiments)
}

// chooseBasis answers a question, or the default questions if it has no keys.
func (l *Workload) chooseBasis(q basis.Question) (basis.Choice, bool) {
	// Sides such as two experiments name their runs themselves.
	if l.mixture == nil || slices.ContainsFunc(q.Keys, func(key string) bool { return !isSetting(key) }) {
		return basis.Choice{}, false
	}
	l.mixture.mutex.Lock()
	defer l.mixture.mutex.Unlock()
	if l.mixture.candidates == nil {
		l.mixture.candidates = l.candidates()
	}
	if len(q.Keys) > 0 {
		return l.mixture.candidates.Choose(q)
	}
	return l.mixture.candidates.Choose(l.defaultQuestions()...)
}

// isSetting reports whether runs that differ in a key have different designs.
func isSetting(name string) bool {
	key, known := selection.Lookup(name)
	return known && key.Role != selection.Single && name != pluginKey
}

// defaultQuestions returns a question for each key that could be the workload's contrast.
func (l *Workload) defaultQuestions() (questions []basis.Question) {
	varying := l.varying()
	keys := slices.Concat([]string{l.Contrast()}, varying[byStore], varying[byNodes], varying[bySetup], varying[byParam], varying[byThreads], l.Keys)
	for i, key := range keys {
		if slices.Index(keys, key) == i && basis.IsSubject(key) {
			questions = append(questions, basis.Question{Keys: []string{key}})
		}
	}
	return questions
}

// candidates describes the experiments of the workload's runs.
func (l *Workload) candidates() *basis.Candidates {
	distinct := onePerConfiguration(l.Runs)
	keys := slices.DeleteFunc(selection.KeysOf(distinct), func(key string) bool { return !isSetting(key) || !selection.Varies(distinct, key) })
	values, cellOf := map[*Run][]string{}, map[*Run]string{}
	for _, r := range distinct {
		of := r.configured()
		for _, key := range keys {
			values[of] = append(values[of], r.Value(key))
		}
		cellOf[of] = strings.Join(values[of], "\x00")
	}
	var experiments []basis.Experiment
	for _, g := range selection.GroupBy(l.Runs, "experiment") {
		first := g.Rows[0]
		e := basis.Experiment{ID: first.Experiment, Imported: first.Origin != nil, Paired: first.Setup.Paired, Invalid: slices.ContainsFunc(g.Rows, (*Run).isInvalid)}
		_, e.Newest = span(g.Rows)
		positions := map[string]int{}
		for _, r := range g.Rows {
			of := r.configured()
			if _, known := positions[cellOf[of]]; !known {
				positions[cellOf[of]], e.Cells = len(e.Cells), append(e.Cells, basis.Cell{Values: values[of]})
			}
			e.Cells[positions[cellOf[of]]].Runs++
		}
		experiments = append(experiments, e)
	}
	return basis.New(keys, experiments)
}

// isInvalid reports whether one of the run's warnings invalidates comparisons with it.
func (r *Run) isInvalid() bool {
	return len(r.Warnings) > 0 && slices.ContainsFunc(warning.Join(r.Warnings, r.WarningDetails), func(w record.Warning) bool {
		return r.inComparison(w).Severity == record.SeverityInvalid
	})
}

func experimentsOf(runs []*Run) []int64 {
	found := map[int64]bool{}
	for _, r := range runs {
		found[r.Experiment] = true
	}
	return slices.Sorted(maps.Keys(found))
}

// subset aggregates the runs of some experiments, as if nothing else were selected. The caller
// holds the mixture's mutex.
func (l *Workload) subset(experiments []int64) *Workload {
	id := fmt.Sprint(experiments)
	if known := l.mixture.subsets[id]; known != nil {
		return known
	}
	runs := map[int64]bool{}
	for _, r := range l.selected {
		_, runs[r.ID] = slices.BinarySearch(experiments, r.Experiment)
	}
	c, err := Of(l.mixture.input.only(runs))
	if err != nil { // impossible, because Of has decoded these runs before
		return l
	}
	part := c.Workloads[0]
	part.mixture, part.whole, part.namesake, part.Params, part.Verdict = nil, l, l.namesake, l.Params, l.Verdict
	part.inheritRejections(c)
	l.mixture.subsets[id] = part
	return part
}

// inheritRejections repeats [Comparison.restoreSeverities] for a subset, which c consists of.
func (l *Workload) inheritRejections(c *Comparison) {
	for _, r := range l.whole.Runs {
		if r.rejected {
			c.rejected = append(c.rejected, r)
		}
	}
	c.restoreSeverities(nil)
}

// only returns the input for some of the runs.
func (m Measured) only(runs map[int64]bool) Measured {
	all, summaries, designs := m.Runs, m.Summaries, m.designs
	m.Runs, m.Summaries, m.designs, m.corrupt, m.Damaged = nil, nil, map[int64]runDesign{}, nil, nil
	sides := map[*plannedSide]*plannedSide{} // Of adds its runs to them, so they cannot be shared
	for _, r := range all {
		if !runs[r.ID] {
			continue
		}
		d := designs[r.ID]
		if d.planned != nil && sides[d.planned] == nil {
			side := *d.planned
			side.runs, sides[d.planned] = nil, &side
		}
		d.planned = sides[d.planned]
		m.Runs, m.designs[r.ID] = append(m.Runs, r), d
	}
	for _, s := range summaries {
		if runs[s.RunID] {
			m.Summaries = append(m.Summaries, s)
		}
	}
	m.Failures = slices.DeleteFunc(slices.Clone(m.Failures), func(f record.Failure) bool { return !runs[f.RunID] })
	return m
}

// describeBasis says which of the selected runs the workload consists of.
func (l *Workload) describeBasis() finding.Basis {
	b := finding.Basis{Used: finding.ExperimentRuns{Experiments: experimentsOf(l.Runs), Runs: len(l.Runs)}, From: l.From, Until: l.Until}
	for _, store := range selection.GroupBy(onePerConfiguration(l.Runs), "store") {
		if slices.ContainsFunc(selection.GroupBy(store.Rows, l.Keys...), func(series selection.Group[*Run]) bool { return selection.Varies(series.Rows, pluginKey) }) {
			b.Rebuilt = append(b.Rebuilt, store.Values[0])
		}
	}
	if l.whole == nil || len(l.whole.Runs) == len(l.Runs) {
		return b
	}
	b.Omitted.Runs = len(l.whole.Runs) - len(l.Runs)
	for _, id := range experimentsOf(l.whole.Runs) {
		if _, used := slices.BinarySearch(b.Used.Experiments, id); !used {
			b.Omitted.Experiments = append(b.Omitted.Experiments, id)
		}
	}
	grades := l.whole.mixture.candidates.Grades(b.Omitted.Experiments)
	b.Invalid, b.FewRepeats, b.OtherSettings = grades[basis.Invalid], grades[basis.FewRepeats], grades[basis.Pooled] || grades[basis.Sound]
	stores := selection.ValuesOf(onePerConfiguration(l.Runs), "store")
	b.Stores = slices.DeleteFunc(selection.ValuesOf(onePerConfiguration(l.whole.Runs), "store"), func(store string) bool { return slices.Contains(stores, store) })
	return b
}
