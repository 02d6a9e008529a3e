package plot

import (
	"slices"
	"time"

	"github.com/benchctl/benchctl/internal/analysis/judging/sizing"
	"github.com/benchctl/benchctl/internal/analysis/judging/targetcheck"
	"github.com/benchctl/benchctl/internal/analysis/wording/finding"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/view/chart"
)

// drawServed draws the share of the requests that were served in time. Each group of clients has its own
// panel, with a grey line for the crash and a line in the store's colour for the silence.
func drawServed(f *chart.Figure, found finding.LeaderFailures, examples []*sizing.Candidate) {
	silence := string(sizing.LeaderSilence)
	if found.StateFailure(true) != finding.StateFailure(true) {
		silence = finding.Freeze
	}
	f.Series = []chart.Series{{Words: []string{"", "crash"}, Hue: chart.Grey}}
	for i, s := range found.Stores {
		f.Series = append(f.Series, chart.Series{Words: []string{s.Label, silence}, Store: examples[i].Store})
	}
	axis := &chart.Axis{Unit: chart.Count, Low: -1, High: 1}
	silences := found.LinesWithWorkload(true)
	var hasCrash, hasSilence bool
	for i, crash := range found.LinesWithWorkload(false) {
		panel := servedPanel{
			Title: nameClients(found, crash), X: axis, Y: chart.Scale{Unit: chart.Share, High: 1},
			found:     found,
			candidate: examples[crash.Store],
			curves:    chart.Curves{Series: make([][]chart.Point, len(f.Series)), Stepped: true},
			back:      chart.Points{Series: make([][]chart.Point, len(f.Series)), Key: make([]string, len(f.Series))},
		}
		if crash.Recovery != nil {
			hasCrash = true
			panel.add(0, "crash", crash, sizing.LeaderCrash)
		}
		if silences[i].Recovery != nil {
			hasSilence = true
			panel.add(1+crash.Store, silence, silences[i], sizing.LeaderSilence)
		}
		panel.Marks = []chart.Mark{panel.curves, panel.back}
		f.Panels = append(f.Panels, panel.Panel)
	}
	if hasCrash != hasSilence {
		f.Missing = append(f.Missing, "only one kind of failure was measured")
	}
	f.Subtitle = joinSentences(f.Subtitle, describeSilence(found))
	f.XLabel = "seconds after the leader fails"
	addNotes(f, "a dot marks the labelled time")
}

// describeServed names the quantity on the y axes.
func describeServed(examples []*sizing.Candidate) string {
	for _, c := range examples {
		for _, o := range c.Outages {
			if o.Clients != nil {
				return "Requests served within " + format.ExactDuration(o.Clients.InTime)
			}
		}
	}
	return "Requests served in time"
}

// describeSilence gives the times of the stores themselves, which can be back long before their clients.
func describeSilence(found finding.LeaderFailures) string {
	var times []string
	for _, s := range found.Stores {
		if s.Silence != nil && !s.Silence.Store.NoFailover {
			times = append(times, s.Label+" "+s.Silence.Store.InWords())
		}
	}
	if times == nil {
		return ""
	}
	return "Until a silent leader is replaced: " + finding.List(times)
}

// servedPoints begins a second before the failure. Earlier, the libraries' clients of an older plugin are still
// connecting, which can slow a small machine down.
func servedPoints(shares []targetcheck.ServedShare) (points []chart.Point) {
	for _, served := range shares {
		if served.At >= -time.Second {
			points = append(points, chart.Point{X: served.At.Seconds(), Y: served.Share})
		}
	}
	return points
}

// servedPanel collects the marks of one group of clients.
type servedPanel struct {
	chart.Panel
	found     finding.LeaderFailures
	candidate *sizing.Candidate
	curves    chart.Curves
	back      chart.Points
}

// add draws a failure that was measured.
func (p *servedPanel) add(series int, name string, line finding.FailoverLine, failure targetcheck.LeaderFailure) {
	served := p.candidate.WorstOutage(failure).Clients.Writes
	if line.Library != nil {
		served = libraryImpact(p.candidate, line).Served
	} else if p.found.NameClients() != finding.OwnClients {
		p.Findings = appendOnce(p.Findings, "For "+finding.OwnClients)
	}
	if line.LostSome() {
		p.Findings = append(p.Findings, format.Capitalize(name)+": "+line.Lost()+" sessions lost")
	}
	wait := line.Back()
	points := servedPoints(served)
	p.curves.Series[series] = points
	p.back.Key[series] = name + ", " + wait.InWords()
	switch {
	case !wait.AtLeast:
		p.back.Series[series] = []chart.Point{{X: wait.Time.Seconds(), Y: 1}}
	case len(points) > 0: // the line ends earlier, by the time that its last request waited
		p.back.Series[series] = []chart.Point{{X: wait.Time.Seconds(), Y: points[len(points)-1].Y}}
	}
	for _, point := range slices.Concat(points, p.back.Series[series]) {
		p.X.Low = min(p.X.Low, point.X)
		p.X.High = max(p.X.High, point.X)
	}
}
