package cli

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/testing/testenv"
)

func TestKineIsNotTakenForEtcd(t *testing.T) {
	t.Parallel()
	c := defaultKine.start(t)
	s := start(t, filepath.Join(t.TempDir(), "a.db"), "run", "--dry-run", "--store", "etcd", "--endpoints", c.address)
	s.ends("the wrong store", cmdenv.ExitFailed)
	expectMentions(t, s.stderr.String(), "is kine, not etcd", "--store kine")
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
		s := prepared(t, "", nil, filepath.Join(t.TempDir(), "a.db"), strings.Fields("run --dry-run --store etcd --nodes 1 "+args)...)
		s.cmd.Path = "/bin/sh"
		s.cmd.Args = append([]string{"sh", "-c", `ulimit -n 1024 && exec "$0" "$@"`}, s.cmd.Args...)
		s.begin()
		s.ends(args, want)
		if want == cmdenv.ExitUsage {
			expectMentions(t, s.stderr.String(), "open files", "1,024", "ulimit -Hn")
		}
	}
}
