package yamlfile

import (
	"strings"

	"go.yaml.in/yaml/v4"

	"github.com/benchctl/benchctl/internal/text/input"
)

// IsMapping reports whether a node has fields.
func IsMapping(node Node) bool { return node.Kind == yaml.MappingNode }

// IsEmpty reports whether a node is null or has no text at all.
func IsEmpty(node Node) bool { return node.Kind == yaml.ScalarNode && node.Tag == "!!null" }

// Scalar reads a single value as it was written.
func (f *File) Scalar(e Entry) (text string, at Place) {
	at = f.At(e.Value)
	if e.Value.Kind != yaml.ScalarNode || IsEmpty(e.Value) {
		f.Fail(at, "%s is %s: it should be a single value", e.Name, kind(e.Value))
	}
	return e.Value.Value, at
}

// TextOf reads any scalar as text, and trims surrounding white space.
func (f *File) TextOf(e Entry) string {
	if e.Value.Kind != yaml.ScalarNode {
		f.Fail(f.At(e.Value), "%s is %s: it should be text", e.Name, kind(e.Value))
	}
	if IsEmpty(e.Value) {
		return ""
	}
	return strings.TrimSpace(e.Value.Value)
}

// Boolean reads true or false, or one of YAML 1.1's words for them.
func (f *File) Boolean(e Entry) bool {
	switch strings.ToLower(e.Value.Value) {
	case "true", "yes", "on":
		return true
	case "false", "no", "off":
	default:
		f.Fail(f.At(e.Value), "%s is %s: it should be true or false", e.Name, Describe(e.Value))
	}
	return false
}

// Whole reads an integer between `minimum` and `maximum`.
func (f *File) Whole(e Entry, minimum, maximum uint64) uint64 {
	text, at := f.Scalar(e)
	n, ok := input.Integer(input.ExpandCount(text))
	if !ok {
		f.Fail(at, "%s: %q is not an integer", e.Name, text)
	}
	if !n.IsUint64() || n.Uint64() < minimum || n.Uint64() > maximum {
		f.Fail(at, "%s: %d is not between %d and %d", e.Name, n, minimum, maximum)
	}
	return n.Uint64()
}

// NameOf reads a string value and validates it as a name.
func (f *File) NameOf(e Entry) string { return f.checkName(f.At(e.Value), e.Name, f.TextOf(e)) }

// Items returns the items of a list, each as an entry with the list's name. Any other value
// counts as a list of one.
func (f *File) Items(e Entry) []Entry {
	if IsEmpty(e.Value) {
		f.Fail(f.At(e.Value), "%s is empty: it should be a value or a list", e.Name)
	}
	if e.Value.Kind != yaml.SequenceNode {
		return []Entry{e}
	}
	var items []Entry
	for _, item := range e.Value.Content {
		items = append(items, Entry{Name: e.Name, At: f.At(item), Value: item})
	}
	return items
}

// CheckNumbers rejects a list such as [1,024]. Quotation marks make an item unambiguous.
func (f *File) CheckNumbers(e Entry) {
	if e.Value.Kind != yaml.SequenceNode {
		return
	}
	texts := make([]string, len(e.Value.Content))
	for i, item := range e.Value.Content {
		if item.Style&(yaml.SingleQuotedStyle|yaml.DoubleQuotedStyle) == 0 {
			texts[i] = item.Value
		}
	}
	if err := input.CheckList(texts); err != nil {
		f.Fail(f.At(e.Value), "%s: %v", e.Name, err)
	}
}

// Describe returns a node's type for error messages, such as "a number".
func Describe(node Node) string {
	switch node.Tag {
	case "!!int", "!!float":
		return "a number"
	case "!!bool":
		return "a boolean"
	}
	return kind(node)
}

func kind(node Node) string {
	switch {
	case IsMapping(node):
		return "a mapping"
	case node.Kind == yaml.SequenceNode:
		return "a list"
	case IsEmpty(node):
		return "empty"
	}
	return "a single value"
}
