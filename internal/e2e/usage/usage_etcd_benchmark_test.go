package usage_test

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/internal/cli"
	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/testing/clitest"
)

func TestFlagsOfEtcdsBenchmarkAreTranslated(t *testing.T) {
	t.Parallel()
	for line, wanted := range map[string][]string{
		"run --conns=10 --clients=100 --total 5000 --val-size 256 --target-leader": {
			"etcd.connections=10", "--threads 100", "total-ops: 5000", "size=256", "--clients leader"},
		"suite run sizing --clients 50":            {"`--param clients=50`"},
		"run kubernetes --clients 50":              {"`benchctl run read-write --threads 50`"},
		"run --store etcd --clients 100":           {"--threads 100"},
		"run --clients leader --key-space-size 10": {"--param keys=10"},
	} {
		s := clitest.Start(t, filepath.Join(t.TempDir(), "a.db"), strings.Fields(line)...)
		s.Ends(line, cmdenv.ExitUsage)
		text := s.Stderr.String()
		for _, want := range wanted {
			if !strings.Contains(text, want) {
				t.Errorf("%s: the error lacks %q: %s", line, want, text)
			}
		}
		if strings.Contains(text, "--threads N") {
			t.Errorf("%s: a placement was taken for a number of clients: %s", line, text)
		}
	}
}

func TestTheManualListsTheFlagsOfEtcdsBenchmark(t *testing.T) {
	t.Parallel()
	text := clitest.DocPage(t, "stores/etcd.md")
	for _, f := range cli.BenchmarkFlags {
		if !strings.Contains(text, "| `--"+f.Name) || !strings.Contains(text, "| "+f.Instead+" |") {
			t.Errorf("the table lacks --%s: %s", f.Name, f.Instead)
		}
	}
}
