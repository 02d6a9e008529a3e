package workload

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/internal/text/yamlfile"
)

// presets maps each allowed value of a parameter to its settings, which fields refer to as
// $parameter.setting. All presets have the same settings.
type presets map[string]map[string]string

func (r *reading) readPresets(table yamlfile.Entry) presets {
	all := presets{}
	var first []string
	for _, preset := range r.Entries(table.Value, "presets") {
		settings := map[string]string{}
		for _, e := range r.Entries(preset.Value, "preset "+preset.Name) {
			text := r.scalar(e).text
			if !namePattern.MatchString(e.Name) || strings.HasPrefix(text, "$") {
				r.Fail(e.At, "setting %q needs a name of lower-case letters, digits and hyphens, and a literal value", e.Name)
			}
			settings[e.Name], _ = typeOf(text).canonical(text) // typeOf has chosen a type that accepts it
		}
		names := slices.Sorted(maps.Keys(settings))
		if len(all) == 0 {
			first = names
		}
		switch {
		case !namePattern.MatchString(preset.Name) || len(names) == 0:
			r.Fail(preset.At, "preset %q needs a name of lower-case letters, digits and hyphens, and at least one setting", preset.Name)
		case !slices.Equal(names, first):
			r.Fail(preset.At, "preset %s must have the same settings as the first preset: %s", preset.Name, strings.Join(first, ", "))
		}
		all[preset.Name] = settings
	}
	if len(all) == 0 {
		r.Fail(table.At, "`presets` is empty: add a preset, such as small: {keys: 100}")
	}
	return all
}

// choice validates a parameter's value against its presets and scale, if it has any, and
// returns the value in canonical form.
func (d *Definition) choice(param, value string) (string, error) {
	if s := d.scales[param]; s != nil {
		return s.canonical(value)
	}
	if ps := d.presets[param]; ps != nil && ps[value] == nil {
		return "", fmt.Errorf("%q is not one of %s", value, strings.Join(slices.Sorted(maps.Keys(ps)), ", "))
	}
	return value, nil
}

func (ps presets) has(setting string) bool {
	for _, settings := range ps {
		if _, ok := settings[setting]; ok {
			return true
		}
	}
	return false
}
