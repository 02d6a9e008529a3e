package kinds

import (
	"fmt"
	"math"
	"slices"

	"github.com/benchctl/benchctl/core/chart"
	"github.com/benchctl/benchctl/core/comparison"
	"github.com/benchctl/benchctl/core/format"
	"github.com/benchctl/benchctl/core/internal/finding"
	"github.com/benchctl/benchctl/core/internal/phrase"
)

// describe writes the subtitle, and the conditions that all slides of a comparison share.
func (b *briefing) describe(f *chart.Figure, compared finding.Setups) {
	alike := b.narrowedTo(setupsLikeMain(compared))
	testbed := describeTestbed(alike)
	if ranOnOneMachine(alike) {
		testbed += " · nodes and load on this machine"
	}
	f.Conditions = []string{testbed}
	f.Subtitle = describeWorkload(alike) + describeEmulation(alike)
	sole := alike.SoleOperation()
	switch {
	case sole != "": // the workload's name may suggest a mix
		f.Subtitle = capital(phrase.Only(sole)) + ". " + f.Subtitle
	case len(b.l.Parts) == 1:
		f.Subtitle += ": results of " + b.l.Parts[0].Op
	}
	combination := b.source.combination()
	if combination != "" {
		f.Subtitle += ": " + combination
	}
	runs := runsPerSeries(b.narrowedTo(b.setups))
	switch {
	case f.Single():
		f.Subtitle += ". Each value is from one run"
	case f.Intervals():
		f.Subtitle += ". Medians of " + runs + ", with the " + describeInterval(b.l)
	default:
		f.Subtitle += ". Medians of " + runs
	}
	if b.dotted {
		f.Subtitle += "; each dot is a run"
	}
	noteRaftembed(f, alike)
	if !math.IsInf(claimOf(*f, b.l.Summarize()).lead, 1) && !f.Single() {
		noteRatio(f, b.l.Summarize())
	}
}

// noteRatio says that a title's ratio need not be that of the bars. It gives the confidence interval if the
// title compares just two stores, because that needs fewer runs than the whiskers do.
func noteRatio(f *chart.Figure, s *comparison.Summary) {
	interval := ""
	pairs := setupsOf(s).MainPairs()
	if f.Title == titleOf(s, "store") && len(pairs) == 1 && pairs[0].Ratio.Behind() && pairs[0].Ratio.Bounded() {
		ratio := pairs[0].Ratio
		interval = fmt.Sprintf(" (%s CI %s)", format.Confidence(ratio.Confidence), ratio.Interval())
	}
	f.Notes = append(f.Notes, "the title's ratio"+interval+" is estimated run by run, so it can differ from that of the bars")
}

// ranOnOneMachine reports whether benchctl is known to have started all servers and the load on one machine.
func ranOnOneMachine(l *comparison.Workload) bool {
	elsewhere := func(r *comparison.Run) bool { return r.Origin != nil || usesOtherMachines(r) }
	return len(machinesOf(l)) == 1 && !slices.ContainsFunc(l.Runs, elsewhere)
}
