package plot

import (
	"errors"
	"slices"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/comparing/difference"
	"github.com/benchctl/benchctl/internal/analysis/judging/targetcheck"
	"github.com/benchctl/benchctl/internal/analysis/results/concluded"
	"github.com/benchctl/benchctl/internal/analysis/wording/finding"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/view/chart"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// variesHardware reports whether the main setup was measured under several emulated latencies.
func variesHardware(w *concluded.Workload) bool {
	if !slices.ContainsFunc(targetcheck.LatencyKeys, func(key string) bool { return slices.Contains(w.Keys, key) }) {
		return false
	}
	_, setups := w.Summarize().OverHardware()
	return setups != nil
}

func withHardware(w *concluded.Workload) error {
	if !variesHardware(w.Basis()) {
		return errors.New("this chart needs several stores that were each measured with the same emulated disks, fsync latencies or distances; " +
			"plot a sweep for one store")
	}
	return nil
}

// hardwareRows has a row for each emulated latency.
func hardwareRows(w *concluded.Workload, axes finding.Axes, setups []*difference.Setup) (rows setupRows) {
	for _, setup := range setups {
		rows.names = append(rows.names, format.Capitalize(axes.Name(setup.Run.Latencies())))
	}
	for _, store := range selection.ValuesOf(w.Runs, "store") {
		i := slices.Index(setupsOf(w).Stores, store)
		rows.stores = append(rows.stores, chart.Series{Words: []string{w.Names.Name(store)}, Store: store})
		var own []*comparison.Series
		for _, setup := range setups {
			own = append(own, setup.Series[i])
		}
		rows.series = append(rows.series, own)
	}
	return rows
}

// hardwareLines draws a panel for each result, with a line over the emulated latencies for each store.
func (b *builder) hardwareLines(axes finding.Axes, setups []*difference.Setup) {
	axis := &chart.Axis{Unit: chart.Time}
	for _, setup := range setups {
		latencies := setup.Run.Latencies()
		at := latencies.Storage()
		if !axes.Disk {
			at = latencies.Distance
		}
		axis.Places = append(axis.Places, float64(at))
		axis.Names = append(axis.Names, axes.Label(latencies))
	}
	for _, v := range b.results {
		panel := b.linePanel(v, nil)
		panel.Groups = axis.Names
		if axes.Disk != axes.Network { // two latencies have no common scale
			panel.X = axis
		}
		b.f.Panels = append(b.f.Panels, panel)
	}
	switch {
	case !axes.Network && b.workload.Runs[0].Setup.Disk != "":
		b.f.XLabel = keyLabel(b.workload, selection.Disk)
	case !axes.Network:
		b.f.XLabel = keyLabel(b.workload, selection.Fsync)
	case !axes.Disk:
		b.f.XLabel = "emulated " + keyLabel(b.workload, selection.Distance)
	default:
		b.f.XLabel = "emulated disk and network"
	}
}

// underLowest narrows a matrix that varies the hardware to the lowest emulated latencies.
func underLowest(w *concluded.Workload) *concluded.Workload {
	if !variesHardware(w) {
		return w
	}
	axes, setups := w.Summarize().OverHardware()
	lowest := setups[0].Run.Latencies()
	narrowed := withSeries(w, func(s *comparison.Series) bool {
		own := s.Rows[0].Latencies()
		return (!axes.Disk || own.Storage() == lowest.Storage()) && (!axes.Network || own.Distance == lowest.Distance)
	})
	if len(selection.GroupBy(narrowed.Runs, "store", "nodes", "threads")) < len(narrowed.Series) {
		return w
	}
	return narrowed
}
