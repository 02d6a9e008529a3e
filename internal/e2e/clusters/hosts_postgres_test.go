package clusters_test

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/benchctl/benchctl/core/driver/drivertest"
	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/testing/clitest"
	"github.com/benchctl/benchctl/internal/testing/sshtest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
	"github.com/benchctl/benchctl/plugins/postgres"
)

// Under root, the servers' user can reach neither the uploaded plugin nor the agent.
func TestPostgresOnRemoteHosts(t *testing.T) {
	t.Parallel()
	drivertest.Needs(t, postgres.Driver())
	servers := sshtest.Servers(t, 2)
	testenv.Must(t, os.Chmod(filepath.Dir(servers[0].Temp), 0o711))
	// PostgreSQL's own limit is 100 connections.
	s := startOn(t, servers, "run", clitest.Creating(t), "--store", "postgres", "--nodes", "2", "--threads", "110", "--duration", "500ms", "--repeat", "1")
	if code := s.Wait(); code != cmdenv.ExitDone {
		t.Fatalf("exit code %d:\n%s", code, s.Stderr.String())
	}
	got := s.Ask(`select state, guarantees ->> 'held_by', guarantees ->> '$.servers[0].name', store_version like 'PostgreSQL %' from runs`)
	if want := "complete,majority,PostgreSQL,1"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
