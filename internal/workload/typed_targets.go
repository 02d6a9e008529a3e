package workload

import (
	"maps"
	"slices"

	"github.com/benchctl/benchctl/internal/workload/target"
)

// The canonical form of a duration does not show whether the user typed 50m or 50min, and archived workloads must
// bind whatever they say. The units of targets are therefore checked apart from binding, on the text as it was typed.

// CheckTargetUnits applies [target.CheckUnit] to the fields `require` and `until`, with the given values of parameters.
func (d *Definition) CheckTargetUnits(typed map[string]string) error {
	values := map[string]string{}
	maps.Copy(values, d.typedDefaults)
	maps.Copy(values, typed)
	b := &binder{definition: d, values: values}
	for _, f := range d.typedTargets {
		err := target.CheckUnit(b.expand(f))
		if err != nil {
			return d.errorf(f.place, "%v", err)
		}
	}
	return nil
}

// TypedParamValue is [Definition.ParamValue] for a value that a user has just typed.
func (d *Definition) TypedParamValue(name, value string) (string, error) {
	b := &binder{definition: d, values: map[string]string{name: value}}
	for _, f := range d.typedTargets {
		if !slices.Contains(reference.FindAllString(f.text, -1), "$"+name) {
			continue
		}
		err := target.CheckUnit(b.expand(f))
		if err != nil {
			return "", d.invalidValue(name, value, err)
		}
	}
	return d.ParamValue(name, value)
}
