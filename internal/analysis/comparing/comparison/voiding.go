package comparison

import (
	"cmp"
	"slices"

	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/warning"
)

// IsInterference reports whether a warning is about load from outside the run. Paired runs
// alternate quickly enough that such load hits all sides alike.
func IsInterference(code string) bool {
	return code == warning.BackgroundLoad.Code || code == warning.CPUSteal.Code
}

// InComparison returns a warning of the run with the severity that it has for a comparison.
// Interference voids the absolute results of a paired run, but only widens its ratios.
func (r *ComparedRun) InComparison(w record.Warning) record.Warning {
	if r.Setup.Paired && IsInterference(w.Code) && w.Severity == record.SeverityInvalid {
		w.Severity = record.SeverityCaution
	}
	return w
}

// Voiding returns the warnings that void the run's absolute results for a part: those
// archived with the run, and those computed for its series. An empty field of the part
// matches everything. Thresholds and targets both depend on this.
func (r *ComparedRun) Voiding(part Part) []record.Warning {
	invalid := r.ArchivedVoiding(part)
	if r.ComparedIn == nil {
		return invalid
	}
	for _, c := range r.ComparedIn.computed {
		if c.Severity == record.SeverityInvalid && c.SeverityFor("", r.Series, part) == record.SeverityInvalid {
			invalid = append(invalid, c.Warning)
		}
	}
	return invalid
}

// ArchivedVoiding is like [ComparedRun.Voiding], but only for the warnings archived with the run.
func (r *ComparedRun) ArchivedVoiding(part Part) (invalid []record.Warning) {
	if !slices.ContainsFunc(r.WarningDetails, func(w record.Warning) bool { return w.Severity == record.SeverityInvalid }) {
		return nil // every cell of a table asks, and joining the warnings is slow
	}
	for _, w := range warning.Join(r.Warnings, r.WarningDetails) {
		phase := r.MeasuredPhase(w.Phase)
		otherPhase := phase != "" && phase != part.Phase && w.Scope != record.ScopeNode
		otherOp := part.Op != "" && len(w.Ops) > 0 && !slices.Contains(w.Ops, part.Op)
		if w.Severity == record.SeverityInvalid && !otherPhase && !otherOp {
			invalid = append(invalid, w)
		}
	}
	return invalid
}

// VoidingFaultImpact is like [ComparedRun.Voiding], for the impact of the faults in a phase. Failed operations
// are part of that impact, so they do not void it.
func (r *ComparedRun) VoidingFaultImpact(phase string) []record.Warning {
	return slices.DeleteFunc(r.Voiding(Part{Phase: phase}), func(w record.Warning) bool { return w.Code == warning.OperationsFailed.Code })
}

// VoidingOf is like [ComparedRun.Voiding], for one metric that a gate or a target judges.
func (r *ComparedRun) VoidingOf(m RunMetric, part Part) []record.Warning {
	return append(r.voidingValue(m, part), r.Untested(m.Name, part.Phase)...)
}

// voidingValue omits the warnings of [ComparedRun.Untested], which leave a value valid as far as it was tested.
func (r *ComparedRun) voidingValue(m RunMetric, part Part) []record.Warning {
	if m.Fault || r.HasFaultsIn(part.Phase) && metric.Of(m.Name).Anomaly {
		return r.VoidingFaultImpact(part.Phase)
	}
	return r.Servers.WithoutHarmless(m.Name, r.Voiding(part))
}

// Untested returns the warnings that a phase did not test a metric in full. They keep that metric
// from passing, but leave the phase's other metrics valid.
func (r *ComparedRun) Untested(name, phase string) (invalid []record.Warning) {
	codes := []string{warning.PartlyTested.Code, warning.LeasesNotMeasured.Code, warning.ReadsNotMeasured.Code}
	for _, w := range r.WarningDetails {
		if w.Phase == phase && slices.Contains(codes, w.Code) && w.Strings["metric"] == cmp.Or(metric.Of(name).DetailOf, name) {
			w.Severity = record.SeverityInvalid
			invalid = append(invalid, w)
		}
	}
	return invalid
}

// WhyUntested returns the message of the first such warning of some rows, or "".
func WhyUntested(name string, rows []*Row) string {
	for _, r := range rows {
		if invalid := r.Untested(name, r.Phase); len(invalid) > 0 {
			return invalid[0].Message
		}
	}
	return ""
}
