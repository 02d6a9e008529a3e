package yamlfile

import (
	"errors"
	"fmt"
	"io"
	"regexp"
	"strings"

	"go.yaml.in/yaml/v4"
	"go.yaml.in/yaml/v4/plugin/loaderlimits"

	"github.com/benchctl/benchctl/internal/text/input"
	"github.com/benchctl/benchctl/internal/text/limits"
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

// versionDirective matches a file up to the version in "%YAML 1.2". The parser reads YAML
// 1.2, but accepts only 1.1 in the directive.
var versionDirective = regexp.MustCompile(`^((?:[ \t]*(?:#.*)?\n)*%YAML[ \t]+)1\.2`)

// root returns the file's only document.
func (f *File) root() Node {
	roots, err := parse(f.Text)
	switch {
	case err != nil:
		f.failSyntax(err)
	case len(roots) == 0:
		f.Fail(Place{1, 1}, "the file is empty: %s begins with %s", f.Holds, f.Begins)
	case len(roots) > 1:
		_, noun, _ := strings.Cut(f.Holds, " ")
		f.Fail(f.At(roots[1]), "a file holds one %s: move this YAML document to a separate file", noun)
	}
	f.checkTree(roots[0], 1, &size{})
	return roots[0]
}

// parse returns the first two documents of a text that are not empty.
func parse(text string) (roots []Node, err error) {
	depth := loaderlimits.DepthFunc(func(depth int, _ *yaml.DepthContext) error { return limits.YAMLDepth.Check(int64(depth)) })
	loader, err := yaml.NewLoader(strings.NewReader(versionDirective.ReplaceAllString(text, "${1}1.1")), yaml.WithPlugin(loaderlimits.New(depth)))
	for err == nil && len(roots) < 2 {
		var document yaml.Node
		err = load(loader, &document)
		if err == nil && !IsEmpty(document.Content[0]) {
			roots = append(roots, document.Content[0])
		}
	}
	if errors.Is(err, io.EOF) {
		return roots, nil
	}
	return roots, err
}

// load reads the next document, and turns a panic of the parser into an error.
func load(loader *yaml.Loader, document Node) (err error) {
	defer func() {
		if problem := recover(); problem != nil {
			err = fmt.Errorf("parse YAML: %v", problem)
		}
	}()
	return loader.Load(document)
}

const noAliases = "YAML anchors, aliases, merges and tags are not supported: write the value out, or make it a parameter"

// size counts the fields and list items of a file.
type size struct{ fields, items int64 }

// checkTree rejects a tree that exceeds a limit or uses an unsupported part of YAML.
func (f *File) checkTree(node Node, depth int64, total *size) {
	if node.Anchor != "" || node.Kind == yaml.AliasNode || node.Style&yaml.TaggedStyle != 0 || node.Tag == "!!merge" {
		f.Fail(f.At(node), noAliases)
	}
	if node.Kind != yaml.ScalarNode {
		f.Check(f.At(node), limits.YAMLDepth, depth)
	}
	for i, child := range node.Content {
		switch {
		case !IsMapping(node):
			total.items++
			f.Check(f.At(child), limits.YAMLItems, total.items)
		case i%2 == 0:
			total.fields++
			f.Check(f.At(child), limits.YAMLFields, total.fields)
			if len(child.Value) > input.MaxName {
				f.checkName(f.At(child), "field name", child.Value)
			}
		}
		f.checkTree(child, depth+1, total)
	}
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
