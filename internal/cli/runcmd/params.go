package runcmd

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/plan/experiment"
	"github.com/benchctl/benchctl/internal/text/input"
	"github.com/benchctl/benchctl/internal/text/usererr"
	"github.com/benchctl/benchctl/internal/workload"
)

// param is a workload parameter from the command line.
type param struct {
	flag   string // the text before the value, such as "--param size"
	values []string
}

// applyParams sets the values of parameters in all workloads.
func (f *runFlags) applyParams(all []experiment.Workload, given func(flag string) bool) error {
	f.given = map[string]param{}
	for name, value := range map[string]string{"duration": f.duration.String(), "warmup": f.warmup} {
		if given(name) {
			f.given[name] = param{"--" + name, []string{value}}
		}
	}
	if given("fault") {
		f.given[workload.ParamFaults] = param{"--fault", []string{strings.Join(f.faults, " ")}}
	}
	if given("rate") {
		err := f.addSweep("--rate", "rate", f.rate)
		if err != nil {
			return err
		}
	}
	for _, p := range f.params {
		name, values, ok := strings.Cut(p, "=")
		name = input.Trim(name)
		if !ok || name == "" || values == "" {
			return cmdenv.Usagef("--param %q should be name=value or name=value,value,…", p)
		}
		err := f.addSweep("--param "+name, name, values)
		if err != nil {
			return err
		}
	}
	for i := range all {
		own := maps.Clone(f.given)
		if all[i].Axis != nil { // the axes of a capacity search have different parameters
			maps.DeleteFunc(own, func(name string, _ param) bool {
				takes := func(w experiment.Workload) bool { return w.Definition.Takes(name) }
				return !takes(all[i]) && slices.ContainsFunc(all, takes)
			})
		}
		if _, chosen := own["warmup"]; chosen {
			all[i].SuiteWarmUp = false
		}
		if err := checkParams(all[i].Definition, own); err != nil {
			return err
		}
		if all[i].Params == nil {
			all[i].Params = map[string][]string{}
		}
		for name, p := range own {
			all[i].Params[name] = p.values
		}
	}
	return nil
}

// addSweep notes the values of a parameter, which are separated by commas.
func (f *runFlags) addSweep(flag, name, values string) error {
	if _, twice := f.given[name]; twice {
		return cmdenv.Usagef("parameter %s is given twice: list its values with commas", name)
	}
	swept := strings.Split(values, ",")
	for i := range swept {
		swept[i] = input.Trim(swept[i])
	}
	if err := input.CheckList(swept); err != nil {
		return cmdenv.Usagef("%s: %w", flag, err)
	}
	f.given[name] = param{flag, swept}
	return nil
}

// checkParams rejects unknown parameters and values of the wrong type.
func checkParams(d *workload.Definition, given map[string]param) error {
	for _, name := range slices.Sorted(maps.Keys(given)) {
		p := given[name]
		for _, value := range p.values {
			_, err := d.TypedParamValue(name, value)
			var mistake *workload.Error
			switch {
			case err == nil:
			case !errors.As(err, &mistake):
				return &cmdenv.UsageError{Err: err}
			case !d.Takes(name) && strings.Contains(name, "."):
				return cmdenv.Usagef("%s: workload %s has no such parameter; a store's option is set with --option", p.flag, d.Ref())
			case !d.Takes(name):
				return usererr.ForSetting(name, cmdenv.Usagef("%s: %s", p.flag, mistake.Msg))
			default:
				return cmdenv.Usagef("%s=%s: %s", p.flag, value, mistake.Cause)
			}
		}
	}
	return nil
}

// attributeToFlag attributes a workload error to the flag that caused it, if a flag did. Without
// this step, the error would point to a line of the workload definition that is correct.
func (f *runFlags) attributeToFlag(spec experiment.Spec, err error) error {
	var mistake, same *workload.Error
	if !errors.As(err, &mistake) {
		return err
	}
	names := slices.Sorted(maps.Keys(f.given))
	for _, w := range spec.Workloads {
		for _, name := range names {
			for _, value := range f.given[name].values {
				_, _, alone := w.Definition.Bind(map[string]string{name: value})
				if errors.As(alone, &same) && *same == *mistake {
					return fmt.Errorf("%s=%s: %s", f.given[name].flag, value, mistake.Msg)
				}
			}
		}
		// A value may be invalid only in combination with others, such as a fault after
		// the end of the phase.
		all := map[string]string{}
		for name, p := range f.given {
			all[name] = p.values[0]
		}
		if _, _, together := w.Definition.Bind(all); !errors.As(together, &same) || *same != *mistake {
			continue // the error is in the experiment file
		}
		for _, name := range slices.Backward(names) {
			others := maps.Clone(all)
			delete(others, name)
			if _, _, without := w.Definition.Bind(others); without == nil {
				return fmt.Errorf("%s=%s: %s", f.given[name].flag, strings.Join(f.given[name].values, ","), mistake.Msg)
			}
		}
	}
	return err
}
