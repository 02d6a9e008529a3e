package comparison

import (
	"slices"

	"github.com/benchctl/benchctl/core/record"
	"github.com/benchctl/benchctl/internal/values/metric"
	"github.com/benchctl/benchctl/internal/values/warning"
)

// interference reports whether a warning is about load from outside the run. Paired runs
// alternate quickly enough that such load hits all sides alike.
func interference(code string) bool {
	return code == warning.BackgroundLoad.Code || code == warning.CPUSteal.Code
}

// inComparison returns a warning of the run with the severity that it has for a comparison.
// Interference voids the absolute results of a paired run, but only widens its ratios.
func (r *Run) inComparison(w record.Warning) record.Warning {
	if r.Setup.Paired && interference(w.Code) && w.Severity == record.SeverityInvalid {
		w.Severity = record.SeverityCaution
	}
	return w
}

// voiding returns the warnings that void the run's absolute results for a part: those
// archived with the run, and those computed for its series. An empty field of the part
// matches everything. Thresholds and targets both depend on this.
func (r *Run) voiding(part Part) []record.Warning {
	invalid := r.archivedVoiding(part)
	if r.workload == nil {
		return invalid
	}
	for _, c := range r.workload.computed {
		if c.Severity == record.SeverityInvalid && c.SeverityFor("", r.series, part) == record.SeverityInvalid {
			invalid = append(invalid, c.Warning)
		}
	}
	return invalid
}

// archivedVoiding is like voiding, but only for the warnings archived with the run.
func (r *Run) archivedVoiding(part Part) (invalid []record.Warning) {
	for _, w := range warning.Join(r.Warnings, r.WarningDetails) {
		phase := r.measuredPhase(w.Phase)
		otherPhase := phase != "" && phase != part.Phase && w.Scope != record.ScopeNode
		otherOp := part.Op != "" && len(w.Ops) > 0 && !slices.Contains(w.Ops, part.Op)
		if w.Severity == record.SeverityInvalid && !otherPhase && !otherOp {
			invalid = append(invalid, w)
		}
	}
	return invalid
}

// voidingFaultImpact is like voiding, for the impact of the faults in a phase. Failed operations
// are part of that impact, so they do not void it.
func (r *Run) voidingFaultImpact(phase string) []record.Warning {
	return slices.DeleteFunc(r.voiding(Part{Phase: phase}), func(w record.Warning) bool { return w.Code == warning.OperationsFailed.Code })
}

func (r *Run) hasFaultsIn(phase string) bool {
	return slices.ContainsFunc(r.Faults, func(f record.Fault) bool { return f.Phase == phase })
}

// voidingOf is like voiding, for one metric.
func (r *Run) voidingOf(m Metric, part Part) []record.Warning {
	if m.fault || metric.Of(m.Name).Anomaly && r.hasFaultsIn(part.Phase) {
		return append(r.voidingFaultImpact(part.Phase), r.untested(m.Name, part.Phase)...)
	}
	return append(r.servers.withoutHarmless(m.Name, r.voiding(part)), r.untested(m.Name, part.Phase)...)
}

// invalidWarnings returns the warnings that void the difference, and separately those that would
// if the runs were not paired.
func (c Compared) invalidWarnings() (invalid, sharedLoad []record.Warning) {
	for _, r := range c.runs() {
		for _, w := range r.voidingOf(c.Table.Metric, c.Row.part()) {
			if r.inComparison(w).Severity == record.SeverityInvalid {
				invalid = append(invalid, w)
			} else {
				sharedLoad = append(sharedLoad, w)
			}
		}
	}
	return invalid, sharedLoad
}

// runs returns the runs of the baseline and of the cell's side.
func (c Compared) runs() []*Run { return slices.Concat(c.runsOf(0), c.runsOf(c.Side)) }

func (c Compared) runsOf(side int) []*Run { return runsOf(c.RowsOf(side)) }

// RowsOf returns the results of a side's runs in the cell's row.
func (c Compared) RowsOf(side int) []*Row {
	if side >= len(c.Row.samples) { // the caller built the row
		return nil
	}
	return c.Row.samples[side].rows
}
