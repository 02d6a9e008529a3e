package plot

import (
	"cmp"
	"errors"
	"slices"

	"github.com/benchctl/benchctl/internal/analysis/comparison"
	"github.com/benchctl/benchctl/internal/analysis/conclusion"
	"github.com/benchctl/benchctl/internal/analysis/finding"
	"github.com/benchctl/benchctl/internal/model/hardware"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/text/usererr"
	"github.com/benchctl/benchctl/internal/view/chart"
	"github.com/benchctl/benchctl/internal/workload"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// hardwareOf returns a workload's finding about the hardware, or nil.
func hardwareOf(l *conclusion.Workload) *finding.Hardware {
	if !slices.Contains(l.Keys, selection.Disk) && !slices.Contains(l.Keys, selection.Fsync) && !slices.Contains(l.Keys, selection.Distance) {
		return nil
	}
	return l.Summarize().Findings.BySetup.Hardware
}

func withHardware(l *conclusion.Workload) error {
	if hardwareOf(l.Basis()) == nil {
		return errors.New("this chart needs several stores that were each measured with the same emulated disks, fsync latencies or distances; " +
			"plot a sweep for one store")
	}
	return nil
}

// overHardware compares the stores in the main setup under each emulated latency. The slide has bars with their leads.
func overHardware(b *briefing, f *chart.Figure) error {
	h := b.Hardware
	if h == nil {
		return usererr.Errorf(ErrBrief, "this chart needs several stores under several emulated latencies")
	}
	of, err := oneMetric(b.l, b.o.Metric)
	if err != nil {
		return err
	}
	var setups []finding.Setup
	var rows setupRows
	for _, c := range h.Conditions {
		setups = append(setups, c.Setup)
		rows.names = append(rows.names, format.Capitalize(h.Name(c.Latencies)))
		b.claimed = append(b.claimed, c.Setup.Cases()...)
	}
	main := b.withSetups(setups...)
	b.choose(main, main)
	b.claims = []string{b.OfHardware(setups)}
	b.question = cmp.Or(format.If(b.o.Metric == "", b.l.Answers.Question), b.question)
	for _, store := range selection.ValuesOf(main.Runs, "store") {
		own := make([]*comparison.Series, len(setups))
		for _, s := range main.Series {
			if s.Store == store {
				own[conditionOf(h, s)] = s
			}
		}
		rows.stores = append(rows.stores, chart.Series{Words: []string{b.l.Names.Name(store)}, Store: store})
		rows.series = append(rows.series, own)
	}
	b.explain(f, []workload.Figure{of}, b.l.Answering())
	if b.o.Brief {
		b.addBars(f, rows, of)
		return nil
	}
	f.Series = rows.stores
	axis, name := hardwareAxis(b.l, h)
	f.XLabel = name
	for _, values := range b.split(of) {
		panel := b.linePanel(of, values, chart.Lines{Estimates: inRows(rows, values.of), Alerts: inRows(rows, values.alert)})
		panel.Groups = axis.Names
		if h.Disk != h.Network { // two latencies have no common scale
			panel.X = &axis
		}
		f.Panels = append(f.Panels, panel)
	}
	return nil
}

func hardwareAxis(l *conclusion.Workload, h *finding.Hardware) (axis chart.Axis, name string) {
	axis.Unit = chart.Time
	for _, c := range h.Conditions {
		at := c.Storage()
		if !h.Disk {
			at = c.Distance
		}
		axis.Places = append(axis.Places, float64(at))
		axis.Names = append(axis.Names, h.Label(c.Latencies))
	}
	switch {
	case !h.Network && l.Runs[0].Setup.Disk != "":
		return axis, keyLabel(l, selection.Disk)
	case !h.Network:
		return axis, keyLabel(l, selection.Fsync)
	case !h.Disk:
		return axis, "emulated " + keyLabel(l, selection.Distance)
	}
	return axis, "emulated disk and network"
}

// conditionOf returns the index of the condition that a series belongs to, or -1.
func conditionOf(h *finding.Hardware, s *comparison.Series) int {
	return slices.IndexFunc(h.Conditions, func(c finding.Condition) bool { return slices.Contains(c.Setup.Series, s.Name) })
}

// underLowest narrows a matrix that has a finding about the hardware to the lowest emulated latencies.
func underLowest(l *conclusion.Workload) *conclusion.Workload {
	h := hardwareOf(l)
	if h == nil {
		return l
	}
	lowest := h.Conditions[0].Latencies
	narrowed := withSeries(l, func(s *comparison.Series) bool {
		own := hardware.Parse(s.Rows[0].Setup.Disk, s.Rows[0].Setup.Fsync, s.Rows[0].Setup.Distance)
		return (!h.Disk || own.Storage() == lowest.Storage()) && (!h.Network || own.Distance == lowest.Distance)
	})
	if !onePerCell(narrowed.Series) {
		return l
	}
	return narrowed
}
