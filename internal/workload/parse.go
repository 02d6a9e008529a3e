package workload

import (
	"slices"
	"strings"

	"github.com/benchctl/benchctl/internal/model/memo"
	"github.com/benchctl/benchctl/internal/text/yamlfile"
)

// MaxSource is the maximum size of a workload or experiment file, in bytes.
const MaxSource = 1 << 20

// Parse parses a definition. The error is an *Error that names file and holds all mistakes
// in it, or only the first one if the file is not YAML.
func Parse(file string, source []byte) (*Definition, error) {
	p := &reading{
		Definition: &Definition{file: file, presets: map[string]presets{}, scales: map[string]*scale{}, typedDefaults: map[string]string{}},
		File:       &yamlfile.File{Path: file, Holds: "a definition", Begins: "name: and version:"},
		units:      map[string]Unit{}, kinds: map[string]ParamType{},
		unread: map[place]bool{}, unreadParams: map[string]bool{},
	}
	if err := p.Read(source, p.definition); err != nil {
		return nil, err
	}
	p.text = []byte(p.File.Text)
	return p.Definition, nil
}

// ParseArchived parses the source of an archived definition that has the given hash. If only
// the YAML parser of earlier releases arrives at that hash, it returns that parser's reading.
// Otherwise it is the same as Parse, so the caller still has to compare the hash. The result is
// cached, and must not be modified.
func ParseArchived(name, source, sha256 string) (*Definition, error) {
	p := archivedDefinitions.Get([3]string{name, source, sha256}, func() (p parseResult) {
		p.definition, p.err = parseArchived(name, source, sha256)
		return p
	})
	return p.definition, p.err
}

type parseResult struct {
	definition *Definition
	err        error
}

var archivedDefinitions = memo.Table[[3]string, parseResult]{Max: 128}

func parseArchived(name, source, sha256 string) (*Definition, error) {
	d, err := Parse(name, []byte(source))
	if err == nil && d.SHA256() == sha256 {
		return d, nil
	}
	if earlier, earlierErr := Parse(name, yamlfile.Legacy(source)); earlierErr == nil && earlier.SHA256() == sha256 {
		earlier.text = []byte(source)
		return earlier, nil
	}
	return d, err
}

// reading is the state of the workload file parser.
type reading struct {
	*Definition
	*yamlfile.File
	units map[string]Unit      // units of the parameters that fields refer to
	kinds map[string]ParamType // types of the numeric fields that refer to each parameter

	// The parser goes on after an error, and skips the checks that depend on the invalid part.
	unread       map[place]bool // invalid values
	unreadParams map[string]bool
	paramsUnread bool // `params` as a whole is invalid
	partial      bool // a phase or a group is invalid as a whole
}

// unreadField returns a stand-in for a field whose error has been reported.
func (p *reading) unreadField(at place) field {
	p.unread[at] = true
	return field{place: at, given: true}
}

// reject reports an error in a field that has been read.
func (p *reading) reject(f field, format string, args ...any) {
	if !p.unread[f.place] {
		p.Report(f.place, format, args...)
		p.unread[f.place] = true
	}
}

// scalar reads a single value as it was written.
func (p *reading) scalar(e yamlfile.Entry) field {
	text, at := p.Scalar(e)
	return field{place: at, given: true, text: text}
}

// typed reads a parameter reference or a literal of type t, and puts a literal into
// canonical form.
func (p *reading) typed(e yamlfile.Entry, t ParamType, unit Unit) (f field) {
	if !p.Try(func() { f = p.scalar(e) }) {
		return p.unreadField(p.At(e.Value))
	}
	if name, ok := f.param(); ok {
		f.unit = unit
		p.checkReference(e.Name, f, name)
		if t != ParamString {
			p.kinds[name] = t
		}
		if param, setting, _ := strings.Cut(name, "."); t == ParamInt && p.scales[param] != nil {
			p.scales[param].whole[setting] = true
		}
		return f
	}
	if e.Name == "threads" && f.text == autoThreads {
		return f
	}
	canonical, err := unit.canonical(t, f.text)
	if err != nil {
		p.reject(f, "%s: %v", e.Name, err)
	}
	f.text = canonical
	return f
}

// checkReference rejects a field unless ref names a parameter or a setting of its presets.
func (p *reading) checkReference(in string, f field, ref string) {
	name, setting, dotted := strings.Cut(ref, ".")
	switch {
	case p.paramsUnread || p.unreadParams[name]:
		p.unread[f.place] = true
	case dotted && !p.presets[name].has(setting):
		p.reject(f, "%s: there is no parameter %q whose `presets` set %q", in, name, setting)
	case !slices.ContainsFunc(p.Params, func(param Param) bool { return param.Name == name }):
		p.reject(f, "%s: there is no parameter %q; `params` defines %s", in, name, p.paramNames())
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
func (p *reading) scalars(node yamlfile.Node, what string, types []fieldType) fields {
	return p.typedFields(p.Fields(node, what, names(types)...), types)
}

func (p *reading) typedFields(entries map[string]yamlfile.Entry, types []fieldType) fields {
	read := fields{}
	for _, t := range types {
		if e, ok := entries[t.name]; ok {
			read[t.name] = p.typed(e, t.kind, t.unit)
			p.measures(read[t.name], t.unit)
		}
	}
	return read
}
