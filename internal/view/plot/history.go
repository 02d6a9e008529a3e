package plot

import (
	"errors"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/internal/analysis/conclusion"
	"github.com/benchctl/benchctl/internal/analysis/historygate"
	"github.com/benchctl/benchctl/internal/text/usererr"
	"github.com/benchctl/benchctl/internal/view/chart"
)

// ErrHistory marks errors for options that do not suit a history.
var ErrHistory = errors.New("history over")

const historyQuestion = "What changed over time?"

// History draws those series of the history h that have runs in the comparison c. Unlike [Kind.Make], it continues
// them across the versions of a workload. Of several workloads, it draws that of [Options.Change], of the first change,
// or of the first table of experiments.
func History(c *conclusion.Comparison, h *historygate.History, o Options) (chart.Figure, error) {
	if len(c.Workloads) == 0 {
		return chart.Figure{}, usererr.Errorf(ErrHistory, "there is nothing to draw: %s", c.WhyEmpty())
	}
	name := workloadToDraw(c, h, o.Change)
	var all, versions []*conclusion.Workload
	for _, l := range c.Workloads {
		whole := l.Copy()
		if len(l.Selected().Runs) > len(l.Runs) {
			whole = l.Selected().Copy()
			whole.Details = l.Details
		}
		all = append(all, whole)
		if name == "" || l.Name == name {
			versions = append(versions, whole)
		}
	}
	if slices.ContainsFunc(versions, func(l *conclusion.Workload) bool { return l.Name != versions[0].Name }) {
		return chart.Figure{}, usererr.Errorf(ErrHistory, "the selected runs are of different workloads, %s: add workload:NAME to the selection", c.Refs())
	}
	l := joinVersions(versions)
	f, err := buildOrdinary(l, l, func(l *conclusion.Workload) (chart.Figure, error) { return drawGrid(l, h, o) })
	f.Provenance = provenance("history", l, o, all...) // the other workloads affect the significance level
	return f, err
}

// historyOfWorkload draws a workload for a caller that has no history.
func historyOfWorkload(l *conclusion.Workload, o Options) (chart.Figure, error) {
	h, err := l.History(o.Margin)
	if err != nil {
		return chart.Figure{}, err
	}
	return drawGrid(l, h, o)
}

// workloadToDraw returns the name of one of a comparison's workloads, or "" if the history prefers none.
func workloadToDraw(c *conclusion.Comparison, h *historygate.History, number int) string {
	var names []string
	for i, change := range h.Changes {
		if number == 0 || number == i+1 {
			names = append(names, change.Effects[0].Workload)
		}
	}
	for _, t := range h.OverTime.ByFirstChange() {
		name, _, _ := strings.Cut(t.Workload, "@")
		names = append(names, name)
	}
	for _, name := range names {
		if slices.ContainsFunc(c.Workloads, func(l *conclusion.Workload) bool { return l.Name == name }) {
			return name
		}
	}
	return ""
}

// joinVersions returns the last version of a workload, with the runs and caveats of all versions.
func joinVersions(versions []*conclusion.Workload) *conclusion.Workload {
	l := versions[len(versions)-1].Copy()
	for _, v := range versions[:len(versions)-1] {
		l.Runs, l.Compared = slices.Concat(l.Runs, v.Runs), l.Compared+v.Compared
		l.Caveats = slices.Concat(l.Caveats, v.Caveats)
		if v.From.Before(l.From) {
			l.From = v.From
		}
		if v.Until.After(l.Until) {
			l.Until = v.Until
		}
	}
	return l
}
