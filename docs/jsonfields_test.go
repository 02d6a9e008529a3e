package docs_test

import (
	"fmt"
	"go/ast"
	"go/types"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

const (
	jsonFieldsPage   = "reference/json-fields.md"
	updateJSONFields = "UPDATE=1 go test -run TestJSONFieldsPage ./docs"
)

// jsonDocuments are the types that commands print. The page also has every object within them.
var jsonDocuments = []string{
	"jsondoc.Runs",
	"jsondoc.Plan",
	"jsondoc.Results",
	"jsondoc.Differences",
	"jsondoc.SelfTest",
	"jsondoc.History",
	"jsondoc.ExperimentList",
	"jsondoc.Bisection",
	"jsondoc.BisectionPlan",
	"jsondoc.CheckResult",
	"record.Warning",
}

// jsonPackages declare the documents, the objects that they share with the archive, and the values of their strings.
var jsonPackages = []string{
	"internal/view/jsondoc",
	"internal/analysis/*/*",
	"internal/deploy/conformance",
	"internal/model/load",
	"internal/model/record",
	"internal/model/stats",
	"internal/plan/safety",
	"internal/workload",
}

// describedTypes have their own JSON encoding, or are described in json.md.
var describedTypes = map[string]string{
	"record.Account":      "[run](json.md#runs)",
	"stats.Estimate":      "[estimate](json.md#estimates)",
	"stats.Difference":    "[difference](json.md#estimates)",
	"jsondoc.Ratio":       "[ratio](json.md#estimates)",
	"jsondoc.OverTime":    "[table](json.md#what-changed)",
	"metric.Unit":         "string",
	"sample.Op":           "string",
	"workload.MetricName": "string",
	"time.Time":           "time",
	"time.Duration":       "number",
}

// TestJSONFieldsPage checks that the page has every field as its struct's comments describe it.
func TestJSONFieldsPage(t *testing.T) {
	page := fieldsPage{
		t:       t,
		source:  parsePackages(t, jsonPackages...),
		objects: slices.Clone(jsonDocuments),
	}
	page.render() // finds all objects, so that each can refer to later ones
	want := page.render()
	if os.Getenv("UPDATE") != "" {
		err := os.WriteFile(jsonFieldsPage, []byte(want), 0o644)
		if err != nil {
			t.Fatal(err)
		}
		return
	}
	if diff := cmp.Diff(want, read(t, jsonFieldsPage)); diff != "" {
		t.Errorf("%s is out of date; run `%s`:\n%s", jsonFieldsPage, updateJSONFields, diff)
	}
}

// fieldsPage renders the JSON fields of Go types as Markdown.
type fieldsPage struct {
	t       *testing.T
	source  goSource
	objects []string // grows as fields refer to further structs
}

func (p *fieldsPage) render() string {
	var b strings.Builder
	fmt.Fprintf(&b, "# JSON fields\n\n<!-- Generated from the comments of the Go types. Do not edit; run: %s -->\n\n", updateJSONFields)
	b.WriteString("[JSON output](json.md) says which object each command prints. `[]` marks an array, and `{}` an object that maps names to values.\n")
	b.WriteString("A field marked `?` is absent if it is unknown, empty or false, and usually if it is 0.\n")
	b.WriteString("A `group` is a client group, unless its entry says otherwise. Words in capitals in a suggested command are placeholders.\n")
	for i := 0; i < len(p.objects); i++ {
		p.writeObject(&b, p.objects[i])
	}
	return b.String()
}

func (p *fieldsPage) writeObject(b *strings.Builder, object string) {
	fields := p.source.fields(object)
	if len(fields) == 0 {
		p.t.Fatalf("%s has no JSON fields", object)
	}
	fmt.Fprintf(b, "\n## %s\n\n%s", objectName(object), p.introduction(object))
	var described []string
	var plain plainFields
	for i, field := range fields {
		if slices.Contains(p.objects, field.embedded) {
			if i == 0 || fields[i-1].embedded != field.embedded {
				fmt.Fprintf(b, "- all fields of %s\n", objectLink(field.embedded))
			}
			continue
		}
		name := "`" + field.name + "`"
		if field.optional {
			name += "?"
		}
		kind := p.typeName(field.pkg, field.expr)
		meaning := p.meaning(object, field)
		if meaning == "" {
			plain.add(name, kind)
			continue
		}
		described = append(described, fmt.Sprintf("- %s (%s)%s\n", name, kind, meaning))
	}
	b.WriteString(plain.line() + strings.Join(described, ""))
}

// introduction returns the paragraph that describes an object. A document needs none, because json.md introduces it.
func (p *fieldsPage) introduction(object string) string {
	if slices.Contains(jsonDocuments, object) {
		return ""
	}
	declared := p.source.types[object]
	_, doc, _ := strings.Cut(declared.doc, " ")
	return "It " + p.prose(declared.pkg, object, doc) + "\n\n"
}

// plainFields are the fields of an object that have no comment of their own.
type plainFields struct {
	kinds []string            // in the order of their first fields
	names map[string][]string // by kind
}

func (f *plainFields) add(name, kind string) {
	if f.names == nil {
		f.names = map[string][]string{}
	}
	if f.names[kind] == nil {
		f.kinds = append(f.kinds, kind)
	}
	f.names[kind] = append(f.names[kind], name)
}

// line lists the fields in one list item, grouped by type.
func (f *plainFields) line() string {
	if len(f.kinds) == 0 {
		return ""
	}
	var groups []string
	for _, kind := range f.kinds {
		groups = append(groups, fmt.Sprintf("%s (%s)", strings.Join(f.names[kind], ", "), kind))
	}
	return "- " + strings.Join(groups, "; ") + "\n"
}

// meaning returns the text that follows a field's name and type.
func (p *fieldsPage) meaning(object string, field jsonField) string {
	null := "null"
	if field.optional {
		null = "absent"
	}
	comment := goNil.ReplaceAllString(p.prose(field.pkg, object, field.comment), null)
	if comment == "" || field.name == "group" && comment == "the client group" {
		return ""
	}
	if rest, found := strings.CutPrefix(comment, "`"+field.name+"`"); found {
		return rest
	}
	return ": " + comment
}

var wordStart = regexp.MustCompile(`([a-z])([A-Z])`)

// objectName names an object in words, such as "review row".
func objectName(object string) string {
	_, name, _ := strings.Cut(object, ".")
	return strings.ToLower(wordStart.ReplaceAllString(name, "$1 $2"))
}

func objectLink(object string) string {
	return fmt.Sprintf("[%s](#%s)", objectName(object), strings.ReplaceAll(objectName(object), " ", "-"))
}

// typeName describes a type, and queues the structs in it for the page.
func (p *fieldsPage) typeName(pkg string, expr ast.Expr) string {
	switch expr := expr.(type) {
	case *ast.StarExpr:
		return p.typeName(pkg, expr.X)
	case *ast.ArrayType:
		return p.typeName(pkg, expr.Elt) + "[]"
	case *ast.MapType:
		return p.typeName(pkg, expr.Value) + "{}"
	}
	switch basic := types.ExprString(expr); basic {
	case "string", "bool", "any":
		return basic
	case "int", "int64", "uint64", "float64":
		return "number"
	}
	name := qualified(pkg, expr)
	if described, ok := describedTypes[name]; ok {
		return described
	}
	declared, ok := p.source.types[name]
	if !ok {
		p.t.Fatalf("unknown type %s: parse its package, or add it to describedTypes", name)
	}
	if _, ok := declared.expr.(*ast.StructType); ok {
		if !slices.Contains(p.objects, name) {
			p.objects = append(p.objects, name)
		}
		return objectLink(name)
	}
	var values []string
	for _, constant := range p.source.enums[name] {
		if value := p.source.stringValue(declared.pkg, constant); value != "" {
			values = append(values, "`"+value+"`")
		}
	}
	if len(values) > 0 {
		return strings.Join(values, ", ")
	}
	return p.typeName(declared.pkg, declared.expr)
}

var (
	goNil  = regexp.MustCompile(`\bnil\b`)
	goName = regexp.MustCompile(`\b([a-z]+\.)?[A-Z]\w+(\.[A-Z]\w+)?`)
	goLink = regexp.MustCompile(`\[((\w+\.)?[A-Z][\w.]*)\]`)
)

// prose rewrites a comment of an object for readers of JSON. It replaces the names of fields with
// their JSON names, and those of constants with their values. The comment is from the package pkg,
// which for an embedded field need not be the object's.
func (p *fieldsPage) prose(pkg, object, comment string) string {
	text := strings.Join(strings.Fields(comment), " ")
	text = goLink.ReplaceAllString(text, "$1")
	text = goName.ReplaceAllStringFunc(text, func(name string) string {
		owner := object
		prefix := ""
		member := name
		if before, after, found := strings.Cut(name, "."); found {
			owner = pkg + "." + before
			prefix = before + "."
			member = after
		}
		for _, field := range p.source.fields(owner) {
			if field.goName == member {
				return "`" + prefix + field.name + "`"
			}
		}
		if value := p.source.stringValue(pkg, ast.NewIdent(name)); value != "" {
			return "`" + value + "`"
		}
		return name
	})
	return strings.TrimSpace(text)
}
