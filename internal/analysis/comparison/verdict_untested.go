package comparison

import (
	"cmp"
	"slices"

	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/warning"
)

// Untested returns the warnings that a phase did not test a metric in full. They keep that metric
// from passing, but leave the phase's other metrics valid.
func (r *Run) Untested(name, phase string) (invalid []record.Warning) {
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
