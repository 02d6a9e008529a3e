package kinds

import (
	"errors"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/core/chart"
	"github.com/benchctl/benchctl/core/comparison"
	"github.com/benchctl/benchctl/core/selection"
	"github.com/benchctl/benchctl/core/stats"
	"github.com/benchctl/benchctl/core/workload"
	"github.com/benchctl/benchctl/internal/analysis/finding"
	"github.com/benchctl/benchctl/internal/values/hardware"
)

// hardwareOf returns a workload's finding about the hardware, or nil.
func hardwareOf(l *comparison.Workload) *finding.Hardware {
	if !slices.Contains(l.Keys, selection.Disk) && !slices.Contains(l.Keys, selection.Fsync) && !slices.Contains(l.Keys, selection.Distance) {
		return nil
	}
	return setupsOf(l.Summarize()).Hardware
}

func withHardware(l *comparison.Workload) error {
	if hardwareOf(l.Charted()) == nil {
		return errors.New("this chart needs several stores that were each measured with the same emulated disks, fsync latencies or distances; plot a sweep for one store")
	}
	return nil
}

// overHardware plots each store's primary metric, or one requested metric, against the emulated latencies.
func overHardware(l *comparison.Workload, o Options) (chart.Figure, error) {
	h := hardwareOf(l)
	if h == nil {
		return chart.Figure{}, withHardware(l)
	}
	of, err := oneMetric(l, o.Metric)
	if err != nil {
		return chart.Figure{}, err
	}
	f := figure(topic(l, of), "", l)
	stores := slices.Sorted(slices.Values(setupsOf(l.Summarize()).Stores))
	for _, store := range stores {
		f.Series = append(f.Series, chart.Series{Words: []string{store}, Store: store})
	}
	panel := chart.Panel{YLabel: label(l, of), Set: string(of), Y: scaleOf(definitionOf(l, of).Unit)}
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
	series := slices.DeleteFunc(slices.Clone(l.Series), func(s *comparison.Series) bool { return conditionOf(h, s) < 0 })
	source := newSetupValues(l)
	for _, shown := range source.split(series, of) {
		values := make(chart.Estimates, len(stores))
		for i := range values {
			values[i] = make([]stats.Estimate, len(h.Conditions))
		}
		for _, s := range series {
			values[slices.Index(stores, s.Store)][conditionOf(h, s)] = shown.of(s)
		}
		panel.Title = shown.operation
		panel.Marks = []chart.Mark{chart.Lines{Estimates: values, Bands: true}}
		shown.addTargets(&panel, l, of)
		f.Panels = append(f.Panels, panel)
	}
	chart.Match(f.Panels)
	f.Columns = columnsFor(len(f.Panels))
	otherSettings := strings.TrimPrefix(h.Where, h.Conditions[0].Setup.Size.String())
	f.Subtitle = source.describe([]workload.Figure{of}) + otherSettings
	stateHeadline(&f, l, of)
	if s := validFindings(l); s != nil && o.Metric == "" {
		last := h.Conditions[len(h.Conditions)-1]
		f.Findings = []string{last.Setup.Title(finding.Of(s)) + "."}
		noteOmissions(&f, s)
	}
	return f, nil
}

// conditionOf returns the index of the condition that a series belongs to, or -1.
func conditionOf(h *finding.Hardware, s *comparison.Series) int {
	return slices.IndexFunc(h.Conditions, func(c finding.Condition) bool { return slices.Contains(c.Setup.Series, s.Name) })
}

// underLowest returns the series with the lowest emulated latencies, and words that say so. These are
// all series unless a matrix has a finding about the hardware.
func underLowest(l *comparison.Workload) (series []*comparison.Series, only string) {
	h := hardwareOf(l)
	if h == nil {
		return l.Series, ""
	}
	lowest := h.Conditions[0].Latencies
	series = slices.DeleteFunc(slices.Clone(l.Series), func(s *comparison.Series) bool {
		own := hardware.Parse(s.Rows[0].Setup.Disk, s.Rows[0].Setup.Fsync, s.Rows[0].Setup.Distance)
		return h.Disk && own.Storage() != lowest.Storage() || h.Network && own.Distance != lowest.Distance
	})
	if !onePerCell(series) {
		return l.Series, ""
	}
	return series, h.Name(lowest)
}
