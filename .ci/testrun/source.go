package main

import (
	"go/ast"
	"go/doc"
	"go/parser"
	"go/token"
	"os"
	"path/filepath"
	"regexp"
	"strings"
)

// testSource is a test function or a testscript test.
type testSource struct {
	name string // as -run selects it
	text string
}

var (
	testName = regexp.MustCompile(`^(Test|Fuzz)($|\P{Ll})`)
	// slowMark is omitted from a test's text, because a test that moves to another tier is not new.
	slowMark = regexp.MustCompile(`(?m)^\t*(testenv\.(Slow|Quiet)\(t\)|needs (time|quiet))\n+`)
)

// readTests returns the tests in a Go file or a script.
func readTests(file string) ([]testSource, error) {
	text, err := os.ReadFile(file)
	if err != nil {
		return nil, err
	}
	return parseTests(file, string(text))
}

func parseTests(file, text string) ([]testSource, error) {
	if script, ok := strings.CutSuffix(filepath.Base(file), ".txtar"); ok {
		return []testSource{{"TestScripts/" + script, slowMark.ReplaceAllString(text, "")}}, nil
	}
	parsed, err := parser.ParseFile(token.NewFileSet(), file, text, parser.ParseComments)
	if err != nil {
		return nil, err
	}
	hasOutput := map[string]bool{} // other examples are only compiled
	for _, example := range doc.Examples(parsed) {
		hasOutput["Example"+example.Name] = example.Output != "" || example.EmptyOutput
	}
	var tests []testSource
	for _, declaration := range parsed.Decls {
		f, ok := declaration.(*ast.FuncDecl)
		if !ok || f.Recv != nil || f.Name.Name == "TestMain" {
			continue
		}
		if testName.MatchString(f.Name.Name) || hasOutput[f.Name.Name] {
			function := text[f.Pos()-parsed.FileStart : f.End()-parsed.FileStart]
			tests = append(tests, testSource{f.Name.Name, slowMark.ReplaceAllString(function, "")})
		}
	}
	return tests, nil
}
