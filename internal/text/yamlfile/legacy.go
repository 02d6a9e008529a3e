package yamlfile

import (
	"strconv"
	"strings"

	"github.com/goccy/go-yaml/ast"
	"github.com/goccy/go-yaml/parser"
)

// Legacy returns the values that the parser of earlier releases read from a text, as valid
// YAML. That parser accepted some invalid YAML and dropped tabs inside values, and archives
// hold the texts as they were written. Legacy returns nil if that parser fails too.
func Legacy(text string) (valid []byte) {
	// The parser's time and memory use grow with the square of the number of collections.
	const longest, maxMarks = 64 << 10, 4000
	marks := 0
	for _, mark := range "[{-?:," {
		marks += strings.Count(text, string(mark))
	}
	if len(text) > longest || marks > maxMarks {
		return nil
	}
	defer func() { _ = recover() }() // the parser panics on some invalid input
	tree, err := parser.ParseBytes([]byte(text), 0)
	if err != nil {
		return nil
	}
	var out []byte
	for _, document := range tree.Docs {
		if document.Body != nil && document.Body.Type() != ast.DirectiveType {
			out = appendLegacy(out, document.Body)
		}
	}
	return out
}

func appendLegacy(out []byte, node ast.Node) []byte {
	switch node := node.(type) {
	case ast.MapNode:
		out = append(out, '{')
		for i := node.MapRange(); i.Next(); {
			out = append(appendLegacy(out, i.Key()), ": "...)
			out = append(appendLegacy(out, i.Value()), ", "...)
		}
		return append(out, '}')
	case ast.ArrayNode:
		out = append(out, '[')
		for i := node.ArrayRange(); i.Next(); {
			out = append(appendLegacy(out, i.Value()), ", "...)
		}
		return append(out, ']')
	case *ast.StringNode:
		return strconv.AppendQuoteToASCII(out, node.Value)
	case *ast.LiteralNode:
		return strconv.AppendQuoteToASCII(out, node.Value.Value)
	}
	return strconv.AppendQuoteToASCII(out, node.GetToken().Value)
}
