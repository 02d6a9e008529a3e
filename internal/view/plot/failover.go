package plot

import (
	"errors"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/internal/analysis/judging/sizing"
	"github.com/benchctl/benchctl/internal/analysis/results/concluded"
	"github.com/benchctl/benchctl/internal/analysis/wording/finding"
	"github.com/benchctl/benchctl/internal/model/stats"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/view/chart"
)

func hasOutages(c *sizing.Candidate) bool { return len(c.Outages) > 0 }

func withFailover(w *concluded.Workload) error {
	err := withSizing(w)
	if err != nil || slices.ContainsFunc(w.ShownSizing().Verdict.Sizing.Candidates, hasOutages) {
		return err
	}
	return errors.New("no failover was measured: it needs a valid run on several nodes that benchctl has started")
}

// failover draws what the clients went through. If that is unknown, it draws each candidate's longest outage.
func failover(w *concluded.Workload, o Options) (chart.Figure, error) {
	s := w.Verdict.Sizing
	if len(s.FailoverExamples()) > 0 {
		return failoverOfClients(w, o.Brief), nil
	}
	var measured []*sizing.Candidate
	var omitted []string
	var counts []int
	for _, c := range s.Candidates {
		if hasOutages(c) {
			measured = append(measured, c)
			counts = append(counts, len(c.Outages))
		} else if c.Nodes > 1 {
			omitted = append(omitted, c.Label())
		}
	}
	f := sizingSlide(w, "How long do writes stop when the leader fails?", "Time without an acknowledged write, at "+finding.StateLoad(s.Writes, s.Reads))
	method := []string{"Each bar is the longest of " + countRange(counts, "failover") + ", which are too few to rank the stores."}
	for _, note := range w.FailureDetection() {
		method = append(method, format.Capitalize(note)+". A hung leader may take that long to replace.")
	}
	f.Warnings = slices.Concat(sizing.StateDoubts(s.OutageDoubts()), f.Warnings)
	if len(omitted) > 0 {
		f.Missing = append(f.Missing, "no failover was measured for "+strings.Join(omitted, ", "))
	}
	if len(measured)+len(omitted) < len(s.Candidates) {
		f.Missing = append(f.Missing, "a single node has no failover")
	}
	layout := layOutBars(measured)
	f.Series = layout.series
	panel := chart.Panel{
		Groups: layout.groups,
		Y:      chart.Scale{Unit: chart.Time},
		Marks:  []chart.Mark{chart.Bars{Estimates: eachBar(layout, outageRange)}},
	}
	for _, m := range s.Measures {
		if m.Metric == "outage" {
			addSizingTarget(&panel, s, m)
		}
	}
	f.Panels = []chart.Panel{panel}
	useSizingFooter(&f, w, method...)
	return f, nil
}

// outageRange returns a candidate's longest outage, with the range of all as its interval.
func outageRange(c *sizing.Candidate) stats.Estimate {
	e := stats.Estimate{N: len(c.Outages), Low: float64(c.Outages[0].Duration)}
	for _, o := range c.Outages {
		e.Low = min(e.Low, float64(o.Duration))
		e.High = max(e.High, float64(o.Duration))
		e.AtLeast = e.AtLeast || o.AtLeast
	}
	e.Value = e.High
	return e
}
