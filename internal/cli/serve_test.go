package cli

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/internal/archive"
	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/cli/present"
)

// served starts the web UI for an archive and returns its URL.
func served(t testing.TB, file string) string {
	t.Helper()
	_, a := newRoot(cmdenv.Environment{Stdout: t.Output(), Stderr: t.Output(), Getenv: func(string) string { return "" }})
	a.ArchivePath = file
	from, err := archive.OpenReadOnly(t.Context(), file)
	if err != nil {
		t.Fatal(err)
	}
	shown, err := present.StartWebUI(t.Context(), a, from, "127.0.0.1:0", false)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := shown.Wait(); err != nil { // the test's context has ended
			t.Error(err)
		}
		if err := from.Close(); err != nil {
			t.Error(err)
		}
	})
	return shown.Address
}

func TestServeAddressInUse(t *testing.T) {
	t.Parallel()
	file := filepath.Join(t.TempDir(), "a.db")
	if s := start(t, file, "run", "--store", "memory", "--nodes", "1", "--threads", "1", "--duration", "5ms", "--warmup", "5ms", "--serve=127.0.0.1:0"); s.wait() != 0 || !strings.Contains(s.stderr.String(), "/live while they happen") {
		t.Fatal(s.stderr.String())
	}
	address := served(t, file)
	taken := strings.TrimSuffix(strings.TrimPrefix(address, "http://"), "/")
	s := start(t, file, "serve", "--listen", taken)
	if code := s.wait(); code != cmdenv.ExitUsage || !strings.Contains(s.stderr.String(), taken+" is in use") {
		t.Errorf("exit code %d\n%s", code, s.stderr.String())
	}
}
