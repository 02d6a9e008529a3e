package runs_test

import (
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/core/driver/drivertest"
	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/testing/clitest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
	"github.com/benchctl/benchctl/plugins/etcd"
	"github.com/benchctl/benchctl/workloads"
)

// TestKubernetesSendsTheShapesOfKubeAPIServer reads the requests from etcd's debug log. The
// expected transactions are those that the same log shows for kube-apiserver 1.34.
func TestKubernetesSendsTheShapesOfKubeAPIServer(t *testing.T) {
	t.Parallel()
	testenv.Slow(t)
	drivertest.Needs(t, etcd.Driver())
	d, err := workloads.Find("kubernetes")
	if err != nil {
		t.Fatal(err)
	}
	// Deletes are too rare to be certain in a short run, so the test raises their weight.
	source := strings.NewReplacer("name: kubernetes", "name: shapes", "create: 12.5, conditional-delete: 1.5", "create: 100, conditional-delete: 100").Replace(string(d.Text()))
	file, log := filepath.Join(t.TempDir(), "shapes.yaml"), filepath.Join(t.TempDir(), "etcd.log")
	if err := os.WriteFile(file, []byte(source), 0o600); err != nil {
		t.Fatal(err)
	}
	s := clitest.Start(t, filepath.Join(t.TempDir(), "a.db"), "run", file, "--store", "etcd", "--nodes", "1", "--repeat", "1",
		"--warmup", "30ms", "--duration", "2s", "--param", "compaction=500ms", "--param", "pod-size=1000", "--option", "etcd.sync=false",
		"--option", "etcd.flag.logger=zap", "--option", "etcd.flag.log-level=debug", "--option", "etcd.flag.log-outputs="+log)
	if code := s.Wait(); code != cmdenv.ExitDone && code != cmdenv.ExitThreshold { // the run is too short for its targets
		t.Fatalf("exit code %d:\n%s", code, s.Stderr.String())
	}
	s.Expect("select count(*) from verdicts where result <> 'held'", "0")
	s.Expect("select count(*) > 0 from events where kind = 'history-compacted'", "1")
	text, err := os.ReadFile(log)
	if err != nil {
		t.Fatal(err)
	}
	parts := regexp.MustCompile(`target:MOD|mod_revision:0|\b(request_put|request_delete_range|request_range|lease|version):`)
	seen := map[string]bool{}
	for line := range strings.Lines(string(text)) {
		probe := strings.Contains(line, "/benchctl/open") // sent when the store is opened
		if strings.Contains(line, `"request stats"`) && strings.Contains(line, "KV/Txn") && !probe {
			seen[strings.Join(parts.FindAllString(line, -1), " ")] = true
		}
	}
	want := []string{
		"target:MOD mod_revision:0 request_put:",        // create
		"target:MOD mod_revision:0 request_put: lease:", // create an event
		"target:MOD request_delete_range: request_range:",
		"target:MOD request_put: lease: request_range:", // update an event
		"target:MOD request_put: request_range:",
		"version: request_put: request_range:", // elect the compactor
	}
	if got := slices.Sorted(maps.Keys(seen)); !slices.Equal(got, want) {
		t.Errorf("transactions\n%q, want\n%q", got, want)
	}
}
