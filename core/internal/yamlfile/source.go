package yamlfile

import (
	"errors"

	"github.com/goccy/go-yaml/scanner"
	"github.com/goccy/go-yaml/token"

	"github.com/benchctl/benchctl/internal/input"
	"github.com/benchctl/benchctl/internal/limits"
)

// decode sets f.Text.
func (f *File) decode(source []byte) {
	if len(source) > limits.YAMLSize.Int() {
		f.Fail(Place{1, 1}, "%v", limits.YAMLSize.Exceeded())
	}
	text, err := input.Decode(source)
	if bad, ok := errors.AsType[*input.EncodingError](err); ok {
		f.Fail(Place{bad.Line, 1}, "%s", bad.Cause)
	}
	f.Text = string(text)
}

// tokens returns the tokens of the file if they are within the limits. The scanner cannot
// be interrupted, so it is run on longer and longer prefixes of the file. A file that
// exceeds a limit early is thus rejected without being scanned in full.
func (f *File) tokens() token.Tokens {
	for n := 16 << 10; ; n *= 4 {
		tokens := scan(f.Text[:min(n, len(f.Text))])
		f.checkTokens(tokens)
		if n >= len(f.Text) {
			return tokens
		}
	}
}

// scan returns the tokens of a text, up to and including the first invalid one.
func scan(text string) token.Tokens {
	var s scanner.Scanner
	var tokens token.Tokens
	s.Init(text)
	for {
		some, err := s.Scan()
		tokens.Add(some...)
		if err != nil {
			return tokens
		}
	}
}

// checkTokens rejects input that would cost the parser too much time or memory. The parser
// stores the full path in every node, and shifts all later tokens for every empty value.
func (f *File) checkTokens(tokens token.Tokens) {
	var depth nesting
	var fields, items int64
	for _, t := range tokens {
		at := placeOf(t)
		switch t.Type {
		case token.AnchorType, token.AliasType, token.MergeKeyType, token.TagType:
			f.Fail(at, "YAML anchors, aliases, merges and tags are not supported: write the value out, or make it a parameter")
		case token.SequenceStartType:
			items++
			depth.brackets++
		case token.MappingStartType:
			depth.brackets++
		case token.SequenceEndType, token.MappingEndType:
			depth.brackets = max(0, depth.brackets-1)
		case token.CollectEntryType, token.DocumentHeaderType, token.DocumentEndType:
			items++
		case token.SequenceEntryType, token.MappingKeyType:
			items++
			depth.enter(2*at.Column + 1) // a list may have the same indentation as its field name
		case token.MappingValueType:
			fields++
			if t.Prev == nil {
				break
			}
			if at = placeOf(t.Prev); depth.brackets == 0 {
				depth.enter(2 * at.Column)
			}
			if len(t.Prev.Value) > input.MaxName {
				f.checkName(at, "field name", t.Prev.Value)
			}
		}
		f.Check(at, limits.YAMLDepth, int64(len(depth.indents)+depth.brackets))
		f.Check(at, limits.YAMLFields, fields)
		f.Check(at, limits.YAMLItems, items)
	}
}

// nesting tracks the lists and mappings that are open.
type nesting struct {
	indents  []int
	brackets int
}

// enter closes the collections that are indented at least as far as a new entry.
func (n *nesting) enter(indent int) {
	for len(n.indents) > 0 && n.indents[len(n.indents)-1] >= indent {
		n.indents = n.indents[:len(n.indents)-1]
	}
	n.indents = append(n.indents, indent)
}

// Check fails if a count exceeds its limit.
func (f *File) Check(at Place, limit limits.Limit, n int64) {
	if n > limit.Max {
		f.Fail(at, "%v", limit.Exceeded())
	}
}

func (f *File) checkName(at Place, kind, name string) string {
	name, err := input.Name(kind, name)
	if err != nil {
		f.Fail(at, "%v", err)
	}
	return name
}
