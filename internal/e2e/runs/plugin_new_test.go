package runs_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/testing/clitest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
)

// TestNewPluginWorkflow follows a plugin author's steps in a directory outside this
// repository: `plugin new`, a run, the plugin's tests, installation and the conformance
// suite.
func TestNewPluginWorkflow(t *testing.T) {
	t.Parallel()
	testenv.Slow(t)
	dir, data := t.TempDir(), t.TempDir()
	s := clitest.Shell{Dir: dir, Env: append(os.Environ(), "XDG_DATA_HOME="+data, "BENCHCTL_ARCHIVE=benchctl.db")}
	began := time.Now()
	s.Must(t, "benchctl plugin new my-kv --output .")
	s.Must(t, "touch go.sum && make build") // `go get` also leaves a new but incomplete go.sum
	s.Must(t, "BENCHCTL_PLUGIN_PATH=$PWD/bin benchctl run my-kv.yaml --store my-kv --nodes 1 --threads 2 --param keys=10 --param duration=50ms --warmup 50ms")
	t.Logf("%.1f s from `plugin new` to the first archived run", time.Since(began).Seconds())
	if runs := s.Must(t, "benchctl sql 'select store, workload, state from runs' --format csv"); !strings.HasSuffix(runs, "\nmy-kv,mostly-reads,complete\n") {
		t.Errorf("the archive has %q", runs)
	}
	s.Must(t, "make test")
	s.Must(t, "benchctl plugin install bin/benchctl-plugin-my-kv")
	if checked := s.Must(t, "benchctl plugin check my-kv"); !strings.Contains(checked, "✓ consistency") {
		t.Errorf("plugin check says:\n%s", checked)
	}

	for line, want := range map[string][]string{
		"benchctl plugin new my-kv --module example.com/kv":              {"my-kv already exists", filepath.Join(data, "benchctl/plugins/benchctl-plugin-my-kv")},
		"benchctl plugin new KV --module example.com/kv":                 {`invalid store name "KV"`, "lower-case"},
		"benchctl plugin new kv --module /kv":                            {`invalid module path "/kv"`, "example.com/kv"},
		"benchctl plugin new kv --module example.com/kv --output .":      {"directory . is not empty"},
		"benchctl plugin new kv --module example.com/kv --source /":      {"/ is not", "source directory", "go.mod"},
		"benchctl plugin new kv --module example.com/kv --output go.mod": {"go.mod: not a directory"},
	} {
		_, stderr, code, err := s.Run(line)
		if err != nil || code != cmdenv.ExitUsage {
			t.Errorf("%s\nexits with %d, %v:\n%s", line, code, err, stderr)
		}
		clitest.ExpectMentions(t, stderr, want...)
	}
}
