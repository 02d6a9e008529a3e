package docs_test

import (
	"go/build"
	"io/fs"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/internal/testing/testenv"
)

const module = "github.com/benchctl/benchctl/"

// stageLine matches a stage in the tree of architecture.md, with the packages of core that belong to it.
var stageLine = regexp.MustCompile(`(?m)^  ([a-z0-9]+)/ .*?(?:\(core: (.*)\))?$`)

// stages is the tree in architecture.md.
type stages struct {
	order []string          // the lowest first
	roots map[string]string // the stage of a directory and of everything below it
}

func readStages(t *testing.T) stages {
	t.Helper()
	tree := stages{roots: map[string]string{"cmd": "cli", "plugins": "cli", "workloads": "workload", "migrations": "archive"}}
	for _, line := range stageLine.FindAllStringSubmatch(read(t, "development/architecture.md"), -1) {
		tree.order = append(tree.order, line[1])
		tree.roots["internal/"+line[1]] = line[1]
		for name := range strings.FieldsSeq(strings.ReplaceAll(line[2], ",", "")) {
			tree.roots["core/"+name] = line[1]
		}
	}
	return tree
}

// of returns the stage of a package, or "".
func (s stages) of(dir string) string {
	for dir != "." && s.roots[dir] == "" {
		dir = path.Dir(dir)
	}
	return s.roots[dir]
}

func (s stages) allows(from, to string) bool {
	return to != "" && slices.Index(s.order, to) <= slices.Index(s.order, from)
}

// imports returns the packages of this module that each package below some directories imports, tests aside.
func imports(t *testing.T, roots ...string) map[string][]string {
	t.Helper()
	found := map[string][]string{}
	visit := func(dir string, entry fs.DirEntry, err error) error {
		if err != nil || !entry.IsDir() {
			return err
		}
		if entry.Name() == "testdata" {
			return fs.SkipDir
		}
		sources, err := filepath.Glob(filepath.Join(dir, "*.go"))
		if len(sources) == 0 {
			return err
		}
		p, err := build.ImportDir(dir, 0)
		if err != nil {
			return err
		}
		var own []string
		for _, imported := range p.Imports {
			if after, ok := strings.CutPrefix(imported, module); ok {
				own = append(own, after)
			}
		}
		found[strings.TrimPrefix(filepath.ToSlash(dir), "../")] = own
		return nil
	}
	for _, root := range roots {
		err := filepath.WalkDir("../"+root, visit)
		if err != nil {
			t.Fatal(err)
		}
	}
	return found
}

func TestNoStageImportsALaterOne(t *testing.T) {
	tree := readStages(t)
	found := imports(t, "cmd", "core", "internal", "migrations", "workloads")
	for dir, imported := range found {
		stage := tree.of(dir)
		if stage == "" {
			t.Errorf("%s belongs to no stage of architecture.md", dir)
			continue
		}
		for _, other := range imported {
			if !tree.allows(stage, tree.of(other)) {
				t.Errorf("%s, in the stage %s, imports %s, in the stage %q", dir, stage, other, tree.of(other))
			}
		}
	}
	for root := range tree.roots {
		_, err := os.Stat("../" + root)
		if err != nil {
			t.Errorf("architecture.md lists a missing directory: %v", err)
		}
	}
}

func TestTheOrderOfStages(t *testing.T) {
	tree := readStages(t)
	for _, c := range []struct {
		from, to string
		allowed  bool
	}{
		{"internal/view/compose", "internal/analysis/judging/judge", true},
		{"internal/analysis/results", "internal/analysis/comparing/comparison", true},
		{"internal/workload", "internal/analysis/judging/judge", false},
		{"internal/loadgen/verify/journal", "internal/deploy/host/ssh", false},
		{"core/driver", "internal/loadgen/engine", false},
		{"internal/app/web", "core/results", false},
		{"cmd/benchctl", "internal/testing/sshtest", false},
		{"core/driver/drivertest", "internal/deploy/client", true},
	} {
		got := tree.allows(tree.of(c.from), tree.of(c.to))
		if got != c.allowed {
			t.Errorf("%s may import %s: %v, want %v", c.from, c.to, got, c.allowed)
		}
	}
}

// Packages that each kind of binary must not link.
func TestWhatIsNotLinked(t *testing.T) {
	testenv.Slow(t)
	for of, never := range map[string][]string{
		"./plugins/...":                 {"github.com/goccy/go-yaml", "go.yaml.in/yaml/v4", "github.com/mattn/go-sqlite3", module + "internal/archive", module + "internal/deploy/launch", module + "internal/plan/experiment"},
		"./core/driver":                 {"google.golang.org/grpc", "github.com/hashicorp/go-plugin", "github.com/anishathalye/porcupine", module + "internal/model/load"},
		"./internal/plan/experiment":    {"github.com/anishathalye/porcupine", "github.com/mattn/go-sqlite3", "github.com/hashicorp/go-plugin"},
		"./internal/archive":            {"github.com/anishathalye/porcupine", "google.golang.org/grpc"},
		"./internal/view/chart/...":     {"github.com/mattn/go-sqlite3", "google.golang.org/grpc"},
		"./cmd/benchctl":                {module + "internal/loadgen/engine", module + "core/plugin", module + "core/driver/drivertest"},
		"./internal/model/load":         {"github.com/goccy/go-yaml", "go.yaml.in/yaml/v4"},
		"./internal/deploy/conformance": {"testing"},
		"./internal/loadgen/engine":     {"github.com/goccy/go-yaml", "go.yaml.in/yaml/v4"},
	} {
		command := exec.Command("go", "list", "-deps", of)
		command.Dir = ".."
		out, err := command.Output()
		if err != nil {
			t.Fatal(err)
		}
		for path := range strings.FieldsSeq(string(out)) {
			for _, bad := range never {
				if path == bad || strings.HasPrefix(path, bad+"/") {
					t.Errorf("%s links %s", of, path)
				}
			}
		}
	}
}
