package clusters_test

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/testing/clitest"
	"github.com/benchctl/benchctl/internal/testing/sshtest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
)

func TestVariableWeakensARemoteServer(t *testing.T) {
	t.Parallel()
	testenv.NeedProgram(t, testenv.Redis, "redis-server")
	servers := sshtest.Servers(t, 1)
	wrapper := filepath.Join(t.TempDir(), "redis")
	if err := os.WriteFile(wrapper, []byte("#!/bin/sh\nexec redis-server \"$@\" --appendonly \"$LOGGED\"\n"), 0o755); err != nil {
		t.Fatal(err)
	}
	s := startOn(t, servers, "run", clitest.Creating(t), "--store", "redis", "--nodes", "1", "--threads", "1", "--duration", "200ms", "--repeat", "1",
		"--option", "redis.binary="+wrapper, "--option", "redis.env.LOGGED=yes,no")
	if code := s.Wait(); code != cmdenv.ExitDone {
		t.Fatalf("exit code %d:\n%s", code, s.Stderr.String())
	}
	got := s.Ask(`select group_concat(guarantees ->> 'durability', ' ' order by setup ->> '$.options."env.LOGGED"') from runs`)
	if want := "memory fsync"; got != want {
		t.Errorf("durabilities %q, want %q", got, want)
	}
}
