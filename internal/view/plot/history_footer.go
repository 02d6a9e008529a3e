package plot

import (
	"slices"
	"strings"

	"github.com/benchctl/benchctl/internal/analysis/comparison"
	"github.com/benchctl/benchctl/internal/analysis/conclusion"
	"github.com/benchctl/benchctl/internal/analysis/history"
	"github.com/benchctl/benchctl/internal/analysis/historygate"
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
func (b *historyChart) describe(h *historygate.History, drawn timeseries.Group) {
	l := caveatsOfLines(b.load, drawn)
	others := format.If(b.trends.OtherSetups > 0, "results also changed in "+format.Count(b.trends.OtherSetups, "other setup"))
	b.Subtitle = joinSentences(b.Subtitle, others, b.trends.Failures)
	violation := h.Violation
	b.Subtitle = strings.TrimSpace(format.If(violation != "", violation+". ") + b.Subtitle) // a store's name keeps its case
	b.SubtitleMarks = []string{violation, asSentence(b.trends.Failures)}
	Kind{}.footerOf(&b.Figure, l, describesValues)
	labelled := slices.ContainsFunc(drawn, func(l *timeseries.Line) bool { return len(l.Listed) > 0 })
	b.Notes = []string{
		b.axis.Describe(),
		format.If(labelled, "A percentage compares a line with its own earlier level."),
		format.If(b.hollow, "A hollow point is invalid or incomplete."),
		format.If(len(b.notched) > 0, "Ticks at the top mark another "+strings.Join(b.notched, " or ")+"."),
	}
	b.SlideFooter = []string{"Times are in " + format.Zones(l.From, l.Until) + "."}
	if b.Single() {
		b.Notes = append(b.Notes, "Each point is one run.")
	} else {
		b.SlideFooter = slices.Insert(b.SlideFooter, 0, "Each point is "+b.axis.Meaning(stats.AverageKindsOf(b.Estimates()...))+".")
	}
	b.Missing = b.omissions(h, drawn)
	if len(h.Notes) > len(h.Alerts())+1 { // they are about all series, and would fill the slide
		for _, note := range h.Notes {
			setWording(&b.Figure, note, "See `benchctl history` for its notes"+format.If(h.Omitted > 0, " and the omitted runs"))
		}
	}
	useBriefFooter(&b.Figure, l)
	if !slices.ContainsFunc(h.Series, func(s *history.Series) bool { return s.Workload != l.Name }) { // or the doubts may be about another
		b.addDoubts(h.Unconfirmed, "too recent to tell from an outlier: ", "Some of the newest results differ, but may be outliers; see `benchctl history`.")
		b.addDoubts(h.Recurring, "bad results recur: ", "Bad results recur; see `benchctl history`.")
	}
}

// addDoubts draws only a short sentence, because a figure that is no listed change would pass for one.
func (b *historyChart) addDoubts(doubts []string, heading, short string) {
	if len(doubts) > 0 {
		text := heading + format.JoinFew(doubts, "; ")
		b.Missing = append(b.Missing, text)
		setWording(&b.Figure, text, "")
		b.Notes = append(b.Notes, short) // a count of omissions must not hide it
	}
}

// caveatsOfLines narrows a workload to the setups of some lines, and to the caveats that apply to their history.
func caveatsOfLines(whole *conclusion.Workload, lines timeseries.Group) *conclusion.Workload {
	l := whole.Copy()
	l.Series = nil
	var kept claim
	for _, s := range whole.Series {
		run := s.Rows[0].Run
		hasSetup := func(l *timeseries.Line) bool {
			return (l.Nodes == 0 || run.Nodes == l.Nodes) && (l.Threads == 0 || run.Threads == l.Threads)
		}
		if slices.ContainsFunc(lines, hasSetup) {
			l.Series = append(l.Series, s)
			kept.series = append(kept.series, s.Name)
		}
	}
	oneStore := !slices.ContainsFunc(lines, func(l *timeseries.Line) bool { return l.Series.Store != lines[0].Series.Store })
	l.Caveats = moreslices.Filter(l.Caveats, func(c comparison.Caveat) bool {
		if slices.Contains(ofPooledRuns, c.Code) || oneStore && slices.Contains(ofUnequalStores, c.Code) {
			return false
		}
		return len(l.Series) >= len(whole.Series) || kept.severityOf(c) != "" || c.Severity == record.SeverityInvalid
	})
	return l
}

// omissions names the results that the chart lacks, and the history's own caveats.
func (b *historyChart) omissions(h *historygate.History, drawn timeseries.Group) (texts []string) {
	add := func(heading string, names ...string) {
		if len(names) > 0 {
			texts = append(texts, heading+": "+format.JoinFew(names, ", "))
		}
	}
	add("no value, because runs had too few samples or did not measure it", b.trends.Valueless...)
	var omitted []string
	for _, s := range b.load.Series {
		store := s.Rows[0].Store
		if len(drawn) > 0 && !slices.ContainsFunc(drawn, func(l *timeseries.Line) bool { return l.Series.Store == store }) {
			omitted = appendOnce(omitted, b.names.Name(store))
		}
	}
	for _, g := range b.trends.Groups {
		if !slices.ContainsFunc(g, func(l *timeseries.Line) bool { return slices.Contains(drawn, l) }) {
			omitted = appendOnce(omitted, b.measureOf(g[0]))
		}
	}
	if b.trends.Lone > 0 {
		omitted = append(omitted, format.Count(b.trends.Lone, "line")+" with a single result")
	}
	add("not shown", omitted...)
	isInSubtitle := func(note string) bool { return slices.Contains(h.Alerts(), note) }
	return append(texts, moreslices.Filter(h.Notes, func(s string) bool { return !isInSubtitle(s) })...)
}

// stateNoHistory says that no series has a second result, and what to do.
func stateNoHistory(l *conclusion.Workload) (claim, advice string) {
	repeat := func(command string) string { return "To add a point, repeat " + command + " with the same flags." }
	switch {
	case selection.Varies(l.Runs, "experiment"):
		return "No setup was measured twice, so there is no history", repeat("a command")
	case OfComparisonSuite(l):
		return "One execution is no history", repeat("`" + nextcommand.Comparison(selection.ValuesOf(l.Runs, "store")) + "`")
	case l.Runs[0].Origin != nil:
		return "One import is no history", "To add a point, import the results of another day."
	}
	return "One experiment is no history", repeat("its command")
}
