package starter

import (
	"go/ast"
	"go/parser"
	"go/token"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/internal/testing/testenv"
)

func TestRejectsInvalidNames(t *testing.T) {
	for want, p := range map[string]Plugin{
		"": {Name: "my-kv", Module: "example.com/kv"},
		`invalid store name "Kv": use lower-case letters, digits and hyphens, starting with a letter`:    {Name: "Kv", Module: "example.com/kv"},
		`invalid store name "../kv": use lower-case letters, digits and hyphens, starting with a letter`: {Name: "../kv", Module: "example.com/kv"},
		"the package name range is reserved in Go: choose another name for the store":                    {Name: "range", Module: "example.com/kv"},
		"the package name main is reserved in Go: choose another name for the store":                     {Name: "main", Module: "example.com/kv"},
		`invalid module path "https://example.com/kv": want a path such as example.com/kv`:               {Name: "kv", Module: "https://example.com/kv"},
		`invalid module path "a b": want a path such as example.com/kv`:                                  {Name: "kv", Module: "a b"},
	} {
		got := ""
		if err := p.Check(); err != nil {
			got = err.Error()
		}
		if got != want {
			t.Errorf("%+v: %q, want %q", p, got, want)
		}
	}
}

// The generated files must contain no placeholders, and the Go files must parse.
func TestGeneratedFiles(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "new")
	p := Plugin{Name: "my-kv", Module: "example.com/some/plugin", Version: "v1.2.3"}
	names, err := p.Write(dir)
	if err != nil {
		t.Fatal(err)
	}
	for _, name := range names {
		text, err := os.ReadFile(filepath.Join(dir, name))
		if err != nil {
			t.Fatal(err)
		}
		if left := regexp.MustCompile(`my-?store|starter|replace|\{\{|go:build`).Find(text); left != nil {
			t.Errorf("%s still contains %s", name, left)
		}
		if filepath.Ext(name) != ".go" {
			continue
		}
		if _, err := parser.ParseFile(token.NewFileSet(), name, text, 0); err != nil {
			t.Error(err)
		}
	}
	if _, err := p.Write(dir); err == nil || err.Error() != "the directory "+dir+" is not empty: choose another, or empty it first" {
		t.Errorf("second write: %v", err)
	}
}

// optional.go must have a stub for every optional interface in core/driver.
func TestEveryOptionalInterfaceHasAStub(t *testing.T) {
	optional, err := embedded.ReadFile("optional/optional.go")
	if err != nil {
		t.Fatal(err)
	}
	sources, err := filepath.Glob(testenv.Path("core/driver/*.go"))
	if err != nil || len(sources) == 0 {
		t.Fatal(sources, err)
	}
	for _, source := range sources {
		file, err := parser.ParseFile(token.NewFileSet(), source, nil, 0)
		if err != nil {
			t.Fatal(err)
		}
		ast.Inspect(file, func(n ast.Node) bool {
			named, ok := n.(*ast.TypeSpec)
			if !ok {
				return true
			}
			_, method := named.Type.(*ast.InterfaceType)
			if method && named.Name.IsExported() && !slices.Contains([]string{"Driver", "Store", "Session"}, named.Name.Name) &&
				!strings.Contains(string(optional), "\n// "+named.Name.Name+": ") {
				t.Errorf("optional.go has no %s", named.Name.Name)
			}
			return false
		})
	}
}

// The generated module must require the same Go version as benchctl.
func TestGoVersionMatches(t *testing.T) {
	mine, err := os.ReadFile(testenv.Path("go.mod"))
	if err != nil {
		t.Fatal(err)
	}
	theirs, err := embedded.ReadFile("files/go.mod.tmpl")
	if err != nil {
		t.Fatal(err)
	}
	line := regexp.MustCompile(`(?m)^go .*$`)
	if string(line.Find(mine)) != string(line.Find(theirs)) {
		t.Errorf("the template has %q, but benchctl has %q", line.Find(theirs), line.Find(mine))
	}
}
