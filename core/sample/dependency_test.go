package sample

import (
	"go/ast"
	"go/parser"
	"go/token"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/internal/testing/testenv"
)

// TestEveryConstantHasARow reads the source, because a last constant without a row would
// not lengthen the table.
func TestEveryConstantHasARow(t *testing.T) {
	file, err := parser.ParseFile(token.NewFileSet(), "operation.go", nil, 0)
	if err != nil {
		t.Fatal(err)
	}
	var constants []ast.Spec
	for _, d := range file.Decls {
		if g, ok := d.(*ast.GenDecl); ok && g.Tok == token.CONST && g.Specs[0].(*ast.ValueSpec).Names[0].Name == "OpCreate" {
			constants = g.Specs
		}
	}
	if len(constants) != len(Ops()) {
		t.Errorf("%d constants, but %d rows", len(constants), len(Ops()))
	}
	for i, c := range constants {
		if op := Op(i + 1); !op.Known() || op.DependsOn() == 0 {
			t.Errorf("%s lacks a row, or the guarantees that it depends on", c.(*ast.ValueSpec).Names[0])
		}
	}
}

func TestDependenciesFollowFromWhatOperationsDo(t *testing.T) {
	for _, op := range Ops() {
		if op.Writes() && op.DependsOn()&OnWrites == 0 {
			t.Errorf("%s writes, but does not depend on the write guarantees", op)
		}
		reads := op.Reads() || op.Target() == TargetFolder || slices.Contains(op.Needs(), CapabilityAwait)
		if reads != (op.DependsOn()&OnReads != 0) {
			t.Errorf("%s: reads is %t, but the dependencies are %b", op, reads, op.DependsOn())
		}
	}
}

func TestStatisticsDocListsEveryDependency(t *testing.T) {
	page, err := os.ReadFile(testenv.Path("docs/guides/trust.md"))
	if err != nil {
		t.Fatal(err)
	}
	for dependency, guarantees := range map[Dependency]string{
		OnReads:            "read consistency",
		OnWrites:           "durability, and how many nodes hold a write",
		OnReads | OnWrites: "all three",
	} {
		var names []string
		for _, op := range Ops() {
			if op.DependsOn() == dependency {
				names = append(names, "`"+op.String()+"`")
			}
		}
		if row := "\n| " + strings.Join(names, ", ") + " | " + guarantees + " |\n"; !strings.Contains(string(page), row) {
			t.Errorf("there is no row %q", row)
		}
	}
}
