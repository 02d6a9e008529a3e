package kinds

import (
	"slices"
	"strings"
	"time"

	"github.com/benchctl/benchctl/core/chart"
	"github.com/benchctl/benchctl/core/comparison"
	"github.com/benchctl/benchctl/core/format"
	"github.com/benchctl/benchctl/internal/analysis/finding"
)

// failoverTimeline draws the share of the requests that were served in time around each failure. Writes and
// reads have their own panels, because many reads would hide an outage of the writes.
func failoverTimeline(l *comparison.Workload) chart.Figure {
	s := l.Verdict.Sizing
	examples := s.FailoverExamples()
	subtitle := "The load is " + describeMeasuredLoad(s) + ". " + strings.Join(s.FailoverNotes(), " ")
	f := sizingFigure(l, s.Failovers(), subtitle, describeFailovers(s))
	f.ListFindings = true
	f.Warnings = slices.Concat(s.OutageDoubts(), f.Warnings)
	for _, c := range examples {
		f.Series = append(f.Series, candidateSeries(c))
	}
	var inTime time.Duration
	for _, failure := range []comparison.LeaderFailure{comparison.LeaderCrash, comparison.LeaderSilence} {
		writes := make([][]chart.Point, len(examples))
		reads := make([][]chart.Point, len(examples))
		back := make([][]chart.Point, len(examples))
		for i, c := range examples {
			o := c.WorstOutage(failure)
			if o == nil || o.Clients == nil {
				f.Missing = append(f.Missing, c.Name()+" was not measured when "+failure.Clause())
				continue
			}
			writes[i] = servedPoints(o.Clients.Writes)
			reads[i] = servedPoints(o.Clients.Reads)
			if !o.Clients.AtLeast {
				back[i] = []chart.Point{{X: o.Clients.Back.Seconds(), Y: 1}}
			}
			inTime = o.Clients.InTime
		}
		when := capital(strings.TrimPrefix(failure.Clause(), "the "))
		f.Panels = slices.Concat(f.Panels, servedPanel(when+": writes", writes, back), servedPanel(when+": reads", reads, back))
	}
	for _, c := range s.Candidates {
		if !slices.ContainsFunc(examples, func(e *comparison.Candidate) bool { return e.Store == c.Store }) {
			f.Missing = append(f.Missing, "no failover was measured for "+c.Name())
		}
	}
	if len(f.Panels) > 0 {
		f.Panels[0].YLabel = "share served within " + format.ExactDuration(inTime)
	}
	f.Columns = len(f.Panels)
	f.XLabel = "seconds from the failure until a request was due; a marker shows when the last disrupted request ended"
	f.Notes = append(f.Notes, "a silent leader stops answering, as when its machine loses power")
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
			if o.Clients != nil && len(o.Clients.Writes) > 0 {
				served := o.Clients.Writes
				lengths = append(lengths, served[len(served)-1].At-served[0].At)
			}
		}
	}
	if lengths == nil {
		return drawn + " per line"
	}
	return "measured " + finding.StateLengths(slices.Min(lengths), slices.Max(lengths)) + " around " + drawn + " per line"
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

// servedPanel returns one panel, or none if the load has no such requests.
func servedPanel(title string, series, back [][]chart.Point) []chart.Panel {
	all := slices.Concat(series...)
	if len(all) == 0 {
		return nil
	}
	axis := &chart.Axis{Unit: chart.Count, Low: -1, High: 1}
	for _, p := range slices.Concat(all, slices.Concat(back...)) {
		axis.Low = min(axis.Low, p.X)
		axis.High = max(axis.High, p.X)
	}
	return []chart.Panel{{
		Title: title,
		X:     axis,
		Y:     chart.Scale{Unit: chart.Share, High: 1},
		Marks: []chart.Mark{chart.Curves{Series: series, Stepped: true, Apart: true}, chart.Points{Series: back}},
	}}
}
