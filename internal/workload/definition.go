// Package workload implements the workload file format. It parses definitions, computes
// their canonical form and hash, and binds their parameters to produce a load.Load. It
// executes nothing.
package workload

import (
	"fmt"
	"strings"
	"time"

	"github.com/benchctl/benchctl/internal/model/load"
	"github.com/benchctl/benchctl/internal/text/yamlfile"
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

	Timeout     time.Duration // default timeout of an operation; 0 if the workload has none
	Nodes       int           // default size of a deployed cluster; 0 if the workload has none
	largeData   bool
	autoThreads bool // `threads: auto` at the top level

	file    string
	text    []byte
	presets map[string]presets // by parameter
	scales  map[string]*scale  // by parameter
	top     fields             // the top-level fields that can refer to a parameter
	keys    fields
	values  valuesDefinition
	groups  []groupDefinition
	phases  []phaseDefinition
	answers Answers // as declared
	require []field

	// For [Definition.CheckTargetUnits].
	typedTargets  []field
	typedDefaults map[string]string
}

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

// AskingAs returns a copy of the definition with the question and the chart of another. It keeps its
// metrics, because gates judge them.
func (d *Definition) AskingAs(other *Definition) *Definition {
	own := *d
	own.answers = other.answers.WithMetrics(d.answers)
	return &own
}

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

// Error is an error in a definition or in its parameter values.
type Error = yamlfile.Error

func (d *Definition) errorf(at place, format string, args ...any) error {
	return yamlfile.Errorf(d.file, at, format, args...)
}
