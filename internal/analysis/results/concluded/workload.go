package concluded

import (
	"iter"
	"slices"
	"sync"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/comparing/difference"
	"github.com/benchctl/benchctl/internal/analysis/judging/verdict"
	"github.com/benchctl/benchctl/internal/analysis/tracking/historygate"
	"github.com/benchctl/benchctl/internal/analysis/wording/summary"
)

// Workload holds the results of a workload, and what has been concluded from them.
type Workload struct {
	*comparison.Workload

	// Unfinished is set if the conclusion rests on an experiment that has runs left.
	Unfinished *summary.Unfinished
	Summary    *summary.Summary // set by Comparison.Summarize
	Verdict    *verdict.Verdict // of the gate or search that all runs belong to

	extension    *difference.Extension // see AdviseExtension
	sizings      []*verdict.Verdict    // see Sizings
	combined     *verdict.Verdict      // see ShownSizing
	capacity     *verdict.Verdict      // of the newest capacity search in the basis
	wantedStores []string              // the stores that a chart of a sizing experiment should have

	parts *parts
}

// parts holds the conclusions about each subset of a workload's runs, such as its basis.
type parts struct {
	mutex sync.Mutex
	known map[*comparison.Workload]*Workload
}

// OfWorkload returns a workload about which nothing has been concluded yet.
func OfWorkload(results *comparison.Workload) *Workload {
	w := &Workload{Workload: results, parts: &parts{}}
	w.parts.known = map[*comparison.Workload]*Workload{results: w}
	return w
}

// Part returns the conclusions about a subset of the workload's selected runs, such as the runs of some differences.
func (w *Workload) Part(results *comparison.Workload) *Workload {
	if results == w.Workload {
		return w
	}
	w.parts.mutex.Lock()
	defer w.parts.mutex.Unlock()
	if w.parts.known[results] == nil {
		w.parts.known[results] = &Workload{Workload: results, parts: w.parts}
	}
	return w.parts.known[results]
}

// Copy returns a workload whose fields can be set without an effect on the original.
func (w *Workload) Copy() *Workload { return w.with(new(*w.Workload)) }

// with returns the same conclusions for a variation of the results.
func (w *Workload) with(results *comparison.Workload) *Workload {
	own := *w
	own.Workload = results
	return &own
}

// Basis returns the [Workload.Part] for [comparison.Workload.Basis].
func (w *Workload) Basis(keys ...string) *Workload { return w.Part(w.Workload.Basis(keys...)) }

// Selected returns the [Workload.Part] for [comparison.Workload.Selected].
func (w *Workload) Selected() *Workload { return w.Part(w.Workload.Selected()) }

// Current returns the [Workload.Part] for [comparison.Workload.Current].
func (w *Workload) Current() *Workload { return w.Part(w.Workload.Current()) }

// Alternatives yields the parts of [difference.Alternatives]. The summary of each covers all of its runs.
func (w *Workload) Alternatives(keys []string, base string) iter.Seq[*Workload] {
	return func(yield func(*Workload) bool) {
		for results := range difference.Alternatives(w.Workload, keys, base) {
			part := w.Part(results)
			if part.Basis() != part {
				part = part.with(results.Undivided())
				part.Summary = nil
			}
			if !yield(part) {
				return
			}
		}
	}
}

// WithoutTargets returns the [Workload.Basis] as it would be if no target were required.
func (w *Workload) WithoutTargets() *Workload {
	basis := w.Basis()
	results := basis.WithOwnMetrics()
	plain := basis.with(results.Undivided())
	if results != basis.Workload {
		plain.Summary = nil
	}
	return plain
}

// Summarize returns the workload's Summary if it is set, and otherwise computes the default summary.
func (w *Workload) Summarize() *summary.Summary {
	if w.Summary != nil {
		return w.Summary
	}
	return summary.Of(w.Workload)
}

// SummaryOf returns the summary of judged differences. That is the workload's own, which has advice, if it is about them.
func (w *Workload) SummaryOf(d *difference.Differences) *summary.Summary {
	if s := w.Part(d.Workload).Summary; s != nil && (s.Asked() == d || s.Differences == d) {
		return s
	}
	return summary.OfDifferences(d)
}

// DefaultSides returns the judged table for the sides that some keys define, or nil if there is only one side.
// `s` is the summary that it is shown with, whose own table it is if that has the same sides.
func (w *Workload) DefaultSides(keys []string, s *summary.Summary) *difference.Differences {
	if d := s.Differences; d != nil && d.Default && d.Workload == w.Workload && slices.Equal(d.By, keys) {
		return d
	}
	return difference.Compare(w.Workload, keys, s.Margin)
}

// Sides returns the judged table for the sides and the margin that the user asked for: see [difference.Criteria.Split].
func (w *Workload) Sides(keys []string, baseline, margin string) (*difference.Differences, error) {
	criteria, err := difference.WithMargin(margin)
	if err != nil {
		return nil, err
	}
	all, err := criteria.Split(&comparison.Comparison{Workloads: []*comparison.Workload{w.Workload}}, keys, baseline)
	if err != nil {
		return nil, err
	}
	return all[0], nil
}

// History returns the changes of the workload's results that exceed a margin, such as "5%".
func (w *Workload) History(margin string) (*historygate.History, error) {
	criteria, err := difference.WithMargin(margin)
	if err != nil {
		return nil, err
	}
	return historygate.OfWorkload(w.Workload, criteria.Margin), nil
}

// AdviseExtension applies [summary.Summary.AdviseExtension] to the workload's summary, and to those that replace it.
func (w *Workload) AdviseExtension(e difference.Extension) {
	w.extension = &e
	if w.Summary != nil {
		w.Summary.AdviseExtension(w.Workload, e)
	}
}
