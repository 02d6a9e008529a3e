package kinds

import (
	"slices"
	"strings"

	"github.com/benchctl/benchctl/core/chart"
	"github.com/benchctl/benchctl/core/comparison"
	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/core/stats"
	"github.com/benchctl/benchctl/core/workload"
	"github.com/benchctl/benchctl/internal/values/errkind"
)

// percentiles are the x positions of a latency chart.
var percentiles = []workload.Figure{workload.FigureP50, workload.FigureP90, workload.FigureP99, workload.FigureP999, workload.FigureMax}

// latency shows the latency percentiles of successful operations, with a panel for each
// operation. For a matrix, it shows p50 and p99 against the thread count instead.
func latency(l *comparison.Workload, o Options) (chart.Figure, error) {
	switch {
	case o.Metric != "" && o.Floor:
		return chart.Figure{}, errkind.Errorf(ErrFloor, "the fsync time is drawn only with all percentiles, and not with chosen metrics")
	case o.Metric != "" && isMatrix(l):
		return matrixOfMetrics(l, "threads", "nodes", o.Metric)
	case o.Metric != "":
		return barsOfMetrics(l, o)
	}
	if !o.Floor && isMatrix(l) {
		if f := matrix(l, "threads", "nodes", workload.FigureP50, workload.FigureP99); len(f.Panels) > 0 {
			if len(f.Pictures()) > 1 { // a slide has only the first part
				f = matrix(l, "threads", "nodes", workload.FigureP99, workload.FigureP50)
			}
			f.Title = "latency by the number of client threads"
			_, only := underLowest(l)
			observe(&f, l, within(only, rangeOf(l, workload.FigureP99, workload.FigureP50)))
			return f, nil
		}
	}
	var places []string
	for _, f := range percentiles {
		places = append(places, shortLabel(f))
	}
	var panels []chart.Panel
	var drawn []comparison.Part
	var without missing
	for _, part := range l.Parts {
		lines := make(chart.Estimates, len(l.Series))
		carried := make([]bool, len(percentiles))
		for i, s := range l.Series {
			lines[i] = make([]stats.Estimate, len(percentiles))
			for j, f := range percentiles {
				lines[i][j] = s.Answer(f, part)
				carried[j] = carried[j] || lines[i][j].N > 0
			}
		}
		for j, f := range percentiles {
			if !carried[j] {
				without.add(l, f, part)
			} else {
				without.addSparse(l, f, part)
			}
		}
		if slices.Contains(carried, true) {
			drawn = append(drawn, part)
			panels = append(panels, chart.Panel{
				Title: part.Name, YLabel: "latency", Groups: places, Y: chart.Scale{Unit: chart.Time, Log: true}, Marks: []chart.Mark{chart.Lines{Estimates: lines}},
			})
			for _, f := range percentiles {
				addTargets(&panels[len(panels)-1], l, f, part)
			}
		}
	}
	chart.Align(panels)
	f := figure("latency percentiles", "latency percentiles of successful operations, "+measuredFrom(l, drawn), l)
	f.Series, f.Panels, f.Missing = legend(l), panels, without.lines()
	observe(&f, l, rangeAt(slices.Index(percentiles, workload.FigureP99), "p99 latency"), rangeAt(0, "median latency"))
	if o.Floor {
		return withFloor(f, l, drawn)
	}
	return f, nil
}

// measuredFrom describes when the latency measurement of the parts starts and ends. This
// depends on the operation, and on whether the load is an open or a closed loop.
func measuredFrom(l *comparison.Workload, parts []comparison.Part) string {
	const answered, due = "from request to reply", "from intended start to reply"
	const told, gone = "from write acknowledgement to watch event", "from session loss until its key is deleted"
	type kind struct{ op, from string }
	var kinds []kind
	for _, p := range parts {
		k := kind{from: answered}
		switch {
		case p.Op == sample.OpWatch.String():
			k = kind{p.Op, told}
		case p.Op == sample.OpExpire.String():
			k = kind{p.Op, gone}
		case open(l, p):
			k.from = due
		}
		if !slices.Contains(kinds, k) {
			kinds = append(kinds, k)
		}
	}
	if slices.Contains(kinds, kind{from: due}) { // in a closed loop the intended start is when the request is sent, so one phrase covers both loops
		kinds = slices.DeleteFunc(kinds, func(k kind) bool { return k.from == answered })
	}
	slices.SortStableFunc(kinds, func(a, b kind) int { return strings.Compare(a.op, b.op) })
	var said []string
	for i, k := range kinds {
		if i > 0 {
			k.from = "for " + k.op + " " + k.from
		}
		said = append(said, k.from)
	}
	return strings.Join(said, ", ")
}

// open reports whether a part's client group or phase was an open loop in any run.
func open(l *comparison.Workload, of comparison.Part) bool {
	return slices.ContainsFunc(l.Series, func(s *comparison.Series) bool { return s.Load(of).Offered.N > 0 })
}
