package review

import (
	"errors"
	"slices"

	"github.com/benchctl/benchctl/core/chart"
	"github.com/benchctl/benchctl/core/chart/kinds"
	"github.com/benchctl/benchctl/core/comparison"
	"github.com/benchctl/benchctl/core/report"
)

// chartsOfSummaries lists the kinds that need no data of single runs, and that the runs' settings choose.
var chartsOfSummaries = []string{"answers", "replication", "sweep", "threads", "tradeoff"}

// expectedCharts returns the charts that get a file even if the page does not show them. If the page is
// about only some of the selected runs, these include the charts over settings that vary in all runs.
func expectedCharts(l *comparison.Workload) (charts []kinds.Chosen) {
	if l.AboutSizing() { // other charts would mix its steps
		return nil
	}
	partial := l.Basis() != l
	if kind, options := kinds.Fitting(l); partial || kind.Name != "sweep" || options.Over == "threads" {
		for _, name := range []string{"throughput", "latency"} {
			kind, _ := kinds.Find(name)
			charts = append(charts, kinds.Chosen{Kind: kind})
		}
	}
	if l.RequiredTargets() != nil { // a target changes the page's charts, but takes no file away
		for _, chosen := range kinds.ForPage(l.WithoutTargets()) {
			if slices.Contains(chartsOfSummaries, chosen.Name) {
				charts = append(charts, chosen)
			}
		}
	}
	if !partial {
		return charts
	}
	for _, chosen := range kinds.ForPage(l.Current()) {
		if slices.Contains(chartsOfSummaries, chosen.Name) {
			charts = append(charts, chosen)
		}
	}
	return charts
}

// Files returns the charts to write as files next to a page. These are the charts that the
// page shows, plus the throughput and latency charts of each workload, because scripts
// rely on those file names. A parameter sweep shows both metrics in its own chart instead.
func (d *Drawing) Files(c *comparison.Comparison, page report.Page) ([]report.Figure, error) {
	var files []report.Figure
	for _, section := range page.Sections {
		if section.Figure != nil {
			files = append(files, *section.Figure)
		}
	}
	for _, l := range c.Workloads {
		for _, chosen := range expectedCharts(l) {
			name := chosen.Name
			file := name + report.FileSuffix(c, l) + ".svg"
			if slices.ContainsFunc(files, func(f report.Figure) bool { return f.File == file }) {
				continue
			}
			figure, err := d.makeChart(l, chosen)
			if err != nil {
				return nil, err
			}
			d.stamp(&figure)
			pictures := figure.Pictures()
			pictures[0] = figure // no page links to the later parts, so the first file has them all
			for _, picture := range pictures {
				svg, _, err := renderToFit(picture, chart.Slide)
				if errors.Is(err, chart.ErrEmpty) || errors.Is(err, chart.ErrSmall) {
					continue // no values, or too many operations for bars
				}
				if err != nil {
					return nil, err
				}
				files = append(files, report.Figure{Kind: name, File: picture.FileName(file), SVG: svg})
			}
		}
	}
	return files, nil
}
