package experiment

import (
	"strings"

	"github.com/benchctl/benchctl/internal/workload/selection"
)

// name gives every run its name.
func (p *Plan) name() {
	if p.Capacity != nil {
		p.nameSteps()
		return
	}
	rows := make([]Planned, len(p.Runs))
	for i, run := range Masked(p.Runs) {
		rows[i] = run.Planned(p.Labels)
	}
	keys := selection.Series(rows)
	values := make([]string, len(keys))
	for i, row := range rows {
		for k, key := range keys {
			values[k] = row.Value(key)
		}
		p.Runs[i].Name = selection.Name(keys, values)
	}
}

// Title returns the experiment's name or, if it has none, the names of its workloads.
func (p *Plan) Title() string {
	if p.Name != "" {
		return p.Name
	}
	return strings.Join(p.Workloads(), ", ")
}
