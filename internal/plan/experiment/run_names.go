package experiment

import (
	"strconv"
	"strings"

	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

func (p *Plan) name() {
	if p.Capacity != nil {
		p.nameSteps()
		return
	}
	rows := moreslices.Map(Masked(p.Runs), func(run PlannedRun) Planned { return run.Planned(p.Labels) })
	keys := selection.Series(rows)
	values := make([]string, len(keys))
	for i, row := range rows {
		clients := row.Load.DescribingClients(row.Threads)
		for k, key := range keys {
			values[k] = row.Value(key)
			repeatsClients := key == selection.ParamPrefix+"clients" && values[k] == strconv.Itoa(clients)
			if clients > 0 && (key == "threads" || repeatsClients) {
				values[k] = ""
			}
		}
		p.Runs[i].Name = selection.Name(keys, values)
		if clients > 0 {
			p.Runs[i].Name += ", " + format.Count(clients, "client")
		}
	}
}

// Title returns the experiment's name or, if it has none, the names of its workloads.
func (p *Plan) Title() string {
	if p.Name != "" {
		return p.Name
	}
	return strings.Join(p.Workloads(), ", ")
}
