package workload

import (
	"cmp"
	"fmt"
	"maps"
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/benchctl/benchctl/internal/model/load"
	"github.com/benchctl/benchctl/internal/text/input"
	"github.com/benchctl/benchctl/internal/text/yamlfile"
)

// scale lets a parameter with presets take a number, which is the value of one of their
// settings. The other settings are interpolated linearly between the two nearest presets, and
// are proportional to the number outside the presets' range.
type scale struct {
	Setting string `json:"setting"`
	Max     int64  `json:"max"`
	// Fractional admits any number from 0, not only whole numbers from 1.
	Fractional bool `json:"fractional,omitempty"`

	names  []string             // of the presets, in ascending order
	values []map[string]float64 // the settings of each preset in names
	whole  map[string]bool      // the settings that integer fields use, which are rounded up
}

// readScale reads the fields `scale`, `max` and `fractional` of a parameter. It returns nil if there are none.
func (r *reading) readScale(fields map[string]yamlfile.Entry, all presets) *scale {
	e, scaled := fields["scale"]
	most, limited := fields["max"]
	if !scaled {
		for _, name := range []string{"max", "fractional"} {
			if e, given := fields[name]; given {
				r.Fail(e.At, "`%s` needs `scale`: add it, or remove `%[1]s`", name)
			}
		}
		return nil
	}
	setting := r.scalar(e)
	if !all.has(setting.text) {
		r.Fail(setting.place, "scale: the parameter has no `presets` that set %q", setting.text)
	}
	s := &scale{Setting: setting.text, Max: load.Limits.Count.Max, whole: map[string]bool{}}
	if limited {
		s.Max = int64(r.Whole(most, 1, uint64(s.Max)))
	}
	if e, given := fields["fractional"]; given {
		s.Fractional = r.Boolean(e)
	}
	numbers := map[string]map[string]float64{}
	s.names = slices.Sorted(maps.Keys(all))
	for _, preset := range s.names {
		numbers[preset] = map[string]float64{}
		for _, name := range slices.Sorted(maps.Keys(all[preset])) {
			x, ok := finite(all[preset][name])
			if !ok {
				r.Fail(setting.place, "scale: preset %s has %s: %s, but only plain numbers can be scaled", preset, name, all[preset][name])
			}
			numbers[preset][name] = x
		}
		if _, ok := s.number(all[preset][s.Setting]); !ok {
			r.Fail(setting.place, "scale: preset %s needs a whole number from 1 to %d in %s", preset, s.Max, s.Setting)
		}
	}
	slices.SortStableFunc(s.names, func(a, b string) int { return cmp.Compare(numbers[a][s.Setting], numbers[b][s.Setting]) })
	for i, preset := range s.names {
		if i > 0 && numbers[preset][s.Setting] == s.values[i-1][s.Setting] {
			r.Fail(setting.place, "scale: presets %s and %s have the same %s", s.names[i-1], preset, s.Setting)
		}
		s.values = append(s.values, numbers[preset])
	}
	return s
}

func finite(text string) (float64, bool) {
	x, err := strconv.ParseFloat(text, 64)
	return x, err == nil && !math.IsNaN(x) && !math.IsInf(x, 0)
}

// number parses a value on the scale.
func (s *scale) number(text string) (int64, bool) {
	n, ok := input.Int64(input.ExpandCount(text))
	return n, ok && n >= 1 && n <= s.Max
}

// canonical validates a preset's name or a number, and returns it in canonical form.
func (s *scale) canonical(text string) (string, error) {
	if slices.Contains(s.names, text) {
		return text, nil
	}
	n, ok := s.number(text)
	if !ok && s.Fractional {
		x, valid := finite(text)
		if !valid || x < 0 || x > float64(s.Max) {
			return "", fmt.Errorf("%q is not one of %s, or a number of %s from 0 to %d", text, strings.Join(s.names, ", "), s.Setting, s.Max)
		}
		return strconv.FormatFloat(math.Abs(x), 'f', -1, 64), nil // without the sign of -0
	}
	if !ok {
		return "", fmt.Errorf("%q is not one of %s, or a whole number of %s from 1 to %d", text, strings.Join(s.names, ", "), s.Setting, s.Max)
	}
	return strconv.FormatInt(n, 10), nil
}

// at returns the value of a setting where the scale has the value x.
func (s *scale) at(x float64, setting string) string {
	var from, base float64 // the line starts at the origin, except between two presets
	i, _ := slices.BinarySearchFunc(s.values, x, func(v map[string]float64, x float64) int { return cmp.Compare(v[s.Setting], x) })
	if i > 0 && i < len(s.values) {
		from, base = s.values[i-1][s.Setting], s.values[i-1][setting]
	}
	to := s.values[min(i, len(s.values)-1)]
	y := base + (to[setting]-base)*(x-from)/(to[s.Setting]-from)
	y, _ = finite(strconv.FormatFloat(y, 'g', 12, 64)) // keep 12 digits, so that Ceil does not round up a floating-point error
	if s.whole[setting] {
		y = math.Ceil(y)
	}
	return strconv.FormatFloat(y, 'f', -1, 64)
}

// setting returns one setting of a parameter with presets, for a valid value of the parameter.
func (d *Definition) setting(param, value, name string) string {
	if x, ok := finite(value); ok && d.scales[param] != nil && d.presets[param][value] == nil {
		return d.scales[param].at(x, name)
	}
	return d.presets[param][value][name]
}

// ParamNumber returns the number that a parameter's value stands for: a preset's value on the
// parameter's scale, a plain number, a size in bytes, or a duration in nanoseconds. It reports
// false if the value is invalid or stands for no number.
func (d *Definition) ParamNumber(name, value string) (float64, bool) {
	value, err := d.ParamValue(name, value)
	if err != nil {
		return 0, false
	}
	if s := d.scales[name]; s != nil {
		value = d.setting(name, value, s.Setting)
	}
	if x, ok := finite(value); ok {
		return x, true
	}
	duration, err := input.Duration(value)
	return float64(duration), err == nil
}

// ParamScale returns the name of the setting that a parameter's numbers count, such as "nodes".
// It returns "" if the parameter has no scale.
func (d *Definition) ParamScale(name string) string {
	if s := d.scales[name]; s != nil {
		return s.Setting
	}
	return ""
}
