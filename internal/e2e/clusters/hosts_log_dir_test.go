package clusters_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/testing/clitest"
	"github.com/benchctl/benchctl/internal/testing/sshtest"
)

func TestLogDirOnRemoteHosts(t *testing.T) {
	t.Parallel()
	servers := sshtest.Servers(t, 1)
	dir := filepath.Join(t.TempDir(), "log")
	run := func() *clitest.Process {
		return startOn(t, servers, "run", clitest.Creating(t), "--store", "etcd", "--nodes", "1", "--threads", "1", "--duration", "200ms",
			"--repeat", "1", "--log-dir", dir)
	}
	s := run()
	if code := s.Wait(); code == cmdenv.ExitDone || !strings.Contains(s.Stderr.String(), "log directory "+dir) {
		t.Fatalf("a missing directory gives exit code %d:\n%s", code, s.Stderr.String())
	}
	if err := os.Mkdir(dir, 0o700); err != nil {
		t.Fatal(err)
	}
	s = run()
	if code := s.Wait(); code != cmdenv.ExitDone {
		t.Fatalf("exit code %d:\n%s", code, s.Stderr.String())
	}
	if got := s.Ask("select guarantees ->> 'log_mount' <> '', fsync_ns > 0 from runs"); got != "1,1" {
		t.Errorf("the log's disk was not recorded: %s", got)
	}
	if left, err := os.ReadDir(dir); err != nil || len(left) > 0 {
		t.Errorf("left in the log directory: %v, %v", left, err)
	}
}
