package usage_test

import (
	"fmt"
	"net"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/testing/clitest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
	"github.com/benchctl/benchctl/internal/text/limits"
	"github.com/benchctl/benchctl/internal/workload"
)

// TestInputBeyondEachLimitIsRejected checks that the code enforces every limit in the
// table. A value one above the maximum must be rejected, with one short line that states
// the maximum.
func TestInputBeyondEachLimitIsRejected(t *testing.T) {
	t.Parallel()
	testenv.Slow(t)
	script, err := filepath.Abs("testdata/beyond.sh")
	if err != nil {
		t.Fatal(err)
	}
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer listener.Close()
	for _, l := range limits.All() {
		switch l {
		case limits.WebSelectionLength:
			continue // internal/app/web tests this limit
		case limits.MetricsSize, limits.MetricsLines, limits.MetricsSeries, limits.ProfileSize, limits.ProfileEntries, limits.ProfileParts, limits.RecordingSize:
			continue // these limit what servers deliver, and only cause warnings
		}
		t.Run(l.Name, func(t *testing.T) {
			dir := t.TempDir()
			s := clitest.Shell{Dir: dir, Env: append(os.Environ(), "BENCHCTL_ARCHIVE=a.db", "TMPDIR="+dir, "ADDRESS="+listener.Addr().String())}
			_, stderr, code, err := s.Run(fmt.Sprintf("sh '%s' %q %d", script, l.Name, l.Max+1))
			maximum := regexp.MustCompile(fmt.Sprintf(`^benchctl: .*[ (](%d|%s)([^\d,]|, ).*\n?$`, l.Max, l))
			if err != nil || code == cmdenv.ExitDone || len(stderr) > 250 || !maximum.MatchString(stderr) {
				t.Errorf("exit code %d, %v, want one short line with %s:\n%.500s", code, err, l, stderr)
			}
		})
	}
	if workload.MaxSource != limits.YAMLSize.Max {
		t.Errorf("workload.MaxSource is %d, want %s", workload.MaxSource, limits.YAMLSize)
	}
}

func TestImpossibleRunsAreRejected(t *testing.T) {
	t.Parallel()
	for flags, want := range map[string]string{
		`--label "k=$(printf 'caf\351')"`:                    `label "k": value "caf\xe9" is not valid UTF-8`,
		`--env "K=$(printf 'caf\351')"`:                      `environment variable "K": value "caf\xe9" is not valid UTF-8`,
		"--param keys=100000000 --param size=16777216":       "stores at least 1,526 TiB of values in memory",
		"--threads 1000000 --param size=16777216":            "15.3 TiB of memory for 1,000,000 threads",
		"--repeat 10000000":                                  "at most 100000;",
		"--duration 2562047h --warmup 2562047h --repeat 100": "exceeds the limit of 1,000 days",
	} {
		dir := t.TempDir()
		s := clitest.Shell{Dir: dir, Env: append(os.Environ(), "BENCHCTL_ARCHIVE=a.db", "TMPDIR="+dir)}
		stdout, stderr, code, err := s.Run("benchctl run read-write --store memory --nodes 1 --dry-run " + flags)
		if err != nil || code != cmdenv.ExitUsage || stdout != "" || strings.Count(stderr, "\n") != 1 || !strings.Contains(stderr, want) {
			t.Errorf("%s: exit code %d, %v, want %s:\n%s%s", flags, code, err, want, stdout, stderr)
		}
	}
}
