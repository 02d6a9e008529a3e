package plot

import (
	"slices"
	"strings"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/results/concluded"
	"github.com/benchctl/benchctl/internal/analysis/tracking/history"
	"github.com/benchctl/benchctl/internal/analysis/tracking/historygate"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/stats"
	"github.com/benchctl/benchctl/internal/model/warning"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/plan/nextcommand"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/view/timeseries"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// The codes of caveats about comparing series with each other, which a history does not do.
var (
	ofPooledRuns = []string{
		warning.FewRepeats.Code, warning.FewClusters.Code, warning.MixedExperiments.Code, warning.Drift.Code, warning.Confounded.Code,
		warning.NotInterleaved.Code, warning.StoppedEarly.Code, warning.WorkloadVersion.Code,
		warning.UnequalSessionTimeouts.Code, warning.UnequalLockStorage.Code,
		warning.Imported.Code, // each imported file has one, and the subtitle stands for them all
	}
	// A reader may still compare the lines of different stores.
	ofUnequalStores = []string{
		warning.UnequalGuarantees.Code, warning.DifferentTransports.Code, warning.MixedTLS.Code, warning.UnequalEffects.Code,
		warning.SyncedReads.Code, warning.NativeLock.Code, warning.BuiltByDriver.Code,
	}
)

// describe adds the texts that hold for all parts.
func (c *historyChart) describe(h *historygate.History, drawn timeseries.Group) {
	w := caveatsOfLines(c.load, drawn)
	others := format.If(c.trends.OtherSetups > 0, "results also changed in "+format.Count(c.trends.OtherSetups, "other setup"))
	c.Subtitle = joinSentences(c.Subtitle, others, c.trends.Failures)
	violation := h.Violation
	c.Subtitle = strings.TrimSpace(format.If(violation != "", violation+". ") + c.Subtitle) // a store's name keeps its case
	c.SubtitleMarks = []string{violation, asSentence(c.trends.Failures)}
	Kind{}.footerOf(&c.Figure, w, describesValues)
	labelled := slices.ContainsFunc(drawn, func(l *timeseries.Line) bool { return len(l.Listed) > 0 })
	c.Notes = []string{
		c.axis.Describe(),
		format.If(labelled, "A percentage compares a line with its own earlier level."),
		format.If(c.hollow, "A hollow point is invalid or incomplete."),
		format.If(len(c.notched) > 0, "Ticks at the top mark another "+strings.Join(c.notched, " or ")+"."),
	}
	c.SlideFooter = []string{"Times are in " + format.Zones(w.From, w.Until) + "."}
	if c.Single() {
		c.Notes = append(c.Notes, "Each point is one run.")
	} else {
		c.SlideFooter = slices.Insert(c.SlideFooter, 0, "Each point is "+c.axis.Meaning(stats.AverageKindsOf(c.Estimates()...))+".")
	}
	c.Missing = c.omissions(h, drawn)
	if len(h.Notes) > len(h.Alerts())+1 { // they are about all series, and would fill the slide
		for _, note := range h.Notes {
			setWording(&c.Figure, note, "See `benchctl history` for its notes"+format.If(h.Omitted > 0, " and the omitted runs"))
		}
	}
	useBriefFooter(&c.Figure, w)
	hasOtherWorkloads := slices.ContainsFunc(h.Series, func(s *history.Series) bool { return s.Workload != w.Name })
	if !hasOtherWorkloads { // otherwise the doubts may be about one of those
		c.addDoubts(h.Unconfirmed, "too recent to tell from an outlier: ", "Some of the newest results differ, but may be outliers; see `benchctl history`.")
		c.addDoubts(h.Recurring, "bad results recur: ", "Bad results recur; see `benchctl history`.")
	}
}

// addDoubts lists the doubts in the file's description, and draws only the sentence `short`. A reader would take the
// numbers of a doubt for those of a listed change.
func (c *historyChart) addDoubts(doubts []string, heading, short string) {
	if len(doubts) > 0 {
		text := heading + format.JoinFew(doubts, "; ")
		c.Missing = append(c.Missing, text)
		setWording(&c.Figure, text, "")
		c.Notes = append(c.Notes, short) // a count of omissions must not hide it
	}
}

// caveatsOfLines narrows a workload to the setups of some lines, and to the caveats that apply to their history.
func caveatsOfLines(whole *concluded.Workload, lines timeseries.Group) *concluded.Workload {
	w := whole.Copy()
	w.Series = nil
	var kept claim
	for _, s := range whole.Series {
		run := s.Rows[0].ComparedRun
		hasSetup := func(l *timeseries.Line) bool {
			return (l.Nodes == 0 || run.Nodes == l.Nodes) && (l.Threads == 0 || run.Threads == l.Threads)
		}
		if slices.ContainsFunc(lines, hasSetup) {
			w.Series = append(w.Series, s)
			kept.series = append(kept.series, s.Name)
		}
	}
	oneStore := !slices.ContainsFunc(lines, func(l *timeseries.Line) bool { return l.Series.Store != lines[0].Series.Store })
	w.Caveats = moreslices.Filter(w.Caveats, func(c comparison.Caveat) bool {
		if slices.Contains(ofPooledRuns, c.Code) || oneStore && slices.Contains(ofUnequalStores, c.Code) {
			return false
		}
		return len(w.Series) >= len(whole.Series) || kept.severityOf(c) != "" || c.Severity == record.SeverityInvalid
	})
	return w
}

// omissions names the results that the chart lacks, and the history's own caveats.
func (c *historyChart) omissions(h *historygate.History, drawn timeseries.Group) (texts []string) {
	add := func(heading string, names ...string) {
		if len(names) > 0 {
			texts = append(texts, heading+": "+format.JoinFew(names, ", "))
		}
	}
	add("no value, because runs had too few samples or did not measure it", c.trends.Valueless...)
	var omitted []string
	for _, s := range c.load.Series {
		store := s.Rows[0].Store
		if len(drawn) > 0 && !slices.ContainsFunc(drawn, func(l *timeseries.Line) bool { return l.Series.Store == store }) {
			omitted = appendOnce(omitted, c.names.Name(store))
		}
	}
	for _, g := range c.trends.Groups {
		if !slices.ContainsFunc(g, func(l *timeseries.Line) bool { return slices.Contains(drawn, l) }) {
			omitted = appendOnce(omitted, c.measureOf(g[0]))
		}
	}
	if c.trends.Lone > 0 {
		omitted = append(omitted, format.Count(c.trends.Lone, "line")+" with a single result")
	}
	add("not shown", omitted...)
	isInSubtitle := func(note string) bool { return slices.Contains(h.Alerts(), note) }
	return append(texts, moreslices.Filter(h.Notes, func(note string) bool { return !isInSubtitle(note) })...)
}

// stateNoHistory says that no series has a second result, and what to do.
func stateNoHistory(w *concluded.Workload) (claim, advice string) {
	repeat := func(command string) string { return "To add a point, repeat " + command + " with the same flags." }
	switch {
	case selection.Varies(w.Runs, "experiment"):
		return "No setup was measured twice, so there is no history", repeat("a command")
	case OfComparisonSuite(w):
		return "One execution is no history", repeat("`" + nextcommand.Comparison(selection.ValuesOf(w.Runs, "store")) + "`")
	case w.Runs[0].Origin != nil:
		return "One import is no history", "To add a point, import the results of another day."
	}
	return "One experiment is no history", repeat("its command")
}
