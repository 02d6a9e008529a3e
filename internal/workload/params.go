package workload

import (
	"errors"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/text/input"
	"github.com/benchctl/benchctl/internal/text/usererr"
	"github.com/benchctl/benchctl/internal/text/yamlfile"
	"github.com/benchctl/benchctl/internal/workload/ramp"
	"github.com/benchctl/benchctl/internal/workload/target"
)

// Param is a parameter of a definition.
type Param struct {
	Name    string
	Type    ParamType
	Default string // in canonical form
	Help    string
	Unit    Unit // taken from the fields that use the parameter
}

// ParamType is the type of a parameter, inferred from its default.
type ParamType string

// The types of parameters.
const (
	ParamInt      ParamType = "int"
	ParamFloat    ParamType = "float"
	ParamDuration ParamType = "duration"
	ParamString   ParamType = "string"
)

// Takes reports whether the definition has the named parameter. One without a warm-up takes "warmup",
// which adds warm-up phases.
func (d *Definition) Takes(name string) bool {
	return name == ParamFaults || name == paramWarmUp && d.lacksWarmUp() || slices.Contains(d.params(), name)
}

// ParamValue validates a parameter's value and returns it in canonical form.
func (d *Definition) ParamValue(name, value string) (string, error) {
	if ramp.IsParam(name) { // only a plan sets it, and Bind validates it
		return value, nil
	}
	if name == target.NoOutageParam && value == "true" {
		return value, nil
	}
	if name == target.LimitParam {
		limit, err := input.Duration(value)
		if err != nil || limit <= 0 {
			return "", d.invalidValue(name, value, errors.New("want a duration above 0"))
		}
		return limit.String(), nil
	}
	if name == ParamFaults {
		faults, err := parseFaults(value)
		if err != nil {
			return "", d.invalidValue(name, value, err)
		}
		return spell(faults), nil
	}
	if name == paramWarmUp && d.lacksWarmUp() {
		return d.addedWarmUpValue(value)
	}
	i := slices.IndexFunc(d.Params, func(p Param) bool { return p.Name == name })
	if len(d.Params) == 0 {
		return "", d.errorf(place{Line: 1, Column: 1}, "workload %s has no parameter %q; it has none: declare it under \"params\", and use it as $%[2]s",
			d.Ref(), name)
	}
	if i < 0 {
		return "", d.errorf(place{Line: 1, Column: 1}, "workload %s has no parameter %q%s; it has %s",
			d.Ref(), name, usererr.DidYouMeanSetting(name, d.params()), d.paramNames())
	}
	canonical, err := d.Params[i].Unit.canonical(d.Params[i].Type, value)
	if err == nil {
		canonical, err = d.choice(name, canonical)
	}
	if err != nil {
		return "", d.invalidValue(name, value, err)
	}
	return canonical, nil
}

func (d *Definition) invalidValue(name, value string, cause error) error {
	mistake := yamlfile.Errorf(d.file, place{Line: 1, Column: 1}, "parameter %s=%s: %v", name, value, cause)
	mistake.Cause = cause.Error()
	return mistake
}

func (d *Definition) paramNames() string {
	if len(d.Params) == 0 {
		return "none"
	}
	return strings.Join(d.params(), ", ")
}

func (d *Definition) params() []string {
	return moreslices.Map(d.Params, func(p Param) string { return p.Name })
}

// canonical validates a value of the type and returns it in canonical form.
func (t ParamType) canonical(text string) (string, error) {
	switch t {
	case ParamInt:
		n, ok := input.Int64(text)
		if !ok {
			return "", fmt.Errorf("%q is not an integer", text)
		}
		return strconv.FormatInt(n, 10), nil
	case ParamFloat:
		x, err := strconv.ParseFloat(text, 64)
		if err != nil || math.IsNaN(x) || math.IsInf(x, 0) {
			return "", fmt.Errorf("%q is not a number", text)
		}
		return strconv.FormatFloat(x, 'g', -1, 64), nil
	case ParamDuration:
		if isAuto(text) { // binding accepts "auto" only in the "for" field of a warm-up
			bounds, err := parseAuto(text)
			return bounds.String(), err
		}
		d, err := input.Duration(text)
		if err != nil {
			return "", fmt.Errorf("%q is not a duration such as 500ms, 10s or 2m", text)
		}
		return d.String(), nil
	}
	return text, nil
}

// typeOf infers the type of a parameter from its default. The type is part of the hash, so
// the notations that give each type must not change: 1.0 and 1e3 declare a float.
func typeOf(text string) ParamType {
	if _, err := strconv.ParseInt(text, 10, 64); err == nil {
		return ParamInt
	}
	if _, err := ParamFloat.canonical(text); err == nil {
		return ParamFloat
	}
	if _, err := time.ParseDuration(text); err == nil {
		return ParamDuration
	}
	if _, err := parseAuto(text); isAuto(text) && err == nil {
		return ParamDuration
	}
	return ParamString
}

func (r *reading) params(params yamlfile.Entry) {
	for _, e := range r.Entries(params.Value, "params") {
		if !namePattern.MatchString(e.Name) {
			r.Report(e.At, "parameter %q should be lower-case letters, digits and hyphens, starting with a letter", e.Name)
		}
		if e.Name == ParamFaults {
			r.Report(e.At, "parameter %s: this name is reserved; choose another", e.Name)
			r.unreadParams[e.Name] = true
			continue
		}
		r.unreadParams[e.Name] = !r.Try(func() { r.param(e) })
	}
}

func (r *reading) param(e yamlfile.Entry) {
	fields := r.Fields(e.Value, "parameter "+e.Name, "default", "help", "presets", "scale", "max", "fractional")
	param := Param{Name: e.Name}
	if _, ok := fields["help"]; !ok {
		r.Report(e.At, "parameter %s is missing the field %q", e.Name, "help")
	}
	r.Field(fields, "help", func(help yamlfile.Entry) { param.Help = r.TextOf(help) })
	if _, ok := fields["default"]; !ok {
		r.Fail(e.At, "parameter %s is missing the field %q", e.Name, "default")
	}
	f := r.scalar(fields["default"])
	r.typedDefaults[e.Name] = f.text
	param.Type = typeOf(f.text)
	param.Default, _ = param.Type.canonical(f.text) // typeOf has chosen a type that accepts it
	if table, ok := fields["presets"]; ok {
		r.presets[e.Name] = r.readPresets(table)
	}
	if s := r.readScale(fields, r.presets[e.Name]); s != nil {
		r.scales[e.Name] = s
		param.Type = ParamString
	}
	var err error
	param.Default, err = r.choice(e.Name, param.Default)
	if err != nil {
		r.Fail(f.place, "parameter %s: %v", e.Name, err)
	}
	r.Params = append(r.Params, param)
}

// settleParams completes the parameters from the fields that use them.
func (r *reading) settleParams(at place) {
	incomplete := r.Errors() > 0
	for i := range r.Params {
		param := &r.Params[i]
		unit, used := r.units[param.Name]
		if !used && (!incomplete || !strings.Contains(r.File.Text, "$"+param.Name)) {
			r.Report(at, "parameter %s is not used: refer to it as $%s, or remove it", param.Name, param.Name)
		}
		param.Unit = unit
		// A default such as "12 s" or "4 KiB" is text, unless a numeric field uses it.
		if kind, numeric := r.kinds[param.Name]; numeric && param.Type == ParamString && r.presets[param.Name] == nil {
			if canonical, err := unit.canonical(kind, param.Default); err == nil {
				param.Type = kind
				param.Default = canonical
			}
		}
	}
}
