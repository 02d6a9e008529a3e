package runs_test

import (
	"encoding/json"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/cobra"

	"github.com/benchctl/benchctl/internal/cli"
	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/testing/clitest"
	"github.com/benchctl/benchctl/internal/testing/sshtest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
)

// TestEveryCommandThatPrintsResultsPrintsJSON runs each command with --json.
func TestEveryCommandThatPrintsResultsPrintsJSON(t *testing.T) {
	t.Parallel()
	testenv.Slow(t)
	dir := t.TempDir()
	s := clitest.Shell{Dir: dir, Env: append(os.Environ(), "BENCHCTL_ARCHIVE=a.db", "TMPDIR="+dir, "XDG_DATA_HOME="+dir)}
	s.Must(t, "benchctl run --store memory --nodes 1 --threads 1,2 --duration 20ms --warmup 20ms")
	s.Must(t, "benchctl workload show lock > /dev/null; cp a.db b.db; cat > w.yaml <<EOF\nname: e\nstores: memory\nsetups: [{nodes: 1}]\nworkloads: [lock]\nEOF")
	lines := map[string]string{ // text expected in each command's JSON
		"run":             "run --store memory --nodes 1 --duration 20ms --warmup 20ms",
		"rerun":           "rerun 1 --dry-run",
		"runs":            "runs threads:2",
		"experiments":     "experiments",
		"show":            "show last",
		"report":          "report last:2",
		"compare":         "compare --by threads",
		"bisect":          "bisect read-write --store etcd --binaries $(command -v benchctl),$(command -v benchctl)",
		"history":         "history",
		"sql":             "sql 'select id, store from runs'",
		"suite list":      "suite list",
		"suite run":       "suite run choose-a-store --store memory --nodes 1 --dry-run",
		"workload list":   "workload list --store memory",
		"workload show":   "workload show lock@1",
		"workload diff":   "workload diff lock@1 lock@2",
		"workload check":  "workload check w.yaml",
		"plugin list":     "plugin list",
		"plugin describe": "plugin describe memory",
		"plugin check":    "plugin check memory",
		"plugin lock":     "plugin lock memory",
		"plugin install":  "plugin install $(command -v benchctl-plugin-memory)",
		"hosts clean":     "hosts clean ssh:n1",
		"archive info":    "archive info",
		"archive verify":  "archive verify",
		"archive upgrade": "archive upgrade",
		"archive merge":   "archive merge b.db",
		"archive prune":   "archive prune threads:1",
		"archive remove":  "archive remove experiment:1 --dry-run",
		"explain":         "explain cpu-steal",
		"version":         "version",
		"import":          "import --published zookeeper-vs-etcd",
	}
	// These commands print no results. They write a file, or text for a shell or an
	// editor.
	others := []string{"plot", "export", "profile", "archive backup", "help", "plugin new", "workload schema", "suite show", "man", "completion bash", "completion zsh", "completion fish", "completion powershell", "serve"}
	others = append(others, "history accept", "history withdraw", "archive note")
	others = append(others, "clean") // it needs a cluster: see TestBystanderOnDefaultServers
	root, _ := cli.NewRoot(cmdenv.Environment{Getenv: func(string) string { return "" }})
	var visit func(cmd *cobra.Command)
	visit = func(cmd *cobra.Command) {
		name := strings.TrimPrefix(cmd.CommandPath(), "benchctl ")
		for _, sub := range cmd.Commands() {
			visit(sub)
		}
		if _, listed := lines[name]; cmd.HasSubCommands() && !listed {
			return
		}
		line, ok := lines[name]
		if !ok {
			if !strings.Contains(strings.Join(others, ","), name) {
				t.Errorf("%s prints no JSON", name)
			}
			return
		}
		t.Run(name, func(t *testing.T) {
			s := s
			if strings.Contains(line, "ssh:") {
				s.Env = append(slices.Clone(s.Env), "PATH="+sshtest.Servers(t, 1)[0].Path)
			}
			out := s.Must(t, "benchctl "+line+" --json")
			if !json.Valid([]byte(out)) || strings.Contains(out, "null") {
				t.Errorf("%s:\n%s", line, out)
			}
		})
		delete(lines, name)
	}
	visit(root)
	for name := range lines {
		t.Errorf("there is no command %s", name)
	}
}
