package cli

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/internal/cli/cmdenv"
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
		s := start(t, filepath.Join(t.TempDir(), "a.db"), strings.Fields(line)...)
		s.ends(line, cmdenv.ExitUsage)
		text := s.stderr.String()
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
	text := docPage(t, "stores/etcd.md")
	for _, f := range benchmarkFlags {
		if !strings.Contains(text, "| `--"+f.name) || !strings.Contains(text, "| "+f.instead+" |") {
			t.Errorf("the table lacks --%s: %s", f.name, f.instead)
		}
	}
}
