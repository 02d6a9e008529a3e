package suites

import (
	"maps"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/internal/app/catalog"
	"github.com/benchctl/benchctl/internal/plan/experiment"
	"github.com/benchctl/benchctl/internal/text/input"
	"github.com/benchctl/benchctl/internal/text/usererr"
	"github.com/benchctl/benchctl/internal/workload"
	"github.com/benchctl/benchctl/workloads"
)

// SetWorkload replaces the workload of the suite's experiment by the one that its arguments name, if
// any. Of the suite's parameters, another workload gets only the duration. It returns the unused
// arguments.
func (s Suite) SetWorkload(spec *experiment.Spec, args []string, from catalog.Catalog) (rest []string, err error) {
	if !s.TakesWorkload || len(args) == 0 {
		return args, nil
	}
	if len(args) > 1 {
		return nil, usererr.Usagef("suite %s takes one workload, but got %q too", s.Name, args[1])
	}
	definition, err := from.FindWorkload(args[0])
	if err != nil {
		return nil, err
	}
	w := &spec.Workloads[0]
	isOther := definition.Name != w.Definition.Name
	w.Definition = definition
	w.Unversioned = args[0] == definition.Name
	maps.DeleteFunc(w.Params, func(name string, _ []string) bool {
		return !declares(definition, name) || isOther && name != "duration"
	})
	spec.Seed = definition.Seed
	return nil, nil
}

func declares(d *workload.Definition, param string) bool {
	return slices.ContainsFunc(d.Params, func(p workload.Param) bool { return p.Name == param })
}

// MixParam is the parameter that asks for a mix with a percentage of reads.
const MixParam = "reads"

// SetMix gives the suite's experiment its mixed workload if one of the user's parameters, each in the
// form NAME=VALUE, asks for that.
func (s Suite) SetMix(spec *experiment.Spec, params []string) error {
	asksForMix := func(param string) bool {
		name, _, _ := strings.Cut(param, "=")
		return input.Trim(name) == MixParam
	}
	if s.MixedWorkload == "" || !slices.ContainsFunc(params, asksForMix) {
		return nil
	}
	definition, err := workloads.Find(s.MixedWorkload)
	if err != nil {
		return err
	}
	spec.Workloads[0].Definition = definition
	return nil
}
