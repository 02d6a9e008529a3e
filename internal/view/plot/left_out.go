package plot

import (
	"slices"
	"strings"

	"github.com/benchctl/benchctl/internal/analysis/comparison"
	"github.com/benchctl/benchctl/internal/analysis/finding"
	"github.com/benchctl/benchctl/internal/model/storename"
	"github.com/benchctl/benchctl/internal/view/chart"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// This file names the selected stores that a chart lacks, so that its leader does not pass for the best of all.

// LeftOutNote adds a sentence to the subtitle of a figure with several stores, if further selected stores ran its workload.
// The provenance records these, because a chart is redrawn from its own runs alone.
func LeftOutNote(f *chart.Figure, selected *comparison.Comparison) {
	if f.Provenance.LeftOut == nil {
		f.Provenance.LeftOut = lacking(f.Provenance.Runs, selected)
	}
	if len(f.Provenance.LeftOut) > 0 {
		f.Subtitle = strings.TrimSpace(f.Subtitle + " This leaves out " + finding.List(f.Provenance.LeftOut) + ", which only other runs measured.")
	}
}

// lacking names the stores that ran the workload of some runs, but are not among them.
func lacking(uids []string, selected *comparison.Comparison) []string {
	isDrawn := map[string]bool{}
	for _, uid := range uids {
		isDrawn[uid] = true
	}
	var all []*comparison.Run
	for _, l := range selected.Workloads {
		all = append(all, l.Selected().Runs...)
	}
	drawn := slices.DeleteFunc(slices.Clone(all), func(r *comparison.Run) bool { return !isDrawn[r.UID] })
	stores := selection.ValuesOf(drawn, "store")
	if len(stores) < 2 {
		return nil
	}
	all = slices.DeleteFunc(all, func(r *comparison.Run) bool { return r.Workload != drawn[0].Workload })
	others := slices.DeleteFunc(selection.ValuesOf(all, "store"), func(store string) bool { return slices.Contains(stores, store) })
	return storename.Of(all).Each(others)
}
