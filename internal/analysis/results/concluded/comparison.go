// Package concluded attaches conclusions to the results that they were drawn from: a summary and verdicts to each
// workload, and a verdict and a review to the whole comparison. Package results fills them in, and the views display them.
//
// Start with [Of], which wraps aggregated results in a [Comparison] with one [Workload] for each of their workloads.
package concluded

import (
	"cmp"
	"slices"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/comparing/difference"
	"github.com/benchctl/benchctl/internal/analysis/judging/verdict"
	"github.com/benchctl/benchctl/internal/analysis/tracking/history"
	"github.com/benchctl/benchctl/internal/analysis/tracking/historygate"
	"github.com/benchctl/benchctl/internal/analysis/wording/summary"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/stats"
)

// Comparison holds the aggregated results of the selected runs, and what has been concluded from them.
type Comparison struct {
	*comparison.Comparison

	Workloads []*Workload
	// OmittedSearches lists the selected capacity searches and sizing experiments whose runs were left out.
	OmittedSearches []int64
	// Verdict is set if thresholds or targets apply to the runs.
	Verdict *verdict.Verdict
	// Review is set for a report, if the runs answer several questions, or include the comparison suite or a sizing.
	Review *Review
	// OverTime says what changed between experiments.
	OverTime history.Tables
	// OverTimeOfSuite is set if the user asked about one execution of a suite, a sizing or a rerun, which OverTime only puts into context.
	// Its tables then end with that execution.
	OverTimeOfSuite bool
	// OverTimeHistory has the changes that OverTime describes. It is nil until they have been searched.
	OverTimeHistory *historygate.History
	// ComparedSizings take the place of the workloads whose sides are separate sizings.
	ComparedSizings []ComparedSizings
	// ExperimentNotes holds the texts from `archive note` by the selected experiment's number.
	ExperimentNotes map[int64]string
}

// Of returns a comparison about which nothing has been concluded yet.
func Of(results *comparison.Comparison) *Comparison {
	c := &Comparison{Comparison: results}
	if results.Workloads != nil {
		c.Workloads = []*Workload{}
	}
	for _, w := range results.Workloads {
		c.Workloads = append(c.Workloads, OfWorkload(w))
	}
	return c
}

// OfRead is like [Of], for the results of a function that reads a comparison.
func OfRead(results *comparison.Comparison, err error) (*Comparison, error) {
	if err != nil {
		return nil, err
	}
	return Of(results), nil
}

// Empty returns a comparison without runs.
func Empty() *Comparison { return Of(&comparison.Comparison{}) }

// Copy returns a comparison whose fields can be set without an effect on the original.
func (c *Comparison) Copy() *Comparison {
	own := *c
	own.Comparison = new(*c.Comparison)
	return &own
}

// SetWorkloads replaces the workloads, also in the embedded results.
func (c *Comparison) SetWorkloads(workloads []*Workload) {
	c.Workloads = workloads
	c.Comparison.Workloads = make([]*comparison.Workload, len(workloads))
	for i, w := range workloads {
		c.Comparison.Workloads[i] = w.Workload
	}
}

// With returns a copy of the comparison that has other workloads.
func (c *Comparison) With(workloads []*Workload) *Comparison {
	own := c.Copy()
	own.SetWorkloads(workloads)
	return own
}

// About returns the conclusions about the results of a workload. There are none unless it is one of the comparison's.
func (c *Comparison) About(results *comparison.Workload) *Workload {
	for _, w := range c.Workloads {
		if w.Workload == results {
			return w
		}
	}
	return OfWorkload(results)
}

// Summarize sets the Summary of every workload. If `judged` has the workload's
// differences, the summary is computed from them. Otherwise it comes from
// [Workload.Summarize]. `experiments` supplies Summary.Command and may be nil. Call it again
// after setting a Verdict that is not a pass, which can make a warning more severe.
func (c *Comparison) Summarize(judged []*difference.Differences, experiments []record.Experiment) {
	outdated := c.RestoreSeverities(c.Verdict.Rejected())
	if len(outdated) > 0 {
		for _, d := range judged {
			d.RestoreSeverities()
		}
	}
	for _, w := range c.Workloads {
		if outdated[w.Workload] {
			w.Summary = nil
		}
		given := summary.Circumstances{Experiments: experiments, Unfinished: w.Unfinished, Extension: w.extension, Previous: w.Summary}
		if i := slices.IndexFunc(judged, func(d *difference.Differences) bool { return d.Workload == w.Workload }); i >= 0 {
			w.Summary = summary.OfDifferences(judged[i])
		} else {
			w.Summary = w.Summarize()
		}
		w.Summary.Advise(w.Workload, given)
	}
}

// History returns the history of the selected runs with the tables of OverTime, and without a verdict.
// A margin of 0 selects the default.
func (c *Comparison) History(margin float64) *historygate.History {
	if h := c.OverTimeHistory; h != nil && h.Margin == cmp.Or(margin, stats.DefaultMargin) {
		return h
	}
	return historygate.OfComparison(margin, c.Comparison, c.OverTime, c.OmittedSearches)
}
