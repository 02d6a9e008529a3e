package report

import (
	"slices"

	"github.com/benchctl/benchctl/core/record"
	"github.com/benchctl/benchctl/internal/values/metric"
)

// phaseValues returns the table of the values that were measured once per phase, in the order of the phases.
func phaseValues(r record.Account) Table {
	t := Table{Columns: []Column{{"phase", false}, {"metric", false}, {"value", true}}}
	position := func(v record.PhaseValue) int {
		return slices.IndexFunc(r.Phases, func(p record.Phase) bool { return p.Name == v.Phase })
	}
	for _, v := range slices.SortedStableFunc(slices.Values(r.PhaseValues), func(a, b record.PhaseValue) int { return position(a) - position(b) }) {
		t.Rows = append(t.Rows, []string{v.Phase, v.Name, metric.UnitOfValue(v.Name).Format(v.Value)})
	}
	return t
}
