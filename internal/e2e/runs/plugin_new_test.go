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
	s := clitest.Shell{dir, append(os.Environ(), "XDG_DATA_HOME="+data, "BENCHCTL_ARCHIVE=benchctl.db")}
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

	for line, want := range map[string]string{
		"benchctl plugin new my-kv --module example.com/kv":              "a plugin for my-kv already exists at " + filepath.Join(data, "benchctl/plugins/benchctl-plugin-my-kv") + ": choose another name",
		"benchctl plugin new KV --module example.com/kv":                 `invalid store name "KV": use lower-case letters, digits and hyphens, starting with a letter`,
		"benchctl plugin new kv --module /kv":                            `invalid module path "/kv": want a path such as example.com/kv`,
		"benchctl plugin new kv --module example.com/kv --output .":      "the directory . is not empty: choose another, or empty it first",
		"benchctl plugin new kv --module example.com/kv --source /":      "/ is not benchctl's source directory: name the directory that contains its go.mod",
		"benchctl plugin new kv --module example.com/kv --output go.mod": "write the plugin to go.mod: open go.mod: not a directory",
	} {
		if _, stderr, code, err := s.Run(line); err != nil || code != cmdenv.ExitUsage || strings.TrimSpace(stderr) != "benchctl: "+want {
			t.Errorf("%s\nexits with %d, %v:\n%s\nwant %s", line, code, err, stderr, want)
		}
	}
}
