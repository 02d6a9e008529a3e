package kinds

import (
	"errors"
	"slices"

	"github.com/benchctl/benchctl/core/chart"
	"github.com/benchctl/benchctl/core/comparison"
	"github.com/benchctl/benchctl/core/internal/finding"
	"github.com/benchctl/benchctl/core/internal/hardware"
	"github.com/benchctl/benchctl/core/selection"
	"github.com/benchctl/benchctl/core/stats"
	"github.com/benchctl/benchctl/core/workload"
)

// hardwareOf returns a workload's finding about the hardware, or nil.
func hardwareOf(l *comparison.Workload) *finding.Hardware {
	if !slices.Contains(l.Keys, selection.Disk) && !slices.Contains(l.Keys, selection.Fsync) && !slices.Contains(l.Keys, selection.Distance) {
		return nil
	}
	m, _ := finding.Of(l.Summarize()).Claim.(finding.Setups)
	return m.Hardware
}

func withHardware(l *comparison.Workload) error {
	if hardwareOf(l.Charted()) == nil {
		return errors.New("this chart needs several stores that were each measured with the same emulated disks, fsync latencies or distances; plot a sweep for one store")
	}
	return nil
}

// overHardware plots each store's primary metric against the emulated latencies.
func overHardware(l *comparison.Workload, _ Options) (chart.Figure, error) {
	h := hardwareOf(l)
	if h == nil {
		return chart.Figure{}, withHardware(l)
	}
	primary := workload.Figure(l.Primary().Name)
	f := figure(topic(l, primary), matrixSubtitle(l, []workload.Figure{primary}), l)
	claim, _ := finding.Of(l.Summarize()).Claim.(finding.Setups)
	f.Subtitle += ", " + h.Where
	values := make(chart.Estimates, len(claim.Stores))
	for i, store := range slices.Sorted(slices.Values(claim.Stores)) {
		f.Series = append(f.Series, chart.Series{Words: []string{store}, Store: store})
		values[i] = make([]stats.Estimate, len(h.Conditions))
		for at, c := range h.Conditions {
			for _, s := range l.Series {
				if s.Store == store && slices.Contains(c.Setup.Series, s.Name) {
					values[i][at] = l.OverOperations(s, primary)
				}
			}
		}
	}
	panel := chart.Panel{YLabel: label(l, primary), Y: scaleOf(definitionOf(l, primary).Unit), Marks: []chart.Mark{chart.Lines{Estimates: values, Bands: true}}}
	axis := chart.Axis{Unit: chart.Time}
	for _, c := range h.Conditions {
		at := c.Storage()
		if !h.Disk {
			at = c.Distance
		}
		axis.Places, axis.Names = append(axis.Places, float64(at)), append(axis.Names, h.Label(c.Latencies))
	}
	panel.Groups, f.XLabel = axis.Names, "emulated disk and network"
	switch {
	case !h.Network && l.Runs[0].Setup.Disk != "":
		panel.X = &axis
		f.XLabel = keyLabel(l, selection.Disk)
	case !h.Network:
		panel.X, f.XLabel = &axis, keyLabel(l, selection.Fsync)
	case !h.Disk:
		panel.X, f.XLabel = &axis, "emulated "+keyLabel(l, selection.Distance)
	}
	f.Panels = []chart.Panel{panel}
	stateHeadline(&f, l, primary)
	if m := matrixFindings(l); m != nil {
		last := h.Conditions[len(h.Conditions)-1]
		f.Findings = []string{last.Setup.Title(finding.Of(l.Summarize())) + "."}
		noteOmissions(&f, m)
	}
	noteRaftembed(&f, l)
	return f, nil
}

// underLowest returns the series with the lowest emulated latencies, and words that say so. These are
// all series unless there is a finding about the hardware.
func underLowest(l *comparison.Workload) (series []*comparison.Series, only string) {
	h := hardwareOf(l)
	if h == nil {
		return l.Series, ""
	}
	lowest := h.Conditions[0].Latencies
	return slices.DeleteFunc(slices.Clone(l.Series), func(s *comparison.Series) bool {
		own := hardware.Parse(s.Rows[0].Setup.Disk, s.Rows[0].Setup.Fsync, s.Rows[0].Setup.Distance)
		return h.Disk && own.Storage() != lowest.Storage() || h.Network && own.Distance != lowest.Distance
	}), ", " + h.Name(lowest)
}
