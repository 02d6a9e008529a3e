package answers_test

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/testing/clitest"
)

func TestServeAddressInUse(t *testing.T) {
	t.Parallel()
	file := filepath.Join(t.TempDir(), "a.db")
	if s := clitest.Start(t, file, "run", "--store", "memory", "--nodes", "1", "--threads", "1", "--duration", "5ms", "--warmup", "5ms", "--serve=127.0.0.1:0"); s.Wait() != 0 || !strings.Contains(s.Stderr.String(), "/live while they happen") {
		t.Fatal(s.Stderr.String())
	}
	address := clitest.Served(t, file)
	taken := strings.TrimSuffix(strings.TrimPrefix(address, "http://"), "/")
	s := clitest.Start(t, file, "serve", "--listen", taken)
	if code := s.Wait(); code != cmdenv.ExitUsage || !strings.Contains(s.Stderr.String(), taken+" is in use") {
		t.Errorf("exit code %d\n%s", code, s.Stderr.String())
	}
}
