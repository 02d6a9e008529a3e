package runcmd

import (
	"fmt"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/internal/analysis/comparison"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/plan/experiment"
	"github.com/benchctl/benchctl/internal/text/format"
)

// mostListedPhases is the number of throughputs that fit into a progress line.
const mostListedPhases = 3

// describeThroughput returns the throughput in each measured phase of a complete run, or why it has no valid one.
func describeThroughput(run *comparison.Comparison) (text string, valid bool) {
	for _, caveat := range run.Caveats {
		if caveat.Severity == record.SeverityInvalid {
			return "invalid [" + caveat.Code + "]", false
		}
	}
	var phases []string
	var rates []float64
	var failed int64
	for _, w := range run.Workloads {
		for _, total := range comparison.Totals(w.Rows) {
			phases = append(phases, total.Phase+" "+format.Number(total.Throughput)+"/s")
			rates = append(rates, total.Throughput)
		}
		for _, row := range w.Rows {
			failed += row.Errors
		}
	}
	switch {
	case len(rates) == 0:
		return "no request was measured", false
	case len(rates) == 1:
		text = format.Number(rates[0]) + " ops/s"
	case len(rates) <= mostListedPhases:
		text = strings.Join(phases, ", ")
	default:
		low, high := format.Number(slices.Min(rates)), format.Number(slices.Max(rates))
		text = fmt.Sprintf("%s to %s ops/s in %d phases", low, high, len(rates))
	}
	if failed > 0 {
		text += ", but " + format.Count(int(failed), "request") + " failed"
	}
	return text, true
}

// distinguishRun returns the parts of a run's name that not all runs share, each after a comma.
func distinguishRun(run experiment.Run, all []experiment.Run) (text string) {
	for part := range strings.SplitSeq(run.String(), ", ") {
		lacks := func(other experiment.Run) bool { return !slices.Contains(strings.Split(other.String(), ", "), part) }
		if slices.ContainsFunc(all, lacks) {
			text += ", " + part
		}
	}
	return text
}
