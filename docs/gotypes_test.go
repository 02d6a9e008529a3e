package docs_test

import (
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"path/filepath"
	"reflect"
	"strconv"
	"strings"
	"testing"
)

// goType is the declaration of a named type.
type goType struct {
	pkg  string
	doc  string
	expr ast.Expr
}

// goSource holds declarations by qualified name, such as difference.Cell.
type goSource struct {
	types     map[string]goType
	constants map[string]ast.Expr
	enums     map[string][]ast.Expr // the values of each type's constants
}

// jsonField is a struct field that encoding/json writes.
type jsonField struct {
	pkg      string
	goName   string
	name     string
	optional bool
	comment  string
	expr     ast.Expr
	embedded string // the embedded struct that supplies the field, if any
}

// parsePackages parses the packages in some directories of the repository, without their tests.
func parsePackages(t *testing.T, packages ...string) goSource {
	t.Helper()
	source := goSource{
		types:     map[string]goType{},
		constants: map[string]ast.Expr{},
		enums:     map[string][]ast.Expr{},
	}
	for _, pkg := range packages {
		paths, err := filepath.Glob("../" + pkg + "/*.go")
		if err != nil {
			t.Fatal(err)
		}
		for _, path := range paths {
			if strings.HasSuffix(path, "_test.go") {
				continue
			}
			file, err := parser.ParseFile(token.NewFileSet(), path, nil, parser.ParseComments|parser.SkipObjectResolution)
			if err != nil {
				t.Fatal(err)
			}
			for _, decl := range file.Decls {
				if general, ok := decl.(*ast.GenDecl); ok {
					source.add(file.Name.Name, general)
				}
			}
		}
	}
	return source
}

func (s goSource) add(pkg string, decl *ast.GenDecl) {
	for _, spec := range decl.Specs {
		switch spec := spec.(type) {
		case *ast.TypeSpec:
			s.types[qualified(pkg, spec.Name)] = goType{pkg: pkg, doc: decl.Doc.Text(), expr: spec.Type}
		case *ast.ValueSpec:
			if decl.Tok != token.CONST || len(spec.Values) != 1 {
				continue
			}
			s.constants[qualified(pkg, spec.Names[0])] = spec.Values[0]
			if spec.Type != nil {
				enum := qualified(pkg, spec.Type)
				s.enums[enum] = append(s.enums[enum], spec.Values[0])
			}
		}
	}
}

// qualified returns the full name of something that a package refers to, ignoring a pointer.
func qualified(pkg string, expr ast.Expr) string {
	name := strings.TrimPrefix(types.ExprString(expr), "*")
	if strings.Contains(name, ".") {
		return name
	}
	return pkg + "." + name
}

// stringValue returns the value of a string literal or string constant, and otherwise "".
func (s goSource) stringValue(pkg string, expr ast.Expr) string {
	switch expr := expr.(type) {
	case *ast.BasicLit:
		value, _ := strconv.Unquote(expr.Value)
		return value
	case *ast.Ident, *ast.SelectorExpr:
		name := qualified(pkg, expr)
		owner, _, _ := strings.Cut(name, ".")
		return s.stringValue(owner, s.constants[name])
	}
	return ""
}

// fields returns the JSON fields of a struct type, including those of its embedded structs.
func (s goSource) fields(name string) []jsonField {
	declared := s.types[name]
	object, ok := declared.expr.(*ast.StructType)
	if !ok {
		return nil
	}
	var fields []jsonField
	for _, field := range object.Fields.List {
		if len(field.Names) == 0 && field.Tag == nil {
			embedded := qualified(declared.pkg, field.Type)
			for _, promoted := range s.fields(embedded) {
				promoted.embedded = embedded
				fields = append(fields, promoted)
			}
		}
		if len(field.Names) == 0 || field.Tag == nil {
			continue
		}
		tag := reflect.StructTag(s.stringValue(declared.pkg, field.Tag)).Get("json")
		jsonName, options, _ := strings.Cut(tag, ",")
		if jsonName == "-" {
			continue
		}
		fields = append(fields, jsonField{
			pkg:      declared.pkg,
			goName:   field.Names[0].Name,
			name:     jsonName,
			optional: strings.Contains(options, "omit"),
			comment:  field.Doc.Text() + field.Comment.Text(),
			expr:     field.Type,
		})
	}
	return fields
}
