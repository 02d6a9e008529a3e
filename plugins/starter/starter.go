// Package starter generates the Go module for a new plugin. The directory mystore holds a
// minimal driver for a placeholder store, and optional holds stubs of the optional
// interfaces. Both are compiled and tested here, and are copied with the new store's name.
package starter

import (
	"bytes"
	"embed"
	"fmt"
	"go/format"
	"go/token"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"text/template"

	"golang.org/x/mod/module"
)

//go:embed mystore optional/optional.go files
var embedded embed.FS

// Plugin describes the plugin to generate.
type Plugin struct {
	Name    string // the store's name, used as Info.Name
	Module  string // the module path
	Version string // the benchctl version to require
	Source  string // directory of benchctl's source, if that version is not published
}

var namePattern = regexp.MustCompile(`^[a-z][a-z0-9-]*$`)

// Check validates the store name and the module path.
func (p Plugin) Check() error {
	switch {
	case !namePattern.MatchString(p.Name):
		return fmt.Errorf("invalid store name %q: use lower-case letters, digits and hyphens, starting with a letter", p.Name)
	case token.IsKeyword(p.Package()) || p.Package() == "main" || p.Package() == "plugin":
		return fmt.Errorf("the package name %s is reserved in Go: choose another name for the store", p.Package())
	}
	if err := module.CheckImportPath(p.Module); err != nil {
		return fmt.Errorf("invalid module path %q: want a path such as example.com/%s", p.Module, p.Name)
	}
	return nil
}

// Package returns the name of the driver's package.
func (p Plugin) Package() string { return strings.ReplaceAll(p.Name, "-", "") }

// written maps each template to its generated file, in the suggested reading order.
var written = []struct{ from, to string }{
	{"files/README.md.tmpl", "README.md"},
	{"mystore/driver.go", "driver.go"},
	{"mystore/session.go", "session.go"},
	{"mystore/client.go", "client.go"},
	{"optional/optional.go", "optional.go"},
	{"mystore/driver_test.go", "driver_test.go"},
	{"mystore/cmd/benchctl-plugin-my-store/main.go", "cmd/benchctl-plugin-my-store/main.go"},
	{"files/workload.yaml.tmpl", "my-store.yaml"},
	{"files/Makefile.tmpl", "Makefile"},
	{"files/go.mod.tmpl", "go.mod"},
	{"files/gitignore.tmpl", ".gitignore"},
	{"files/ci.yml.tmpl", ".github/workflows/test.yml"},
}

// Write generates the module in dir, which must be missing or empty, and returns the names
// of the files.
func (p Plugin) Write(dir string) ([]string, error) {
	switch entries, err := os.ReadDir(dir); {
	case err == nil && len(entries) > 0:
		return nil, fmt.Errorf("the directory %s is not empty: choose another, or empty it first", dir)
	case err != nil && !os.IsNotExist(err):
		return nil, fmt.Errorf("write the plugin to %s: %w", dir, err)
	}
	imported := strconv.Quote(p.Module)
	if path.Base(p.Module) != p.Package() {
		imported = p.Package() + " " + imported
	}
	renamed := strings.NewReplacer(
		`"github.com/benchctl/benchctl/plugins/starter/mystore"`, imported, "my-store", p.Name, "mystore", p.Package())
	var names []string
	for _, w := range written {
		content, err := p.content(w.from)
		if err != nil {
			return nil, err
		}
		name := renamed.Replace(w.to)
		file := filepath.Join(dir, name)
		if err := os.MkdirAll(filepath.Dir(file), 0o755); err != nil {
			return nil, err
		}
		text := []byte(content)
		if strings.HasSuffix(name, ".go") { // the new names may change the order of imports
			if text, err = format.Source([]byte(renamed.Replace(content))); err != nil {
				return nil, err
			}
		}
		if err := os.WriteFile(file, text, 0o644); err != nil {
			return nil, err
		}
		names = append(names, name)
	}
	return names, nil
}

// content returns a file's content. Go files still use the placeholder store's names.
func (p Plugin) content(from string) (string, error) {
	text, err := embedded.ReadFile(from)
	switch {
	case err != nil:
		return "", err
	case from == "optional/optional.go":
		return commented(string(text)), nil
	case strings.HasSuffix(from, ".go"):
		// The build tag keeps the template's main package out of benchctl's own binaries.
		return strings.TrimPrefix(string(text), "//go:build ignore\n\n"), nil
	}
	parsed, err := template.New(from).Parse(string(text))
	if err != nil {
		return "", err
	}
	var filled bytes.Buffer
	err = parsed.Execute(&filled, p)
	return filled.String(), err
}

// commented comments out all code in a file except the package clause.
func commented(code string) string {
	clause, rest, _ := strings.Cut(code, "\n\n")
	_, rest, _ = strings.Cut(rest, ")\n\n") // drop the imports, which editors add as needed
	var text strings.Builder
	text.WriteString(clause + "\n\n")
	explained := false // the previous line was already a comment
	for line := range strings.Lines(rest) {
		comment := strings.HasPrefix(line, "//")
		if !comment && explained && line != "\n" {
			text.WriteString("//\n")
		}
		if !comment && line != "\n" {
			line = "//\t" + line
		}
		text.WriteString(line)
		explained = comment
	}
	return text.String()
}
