package serverconfig

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/core/driver"
)

// Variables returns the variables that stand for flags, as ETCD_WAL_DIR does for etcd's wal-dir.
func (f Family) Variables(setup driver.Setup) (settings []Setting) {
	for _, variable := range slices.Sorted(maps.Keys(setup.Env)) {
		suffix, hasPrefix := strings.CutPrefix(variable, strings.ToUpper(f.Store)+"_")
		value := setup.Env[variable]
		if !hasPrefix || suffix != strings.ToUpper(suffix) || value == "" { // the server does not read it
			continue
		}
		flag := strings.ToLower(strings.ReplaceAll(suffix, "_", "-"))
		settings = append(settings, Setting{Option: "env." + variable, Key: flag, Value: value})
	}
	return settings
}

// CheckVariables rejects the variables that stand for refused flags.
// It accepts those for which `harmless` reports that the flag's value changes nothing that benchctl manages.
func (f Family) CheckVariables(setup driver.Setup, harmless func(flag, value string) bool) error {
	if setup.External {
		return nil
	}
	for _, s := range f.Variables(setup) {
		reason := f.Reason(s.Key)
		if reason != "" && !harmless(s.Key, s.Value) {
			return fmt.Errorf("the variable %s cannot be set: %s", strings.TrimPrefix(s.Option, "env."), reason)
		}
	}
	return nil
}
