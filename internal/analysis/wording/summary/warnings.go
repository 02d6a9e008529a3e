package summary

import (
	"cmp"
	"math"
	"slices"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/wording/finding"
	"github.com/benchctl/benchctl/internal/model/hardware"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/warning"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// This file picks the warnings of a summary, and finds what changes the meaning of its headline.

// headlineSeries names the series on which the headline rests. It returns nil unless the headline compares stores in a main setup.
func (s *Summary) headlineSeries() []string {
	claim := s.Findings.BySetup
	if len(claim.Stores) < 2 {
		return nil
	}
	series := slices.Clone(claim.MainSetup().Series)
	if claim.Sharing != nil {
		series = append(series, claim.Sharing.Series...)
	}
	return series
}

func (s *Summary) threatensHeadline(w *comparison.Workload, c comparison.Caveat) bool {
	series := s.headlineSeries()
	if series == nil {
		return true
	}
	lead := math.Inf(1)
	for _, r := range s.Findings.BySetup.MainSetup().Results {
		for _, pair := range r.Pairs {
			lead = min(lead, pair.Ratio.Low)
		}
	}
	// The interval of a clear lead includes the effect of one odd run.
	if lead > 1 && concernsOneRun(w, c, series) {
		return false
	}
	concerns := func(a comparison.Affected) bool { return a.Series == "" || slices.Contains(series, a.Series) }
	return (len(c.Affects) == 0 || slices.ContainsFunc(c.Affects, concerns)) && warning.Threatens(c.Warning, lead)
}

// concernsOneRun reports whether a caution is about a single run, or about at most one unsteady run in each of
// some series. nil stands for all series.
func concernsOneRun(w *comparison.Workload, c comparison.Caveat, series []string) bool {
	if c.Code != warning.NotSteady.Code && c.Code != warning.ThroughputRising.Code && c.Code != warning.StillImproving.Code {
		return c.Runs == 1 && c.Severity == record.SeverityCaution
	}
	maxUnsettled := 0
	for _, g := range selection.GroupBy(w.Runs, w.Keys...) {
		if series == nil || slices.Contains(series, selection.Name(w.Keys, g.Values)) {
			maxUnsettled = max(maxUnsettled, comparison.CountUnsettled(g.Rows))
		}
	}
	return maxUnsettled == 1 || maxUnsettled == 0 && series != nil
}

// addMainLimit names a limit of the main setup other than the shared cores, or else those cores.
func (s *Summary) addMainLimit(w *comparison.Workload) {
	series := s.headlineSeries()
	cores := comparison.SharedCores(w.Runs)
	var limits []hardware.Limit
	for _, one := range w.Series {
		if slices.Contains(series, one.Name) {
			limits = append(limits, cmp.Or(hardware.Limit(s.Limits[one.Name]), hardware.Unknown))
		}
	}
	other := slices.ContainsFunc(limits, func(limit hardware.Limit) bool {
		return limit != hardware.Unknown && (limit != hardware.CPU || cores == 0)
	})
	switch {
	case other:
		s.Findings.MainLimit = finding.StateLimits(limits, cores > 0, "in the main setup")
	case series != nil && cores > 0:
		s.Findings.MainLimit = finding.StateSharedCores(cores)
	}
}

// pickCaveats finds the warnings that affect the primary metric. The main caveat is the
// caution that affects the most results. Cautions that the summary's sentences already
// state are not candidates. Nor, if there is a main setup, are those that could not change its order.
func (s *Summary) pickCaveats(w *comparison.Workload, caveats []comparison.Caveat) {
	parts := w.AnsweringOf(w.PrimaryFigure())
	if !s.Metric.Fault {
		parts = append(parts, w.ComparedFaults()...) // the sentences also give the outage
	}
	widest := 0
	found := s.Findings
	for _, c := range caveats {
		if concernsOneRun(w, c, nil) {
			found.OfOneRun = append(found.OfOneRun, c.Code)
		}
		inGuarantees := warning.UnlikeWork(c.Code) && s.Guarantees != ""
		inIntervals := c.Code == warning.FewRepeats.Code && len(s.Ranking) > 0 // ratios have their own intervals
		stated := warning.KindOf(c.Warning).Prominence == warning.Unlike || inGuarantees || inIntervals
		switch {
		case c.Severity == record.SeverityInvalid && reach(c, w, parts, record.SeverityInvalid) > 0:
			s.Invalid = append(s.Invalid, c)
		case !stated && s.threatensHeadline(w, c) && warning.Weight(c.Severity) >= warning.Weight(record.SeverityCaution):
			if n := reach(c, w, parts, record.SeverityCaution); n > widest {
				s.Caveat = &c
				widest = n
			}
		}
	}
}

// reach counts the parts of a workload that the caveat affects at the given severity, in
// any series. A caveat about no particular result counts once.
func reach(c comparison.Caveat, w *comparison.Workload, parts []comparison.Part, severity record.Severity) (n int) {
	const enough = 16 // imported results can have thousands of parts
	if len(c.Affects) == 0 {
		return 1
	}
	ref := w.Ref()
	for _, part := range parts {
		if part.Op == comparison.AnyFault {
			part.Op = ""
		}
		if c.SeverityFor(ref, "", part) == severity {
			n++
			if n == enough {
				break
			}
		}
	}
	return n
}
