package comparison

import "github.com/benchctl/benchctl/internal/workload"

// Param describes a workload parameter.
type Param struct {
	Help string        `json:"help,omitempty"`
	Unit workload.Unit `json:"unit,omitempty"`
}

func ParamsOf(d *workload.Definition) map[string]Param {
	params := map[string]Param{}
	for _, p := range d.Params {
		params[p.Name] = Param{Help: p.Help, Unit: p.Unit}
	}
	return params
}
