package kinds

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/core/chart"
	"github.com/benchctl/benchctl/core/comparison"
	"github.com/benchctl/benchctl/core/format"
	"github.com/benchctl/benchctl/internal/values/average"
	"github.com/benchctl/benchctl/internal/values/errkind"
	"github.com/benchctl/benchctl/internal/values/metric"
	"github.com/benchctl/benchctl/internal/values/phrase"
	"github.com/benchctl/benchctl/internal/values/storename"
	"github.com/benchctl/benchctl/internal/values/warning"
)

// ErrHistory marks errors for options that do not suit a history.
var ErrHistory = errors.New("history over")

// History draws the history h of the comparison c. If h has a table of experiments with a lead, it draws
// that table, unless the options ask for more than a table has. Otherwise it draws the series. Unlike
// [Kind.Make], it continues these across the versions of a workload, and if c has several workloads,
// [Options.Change] must select a change.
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
	if o.Brief {
		o.By = cmp.Or(o.By, byStore)
	}
	if t := tableToDraw(c, h, o); t != nil {
		return withNames(drawTable(c, t, o), workloadOfTable(c, t).Runs), nil
	}
	if len(c.Workloads) == 0 {
		return chart.Figure{}, errkind.Errorf(ErrHistory, "there is nothing to draw: %s", c.Nothing())
	}
	versions := c.Workloads
	if change != nil {
		versions = slices.DeleteFunc(slices.Clone(versions), func(l *comparison.Workload) bool { return l.Name != change.Effects[0].Workload })
	}
	if slices.ContainsFunc(versions, func(l *comparison.Workload) bool { return l.Name != versions[0].Name }) {
		return chart.Figure{}, errkind.Errorf(ErrHistory, "the selected runs are of different workloads, %s: add workload:NAME to the selection", c.Refs())
	}
	l := joinVersions(versions)
	f, err := buildOrdinary(l, l, func(l *comparison.Workload) (chart.Figure, error) { return drawHistory(l, h, o) })
	f.Provenance = provenance("history", l, o, c.Workloads...) // all runs, because the other workloads affect the significance level
	return withNames(f, l.Runs), err
}

// history draws the history of one workload.
func history(l *comparison.Workload, o Options) (chart.Figure, error) {
	criteria, err := comparison.WithMargin(o.Margin)
	if err != nil {
		return chart.Figure{}, err
	}
	return drawHistory(l, l.History(criteria.Margin), o)
}

// chosenChange returns the change that the options select, or nil if they select none.
func chosenChange(h *comparison.History, o Options) (*comparison.HistoryChange, error) {
	switch {
	case o.Change == 0:
		return nil, nil
	case o.Change < 0 || o.Change > len(h.Changes):
		return nil, errkind.Errorf(ErrHistory, "there is no change %d: the history of the selected runs lists %s", o.Change, format.Count(len(h.Changes), "change"))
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

// drawHistory draws the series of the workload l in the history h. It finds no change itself.
func drawHistory(l *comparison.Workload, h *comparison.History, o Options) (chart.Figure, error) {
	v, err := historyViewOf(l, h, o)
	if err != nil {
		return chart.Figure{}, err
	}
	l = withHistoryCaveats(l, slices.ContainsFunc(v.shown, func(s *comparison.HistorySeries) bool { return s.Store != v.shown[0].Store }))
	f := figure("", "", l)
	f.Series, f.XLabel = v.legend, v.axis.label()
	var marked historyMarks
	for _, subject := range v.subjects {
		var row []chart.Panel
		for _, title := range v.panels {
			if panel, drawn := v.panel(subject, title, &marked); drawn {
				panel.YLabel = subject.Part.Name + ", " + label(l, figureNamed(subject))
				addTargets(&panel, l, figureNamed(subject), subject.Part)
				row = append(row, panel)
			}
		}
		chart.Match(row)
		f.Panels = append(f.Panels, row...)
	}
	switch n := len(v.panels); {
	case n == 4 || len(f.Panels) == 4 && n < 3:
		f.Columns = 2
	case n > 1:
		f.Columns = min(n, 3)
	}
	claims, details := v.finding()
	f.Title = slideTitle(l, append(claims, historyQuestion)...)
	if f.Title == historyQuestion {
		details = joinSentences(append(claims, details)...)
	}
	if len(v.subjects) == 1 && len(f.Panels) > 2 { // narrow panels have no room to repeat it
		details = joinSentences(details, "every panel shows "+f.Panels[0].YLabel)
		for i := range f.Panels {
			f.Panels[i].YLabel = ""
		}
	}
	f.Subtitle = joinSentences(details, v.countSeries())
	f.Missing = v.missing()
	for _, c := range v.changes {
		f.Caption = append(f.Caption, c.Sentence)
	}
	Kind{}.footerOf(&f, l, describesValues)
	method := []string{"Each point is " + v.axis.meaning(average.KindsOf(f.Estimates()...)) + "."}
	describe(&f, l, nil, append(method, marked.notes()...)...)
	return f, nil
}

// The codes of caveats about comparing series with each other, which a history does not do.
var (
	ofPooledRuns = []string{
		warning.FewRepeats.Code, warning.FewClusters.Code, warning.MixedExperiments.Code, warning.Drift.Code, warning.Confounded.Code,
		warning.NotInterleaved.Code, warning.StoppedEarly.Code, warning.WorkloadVersion.Code,
	}
	// A reader may still compare the lines of different stores.
	ofUnequalStores = []string{
		warning.UnequalGuarantees.Code, warning.DifferentTransports.Code, warning.MixedTLS.Code, warning.UnequalEffects.Code,
		warning.SyncedReads.Code, warning.NativeLock.Code,
	}
)

// withHistoryCaveats returns the workload with only the caveats that apply to its history.
func withHistoryCaveats(l *comparison.Workload, severalStores bool) *comparison.Workload {
	kept := *l
	kept.Caveats = slices.DeleteFunc(slices.Clone(l.Caveats), func(c comparison.Caveat) bool {
		return slices.Contains(ofPooledRuns, c.Code) || !severalStores && slices.Contains(ofUnequalStores, c.Code)
	})
	return &kept
}

const historyQuestion = "What changed over time?"

// finding returns some wordings of the title, and a sentence with its details.
func (v *historyView) finding() (claims []string, details string) {
	switch {
	case len(v.Changes) == 0 && !v.searched():
		return nil, "There are too few results to find a change."
	case len(v.Changes) == 0:
		return nil, v.Headline + "."
	case len(v.changes) == 0: // only other metrics have changed
		return nil, "No change is listed for " + topicOf(v.metrics) + "."
	}
	c := v.changes[0]
	e := v.effects(c)[0]
	unit := metric.Unit(e.Unit)
	cause := strings.ReplaceAll(c.Cause, "…)", ")") // on a slide, an ellipsis would look like a cut text
	when := " on " + v.Date(c.Time) + ", "
	switch {
	case e.Drift != 0:
		when = " after " + v.Date(c.Time) + ", "
	case len(c.Events) == 0:
		when = " on " + v.Date(c.Time) + "; "
	}
	details = "The level went from " + unit.Format(e.Before) + " to " + unit.Format(e.After) + phrase.If(len(v.series) > 1, " ("+e.Series[0]+")") + when + cause + "."
	for _, note := range c.Notes {
		details += " " + asSentence(note)
	}
	line := e.Typical.Line
	verb := " rose "
	if e.After < e.Before {
		verb = " fell "
	}
	movement := line.Subject() + verb + phrase.If(e.Effect != nil, "by ") + strings.TrimLeft(e.Typical.Label(), "+-")
	ofOthers := func(s *comparison.HistoryShift) bool { return s.Line.Series.Store != line.Series.Store }
	switch {
	case c.Conditions:
		return []string{"Under new conditions, the " + movement}, details
	case slices.ContainsFunc(e.Shifts, ofOthers):
		return []string{"The " + movement}, details
	}
	return []string{storename.Label(line.Series.Store) + "'s " + movement}, details
}

// searched reports whether any series has enough results to search for changes.
func (v *historyView) searched() bool {
	return slices.ContainsFunc(v.Series, func(s *comparison.HistorySeries) bool {
		return slices.ContainsFunc(s.Lines, func(l *comparison.HistoryLine) bool { return l.Searched })
	})
}

// countSeries says how many series did not change, or are not shown.
func (v *historyView) countSeries() string {
	unchanged, unsearched := 0, 0
	for _, s := range v.series {
		switch {
		case v.changed[s]:
		case slices.ContainsFunc(s.Lines, func(l *comparison.HistoryLine) bool { return l.Searched && v.wants(l.Metric) }):
			unchanged++
		default:
			unsearched++
		}
	}
	var counts []string
	if len(v.changes) > 0 && unchanged > 0 {
		counts = append(counts, fmt.Sprintf("in all, %s of %s series did not change", format.Integer(unchanged), format.Integer(len(v.series))))
		if v.single {
			counts[0] += " then"
		}
	}
	if len(v.changes) > 0 && unsearched > 0 {
		counts = append(counts, format.Integer(unsearched)+" series had too few results to tell")
	}
	switch hidden := len(v.series) - len(v.shown); {
	case hidden == 0:
	case len(v.shown) == len(v.changed) && !slices.ContainsFunc(v.shown, func(s *comparison.HistorySeries) bool { return !v.changed[s] }):
		counts = append(counts, "they are not drawn")
	default:
		counts = append(counts, fmt.Sprintf("the chart shows %d of %s series", len(v.shown), format.Integer(len(v.series))))
	}
	return asSentence(strings.Join(counts, "; "))
}

// missing returns the history's own caveats, and the results that the chart does not show.
func (v *historyView) missing() (lines []string) {
	if len(v.changes) > 1 {
		lines = append(lines, "the title is the most important of "+format.Count(len(v.changes), "change"))
	}
	for _, text := range v.Unconfirmed {
		lines = append(lines, "too recent to tell from an outlier: "+text)
	}
	if len(v.Recurring) > 0 {
		lines = append(lines, "bad results recur: "+listFew(v.Recurring))
	}
	if len(v.unshown) > 0 {
		lines = append(lines, "also changed: "+listFew(v.unshown))
	}
	if omitted := v.omittedParts(); len(omitted) > 0 {
		lines = append(lines, "not shown: "+listFew(omitted))
	}
	if len(v.empty) > 0 {
		lines = append(lines, "no value, because runs had too few samples or did not measure it: "+listFew(v.empty))
	}
	return append(lines, v.Notes...)
}

// omittedParts names the operations of the shown series that have no panel, unless a change or a metric was chosen.
func (v *historyView) omittedParts() (names []string) {
	if v.single || len(v.metrics) > 0 {
		return nil
	}
	for _, s := range v.shown {
		for _, line := range s.Lines {
			drawn := slices.ContainsFunc(v.subjects, func(subject *comparison.HistoryLine) bool { return subject.Part == line.Part })
			if !drawn && line.Part.Op != "" && hasValue(line) && !slices.Contains(names, line.Part.Name) {
				names = append(names, line.Part.Name)
			}
		}
	}
	return names
}

// listFew joins the first few names, and counts the others.
func listFew(names []string) string {
	const few = 3
	if more := len(names) - few; more > 1 {
		return strings.Join(names[:few], ", ") + " and " + format.Integer(more) + " more"
	}
	return strings.Join(names, ", ")
}
