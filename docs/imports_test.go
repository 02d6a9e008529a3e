package docs_test

import (
	"go/build"
	"io/fs"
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

var (
	layerRow = regexp.MustCompile("(?m)^\\| `internal/([a-z]+)` \\| [^|]+ \\| ([^|]+) \\|$")
	quoted   = regexp.MustCompile("`([^`]+)`")
)

// layers is the table of layers in architecture.md.
type layers struct {
	order []string          // the highest first, and then the test helpers
	roots map[string]string // the layer of a directory and of everything below it
}

func readLayers(t *testing.T) layers {
	t.Helper()
	table := layers{roots: map[string]string{"cmd": "commands", "plugins": "plugin", "workloads": "values", "migrations": "values"}}
	for _, row := range layerRow.FindAllStringSubmatch(read(t, "development/architecture.md"), -1) {
		table.order = append(table.order, row[1])
		table.roots["internal/"+row[1]] = row[1]
		for _, name := range quoted.FindAllStringSubmatch(row[2], -1) {
			table.roots["core/"+name[1]] = row[1]
		}
	}
	return table
}

// of returns the layer of a package, or "".
func (l layers) of(dir string) string {
	for dir != "." && l.roots[dir] == "" {
		dir = path.Dir(dir)
	}
	return l.roots[dir]
}

func (l layers) allows(from, to string) bool {
	const helpers = "testing"
	if from == helpers {
		return true
	}
	return to != helpers && to != "" && slices.Index(l.order, to) >= slices.Index(l.order, from)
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
			if strings.HasPrefix(imported, module) {
				own = append(own, strings.TrimPrefix(imported, module))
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

func TestNoLayerImportsAHigherOne(t *testing.T) {
	table := readLayers(t)
	found := imports(t, "cmd", "core", "internal", "migrations", "workloads")
	for dir, imported := range found {
		layer := table.of(dir)
		if layer == "" && (dir != "core" || len(imported) > 0) { // core itself has only a comment
			t.Errorf("%s belongs to no layer of architecture.md", dir)
			continue
		}
		for _, other := range imported {
			if !table.allows(layer, table.of(other)) {
				t.Errorf("%s, in the layer %s, imports %s, in the layer %q", dir, layer, other, table.of(other))
			}
		}
	}
	for root := range table.roots {
		_, exists := found[root]
		if !exists && strings.HasPrefix(root, "core/") {
			t.Errorf("architecture.md lists %s, which is no package", root)
		}
	}
}

func TestTheRuleOfLayers(t *testing.T) {
	table := readLayers(t)
	for _, c := range []struct {
		from, to string
		allowed  bool
	}{
		{"internal/view/terminal", "internal/analysis/judge", true},
		{"internal/analysis/results", "internal/analysis/comparison", true},
		{"internal/workload", "internal/analysis/judge", false},
		{"internal/loadgen/verify/journal", "internal/deploy/host/ssh", false},
		{"cmd/benchctl", "internal/testing/sshtest", false},
		{"core/driver/drivertest", "internal/deploy/client", true},
	} {
		got := table.allows(table.of(c.from), table.of(c.to))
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
		for _, path := range strings.Fields(string(out)) {
			for _, bad := range never {
				if path == bad || strings.HasPrefix(path, bad+"/") {
					t.Errorf("%s links %s", of, path)
				}
			}
		}
	}
}
