package workload

import (
	"regexp"
	"slices"
	"strings"

	"github.com/goccy/go-yaml/ast"

	"github.com/benchctl/benchctl/core/internal/yamlfile"
)

// MaxSource is the maximum size of a workload or experiment file, in bytes.
const MaxSource = 1 << 20

var namePattern = regexp.MustCompile(`^[a-z][a-z0-9-]*$`)

// Parse parses a definition. Every error is an *Error that names file.
func Parse(file string, source []byte) (*Definition, error) {
	p := &reading{
		Definition: &Definition{file: file, presets: map[string]presets{}},
		File:       &yamlfile.File{Path: file, Holds: "a definition", Begins: "name: and version:"},
		units:      map[string]Unit{},
	}
	if err := p.Read(source, p.definition); err != nil {
		return nil, err
	}
	p.text = []byte(p.File.Text)
	if _, _, err := p.Bind(nil); err != nil {
		return nil, err
	}
	return p.Definition, nil
}

// reading is the state of the workload file parser.
type reading struct {
	*Definition
	*yamlfile.File
	units map[string]Unit // units of the parameters that fields refer to
}

// scalar reads a single value as it was written.
func (p *reading) scalar(e yamlfile.Entry) field {
	text, at := p.Scalar(e)
	return field{place: at, given: true, text: text}
}

// typed reads a parameter reference or a literal of type t, and puts a literal into
// canonical form.
func (p *reading) typed(e yamlfile.Entry, t ParamType) field {
	f := p.scalar(e)
	if name, ok := f.param(); ok {
		p.checkReference(e.Name, f.place, name)
		return f
	}
	canonical, err := t.canonical(f.text)
	if err != nil {
		p.Fail(f.place, "%s: %v", e.Name, err)
	}
	f.text = canonical
	return f
}

// checkReference fails unless ref names a parameter or a setting of its presets.
func (p *reading) checkReference(in string, at place, ref string) {
	name, setting, dotted := strings.Cut(ref, ".")
	if dotted && !p.presets[name].has(setting) {
		p.Fail(at, "%s: there is no parameter %q whose `presets` set %q", in, name, setting)
	}
	if !slices.ContainsFunc(p.Params, func(param Param) bool { return param.Name == name }) {
		p.Fail(at, "%s: there is no parameter %q; `params` defines %s", in, name, p.paramNames())
	}
}

// measures records the unit of the parameter that a field refers to, if any.
func (p *reading) measures(f field, unit Unit) {
	name, ok := f.param()
	if !ok {
		return
	}
	name, _, dotted := strings.Cut(name, ".")
	if other, ok := p.units[name]; dotted || ok && other != unit {
		unit = UnitNone
	}
	p.units[name] = unit
}

// fieldType gives the type and unit of a scalar field.
type fieldType struct {
	name string
	kind ParamType
	unit Unit
}

func names(types []fieldType) []string {
	names := make([]string, len(types))
	for i, t := range types {
		names[i] = t.name
	}
	return names
}

// scalars reads a mapping that has only scalar fields.
func (p *reading) scalars(node ast.Node, what string, types []fieldType) fields {
	return p.typedFields(p.Fields(node, what, names(types)...), types)
}

func (p *reading) typedFields(entries map[string]yamlfile.Entry, types []fieldType) fields {
	read := fields{}
	for _, t := range types {
		if e, ok := entries[t.name]; ok {
			read[t.name] = p.typed(e, t.kind)
			p.measures(read[t.name], t.unit)
		}
	}
	return read
}

func (p *reading) name(e yamlfile.Entry) string {
	name := p.NameOf(e)
	if !namePattern.MatchString(name) {
		p.Fail(p.At(e.Value), "name: %q should be lower-case letters, digits and hyphens, starting with a letter", name)
	}
	return name
}
