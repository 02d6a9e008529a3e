package archives_test

import (
	"math/rand/v2"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/testing/clitest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
)

// TestCommandsOnCorruptArchives checks that each command either works on a corrupt archive
// or fails with a one-line error. internal/archive tests the underlying reads on many more
// archives.
func TestCommandsOnCorruptArchives(t *testing.T) {
	t.Parallel()
	testenv.Slow(t)
	dir := t.TempDir()
	s := clitest.Shell{Dir: dir, Env: append(os.Environ(), "BENCHCTL_ARCHIVE=a.db", "TMPDIR="+dir)}
	s.Must(t, "benchctl run --store memory --nodes 1 --threads 1 --repeat 2 --duration 20ms --warmup 20ms")
	whole, err := os.ReadFile(filepath.Join(dir, "a.db"))
	if err != nil {
		t.Fatal(err)
	}
	rng := rand.New(rand.NewPCG(11, 12))
	for name, damage := range map[string]func(data []byte) []byte{
		"cut": func(data []byte) []byte { return data[:len(data)*2/3] },
		"a page of zeros": func(data []byte) []byte {
			page := 4096 * (5 + rng.IntN(len(data)/4096-5))
			clear(data[page:][:4096])
			return data
		},
		"other bytes": func(data []byte) []byte {
			for range 20 {
				data[4096+rng.IntN(len(data)-4096)] = byte(rng.Uint32())
			}
			return data
		},
	} {
		if err := os.WriteFile(filepath.Join(dir, "damaged.db"), damage(append([]byte(nil), whole...)), 0o600); err != nil {
			t.Fatal(err)
		}
		for _, line := range []string{"runs", "show 1", "report", "plot throughput -o x.svg", "archive verify"} {
			_, stderr, code, err := s.Run("benchctl " + line + " --archive damaged.db")
			if err != nil || code != cmdenv.ExitDone && code != cmdenv.ExitFailed && code != cmdenv.ExitArchive || strings.Contains(stderr, "goroutine ") {
				t.Errorf("%s: %s exits with %d, %v:\n%s", name, line, code, err, stderr)
			}
		}
	}
}
