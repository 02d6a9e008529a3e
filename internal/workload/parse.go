package workload

import (
	"slices"
	"strings"

	"github.com/benchctl/benchctl/internal/model/memo"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/text/yamlfile"
)

// MaxSource is the maximum size of a workload or experiment file, in bytes.
const MaxSource = 1 << 20

// Parse parses a definition. The error is an *Error that names file and holds all mistakes
// in it, or only the first one if the file is not YAML.
func Parse(file string, source []byte) (*Definition, error) {
	r := &reading{
		Definition: &Definition{file: file, presets: map[string]presets{}, scales: map[string]*scale{}, typedDefaults: map[string]string{}},
		File:       &yamlfile.File{Path: file, Holds: "a definition", Begins: "name: and version:"},
		units:      map[string]Unit{}, kinds: map[string]ParamType{},
		unread: map[place]bool{}, unreadParams: map[string]bool{},
	}
	if err := r.Read(source, r.definition); err != nil {
		return nil, err
	}
	r.text = []byte(r.File.Text)
	return r.Definition, nil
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
func (r *reading) unreadField(at place) field {
	r.unread[at] = true
	return field{place: at, given: true}
}

// reject reports an error in a field that has been read.
func (r *reading) reject(f field, format string, args ...any) {
	if !r.unread[f.place] {
		r.Report(f.place, format, args...)
		r.unread[f.place] = true
	}
}

// scalar reads a single value as it was written.
func (r *reading) scalar(e yamlfile.Entry) field {
	text, at := r.Scalar(e)
	return field{place: at, given: true, text: text}
}

// typed reads a parameter reference or a literal of type t, and puts a literal into
// canonical form.
func (r *reading) typed(e yamlfile.Entry, t ParamType, unit Unit) (f field) {
	if !r.Try(func() { f = r.scalar(e) }) {
		return r.unreadField(r.At(e.Value))
	}
	if name, ok := f.param(); ok {
		f.unit = unit
		r.checkReference(e.Name, f, name)
		if t != ParamString {
			r.kinds[name] = t
		}
		if param, setting, _ := strings.Cut(name, "."); t == ParamInt && r.scales[param] != nil {
			r.scales[param].whole[setting] = true
		}
		return f
	}
	if e.Name == "threads" && f.text == autoThreads {
		return f
	}
	canonical, err := unit.canonical(t, f.text)
	if err != nil {
		r.reject(f, "%s: %v", e.Name, err)
	}
	f.text = canonical
	return f
}

// checkReference rejects a field unless ref names a parameter or a setting of its presets.
func (r *reading) checkReference(in string, f field, ref string) {
	name, setting, dotted := strings.Cut(ref, ".")
	switch {
	case r.paramsUnread || r.unreadParams[name]:
		r.unread[f.place] = true
	case dotted && !r.presets[name].has(setting):
		r.reject(f, "%s: there is no parameter %q whose `presets` set %q", in, name, setting)
	case !slices.ContainsFunc(r.Params, func(param Param) bool { return param.Name == name }):
		r.reject(f, "%s: there is no parameter %q; `params` defines %s", in, name, r.paramNames())
	}
}

// measures records the unit of the parameter that a field refers to, if any.
func (r *reading) measures(f field, unit Unit) {
	name, ok := f.param()
	if !ok {
		return
	}
	name, _, dotted := strings.Cut(name, ".")
	if other, ok := r.units[name]; dotted || ok && other != unit {
		unit = UnitNone
	}
	r.units[name] = unit
}

// fieldType gives the type and unit of a scalar field.
type fieldType struct {
	name string
	kind ParamType
	unit Unit
}

func names(types []fieldType) []string {
	return moreslices.Map(types, func(t fieldType) string { return t.name })
}

// scalars reads a mapping that has only scalar fields.
func (r *reading) scalars(node yamlfile.Node, what string, types []fieldType) fields {
	return r.typedFields(r.Fields(node, what, names(types)...), types)
}

func (r *reading) typedFields(entries map[string]yamlfile.Entry, types []fieldType) fields {
	read := fields{}
	for _, t := range types {
		if e, ok := entries[t.name]; ok {
			read[t.name] = r.typed(e, t.kind, t.unit)
			r.measures(read[t.name], t.unit)
		}
	}
	return read
}
