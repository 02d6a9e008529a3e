package kinds

import (
	"slices"
	"strings"
	"time"

	"github.com/benchctl/benchctl/core/chart"
	"github.com/benchctl/benchctl/core/comparison"
	"github.com/benchctl/benchctl/core/format"
	"github.com/benchctl/benchctl/internal/analysis/finding"
	"github.com/benchctl/benchctl/internal/values/phrase"
)

// failoverTimeline draws the share of the requests that were served in time around each failure, with a line
// for each store and client setting.
func failoverTimeline(l *comparison.Workload) chart.Figure {
	s := l.Verdict.Sizing
	examples := s.FailoverExamples()
	found := finding.FailuresOf(examples)
	sentences := s.Failovers()
	f := figure(strings.TrimSuffix(sentences[0], "."), "", l)
	f.Findings = sentences[1:]
	f.Conditions = s.Conditions
	f.Warnings = l.Verdict.Doubts()
	useSlideFooter(&f, l)
	f.SlideFooter[0] = describeFailovers(s) + ", " + describeDates(l)
	if !s.LikeForLike() { // its warning is drawn only if it is the first
		f.SlideFooter = slices.Insert(f.SlideFooter, 1, "not like for like")
	}
	f.SlideFooter = slices.Concat(describeFailoverClients(found), f.SlideFooter)
	f.SlideFooter = append(f.SlideFooter, "beside "+describeMeasuredLoad(s))
	f.Caption = slices.Concat([]string{s.BriefLoad()}, s.FailoverNotes())
	f.Warnings = slices.Concat(s.OutageDoubts(), f.Warnings)
	for _, line := range found.Lines(false) {
		series := candidateSeries(examples[line.Store])
		series.Words = append(series.Words, phrase.If(line.Remedied, "with "+line.Remedy))
		f.Series = append(f.Series, series)
	}
	f.Panels = slices.Concat(servedPanel(examples, comparison.LeaderCrash), servedPanel(examples, comparison.LeaderSilence))
	for _, c := range s.Candidates {
		if !slices.ContainsFunc(examples, func(e *comparison.Candidate) bool { return e.Store == c.Store }) {
			f.Missing = append(f.Missing, "no failover was measured for "+c.Name())
		}
	}
	if len(f.Panels) == 1 {
		f.Missing = append(f.Missing, "only one kind of failure was measured")
	}
	f.Columns = len(f.Panels)
	f.XLabel = "seconds after the failure; a marker shows when the clients were back"
	return f
}

// describeFailoverClients returns the conditions of the lines. A full footer omits the last.
func describeFailoverClients(found finding.LeaderFailures) []string {
	lacksLibrary := func(s finding.FailingStore) bool { return s.Library() == nil }
	sessions := strings.TrimSuffix(found.Sessions(), ".")
	facts := []string{
		found.Repeats() + found.LibraryRate(),
		strings.TrimSuffix(found.OtherTimeouts(), "."),
		found.Libraries(),
		phrase.If(slices.ContainsFunc(found.Stores, lacksLibrary), "writes of "+found.OwnClients()),
		phrase.If(found.SessionsDiffer(), sessions),
	}
	facts = append(facts, found.Caveats()...)
	facts = append(facts, phrase.If(!found.SessionsDiffer(), sessions))
	return slices.DeleteFunc(facts, func(fact string) bool { return fact == "" })
}

// describeFailovers says how long the clients were observed.
func describeFailovers(s *comparison.Sizing) string {
	var lengths []time.Duration
	for _, c := range s.FailoverExamples() {
		for _, o := range c.Outages {
			length, ok := observedLength(o)
			if ok {
				lengths = append(lengths, length)
			}
		}
	}
	if lengths == nil {
		return "one failover per line"
	}
	return "measured " + finding.StateLengths(slices.Min(lengths), slices.Max(lengths)) + " around each failure"
}

// observedLength returns the time from the first drawn request of a failover to the last that is known to have ended.
func observedLength(o comparison.Outage) (time.Duration, bool) {
	if o.Clients == nil || len(o.Clients.Writes) == 0 {
		return 0, false
	}
	served := o.Clients.Writes
	end := served[len(served)-1].At
	if o.Library != nil && len(o.Library.Served) > 0 {
		end = max(end, o.Library.Back, o.Library.Served[len(o.Library.Served)-1].At)
	}
	return end - served[0].At, true
}

func describeMeasuredLoad(s *comparison.Sizing) string {
	return finding.StateLoad(max(s.Writes, s.RaisedWrites), max(s.Reads, s.RaisedReads))
}

// servedPoints begins a second before the failure. Earlier, the libraries' clients of an older plugin are still
// connecting, which can slow a small machine down.
func servedPoints(shares []comparison.ServedShare) (points []chart.Point) {
	for _, served := range shares {
		if served.At >= -time.Second {
			points = append(points, chart.Point{X: served.At.Seconds(), Y: served.Share})
		}
	}
	return points
}

// servedPanel returns the panel of one failure, or none if it was not measured.
func servedPanel(examples []*comparison.Candidate, failure comparison.LeaderFailure) []chart.Panel {
	found := finding.FailuresOf(examples)
	silence := failure == comparison.LeaderSilence
	lines := found.Lines(silence)
	curves := make([][]chart.Point, len(lines))
	back := chart.Points{Series: make([][]chart.Point, len(lines))}
	var inTime time.Duration
	for i, line := range lines {
		back.Key = append(back.Key, found.Label(line))
		if line.Recovery == nil {
			continue
		}
		c := examples[line.Store]
		own := c.WorstOutage(failure).Clients
		inTime = own.InTime
		switch {
		case line.Remedied:
			curves[i] = servedPoints(c.Outages[line.Library.Outage].Remedied.Served)
		case line.Library != nil:
			curves[i] = servedPoints(c.Outages[line.Library.Outage].Library.Served)
		default:
			curves[i] = servedPoints(own.Writes)
		}
		wait := line.Back()
		switch {
		case !wait.AtLeast:
			back.Series[i] = []chart.Point{{X: wait.Time.Seconds(), Y: 1}}
		case len(curves[i]) > 0: // the line ends earlier, by the time that its last request waited
			end := curves[i][len(curves[i])-1]
			end.X = wait.Time.Seconds()
			end.Label = wait.StateBack()
			back.Series[i] = []chart.Point{end}
		}
	}
	all := slices.Concat(slices.Concat(curves, back.Series)...)
	if len(all) == 0 {
		return nil
	}
	axis := &chart.Axis{Unit: chart.Count, Low: -1, High: 1}
	for _, p := range all {
		axis.Low = min(axis.Low, p.X)
		axis.High = max(axis.High, p.X)
	}
	return []chart.Panel{{
		Title:  capital(found.StateFailure(silence)),
		YLabel: "requests served within " + format.ExactDuration(inTime),
		X:      axis,
		Y:      chart.Scale{Unit: chart.Share, High: 1},
		Marks:  []chart.Mark{chart.Curves{Series: curves, Stepped: true, Apart: true}, back},
	}}
}
