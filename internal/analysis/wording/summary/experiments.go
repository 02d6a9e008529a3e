package summary

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/judging/verdict"
	"github.com/benchctl/benchctl/internal/analysis/wording/finding"
	"github.com/benchctl/benchctl/internal/model/storename"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// ExperimentFinding is the conclusion from the selected runs of one experiment.
type ExperimentFinding struct {
	Experiment int64
	Started    time.Time
	Runs       int
	Headline   string
	Sentences  []string
	Invalid    bool
	// Verdict is set by package results if the experiment has a gate or targets.
	Verdict *verdict.Verdict

	Findings *finding.Findings // as in [Summary]
}

// Contradiction is the largest difference between two experiments that measured the same setup, and
// that disagree too much to be pooled.
type Contradiction struct {
	Before int64 // the older experiment
	After  int64
	Series string
	Phase  string
	Group  string // the client group
	Op     string
	Ratio  float64 // of the primary metric, after to before
}

// OtherFindings returns a line for each of the summary's Experiments, with its verdict or else its headline.
func (s *Summary) OtherFindings() (lines []string) {
	for _, e := range s.Experiments {
		text := e.Headline
		if e.Verdict != nil {
			text = e.Verdict.Headline
		}
		about := format.JoinNames(format.LocalTime(e.Started).Format(time.DateOnly), format.Count(e.Runs, "run"), format.If(e.Invalid, "invalid result"))
		lines = append(lines, fmt.Sprintf("Experiment %d (%s): %s.", e.Experiment, about, strings.TrimSuffix(text, ".")))
	}
	return lines
}

// AddVerdict shows the verdict of an experiment with that experiment's finding, which it adds if
// necessary. It does nothing if the summary's workload has no selected run of the experiment.
func (s *Summary) AddVerdict(experiment int64, v *verdict.Verdict) {
	i := slices.IndexFunc(s.Experiments, func(e ExperimentFinding) bool { return e.Experiment == experiment })
	if i >= 0 {
		s.Experiments[i].Verdict = v
		return
	}
	own := s.of
	if m := cmp.Or(own.Source, own.Experiments); m != nil {
		own = m.Experiment(experiment)
	}
	if own != nil && own.Runs[0].Experiment == experiment {
		f := experimentFinding(own)
		f.Verdict = v
		s.Experiments = append(s.Experiments, f)
	}
}

// addExperiments gives the experiments that the conclusion does not speak for their own findings.
// Those of a previous summary of the same question are kept, because they may have verdicts by now.
func (s *Summary) addExperiments(previous *Summary) {
	if previous != nil && previous.asked == s.asked && previous.Experiments != nil {
		s.Experiments = previous.Experiments
		return
	}
	if s.of == nil || s.asked != nil && !s.asked.Default && !s.asked.HasBasis() {
		return
	}
	m, chosen := cmp.Or(s.of.Source, s.of.Experiments), s.of.Choice
	if m == nil {
		return
	}
	if chosen == nil {
		chosen = m.Survey().Current()
	}
	for _, e := range m.Survey().Separately(chosen) {
		s.Experiments = append(s.Experiments, experimentFinding(m.Experiment(e.ID)))
	}
}

// experimentFinding summarizes a workload whose runs belong to one experiment.
func experimentFinding(w *comparison.Workload) ExperimentFinding {
	s := Of(w)
	return ExperimentFinding{
		Experiment: w.Runs[0].Experiment,
		Started:    w.From,
		Runs:       len(w.Runs),
		Headline:   s.Findings.Marked(s.Headline),
		Sentences:  s.Sentences,
		Invalid:    len(s.Invalid) > 0,
		Findings:   s.Findings,
	}
}

// contradictions returns the contradictions among the selected runs that the workload is a part of.
func contradictions(w *comparison.Workload) (all []Contradiction) {
	if w.Source == nil {
		return nil
	}
	found := w.Source.Survey()
	name := shortNames(w.Source.All)
	for _, c := range found.Changes() {
		setup := found.Setups[c.Setup]
		part := setup.Parts[c.Result]
		all = append(all, Contradiction{c.Before.ID, c.After.ID, cmp.Or(name(setup.Series), setup.Series.Store), part.Phase, part.Group, part.Op, c.Ratio})
	}
	return all
}

// describeBasis says which of the selected runs the workload consists of.
func describeBasis(w *comparison.Workload) finding.Basis {
	b := finding.Basis{Used: finding.ExperimentRuns{Experiments: comparison.ExperimentsOf(w.Runs), Runs: len(w.Runs)}, From: w.From, Until: w.Until}
	for _, store := range selection.GroupBy(comparison.OnePerConfiguration(w.Runs), "store") {
		wasRebuilt := func(series selection.Group[*comparison.ComparedRun]) bool {
			return selection.Varies(series.Rows, comparison.PluginKey)
		}
		if slices.ContainsFunc(selection.GroupBy(store.Rows, w.Keys...), wasRebuilt) {
			b.Rebuilt = append(b.Rebuilt, w.Names.Name(store.Values[0]))
		}
	}
	if w.Source == nil {
		return b
	}
	for i, c := range contradictions(w) {
		if !w.Source.Survey().Changes()[i].EndsPool {
			continue
		}
		result := w.Source.Survey().Metric.Noun() + " of " + cmp.Or(comparison.Part{Group: c.Group, Op: c.Op}.Label(), c.Phase)
		b.Changes = append(b.Changes, finding.Contradiction{Before: c.Before, After: c.After, Series: w.Names.Series(c.Series), Result: result, Ratio: c.Ratio})
	}
	used := make(map[int64]bool, len(w.Runs))
	for _, r := range w.Runs {
		used[r.ID] = true
	}
	all := w.Source.All
	omitted := moreslices.Filter(all.Runs, func(r *comparison.ComparedRun) bool { return !used[r.ID] })
	b.Omitted = finding.ExperimentRuns{Experiments: comparison.ExperimentsOf(omitted), Runs: len(omitted)}
	b.EarlierSessions = !slices.ContainsFunc(omitted, func(r *comparison.ComparedRun) bool {
		return r.Origin == nil || !r.StartedAt.Before(w.From) || !slices.Contains(b.Used.Experiments, r.Experiment)
	})
	b.HasHistory = w.Source.Survey().Changed
	stores := w.Stores()
	b.Stores = storename.Of(all.Runs).Each(slices.DeleteFunc(all.Stores(), func(store string) bool { return slices.Contains(stores, store) }))
	return b
}
