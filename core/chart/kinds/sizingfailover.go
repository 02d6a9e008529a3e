package kinds

import (
	"slices"
	"time"

	"github.com/benchctl/benchctl/core/chart"
	"github.com/benchctl/benchctl/core/comparison"
	"github.com/benchctl/benchctl/core/format"
	"github.com/benchctl/benchctl/internal/analysis/finding"
	"github.com/benchctl/benchctl/internal/values/phrase"
	"github.com/benchctl/benchctl/internal/values/storename"
)

// drawServed draws the share of the requests that were served in time, with a strip for each failure.
func drawServed(f *chart.Figure, found finding.LeaderFailures, examples []*comparison.Candidate) {
	axis := &chart.Axis{Unit: chart.Count, Low: -1, High: 1}
	f.Panels = slices.Concat(servedPanel(found, examples, comparison.LeaderCrash, axis), servedPanel(found, examples, comparison.LeaderSilence, axis))
	if len(f.Panels) == 1 {
		f.Missing = append(f.Missing, "only one kind of failure was measured")
	}
	f.Subtitle = joinSentences(f.Subtitle, describeSilence(found))
	f.Columns = 1
	f.XLabel = "seconds after the failure; a marker stands at the time in its label"
}

// describeSilence gives the times of the stores themselves, which can be back long before their clients.
func describeSilence(found finding.LeaderFailures) string {
	var times []string
	for _, s := range found.Stores {
		if s.Silence != nil && !s.Silence.Store.NoFailover {
			times = append(times, storename.Label(s.Name)+" "+s.Silence.Store.InWords())
		}
	}
	if times == nil {
		return ""
	}
	return "Until a silent leader is replaced: " + finding.List(times)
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
func servedPanel(found finding.LeaderFailures, examples []*comparison.Candidate, failure comparison.LeaderFailure, axis *chart.Axis) []chart.Panel {
	silence := failure == comparison.LeaderSilence
	lines := found.Lines(silence)
	curves := make([][]chart.Point, len(lines))
	back := chart.Points{Series: make([][]chart.Point, len(lines))}
	var inTime time.Duration
	for i, line := range lines {
		back.Key = append(back.Key, nameClients(found, line))
		if line.Recovery == nil {
			back.Key[i] += phrase.If(line.Attempted, ": "+finding.NotMeasured)
			continue
		}
		c := examples[line.Store]
		own := c.WorstOutage(failure).Clients
		inTime = own.InTime
		served := own.Writes
		if line.Library != nil {
			served = libraryImpact(c, line).Served
		}
		curves[i] = servedPoints(served)
		wait := line.Back()
		back.Key[i] += ": " + wait.InWords() + phrase.If(line.Library == nil && found.NameClients() != finding.OwnClients, ", for "+finding.OwnClients)
		if line.LostSome() {
			back.Key[i] += ", " + line.Lost() + " sessions lost"
		}
		switch {
		case !wait.AtLeast:
			back.Series[i] = []chart.Point{{X: wait.Time.Seconds(), Y: 1}}
		case len(curves[i]) > 0: // the line ends earlier, by the time that its last request waited
			end := curves[i][len(curves[i])-1]
			end.X = wait.Time.Seconds()
			back.Series[i] = []chart.Point{end}
		}
	}
	all := slices.Concat(slices.Concat(curves, back.Series)...)
	if len(all) == 0 {
		return nil
	}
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
