package plot

import (
	"cmp"
	"math"
	"slices"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/results/concluded"
	"github.com/benchctl/benchctl/internal/analysis/wording/condition"
	"github.com/benchctl/benchctl/internal/analysis/wording/finding"
	"github.com/benchctl/benchctl/internal/analysis/wording/summary"
	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/warning"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/view/chart"
)

// footer adds a workload's caveats to a figure that has its final title.
func (k Kind) footer(f *chart.Figure, w *concluded.Workload) {
	k.footerOf(f, w, claimOf(*f))
}

// footerOf is like footer, for a title that makes the given claim.
func (k Kind) footerOf(f *chart.Figure, w *concluded.Workload, title claim) {
	title.ofFaults = k.drawsFaults()
	var kept []comparison.Caveat
	for _, c := range cmp.Or(title.drawn, w).Caveats {
		isOmitted := k.omits != nil && k.omits(w, c) || k.isUnshown(*f, c)
		if !isOmitted || invalidates(c, w) {
			kept = append(kept, c)
			continue
		}
		isAdded := func(line string) bool { return line == c.String() } // with the caveats of its sides
		f.Warnings = slices.DeleteFunc(f.Warnings, isAdded)
		f.Caveats = slices.DeleteFunc(f.Caveats, isAdded)
	}
	addCaveats(f, w, title, kept)
}

func (k Kind) drawsFaults() bool {
	return k.Name == "outage" || k.Name == "recovery" || k.Name == "failover"
}

// addCaveats adds the caveats about a figure's results that it does not have yet, the most serious first. Those on one topic share a sentence.
func addCaveats(f *chart.Figure, w *concluded.Workload, title claim, caveats []comparison.Caveat) {
	title.drawn = cmp.Or(title.drawn, w).Copy()
	title.drawn.Parts = drawnParts(f.Panels, w)
	var topics []topic
	byTopic := map[topic][]comparison.Caveat{}
	for _, c := range caveats {
		affects := true
		if !withholdsTitle(c, w) {
			c, affects = title.drawn.Narrow(c, func(a comparison.Affected) bool { return showsResult(f.Panels, w, a) })
		}
		line := c.String()
		if !affects || slices.Contains(f.Warnings, line) || slices.Contains(f.Warnings, invalidResult+line) || slices.Contains(f.Caveats, line) {
			continue
		}
		t := title.topicOf(c, w)
		if byTopic[t] == nil {
			topics = append(topics, t)
		}
		byTopic[t] = append(byTopic[t], c)
	}
	slices.SortStableFunc(topics, func(a, b topic) int { return cmp.Compare(a.concern, b.concern) })
	var invalid []string
	for _, t := range topics {
		sentence := t.sentence(title.drawn, byTopic[t])
		for _, c := range byTopic[t] {
			line := c.String()
			switch {
			case t.concern == ofInvalid:
				line = invalidResult + line
				invalid = appendOnce(invalid, line)
			case t.concern < ofUnequal:
				f.Warnings = appendOnce(f.Warnings, line)
			case t.concern < ofDoubt:
				f.Warnings = appendOnce(f.Warnings, line)
				f.Cautions = appendOnce(f.Cautions, line)
			default:
				f.Caveats = appendOnce(f.Caveats, line)
			}
			setWording(f, line, sentence)
			for i := range f.Panels {
				isInPanel := func(a comparison.Affected) bool { return showsResult(f.Panels[i:i+1], w, a) }
				if len(c.Affects) > 0 && !slices.ContainsFunc(c.Affects, isInPanel) && !withholdsTitle(c, w) {
					f.Panels[i].Unaffected = append(f.Panels[i].Unaffected, line)
				}
			}
		}
	}
	f.Warnings = slices.Concat(invalid, f.Warnings)
}

// warnOfViolations is for the charts of one experiment that do not have the caveat on incomplete runs.
func warnOfViolations(f *chart.Figure, w *concluded.Workload) {
	own := moreslices.Filter(w.SelectedRuns, func(r *comparison.ComparedRun) bool { return r.Experiment == w.Runs[0].Experiment })
	text := describeViolations(own)
	if text != "" {
		f.Warnings = slices.Insert(f.Warnings, 0, text)
		setWording(f, text, text)
	}
}

const invalidResult = "Invalid result: "

// invalidates reports whether a caveat makes any result of the workload unusable.
func invalidates(c comparison.Caveat, w *concluded.Workload) bool {
	return c.Severity == record.SeverityInvalid && slices.ContainsFunc(w.Series, func(s *comparison.Series) bool { return invalidatesSeries(c, w, s) })
}

// withholdsTitle reports whether a caveat is the reason why no chart of the workload states a finding.
func withholdsTitle(c comparison.Caveat, w *concluded.Workload) bool {
	hasItsCode := func(other comparison.Caveat) bool { return other.Code == c.Code }
	return c.Severity == record.SeverityInvalid && slices.ContainsFunc(w.Summarize().Invalid, hasItsCode)
}

func invalidatesSeries(c comparison.Caveat, w *concluded.Workload, s *comparison.Series) bool {
	return slices.ContainsFunc(w.Parts, func(p comparison.Part) bool { return c.SeverityFor(w.Ref(), s.Name, p) == record.SeverityInvalid })
}

// isUnshown reports whether a caveat is about an outage, leases or a percentile that the figure does not show.
func (k Kind) isUnshown(f chart.Figure, c comparison.Caveat) bool {
	if c.Code == warning.LeasesNotMeasured.Code {
		return k.drawsFaults()
	}
	if warning.UnequalPremise(c.Code) {
		only := c.Strings["metric"]
		return k.drawsFaults() || only != "" && !showsMetric(f, func(m metric.Metric) bool { return m.Name == only })
	}
	unshownTail := c.Code == warning.FewTailSamples.Code && !showsMetric(f, func(m metric.Metric) bool { return m.Short == c.Strings["percentile"] })
	return unshownTail || c.Code == warning.OutageIsTimeout.Code && k.noOutages
}

// nameSubstitute returns the words that say what a series' value measures instead of a native operation, or "".
func nameSubstitute(w *concluded.Workload, s *comparison.Series, parts []comparison.Part) string {
	var remarks []string
	for _, c := range w.Caveats {
		remark := warning.KindOf(c.Warning).Remark
		affects := func(p comparison.Part) bool { return c.SeverityFor("", s.Name, p) != "" }
		if s != nil && remark != "" && slices.ContainsFunc(parts, affects) {
			remarks = appendOnce(remarks, remark)
		}
	}
	return joinWords(remarks...)
}

// claim is what the title and the findings of a figure rest on.
type claim struct {
	series []string // nil for all
	lead   float64  // see [warning.Threatens]
	// included has the codes of the cautions whose effect lies within the confidence intervals that are shown.
	included []string
	drawn    *concluded.Workload // has the series that are drawn; nil for all
	ofFaults bool                // the figure shows what faults did, so failed requests are expected
}

// describesValues is the claim of a title that states no comparison.
var describesValues = claim{lead: math.Inf(1)}

// severityOf returns the severity of a caveat for the claim's series, or "" if it affects none of them.
func (cl claim) severityOf(c comparison.Caveat) (worst record.Severity) {
	if cl.series == nil || len(c.Affects) == 0 {
		return c.Severity
	}
	for _, name := range cl.series {
		severity := c.SeverityFor("", name, comparison.Part{})
		if warning.Weight(severity) > warning.Weight(worst) {
			worst = severity
		}
	}
	return worst
}

// claimOf returns the claim of a title that compares nothing, unless it says who meets a target.
func claimOf(f chart.Figure) claim {
	if slices.ContainsFunc(f.Panels, hasTarget) { // a target must hold in every run, so any disturbance counts
		return claim{lead: 1}
	}
	return describesValues
}

func leadOfCase(c finding.Case) float64 {
	lead := math.Inf(1)
	for _, rival := range c.Rivals {
		lead = min(lead, rival.Ratio.Low)
	}
	return lead
}

func leadOfRankings(s *summary.Summary) float64 {
	lead := math.Inf(1)
	for _, r := range s.Ranking {
		for _, e := range r.Entries {
			if e.Ratio != nil {
				lead = min(lead, e.Ratio.Low)
			}
		}
	}
	return lead
}

// concern is what a caveat means for the drawn results, the most serious first. Those before ofDoubt are red warnings.
// From ofUnequal on, these invalidate nothing, and so are also [chart.Figure.Cautions].
type concern int

const (
	ofInvalid concern = iota
	ofVoided
	ofLostRuns
	ofUnequal
	ofFailures
	ofOverload
	ofWarmUp
	ofDoubt   // in the footer
	ofNothing // only in the file's description
)

// concernByKind lists the cautions that a chart shows whatever its title claims.
var concernByKind = map[*warning.Kind]concern{
	warning.RunsLostNodes:           ofLostRuns,
	warning.RunsOutOfMemory:         ofLostRuns,
	warning.QuotasExceedCores:       ofDoubt,
	warning.UnequalGuarantees:       ofUnequal,
	warning.DifferentTransports:     ofUnequal,
	warning.UnequalSessionTimeouts:  ofUnequal,
	warning.UnequalLockStorage:      ofUnequal,
	warning.MixedTLS:                ofUnequal,
	warning.DurabilityContradicted:  ofUnequal,
	warning.ReplicationContradicted: ofUnequal,
	warning.OperationsFailed:        ofFailures,
	warning.PhaseOverrun:            ofDoubt,
	warning.RateNotReached:          ofOverload,
	warning.ColdStore:               ofWarmUp,
	warning.NotSteady:               ofWarmUp,
	warning.StillImproving:          ofWarmUp,
	warning.StoreClimbing:           ofWarmUp,
	warning.ThroughputRising:        ofWarmUp,
	warning.WarmUpNotSteady:         ofWarmUp,
	warning.UnequalEffects:          ofDoubt,
	warning.SyncedReads:             ofDoubt,
	warning.NativeLock:              ofDoubt,
	warning.BuiltByDriver:           ofDoubt,
	warning.RunsIncomplete:          ofDoubt,
}

func (cl claim) concernOf(c comparison.Caveat, wl *concluded.Workload) concern {
	kind := warning.Lookup(c.Code)
	own, listed := concernByKind[kind]
	affected := affectedSeries(cl.drawn, c)
	switch {
	case invalidates(c, wl):
		return ofInvalid
	case c.Severity == record.SeverityInvalid && len(c.Affects) == 0:
		return ofLostRuns
	case len(condition.Voided(cl.drawn.Runs, c)) > 0:
		return ofVoided
	case kind == warning.NotInterleaved && condition.OfOneImport(wl.Runs):
		return ofNothing
	case own == ofFailures && (affected == nil || cl.ofFaults):
		return ofDoubt
	case listed && affected != nil:
		return own
	case affected != nil && isInAnswer(c, wl):
		return ofDoubt
	}
	w := c.Warning
	w.Severity = cl.severityOf(c)
	included := slices.Contains(cl.included, c.Code)
	if !listed && w.Severity != "" && !included && warning.Threatens(w, cl.lead) {
		return ofDoubt
	}
	return ofNothing
}

// isInAnswer reports whether the terminal's short answer spells out a caveat.
func isInAnswer(c comparison.Caveat, w *concluded.Workload) bool {
	isMain := w.Summary != nil && w.Summary.Caveat != nil && w.Summary.Caveat.Code == c.Code
	return isMain || warning.KindOf(c.Warning).Prominence >= warning.Essential
}
