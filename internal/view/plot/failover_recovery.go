package plot

import (
	"cmp"
	"slices"
	"time"

	"github.com/benchctl/benchctl/internal/analysis/judging/sizing"
	"github.com/benchctl/benchctl/internal/analysis/judging/targetcheck"
	"github.com/benchctl/benchctl/internal/analysis/results/concluded"
	"github.com/benchctl/benchctl/internal/analysis/wording/condition"
	"github.com/benchctl/benchctl/internal/analysis/wording/finding"
	"github.com/benchctl/benchctl/internal/model/stats"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/view/chart"
	"github.com/benchctl/benchctl/internal/view/slide"
)

// This file draws the slide on the leader's failures.

const failoverQuestion = "How long do clients wait when the leader fails?"

// failoverOfClients shows when each group of clients had recovered. A brief chart has only these times.
func failoverOfClients(w *concluded.Workload, brief bool) chart.Figure {
	s := w.Verdict.Sizing
	examples := s.FailoverExamples()
	found := finding.FailuresOf(examples)
	unmeasured := found.Unmeasured()
	if !found.HasFigures() {
		found = found.WithOwnClients()
	}
	var sizes []string
	for _, c := range examples {
		sizes = appendOnce(sizes, format.Count(c.Nodes, "node"))
	}
	title := failoverQuestion
	if len(s.OutageDoubts()) == 0 && isUsable(w) {
		title = slide.Title(append(found.SlideTitles(s.LikeForLike()), title)...)
	}
	shows := "Time"
	if !brief {
		shows = describeServed(examples) + ", and the time"
	}
	f := sizingSlide(w, title, shows+" until "+describeClients(found, brief)+" are served again, on "+finding.List(sizes))
	f.Warnings = slices.Concat(f.Warnings, sizing.StateDoubts(s.OutageDoubts()))
	f.Caption = slices.Concat(f.Caption, s.Failovers(), s.FailoverNotes(), unmeasured)
	if brief {
		drawRecoveries(&f, found, examples)
	} else {
		drawServed(&f, found, examples)
	}
	for _, c := range s.Candidates {
		if !slices.ContainsFunc(examples, func(candidate *sizing.Candidate) bool { return candidate.StoreLabel() == c.StoreLabel() }) {
			f.Missing = appendOnce(f.Missing, "no failover was measured for "+c.StoreLabel())
		}
	}
	method := []string{format.If(found.SessionsDiffer(), found.Sessions()), asSentence(found.WithLoopback(found.RepeatsAndRate())), found.Remedies()}
	method = slices.Concat(unmeasured, method)
	if slices.ContainsFunc(found.Stores, func(s finding.FailingStore) bool { return !s.HasLibrary() }) {
		method = append(method, "Without a library, the times are those of "+found.OwnClients()+".")
	}
	method = append(method, moreslices.Map(found.Caveats(), asSentence)...)
	useSizingFooter(&f, w, append(method, found.OtherTimeouts(), format.If(!found.SessionsDiffer(), found.Sessions()))...)
	if found.HasAdapters() {
		f.Conditions = condition.Of(w).WithAdapters().Footer(statedBySizing...)
	}
	if found.Adapters() != "" {
		f.Conditions = append(f.Conditions, found.Adapters())
	}
	return f
}

// describeClients names the clients with their libraries. A brief chart omits libraries at their
// defaults, and so does one with adapters.
func describeClients(found finding.LeaderFailures, brief bool) string {
	tuned := func(s finding.FailingStore) bool { return s.Library() != nil && s.Library().Settings != "" }
	short := (brief || found.HasAdapters()) && !slices.ContainsFunc(found.Stores, tuned)
	switch {
	case short && found.MixesClients(): // each row names its clients
		return "the clients"
	case short:
		return found.NameClients()
	case found.MixesClients() && found.Libraries() != "":
		return found.Libraries() + " or " + finding.OwnClients
	}
	return cmp.Or(found.Libraries(), found.NameClients())
}

// nameClients tells the groups of clients apart.
func nameClients(found finding.LeaderFailures, line finding.FailoverLine) string {
	name := found.Stores[line.Store].Label
	if line.Label != "" {
		name += ", " + line.Label
	}
	if line.Remedied {
		name += " with " + line.Remedy
	}
	return name
}

// libraryImpact returns the repeat behind a line that has a library's figures.
func libraryImpact(c *sizing.Candidate, line finding.FailoverLine) *targetcheck.LibraryImpact {
	o := c.Outages[line.Library.Outage]
	switch {
	case line.First():
		return o.Library
	case line.Remedied:
		return o.Remedied
	}
	var adapters []targetcheck.AdapterImpact
	if o.Library != nil {
		adapters = o.Library.Adapters
	} else if o.Adapters != nil {
		adapters = *o.Adapters
	}
	i := slices.IndexFunc(adapters, func(a targetcheck.AdapterImpact) bool { return a.Adapter == line.Adapter })
	return adapters[i].Library
}

// drawRecoveries draws a bar for each recovery, and says how deep the outage was.
func drawRecoveries(f *chart.Figure, found finding.LeaderFailures, examples []*sizing.Candidate) {
	for _, line := range found.LinesWithWorkload(false) {
		f.Series = append(f.Series, chart.Series{Words: []string{nameClients(found, line)}, Store: examples[line.Store].Store})
	}
	n := len(f.Series)
	bars := chart.Bars{Estimates: make(chart.Estimates, n), Texts: make([][]string, n), Captions: make([][]string, n)}
	f.Brief = &chart.Brief{Captions: "sessions lost"}
	panel := chart.Panel{Y: chart.Scale{Unit: chart.Time}}
	for _, silence := range []bool{false, true} {
		failure := found.StateFailure(silence)
		powerLoss := silence && failure == finding.StateFailure(true)
		panel.Groups = append(panel.Groups, format.Capitalize(failure)+format.If(powerLoss, ", as in a power loss"))
		for i, line := range found.LinesWithWorkload(silence) {
			var back stats.Estimate
			label := format.If(!line.Remedied || line.Attempted, finding.NotMeasured)
			lost := ""
			if line.Recovery != nil && (silence || !line.Remedied) {
				back = singleValue(float64(line.Back().Time))
				back.AtLeast = line.Back().AtLeast
				label = describeRecovery(found, line, silence, examples[line.Store])
				lost = cmp.Or(line.Lost(), "unknown")
			}
			bars.Estimates[i] = append(bars.Estimates[i], back)
			bars.Captions[i] = append(bars.Captions[i], lost)
			bars.Texts[i] = append(bars.Texts[i], label)
		}
	}
	panel.Marks = []chart.Mark{bars}
	f.Panels = []chart.Panel{panel}
}

// describeRecovery labels a bar with its time. For a long outage, it adds the depth, and the timeout that explains it.
func describeRecovery(found finding.LeaderFailures, line finding.FailoverLine, silence bool, c *sizing.Candidate) string {
	const long = 3 * time.Second
	back := line.Back()
	text := back.InWords()
	switch {
	case back.NoFailover:
		return text
	case line.Recovery.Store.AtLeast:
		return text + "; no new leader took over"
	case line.Library == nil:
		return text + format.If(found.NameClients() != finding.OwnClients, ", for "+finding.OwnClients)
	case back.Time < long:
		return text
	}
	impact := libraryImpact(c, line)
	if impact.Stall >= back.Time/2 {
		text += ", with " + finding.Wait{Time: impact.Stall}.Brief() + " s of no service"
	} else if impact.Failed > 0 {
		text += "; " + format.Share(float64(impact.Failed)/float64(impact.Requests)) + " of the requests fail"
	}
	return text + format.If(line.Recovery.Store.Time >= back.Time/2, found.Stores[line.Store].StateTimeout(silence))
}
