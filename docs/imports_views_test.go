package docs_test

import (
	"go/ast"
	"go/parser"
	"go/token"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

// viewsMayUse lists, for each package that can run a statistical test, the functions that run none. A view may call
// only those, so a new function is forbidden until somebody has looked at it.
var viewsMayUse = map[string][]string{
	"stats":       {"AverageKindsOf", "Carries", "Counted", "Quartiles", "Summarize"},
	"summary":     {"PlainCases", "RowName"},
	"difference":  {"Contrast", "InSameRounds", "SideOrder"},
	"gate":        {},
	"judge":       {},
	"historygate": {"FirstRunAt", "RunsAt"},
}

// testingMethods are the methods of imported types that run a test.
var testingMethods = []string{"Judge", "Decide", "RepeatsToDecide", "ConcludeGated", "CompareSetups", "Tabulate"}

// testsRunBy returns the calls in a file that may run a statistical test.
func testsRunBy(file *ast.File) (calls []string) {
	imported := map[string]bool{}
	for _, spec := range file.Imports {
		path := strings.Trim(spec.Path.Value, `"`)
		imported[filepath.Base(path)] = strings.HasPrefix(path, module)
	}
	ast.Inspect(file, func(node ast.Node) bool {
		var target ast.Expr
		switch node := node.(type) {
		case *ast.CallExpr:
			target = node.Fun
		case *ast.CompositeLit:
			target = node.Type
		}
		selector, ok := target.(*ast.SelectorExpr)
		if !ok {
			return true
		}
		name := selector.Sel.Name
		_, isCall := node.(*ast.CallExpr)
		if from, ok := selector.X.(*ast.Ident); ok && imported[from.Name] && from.Obj == nil { //nolint:staticcheck // Obj is set for a local name that shadows a package
			allowed, canTest := viewsMayUse[from.Name]
			if canTest && (isCall && !slices.Contains(allowed, name) || name == "Criteria") {
				calls = append(calls, from.Name+"."+name)
			}
		} else if slices.Contains(testingMethods, name) {
			calls = append(calls, name)
		}
		return true
	})
	return calls
}

func TestNoViewRunsAStatisticalTest(t *testing.T) {
	paths, err := filepath.Glob("../internal/view/*/*.go")
	if err != nil || len(paths) == 0 {
		t.Fatalf("found %d files: %v", len(paths), err)
	}
	for _, path := range paths {
		if strings.HasSuffix(path, "_test.go") {
			continue
		}
		file, err := parser.ParseFile(token.NewFileSet(), path, nil, 0)
		if err != nil {
			t.Fatal(err)
		}
		if calls := testsRunBy(file); calls != nil {
			t.Errorf("%s uses %v: ask package conclusion for the judged table", path, calls)
		}
	}
}

func TestAViewThatTestsIsFound(t *testing.T) {
	for code, want := range map[string]int{
		"stats.Compare(a, b)":              1,
		"difference.Criteria{}.Judge(all)": 2,
		"cell.Difference.Decide(0.05)":     1,
		"stats.Summarize(values)":          0,
		"difference.Compared{}":            0,
	} {
		source := `package view; import ("` + module + `internal/model/stats"; "` + module + `internal/analysis/comparing/difference"); var _ = ` + code
		file, err := parser.ParseFile(token.NewFileSet(), "view.go", source, 0)
		if err != nil {
			t.Fatal(err)
		}
		if got := testsRunBy(file); len(got) != want {
			t.Errorf("%s: found %v, want %d", code, got, want)
		}
	}
}
