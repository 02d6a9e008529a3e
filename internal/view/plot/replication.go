package plot

import (
	"errors"
	"slices"

	"github.com/benchctl/benchctl/internal/analysis/comparison"
	"github.com/benchctl/benchctl/internal/analysis/finding"
	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/text/usererr"
	"github.com/benchctl/benchctl/internal/view/chart"
	"github.com/benchctl/benchctl/internal/view/document"
	"github.com/benchctl/benchctl/internal/workload"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// ErrOneNumber marks errors for runs that all have the same value on the chart's x axis.
var ErrOneNumber = errors.New("one number")

// replication draws each store's results on every cluster size. On shared cores, the busiest node's CPU time leads,
// because throughput would mostly show how the cores were divided.
func replication(b *briefing, f *chart.Figure) error {
	s, err := b.along(f, finding.Nodes)
	if err != nil {
		return err
	}
	if !selection.Differs(b.l.Runs, "nodes") {
		return usererr.With(usererr.RunNodeCounts,
			usererr.Errorf(ErrOneNumber, "all selected runs have %s, but this chart needs several cluster sizes", format.Count(b.l.Runs[0].Nodes, "node")))
	}
	b.claimNodes(s)
	over := b.linesOver(f, "nodes")
	f.Brief = &chart.Brief{BySeries: true}
	if !b.o.Brief { // no cost shows who meets a target
		b.requested = b.metrics(targetedMetrics(b.l)...)
	}
	figures := b.metrics(b.about)
	for _, of := range figures {
		b.addSizes(f, over, of, b.split(of))
	}
	if len(b.requested) == 0 && b.about == metric.NodeCPU {
		chart.Align(f.Panels)
		f.Subtitle = "The busiest node's CPU time is a cost, and not a throughput."
		f.SlideFooter = append(f.SlideFooter, b.Replication.Explanation()+".")
	} else {
		b.explain(f, figures, b.l.Answering())
	}
	if len(b.requested) > 0 || b.about != metric.NodeCPU && b.gains == nil { // a claim names the shared cores itself
		b.noteSharedCores(f)
	}
	if len(b.requested) == 0 {
		b.addWriteLatency(f, over)
	}
	return nil
}

func (b *briefing) claimNodes(s finding.Scaling) {
	switch {
	case b.Replication != nil && b.Replication.ByCost:
		b.about = metric.NodeCPU
		title := b.Replication.Title()
		b.claims = []string{format.If(title != finding.ReplicationQuestion, title)}
	case b.comparesSetups():
		b.claims = []string{b.OfNodes(s)}
		if b.claims[0] != "" {
			b.gains = slices.DeleteFunc(slices.Clone(s.Pairs), func(p finding.Pair) bool { return !p.Ratio.Behind() })
		}
	case b.l.Summary.Findings.SharedCores > 0 && len(b.l.Faults) == 0 && !slices.ContainsFunc(b.slide.Series, b.lacksNodeCPU):
		b.about = metric.NodeCPU
	}
}

func (b *briefing) lacksNodeCPU(s *comparison.Series) bool {
	return !slices.ContainsFunc(partsOf(b.l, metric.NodeCPU), func(p comparison.Part) bool { return s.Answer(metric.NodeCPU, p).N > 0 })
}

// noteSharedCores qualifies a chart that shows the speed of several cluster sizes.
func (b *briefing) noteSharedCores(f *chart.Figure) {
	if b.l.Summary.Findings.SharedCores > 0 && selection.Differs(b.shown.Runs, "nodes") {
		f.Subtitle = joinSentences(f.Subtitle, "all cluster sizes had the same cores")
	}
}

// addSizes adds panels with a bar for each cluster size.
func (b *briefing) addSizes(f *chart.Figure, over lines, of workload.Figure, panels []panelValues) {
	for _, values := range panels {
		var bars chart.Bars
		estimates := each(over, b.shown, values.of)
		for i, line := range over.placed(b.shown) {
			for size, s := range line {
				remark := format.If(values.isSparse(s), tooFewSamples)
				addBar(&bars, i, estimates[i][size], joinWords(remark, nameSubstitute(b.l, s, values.parts)), values.marks(s))
			}
		}
		panel := b.panel(of, values, bars)
		panel.Groups = document.Map(over.values, finding.Nodes.Name)
		if of == metric.NodeCPU && len(b.requested) == 0 {
			names, _ := b.listOperations(of, values.parts, b.singularOf)
			panel.Title = "CPU time per " + finding.ListAlternatives(names)
			panel.YLabel = ""
		}
		f.Panels = append(f.Panels, panel)
	}
}

// addWriteLatency adds the median latency of writes, because a cost omits all waiting. The slide has that of one thread.
func (b *briefing) addWriteLatency(f *chart.Figure, over lines) {
	if !b.o.Brief || !b.comparesSetups() {
		parts := b.l.Answering()
		write := max(slices.IndexFunc(parts, func(p comparison.Part) bool { return finding.AccessOf(p.Op) == finding.Writes }), 0)
		if len(parts) > 0 && b.about != workload.FigureP50 {
			b.addSizes(f, over, workload.FigureP50, b.known(workload.FigureP50, b.source.separately(workload.FigureP50, parts[write:write+1])))
		}
		return
	}
	if b.Replication == nil {
		return
	}
	for _, result := range b.Replication.Results {
		if !result.OneThread {
			continue
		}
		bars := chart.Bars{Ranges: true}
		for _, line := range over.series {
			bars.Estimates = append(bars.Estimates, result.Values[slices.Index(b.Stores, line.Rows[0].Store)])
		}
		sizes := document.Map(b.Replication.Nodes, finding.Nodes.Name)
		panel := chart.Panel{Title: format.Capitalize(result.Name()), Groups: sizes, Y: chart.Scale{Unit: chart.Time}, Marks: []chart.Mark{bars}}
		f.Panels = append(f.Panels, panel)
	}
}
