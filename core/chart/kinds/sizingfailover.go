package kinds

import (
	"slices"
	"time"

	"github.com/benchctl/benchctl/core/chart"
	"github.com/benchctl/benchctl/core/comparison"
	"github.com/benchctl/benchctl/core/format"
	"github.com/benchctl/benchctl/internal/analysis/finding"
	clients "github.com/benchctl/benchctl/internal/plugin/failover"
)

// failoverTimeline draws the share of the requests that were served in time around each failure. Its thick
// lines are the clients of the stores' libraries, or else the writes of benchctl's clients.
func failoverTimeline(l *comparison.Workload) chart.Figure {
	s := l.Verdict.Sizing
	examples := s.FailoverExamples()
	found := finding.FailuresOf(examples)
	f := sizingFigure(l, s.Failovers(), "", describeFailovers(s))
	f.ListFindings = true
	f.Subtitle = "Thick lines are writes and thin lines are reads of " + found.OwnClients() + ". " + found.Sessions()
	if found.Libraries() != "" {
		f.Subtitle = "Thick lines and figures: " + found.Libraries() + ". Thin lines: writes of " + found.OwnClients() + ". " + found.Sessions()
	}
	f.SlideFooter = slices.Insert(f.SlideFooter, 1, describeMeasuredLoad(s))
	if found.Libraries() != "" {
		f.SlideFooter = slices.Insert(f.SlideFooter, 2, "thick lines: "+clients.LibraryLoad())
	}
	f.Notes = append(f.Notes, "a silent leader stops answering, as when its machine loses power")
	if found.Sessions() != "" {
		f.Subtitle += " A member is a client with an ephemeral key."
	}
	if s.BriefLoad() != "" {
		f.SlideFooter = slices.Insert(f.SlideFooter, len(f.SlideFooter)-1, s.BriefLoad())
	}
	advice := s.FailoverNotes()
	if len(f.Findings) == 0 && len(advice) > 0 {
		f.Findings, advice = advice[:1], advice[1:]
	}
	f.Notes = append(f.Notes, advice...)
	f.Warnings = slices.Concat(s.OutageDoubts(), f.Warnings)
	for _, c := range examples {
		f.Series = append(f.Series, candidateSeries(c))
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
	f.XLabel = "request start, in seconds after the failure; a marker shows when the disruption or the observation ended"
	return f
}

// describeFailovers says how many failovers a line stands for, and how long their clients were observed.
func describeFailovers(s *comparison.Sizing) string {
	drawn := "one failover"
	var lengths []time.Duration
	for _, c := range s.FailoverExamples() {
		if len(c.Outages) > 2 {
			drawn = "the longest failover"
		}
		for _, o := range c.Outages {
			length, ok := observedLength(o)
			if ok {
				lengths = append(lengths, length)
			}
		}
	}
	if lengths == nil {
		return drawn + " per line"
	}
	return "measured " + finding.StateLengths(slices.Min(lengths), slices.Max(lengths)) + " around " + drawn + " per line"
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

func servedPoints(shares []comparison.ServedShare) (points []chart.Point) {
	for _, served := range shares {
		points = append(points, chart.Point{X: served.At.Seconds(), Y: served.Share})
	}
	return points
}

// servedPanel returns the panel of one failure, or none if it was not measured.
func servedPanel(examples []*comparison.Candidate, failure comparison.LeaderFailure) []chart.Panel {
	found := finding.FailuresOf(examples)
	withLibraries := found.Libraries() != ""
	thick := make([][]chart.Point, len(examples))
	thin := make([][]chart.Point, len(examples))
	back := chart.Points{Series: make([][]chart.Point, len(examples))}
	var inTime time.Duration
	for i, c := range examples {
		r := found.Stores[i].After(failure == comparison.LeaderSilence)
		back.Key = append(back.Key, found.Stores[i].Name+": "+r.Label(withLibraries))
		if r == nil {
			continue
		}
		own := c.WorstOutage(failure).Clients
		inTime = own.InTime
		wait := r.Clients
		if withLibraries {
			thin[i] = servedPoints(own.Writes)
		} else {
			thick[i] = servedPoints(own.Writes)
			thin[i] = servedPoints(own.Reads)
		}
		if r.Library != nil {
			thick[i] = servedPoints(c.Outages[r.Library.Outage].Library.Served)
			wait = r.Library.Back
		}
		switch {
		case !wait.AtLeast:
			back.Series[i] = []chart.Point{{X: wait.Time.Seconds(), Y: 1}}
		case len(thick[i]) > 0: // the line ends earlier, by the time that its last request waited
			back.Series[i] = []chart.Point{{X: wait.Time.Seconds(), Y: thick[i][len(thick[i])-1].Y}}
		}
	}
	all := slices.Concat(slices.Concat(thick, thin, back.Series)...)
	if len(all) == 0 {
		return nil
	}
	axis := &chart.Axis{Unit: chart.Count, Low: -1, High: 1}
	for _, p := range all {
		axis.Low = min(axis.Low, p.X)
		axis.High = max(axis.High, p.X)
	}
	return []chart.Panel{{
		Title:  capital(failure.Clause()),
		YLabel: "requests served within " + format.ExactDuration(inTime),
		X:      axis,
		Y:      chart.Scale{Unit: chart.Share, High: 1},
		Marks: []chart.Mark{
			chart.Curves{Series: thin, Stepped: true, Apart: true, Thin: true},
			chart.Curves{Series: thick, Stepped: true, Apart: true},
			back,
		},
	}}
}
