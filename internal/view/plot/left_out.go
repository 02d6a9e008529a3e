package plot

import (
	"slices"
	"strings"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/wording/finding"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/storename"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/view/chart"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// This file names the selected stores that a chart lacks, so that its leader does not pass for the best of all,
// and the violations that it lacks, so that a store does not pass for safe.

// LeftOutNote adds a sentence to the subtitle of a figure with several stores, if further selected stores ran its workload.
// The provenance records these, because a chart is redrawn from its own runs alone.
func LeftOutNote(f *chart.Figure, selected *comparison.Comparison) {
	if f.Provenance.LeftOut == nil {
		f.Provenance.LeftOut = lacking(f.Provenance.Runs, selected)
	}
	if len(f.Provenance.LeftOut) > 0 {
		text := "This leaves out " + finding.List(f.Provenance.LeftOut) + ", which only other runs measured."
		f.Subtitle = strings.TrimSpace(f.Subtitle + " " + text)
		f.SubtitleMarks = append(f.SubtitleMarks, text)
	}
}

// WarnOfLaterViolations adds a red line if the figure omits a later experiment in which a store violated a guarantee.
// The provenance records it too.
func WarnOfLaterViolations(f *chart.Figure, selected []*comparison.ComparedRun) {
	if f.Provenance.Violations == "" {
		f.Provenance.Violations = describeLaterViolations(f.Provenance.Runs, selected)
	}
	if text := f.Provenance.Violations; text != "" {
		f.Warnings = slices.Concat([]string{text}, f.Warnings)
		setWording(f, text, text)
	}
}

func describeLaterViolations(uids []string, selected []*comparison.ComparedRun) string {
	drawn := runsWith(uids, selected)
	if len(drawn) == 0 {
		return ""
	}
	shown := comparison.ExperimentsOf(drawn)
	measured := moreslices.Filter(drawn, func(r *comparison.ComparedRun) bool { return r.Origin == nil })
	if len(measured) > 0 { // a published result may be years old
		drawn = measured
	}
	first := slices.MinFunc(drawn, func(a, b *comparison.ComparedRun) int { return a.StartedAt.Compare(b.StartedAt) })
	var later []*comparison.ComparedRun
	for _, r := range selected {
		if r.Verified == record.Violated && !r.StartedAt.Before(first.StartedAt) && !slices.Contains(shown, r.Experiment) {
			later = append(later, r)
		}
	}
	if later == nil {
		return ""
	}
	return "This leaves out " + finding.NameExperiments(comparison.ExperimentsOf(later)) + ", in which " + describeViolations(later)
}

// runsWith returns the runs that have one of some UIDs.
func runsWith(uids []string, all []*comparison.ComparedRun) []*comparison.ComparedRun {
	wanted := map[string]bool{}
	for _, uid := range uids {
		wanted[uid] = true
	}
	return moreslices.Filter(all, func(r *comparison.ComparedRun) bool { return wanted[r.UID] })
}

// lacking names the stores that ran the workload of some runs, but are not among them.
func lacking(uids []string, selected *comparison.Comparison) []string {
	var all []*comparison.ComparedRun
	for _, w := range selected.Workloads {
		all = append(all, w.Selected().Runs...)
	}
	drawn := runsWith(uids, all)
	stores := selection.ValuesOf(drawn, "store")
	if len(stores) < 2 {
		return nil
	}
	all = slices.DeleteFunc(all, func(r *comparison.ComparedRun) bool { return r.Workload != drawn[0].Workload })
	others := slices.DeleteFunc(selection.ValuesOf(all, "store"), func(store string) bool { return slices.Contains(stores, store) })
	return storename.Of(all).Each(others)
}
