package runs_test

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/testing/clitest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
)

func TestKineIsNotTakenForEtcd(t *testing.T) {
	t.Parallel()
	c := clitest.DefaultKine.Start(t)
	s := clitest.Start(t, filepath.Join(t.TempDir(), "a.db"), "run", "--dry-run", "--store", "etcd", "--endpoints", c.Address)
	s.Ends("the wrong store", cmdenv.ExitFailed)
	clitest.ExpectMentions(t, s.Stderr.String(), "is kine, not etcd", "--store kine")
}

func TestOpenFileLimitIsCheckedBeforeTheRun(t *testing.T) {
	testenv.Slow(t)
	t.Parallel()
	for args, want := range map[string]int{
		"--threads 800":  cmdenv.ExitDone,
		"--threads 1000": cmdenv.ExitUsage,
		"live-clients --param clients=500 --threads 16":  cmdenv.ExitDone,
		"live-clients --param clients=500 --threads 200": cmdenv.ExitUsage,
	} {
		s := clitest.Prepared(t, "", nil, filepath.Join(t.TempDir(), "a.db"), strings.Fields("run --dry-run --store etcd --nodes 1 "+args)...)
		s.Cmd.Path = "/bin/sh"
		s.Cmd.Args = append([]string{"sh", "-c", `ulimit -n 1024 && exec "$0" "$@"`}, s.Cmd.Args...)
		s.Begin()
		s.Ends(args, want)
		if want == cmdenv.ExitUsage {
			clitest.ExpectMentions(t, s.Stderr.String(), "open files", "1,024", "ulimit -Hn")
		}
	}
}
