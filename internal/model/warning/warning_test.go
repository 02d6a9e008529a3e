package warning

import (
	"encoding/json"
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"math"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/testing/testenv"
)

func TestNew(t *testing.T) {
	got := CPUSteal.New(Phase("set"), Float("stolen", 0.19), Cores(2), Fraction(0.095), String("host", ""))
	const message = "CPU steal averaged 0.190 of 2 cores (9.5 %)"
	want := record.Warning{
		Code: "cpu-steal", Severity: record.SeverityNote, Scope: record.ScopePhase, Phase: "set",
		Numbers: map[string]float64{"stolen": 0.19, "cores": 2, "fraction": 0.095}, Message: message, Text: "phase set: " + message,
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Error(diff)
	}
	if got, want := Line(Named("etcd", got)), "etcd, phase set: "+message+" [note: cpu-steal]"; got != want {
		t.Errorf("%q, want %q", got, want)
	}
}

func TestValuesAreNotTemplates(t *testing.T) {
	w := NodeExited.New(Node("n"), Detail("[{node}] \xff"), Duration("at_ns", time.Second).If(false), Fraction(math.NaN()))
	if want := "n exited unexpectedly ([{node}] \uFFFD); later results are from the remaining nodes"; w.Message != want {
		t.Errorf("%q, want %q", w.Message, want)
	}
	if _, err := json.Marshal(w); err != nil || w.Numbers["at_ns"] != 1e9 {
		t.Errorf("%v, %v", w.Numbers, err)
	}
}

func TestSeverityFollowsTheValues(t *testing.T) {
	for fraction, want := range map[float64]record.Severity{0.06: note, 0.1: caution, 0.49: caution, 0.8: invalid} {
		if got := BackgroundLoad.New(Fraction(fraction)).Severity; got != want {
			t.Errorf("%g: %s, want %s", fraction, got, want)
		}
	}
}

func TestJoinKeepsTextsWithoutDetails(t *testing.T) {
	run := record.Run{Warnings: []string{"old text"}}
	exited := NodeUnresponsive.New(Node("node-1"))
	Add(&run, exited, exited)
	if diff := cmp.Diff([]record.Warning{exited, FromText("old text")}, OfRun(&run)); diff != "" {
		t.Error(diff)
	}
}

// TestProducersMatchTheCatalogue checks the source code. Every call of New must pass all
// values that the kind's template, rank and grade refer to, and every kind must be used or retired.
func TestProducersMatchTheCatalogue(t *testing.T) {
	kinds, used := map[string]*Kind{}, map[*Kind]bool{Unclassified: true}
	definition := regexp.MustCompile(`(\w+) = define\(Kind\{\s+Code: "([a-z-]+)"`)
	eachSource(t, ".", func(_, source string) {
		for _, m := range definition.FindAllStringSubmatch(source, -1) {
			kinds[m[1]] = Lookup(m[2])
		}
	})
	placeholder := regexp.MustCompile(`\{(\w+)\}`)
	check := func(path, source string) {
		isFixture := strings.Contains(path, "/testing/resultstest/") // its warnings are never worded
		if isFixture || !strings.Contains(source, `/internal/model/warning"`) {
			return
		}
		file, err := parser.ParseFile(token.NewFileSet(), path, source, 0)
		if err != nil {
			t.Fatal(err)
		}
		ast.Inspect(file, func(n ast.Node) bool {
			used[kinds[member(n)]] = true
			kind, given := newCall(n, kinds)
			if kind == nil {
				return true
			}
			needed := []string{kind.Rank, kind.RankPer, kind.Grade.By}
			for _, m := range placeholder.FindAllStringSubmatch(kind.Template, -1) {
				needed = append(needed, m[1])
			}
			for _, name := range needed {
				if name != "" && !slices.Contains(given, name) {
					t.Errorf("%s: %s lacks the value %q", path, kind.Code, name)
				}
			}
			return true
		})
	}
	eachSource(t, testenv.Path("core"), check)
	eachSource(t, testenv.Path("internal"), check)
	for _, code := range Codes() {
		if k := Lookup(code); !used[k] && !k.Retired || k.Meaning == "" || k.Effect == "" || k.Remedy == "" || Weight(k.Severity) == 0 {
			t.Errorf("%s is unused or incomplete", code)
		}
	}
}

func eachSource(t *testing.T, root string, visit func(path, source string)) {
	t.Helper()
	err := filepath.WalkDir(root, func(path string, _ fs.DirEntry, err error) error {
		if err != nil || !strings.HasSuffix(path, ".go") || strings.HasSuffix(path, "_test.go") {
			return err
		}
		source, err := os.ReadFile(path)
		visit(path, string(source))
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
}

// member returns X of the expression warning.X, or "".
func member(n ast.Node) string {
	if s, ok := n.(*ast.SelectorExpr); ok {
		if id, ok := s.X.(*ast.Ident); ok && id.Name == "warning" {
			return s.Sel.Name
		}
	}
	return ""
}

// isMention reports whether a function is the method with which package comparison makes a value of some names.
func isMention(n ast.Node) bool {
	s, ok := n.(*ast.SelectorExpr)
	return ok && s.Sel.Name == "as"
}

// newCall returns the kind of a call warning.X.New(…) and the names of its values.
func newCall(n ast.Node, kinds map[string]*Kind) (kind *Kind, names []string) {
	call, ok := n.(*ast.CallExpr)
	if !ok {
		return nil, nil
	}
	method, ok := call.Fun.(*ast.SelectorExpr)
	if !ok || method.Sel.Name != "New" {
		return nil, nil
	}
	ast.Inspect(call, func(n ast.Node) bool {
		if value, ok := n.(*ast.CallExpr); ok && len(value.Args) > 0 && (member(value.Fun) != "" || isMention(value.Fun)) {
			name := strings.ToLower(member(value.Fun)) // Fraction fills {fraction}
			if literal, ok := value.Args[0].(*ast.BasicLit); ok {
				name = strings.Trim(literal.Value, `"`)
			}
			names = append(names, name)
		}
		return true
	})
	return kinds[member(method.X)], names
}

func TestTheWorstStaleReadsAreTheLargestShare(t *testing.T) {
	often := ReadsStale.New(Int("stale", 5), Count("checked", 100, "read"), Duration("age_ns", 1), Int("backward", 0))
	old := ReadsStale.New(Int("stale", 6), Count("checked", 1000, "read"), Duration("age_ns", 9), Int("backward", 0))
	if Compare(often, old) <= 0 || Compare(old, often) >= 0 {
		t.Errorf("%q does not outrank %q", often.Text, old.Text)
	}
}
