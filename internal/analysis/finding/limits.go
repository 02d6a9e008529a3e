package finding

import (
	"fmt"
	"slices"

	"github.com/benchctl/benchctl/core/format"
	"github.com/benchctl/benchctl/internal/values/hardware"
)

// Limited is a series, and what limited it.
type Limited struct {
	Name  string
	Limit hardware.Limit
}

// NameLimit names a limit within a sentence. `shared` says that all processes shared the cores.
func NameLimit(l hardware.Limit, shared bool) string {
	switch {
	case l == hardware.Unknown:
		return string(l)
	case l == hardware.CPU && shared:
		return "the shared cores"
	case l == hardware.CPU:
		return "the nodes' cores"
	}
	return "the " + string(l)
}

// StateLimits returns a sentence on what limited some series.
func StateLimits(all []Limited, shared bool) string {
	var clauses []string
	for _, limit := range hardware.Limits {
		var names []string
		for _, l := range all {
			if l.Limit == limit {
				names = append(names, l.Name)
			}
		}
		switch name := NameLimit(limit, shared); {
		case len(names) == 0:
		case len(names) == len(all) && limit == hardware.Unknown:
			return "What limited the results is unknown."
		case len(names) == len(all):
			return "The results were limited by " + name + "."
		case listable(len(all), all[0].Name):
			clauses = append(clauses, name+" for "+List(names))
		case len(clauses) == 0:
			clauses = append(clauses, fmt.Sprintf("%s in %s of %s series", name, format.Integer(len(names)), format.Integer(len(all))))
		default:
			clauses = append(clauses, name+" in "+format.Integer(len(names)))
		}
	}
	return "The limit was " + List(clauses) + "."
}

// StateMainLimits names what is known to have limited some series of the main setup.
func StateMainLimits(known []Limited, shared bool) string {
	var limits []string
	for _, limit := range hardware.Limits {
		if slices.ContainsFunc(known, func(l Limited) bool { return l.Limit == limit }) {
			limits = append(limits, NameLimit(limit, shared))
		}
	}
	return "In the main setup, " + List(limits) + " limited the results, or some of them."
}
