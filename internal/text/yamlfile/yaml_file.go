// Package yamlfile reads hand-written YAML files, such as workload definitions. It works
// on the syntax tree so that every error has a line and column. It checks a file's
// structure, not the meaning of its fields.
package yamlfile

import (
	"slices"
	"strings"

	"go.yaml.in/yaml/v4"

	"github.com/benchctl/benchctl/internal/text/input"
	"github.com/benchctl/benchctl/internal/text/secret"
	"github.com/benchctl/benchctl/internal/text/usererr"
)

// Node is a value in a file: a scalar, a list or a mapping.
type Node = *yaml.Node

// File is a file that is being read. At an invalid value, its methods panic with an
// *Error. [File.Try] records the error, so that the caller can go on to the next field, and
// [File.Read] returns all errors.
type File struct {
	Path   string // shown in errors
	Holds  string // what the file contains, such as "a definition"
	Begins string // how such a file starts; shown if the file is empty
	Text   string // set by Read: the source as UTF-8, with LF and no byte order mark

	errs    []*Error
	secrets *secret.Set
}

// Read parses the source and calls the `read` callback with the root node. The callback
// may call [File.Fail] and the other methods of File. The returned error is always an
// *Error.
func (f *File) Read(source []byte, read func(root Node)) error {
	f.Try(func() {
		f.decode(source)
		read(f.root())
	})
	if len(f.errs) == 0 {
		return nil
	}
	lines := strings.Split(f.Text, "\n")
	for _, e := range f.errs {
		e.Msg = f.hide(e.Msg)
		if e.File == f.Path && f.Text != "" { // an error in an included file refers to that file's text
			e.within(lines)
			e.blameInvisible(lines[e.Line-1])
		}
	}
	return Join(f.errs)
}

// Try calls `read`, and reports whether it finished. If `read` fails, Try records the error.
func (f *File) Try(read func()) (ok bool) {
	defer func() {
		switch problem := recover().(type) {
		case nil:
		case *Error:
			f.Add(problem)
		default:
			panic(problem)
		}
	}()
	read()
	return true
}

// Fail aborts the innermost call of Try or Read with an error at a position.
func (f *File) Fail(at Place, format string, args ...any) {
	panic(Errorf(f.Path, at, format, args...))
}

// Report records an error at a position, and returns.
func (f *File) Report(at Place, format string, args ...any) {
	f.Add(Errorf(f.Path, at, format, args...))
}

// Add records an error, which may be in another file.
func (f *File) Add(e *Error) { f.errs = append(f.errs, e.All()...) }

// Errors returns the number of errors so far.
func (f *File) Errors() int { return len(f.errs) }

// hide masks the file's secrets in a text that may quote the file.
func (f *File) hide(text string) string {
	if f.secrets == nil {
		f.secrets = new(secret.Set)
		f.secrets.YAML(f.Text)
	}
	return f.secrets.Hide(text)
}

// At returns the position of a node.
func (f *File) At(node Node) Place { return Place{max(node.Line, 1), max(node.Column, 1)} }

// Entry is one field of a mapping.
type Entry struct {
	Name  string
	At    Place
	Value Node
}

// Entries returns a mapping's fields in order. `what` is the name of the mapping in error
// messages.
func (f *File) Entries(node Node, what string) []Entry {
	if !IsMapping(node) {
		f.Fail(f.At(node), "%s is %s: it should have fields", what, kind(node))
	}
	var entries []Entry
	lines := map[string]int{}
	for pair := range slices.Chunk(node.Content, 2) {
		key := pair[0]
		e := Entry{Name: key.Value, At: f.At(key), Value: pair[1]}
		switch line, twice := lines[e.Name]; {
		case key.Kind != yaml.ScalarNode:
			f.Report(e.At, "%s: a field's name should be plain text", what)
		case twice:
			f.Report(e.At, "field %s is already set on line %d", input.Quote(e.Name), line)
		default:
			lines[e.Name] = e.At.Line
			entries = append(entries, e)
		}
	}
	return entries
}

// Fields returns a mapping's fields by name, and reports any that are not allowed. It
// returns a misspelled field under the right name, so that the field does not also count as
// missing.
func (f *File) Fields(node Node, what string, allowed ...string) map[string]Entry {
	fields := map[string]Entry{}
	listed := "; it can have " + strings.Join(allowed, ", ")
	for _, e := range f.Entries(node, what) {
		if slices.Contains(allowed, e.Name) {
			fields[e.Name] = e
			continue
		}
		if name, _, colon := strings.Cut(e.Name, ":"); colon && slices.Contains(allowed, name) { // as in {size:100}
			f.Fail(Place{e.At.Line, e.At.Column + len(name)}, "add a space after %q", name+":")
		}
		f.Report(e.At, "%s has no field %q%s%s", what, e.Name, usererr.DidYouMean(e.Name, allowed), listed)
		listed = ""
		e.Name = usererr.NearestWord(e.Name, allowed)
		if _, set := fields[e.Name]; e.Name != "" && !set {
			fields[e.Name] = e
		}
	}
	return fields
}

// Field calls `read` as [File.Try] does, if the mapping has the named field. It returns false
// if the field is invalid.
func (f *File) Field(fields map[string]Entry, name string, read func(Entry)) bool {
	e, ok := fields[name]
	return !ok || f.Try(func() { read(e) })
}

// OmitEmpty deletes those of the named fields that have no value. It is meant for text and
// collections: an empty number, perhaps from an unset template variable, must stay an error.
func OmitEmpty(fields map[string]Entry, names ...string) {
	for _, name := range names {
		if e, ok := fields[name]; ok && IsEmpty(e.Value) {
			delete(fields, name)
		}
	}
}
