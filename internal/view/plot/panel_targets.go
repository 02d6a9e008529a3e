package plot

import (
	"slices"
	"strings"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/judging/targetcheck"
	"github.com/benchctl/benchctl/internal/analysis/results/concluded"
	"github.com/benchctl/benchctl/internal/view/chart"
	"github.com/benchctl/benchctl/internal/view/slide"
	"github.com/benchctl/benchctl/internal/workload"
)

// This file draws the required targets, and titles a chart with who meets them.

const targetLabel = "target "

// placedLimit is a target with the x positions that it applies to, or nil if it applies to all.
type placedLimit struct {
	comparison.TargetLimit
	places []int
}

// placedLimits returns the targets on a metric of some parts, which are the x positions of a panel.
func placedLimits(w *concluded.Workload, of workload.MetricName, parts []comparison.Part) (all []placedLimit) {
	for place, part := range parts {
		for _, limit := range w.TargetLimits(of, part) {
			i := slices.IndexFunc(all, func(other placedLimit) bool { return other.TargetLimit == limit })
			if i < 0 {
				i = len(all)
				all = append(all, placedLimit{TargetLimit: limit})
			}
			all[i].places = append(all[i].places, place)
		}
	}
	for i := range all {
		if len(all[i].places) == len(parts) {
			all[i].places = nil
		}
	}
	return all
}

// answered returns the parts that [comparison.Series.Answer] gives the values of. Its throughput is
// the total of a phase or client group.
func answered(of workload.MetricName, parts ...comparison.Part) []comparison.Part {
	parts = slices.Clone(parts)
	if of == workload.FigureThroughput {
		for i := range parts {
			parts[i].Op = ""
		}
	}
	return parts
}

// addTargets draws the targets on a panel's metric. The panel shows one part, or has an x position for each.
func addTargets(p *chart.Panel, w *concluded.Workload, of workload.MetricName, parts ...comparison.Part) {
	for _, limit := range placedLimits(w, of, parts) {
		addTarget(p, limit)
	}
}

// addLatencyTargets draws the targets on some percentiles in a panel that shows all operations. The
// label names the scope.
func addLatencyTargets(p *chart.Panel, w *concluded.Workload, figures ...workload.MetricName) {
	for _, of := range figures {
		for _, limit := range placedLimits(w, of, w.Parts) {
			addTarget(p, placedLimit{TargetLimit: limit.TargetLimit})
		}
	}
}

// addTarget draws one target. If it is far above the values, a logarithmic axis keeps those readable.
func addTarget(p *chart.Panel, limit placedLimit) {
	const far = 20
	values := knownValues(valuesIn(*p))
	switch {
	case limit.Value == 0:
		p.Y.Log = false
	case values != nil && slices.Min(values) > 0 && limit.Value > far*slices.Max(values):
		p.Y.Log = true
	}
	p.HasTarget = true
	p.Marks = append(p.Marks, chart.Target{At: limit.Value, Label: targetLabel + limit.Name, Short: "target", Places: limit.places})
}

// addVerticalTargets draws the targets on the metric of a panel's x axis, and extends that axis to them.
func addVerticalTargets(p *chart.Panel, w *concluded.Workload, of workload.MetricName, part comparison.Part) {
	const margin = 1.1
	for _, limit := range w.TargetLimits(of, part) {
		if limit.Value == 0 && p.X.Log {
			continue
		}
		p.X.Low, p.X.High = min(p.X.Low, limit.Value/margin), max(p.X.High, limit.Value*margin)
		p.HasTarget = true
		p.Marks = append(p.Marks, chart.Rules{X: []chart.Rule{{At: limit.Value, Label: targetLabel + limit.Name}}})
	}
}

func hasTarget(p chart.Panel) bool { return p.HasTarget }

// stateTargets explains the target lines of a figure. If `titled` is set, it also makes the finding
// about the targets the title, if [mayConclude].
func stateTargets(f *chart.Figure, w *concluded.Workload, titled bool) {
	const longestRest = 140
	if !slices.ContainsFunc(f.Panels, hasTarget) {
		return
	}
	f.Subtitle = joinSentences(f.Subtitle, "a target must hold in every run")
	sentences := targetcheck.Findings(w.Workload)
	if !titled || len(sentences) == 0 || !mayConclude(w) {
		return
	}
	f.Title = strings.TrimSuffix(sentences[0], ".")
	rest := sentences[1:]
	if slide.Title(sentences[0], "") == "" { // it does not fit one line
		f.Title = ""
		rest = sentences
	}
	if len(strings.Join(rest, " ")) <= longestRest {
		f.Subtitle = joinSentences(f.Subtitle, joinSentences(rest...))
	} else {
		f.Caption = slices.Concat(f.Caption, rest)
	}
	f.Finding = nil
}

// targetedMetrics returns the measures of speed that have a target.
func targetedMetrics(w *concluded.Workload) []workload.MetricName {
	return slices.DeleteFunc(append([]workload.MetricName{workload.FigureThroughput}, percentiles...), func(of workload.MetricName) bool {
		return len(placedLimits(w, of, answered(of, partsOf(w, of)...))) == 0
	})
}
