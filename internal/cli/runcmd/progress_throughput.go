package runcmd

import (
	"fmt"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/wording/finding"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/plan/experiment"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/workload/ramp"
)

// maxListedPhases is the number of throughputs that fit into a progress line.
const maxListedPhases = 3

// describeThroughput returns the throughput in each measured phase of a complete run, or why it has no valid one.
func describeThroughput(run *comparison.Comparison) (text string, valid bool) {
	for _, caveat := range run.Caveats {
		if caveat.Severity == record.SeverityInvalid {
			return "invalid [" + caveat.Code + "]", false
		}
	}
	var phases []string
	var rates []float64
	for _, w := range run.Workloads {
		for _, total := range comparison.Totals(w.Rows) {
			phases = append(phases, total.Phase+" "+format.Number(total.Throughput)+"/s")
			rates = append(rates, total.Throughput)
		}
	}
	switch {
	case len(rates) == 0:
		return "no request was measured", false
	case len(rates) == 1:
		text = format.Number(rates[0]) + " ops/s"
	case len(rates) <= maxListedPhases:
		text = strings.Join(phases, ", ")
	default:
		low, high := format.Number(slices.Min(rates)), format.Number(slices.Max(rates))
		text = fmt.Sprintf("%s to %s ops/s in %d phases", low, high, len(rates))
	}
	return text + describeFailures(run), true
}

// describeFailures returns a clause on the failed requests. Those of phases with a fault are counted apart.
func describeFailures(run *comparison.Comparison) (text string) {
	var unprovoked, provoked int
	var faults []string
	for _, w := range run.Workloads {
		for _, row := range w.Rows {
			own := faultsOfPhase(row.ComparedRun, row.Phase)
			if own == nil {
				unprovoked += int(row.Errors)
			} else if row.Errors > 0 {
				provoked += int(row.Errors)
				faults = append(faults, own...)
			}
		}
	}
	if unprovoked > 0 {
		text = ", but " + format.Count(unprovoked, "request") + " failed"
	}
	if provoked > 0 {
		text += "; " + format.Count(provoked, "request") + " failed with " + describeInjected(faults)
	}
	return text
}

func faultsOfPhase(run *comparison.ComparedRun, phase string) (faults []string) {
	for _, f := range run.Faults {
		if f.Phase == phase {
			faults = append(faults, describeFault(f))
		}
	}
	return faults
}

// describeFault names a fault as the command line does, or as a sizing does if it belongs to one.
func describeFault(f record.Fault) string {
	switch role := ramp.RoleOf(f.Phase); {
	case role.Silent:
		return "leader silence"
	case role.Failover:
		return "leader crash"
	}
	return comparison.FaultName(f)
}

// describeInjected names each kind of fault once.
func describeInjected(faults []string) string {
	distinct := slices.Compact(slices.Sorted(slices.Values(faults)))
	return finding.List(distinct) + " injected on purpose"
}

// distinguishRun returns the parts of a run's name that not all runs share, each after a comma.
func distinguishRun(run experiment.PlannedRun, all []experiment.PlannedRun) (text string) {
	for part := range strings.SplitSeq(run.String(), ", ") {
		lacks := func(other experiment.PlannedRun) bool {
			return !slices.Contains(strings.Split(other.String(), ", "), part)
		}
		if slices.ContainsFunc(all, lacks) {
			text += ", " + part
		}
	}
	return text
}
