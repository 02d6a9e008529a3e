package plot

import (
	"errors"
	"slices"

	"github.com/benchctl/benchctl/internal/analysis/results/concluded"
	"github.com/benchctl/benchctl/internal/analysis/tracking/historygate"
	"github.com/benchctl/benchctl/internal/text/usererr"
	"github.com/benchctl/benchctl/internal/view/chart"
)

// ErrHistory marks errors for options that do not suit a history.
var ErrHistory = errors.New("history over")

const historyQuestion = "What changed over time?"

// History is like [HistoryOf], for the first of [historygate.History.Topics] that the comparison has.
func History(c *concluded.Comparison, h *historygate.History, o Options) (chart.Figure, error) {
	if len(c.Workloads) == 0 {
		return chart.Figure{}, usererr.Errorf(ErrHistory, "there is nothing to draw: %s", c.WhyEmpty())
	}
	name := c.Workloads[0].Name
	for _, topic := range slices.Backward(h.Topics()) {
		if topic.Sizings == nil && slices.ContainsFunc(c.Workloads, func(w *concluded.Workload) bool { return w.Name == topic.Workload }) {
			name = topic.Workload
		}
	}
	return HistoryOf(name, c, h, o)
}

// HistoryOf draws the series of the history h that have runs of one workload of the comparison c. Unlike [Kind.Make], it
// continues them across the versions of the workload. [Options.Change] chooses its own workload.
func HistoryOf(name string, c *concluded.Comparison, h *historygate.History, o Options) (chart.Figure, error) {
	if o.Change > 0 && o.Change <= len(h.Changes) {
		name = h.Changes[o.Change-1].Effects[0].Workload
	}
	var all, versions []*concluded.Workload
	for _, w := range c.Workloads {
		whole := w.Copy()
		if len(w.Selected().Runs) > len(w.Runs) {
			whole = w.Selected().Copy()
			whole.Details = w.Details
		}
		all = append(all, whole)
		if w.Name == name {
			versions = append(versions, whole)
		}
	}
	if len(versions) == 0 {
		return chart.Figure{}, usererr.Errorf(ErrHistory, "there is nothing to draw: no complete run of %s is selected", name)
	}
	wl := joinVersions(versions)
	f, err := buildOrdinary(wl, wl, func(w *concluded.Workload) (chart.Figure, error) { return drawGrid(w, h, o) })
	f.Provenance = provenance("history", wl, o, all...) // the other workloads affect the significance level
	return f, err
}

// historyOfWorkload draws a workload for a caller that has no history.
func historyOfWorkload(w *concluded.Workload, o Options) (chart.Figure, error) {
	h, err := w.History(o.Margin)
	if err != nil {
		return chart.Figure{}, err
	}
	return drawGrid(w, h, o)
}

// joinVersions returns the last version of a workload, with the runs and caveats of all versions.
func joinVersions(versions []*concluded.Workload) *concluded.Workload {
	w := versions[len(versions)-1].Copy()
	for _, wl := range versions[:len(versions)-1] {
		w.Runs, w.Compared = slices.Concat(w.Runs, wl.Runs), w.Compared+wl.Compared
		w.Caveats = slices.Concat(w.Caveats, wl.Caveats)
		if wl.From.Before(w.From) {
			w.From = wl.From
		}
		if wl.Until.After(w.Until) {
			w.Until = wl.Until
		}
	}
	return w
}
