package kinds

import (
	"cmp"
	"errors"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/core/chart"
	"github.com/benchctl/benchctl/core/comparison"
	"github.com/benchctl/benchctl/core/format"
	"github.com/benchctl/benchctl/core/selection"
	"github.com/benchctl/benchctl/internal/analysis/trend"
	"github.com/benchctl/benchctl/internal/execution/nextcommand"
	"github.com/benchctl/benchctl/internal/values/errkind"
)

// ErrHistory marks errors for options that do not suit a history.
var ErrHistory = errors.New("history over")

// History draws the history h of the comparison c. If [Options.By] is "setup" and there are several setups, it draws
// them all. Otherwise, if h has a table of experiments with a lead, it draws that table, unless the options ask
// for more than a table has, or else the series. Unlike [Kind.Make], it continues these across the versions
// of a workload, and if c has several workloads, a table or [Options.Change] must select one.
func History(c *comparison.Comparison, h *comparison.History, o Options) (chart.Figure, error) {
	change, err := chosenChange(h, o)
	if err != nil {
		return chart.Figure{}, err
	}
	o.By, err = historyForm(o)
	if err != nil {
		return chart.Figure{}, err
	}
	o.Selection = c.Selection
	grid := o.By == bySetup && !o.Brief && change == nil && o.Over == ""
	if o.By == bySetup {
		o.By = ""
	}
	if o.Brief {
		o.By = cmp.Or(o.By, byStore)
	}
	name := ""
	if change != nil {
		name = change.Effects[0].Workload
	}
	if t := tableToDraw(c, h, o); t != nil {
		l := workloadOfTable(c, t)
		if !grid || !trend.HasSeveralSetups(h, l.Name) {
			return withNames(drawTable(c, l, t, o), l.Runs), nil
		}
		name = l.Name
	}
	if len(c.Workloads) == 0 {
		return chart.Figure{}, errkind.Errorf(ErrHistory, "there is nothing to draw: %s", c.Nothing())
	}
	versions := slices.DeleteFunc(slices.Clone(c.Workloads), func(l *comparison.Workload) bool { return name != "" && l.Name != name })
	if slices.ContainsFunc(versions, func(l *comparison.Workload) bool { return l.Name != versions[0].Name }) {
		return chart.Figure{}, errkind.Errorf(ErrHistory, "the selected runs are of different workloads, %s: add workload:NAME to the selection", c.Refs())
	}
	l := joinVersions(versions)
	draw := drawSeries
	if grid && trend.HasSeveralSetups(h, l.Name) && !hasAcceptances(h) {
		draw = drawGrid
		o.By = bySetup // so that the chart is redrawn in this form
	}
	f, err := buildOrdinary(l, l, func(l *comparison.Workload) (chart.Figure, error) { return draw(l, h, o) })
	f.Provenance = provenance("history", l, o, c.Workloads...) // all runs, because the other workloads affect the significance level
	return withNames(f, l.Runs), err
}

// history draws the history of one workload.
func history(l *comparison.Workload, o Options) (chart.Figure, error) {
	criteria, err := comparison.WithMargin(o.Margin)
	if err != nil {
		return chart.Figure{}, err
	}
	return drawSeries(l, l.History(criteria.Margin), o)
}

// chosenChange returns the change that the options select, or nil if they select none.
func chosenChange(h *comparison.History, o Options) (*comparison.HistoryChange, error) {
	switch {
	case o.Change == 0:
		return nil, nil
	case o.Change < 0 || o.Change > len(h.Changes):
		return nil, errkind.Errorf(ErrHistory, "there is no change %d: the history of the selected runs lists %s",
			o.Change, format.Count(len(h.Changes), "change"))
	}
	return h.Changes[o.Change-1], nil
}

// joinVersions returns the last version of a workload, with the runs and caveats of all versions.
func joinVersions(versions []*comparison.Workload) *comparison.Workload {
	l := *versions[len(versions)-1]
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
	return &l
}

const historyQuestion = "What changed over time?"

// historyDoubts returns the history's own caveats, and the lines without a value.
func historyDoubts(h *comparison.History, valueless []string) (lines []string) {
	for _, text := range h.Unconfirmed {
		lines = append(lines, "too recent to tell from an outlier: "+text)
	}
	if len(h.Recurring) > 0 {
		lines = append(lines, "bad results recur: "+listFew(h.Recurring))
	}
	if len(valueless) > 0 {
		lines = append(lines, "no value, because runs had too few samples or did not measure it: "+listFew(valueless))
	}
	return append(lines, h.Notes...)
}

// stateNoHistory says that no series has a second result, and what to do. Otherwise both texts are empty.
func stateNoHistory(l *comparison.Workload, series []*comparison.HistorySeries) (claim, advice string) {
	repeat := func(command string) string { return "To add a point, repeat " + command + " with the same flags." }
	switch {
	case trend.HasHistory(series):
		return "", ""
	case selection.Varies(l.Runs, "experiment"):
		return "No setup was measured twice, so there is no history", repeat("a command")
	case ofComparisonSuite(l):
		return "One execution is no history", repeat("`" + nextcommand.Comparison(selection.ValuesOf(l.Runs, "store")) + "`")
	case l.Runs[0].Origin != nil:
		return "One import is no history", "To add a point, import the results of another day."
	}
	return "One experiment is no history", repeat("its command")
}

func severalStores(series []*comparison.HistorySeries) bool {
	return slices.ContainsFunc(series, func(s *comparison.HistorySeries) bool { return s.Store != series[0].Store })
}

// listFew joins the first few names, and counts the others.
func listFew(names []string) string {
	const few = 3
	if more := len(names) - few; more > 1 {
		return strings.Join(names[:few], ", ") + " and " + format.Integer(more) + " more"
	}
	return strings.Join(names, ", ")
}
