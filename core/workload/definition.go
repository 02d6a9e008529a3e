// Package workload implements the workload file format. It parses definitions, computes
// their canonical form and hash, and binds their parameters to produce a load.Load. It
// executes nothing.
package workload

import (
	"errors"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/benchctl/benchctl/core/load"
	"github.com/benchctl/benchctl/core/spelling"
	"github.com/benchctl/benchctl/internal/values/input"
	"github.com/benchctl/benchctl/internal/values/sizing"
	"github.com/benchctl/benchctl/internal/values/target"
	"github.com/benchctl/benchctl/internal/values/yamlfile"
)

// Definition is a parsed workload whose parameters are not bound yet.
type Definition struct {
	Name        string
	Version     int
	Summary     string
	Source      string // where the workload comes from
	Description string // the question that the workload answers
	Seed        uint64 // default seed
	Params      []Param
	Notes       []string // for the user, from the translation of another tool's file

	Timeout   time.Duration // default timeout of an operation; 0 if the workload has none
	largeData bool

	file    string
	text    []byte
	presets map[string]presets // by parameter
	scales  map[string]*scale  // by parameter
	top     fields             // the top-level fields that can refer to a parameter
	keys    fields
	values  valuesDefinition
	groups  []groupDefinition
	phases  []phaseDefinition
	answers Answers // as declared; Figures is empty if there is no declaration
	require []field
}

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

// Unit is the unit of a field's value.
type Unit string

// The units.
const (
	UnitNone     Unit = "" // counts, strings, and parameters used with conflicting units
	UnitBytes    Unit = "bytes"
	UnitDuration Unit = "duration" // in Go syntax, such as 1.5s
	UnitRate     Unit = "1/s"
	UnitPercent  Unit = "percent"
	UnitWeight   Unit = "weight" // relative to the other weights
)

// place is a 1-based position in a file.
type place = yamlfile.Place

// field is a scalar of a definition: a literal, or the name of a parameter.
type field struct {
	place
	text  string // "$name" for a parameter
	given bool
	unit  Unit // of a reference, because a preset keeps its settings as they were written
}

func (f field) param() (string, bool) { return strings.CutPrefix(f.text, "$") }

// fields holds the scalars of a mapping by name. Absent fields have no entry.
type fields map[string]field

// text returns a field's text, or the fallback `otherwise` if the field is absent.
func (fs fields) text(name, otherwise string) string {
	if f := fs[name]; f.given {
		return f.text
	}
	return otherwise
}

// used returns a field's text, or "" if the text equals `idle`, the value at which the
// field has no effect.
func (fs fields) used(name, idle string) string {
	if text := fs[name].text; text != idle {
		return text
	}
	return ""
}

// Ref returns name@version.
func (d *Definition) Ref() string { return fmt.Sprintf("%s@%d", d.Name, d.Version) }

// Text returns the definition's source as it was parsed.
func (d *Definition) Text() []byte { return d.text }

// Bind applies params, using defaults for the rest, and returns the load and the value of
// every parameter.
func (d *Definition) Bind(params map[string]string) (*load.Load, map[string]string, error) {
	b, err := d.binder(params)
	if err != nil {
		return nil, nil, err
	}
	l := b.load()
	b.require()
	if b.err() == nil {
		b.addWarmUps(l)
	}
	if err := b.err(); err != nil {
		return nil, nil, err
	}
	if b.values[ParamFaults] == NoFaults {
		delete(b.values, ParamFaults)
	}
	l, err = d.withSizing(l, b.values)
	if err != nil {
		return nil, nil, err
	}
	deriveThreads(l, b.values)
	return l, b.values, nil
}

func (d *Definition) binder(params map[string]string) (*binder, error) {
	b := &binder{definition: d, values: map[string]string{}, failed: map[place]bool{}}
	for _, p := range d.Params {
		b.values[p.Name] = p.Default
	}
	for name, value := range params {
		canonical, err := d.ParamValue(name, value)
		if err != nil {
			return nil, err
		}
		b.values[name] = canonical
	}
	return b, nil
}

// Takes reports whether the definition has the named parameter. One without a warm-up takes "warmup",
// which adds warm-up phases.
func (d *Definition) Takes(name string) bool {
	return name == ParamFaults || name == paramWarmUp && d.lacksWarmUp() || slices.Contains(d.params(), name)
}

// ParamValue validates a parameter's value and returns it in canonical form.
func (d *Definition) ParamValue(name, value string) (string, error) {
	if sizing.IsParam(name) { // only a plan sets it, and Bind validates it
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
			d.Ref(), name, spelling.MeantSetting(name, d.params()), d.paramNames())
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
	names := make([]string, len(d.Params))
	for i, p := range d.Params {
		names[i] = p.Name
	}
	return names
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

// Error is an error in a definition or in its parameter values.
type Error = yamlfile.Error

func (d *Definition) errorf(at place, format string, args ...any) error {
	return yamlfile.Errorf(d.file, at, format, args...)
}
