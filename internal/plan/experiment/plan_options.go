package experiment

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/loadgen/protocol"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/storename"
	"github.com/benchctl/benchctl/internal/model/storeoption"
	"github.com/benchctl/benchctl/internal/model/warning"
	"github.com/benchctl/benchctl/internal/text/usererr"
)

// ResolveOptions makes the file paths in a plugin's options absolute, so that the plan can
// be resumed from any working directory.
func (p *Plan) ResolveOptions(description protocol.Description) error {
	for i := range p.Runs {
		run := &p.Runs[i]
		if storename.Driver(run.Store) != description.Name || len(run.Options) == 0 {
			continue
		}
		filled, err := run.fillOptions(description, description.Options)
		if err != nil {
			return err
		}
		run.Options = maps.Clone(run.Options) // other runs share the map
		for name := range run.Options {
			run.Options[name] = filled[name]
		}
	}
	p.name()
	return nil
}

// SettingWarnings returns the driver's findings about the options and variables that the user gave. A default needs none.
func (r PlannedRun) SettingWarnings(g driver.Guarantees) (warnings []record.Warning) {
	add := func(kind *warning.Kind, reasons map[string]string) {
		for _, option := range slices.Sorted(maps.Keys(reasons)) {
			if r.Options[option] != "" || r.Env[strings.TrimPrefix(option, storeoption.EnvPrefix)] != "" {
				warnings = append(warnings, kind.New(warning.String("setting", r.Store+"."+option), warning.String("reason", reasons[option])))
			}
		}
	}
	add(warning.SettingOverridden, g.Ineffective)
	add(warning.SettingReachesOutside, g.Outside)
	return warnings
}

// optionsFor returns a plugin's options with the defaults for a run.
func (r PlannedRun) optionsFor(declared []driver.Option) []driver.Option {
	options := driver.OptionsOn(r.driverNodes(), declared)
	if len(r.Endpoints) > 0 { // an existing cluster has its own limits
		return options
	}
	for i, o := range options {
		switch {
		case o.Name == driver.OptionSessionTimeout && r.Load.SessionTimeout > 0:
			options[i].Default = r.Load.SessionTimeout.String()
		case r.Load.Bulk() || r.Load.LargeData:
			options[i].Default = cmp.Or(o.BulkDefault, o.Default)
		}
	}
	return options
}

// fillOptions is like driver.FillOptions, but leaves the search for programs to the node hosts if
// the plugin can search there.
func (r PlannedRun) fillOptions(description protocol.Description, options []driver.Option) (map[string]string, error) {
	if description.FindsServers && !r.Here() {
		options = driver.WithoutLookup(options, r.Options)
	}
	filled, err := storeoption.FillEnvOptions(description.Name, options, r.Options)
	if err == nil {
		return filled, nil
	}
	// A misspelled name may also mean the option that benchctl adds.
	description.Options = options
	_, withAdded := storeoption.FillEnvOptions(description.Name, OptionsWithLibraries(description), r.Options)
	err = &Refused{cmp.Or(withAdded, err).Error()}
	for name := range r.Options {
		if !slices.ContainsFunc(options, func(o driver.Option) bool { return o.Name == name }) {
			err = usererr.ForSetting(name, err)
		}
	}
	return nil, err
}
