package runs_test

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/deploy/machine"
	"github.com/benchctl/benchctl/internal/testing/clitest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
)

func TestASizingSaysIfItsDataDoesNotFitIntoMemory(t *testing.T) {
	t.Parallel()
	clitest.NeedSeccomp(t)
	dir := t.TempDir()
	here, err := machine.Read(t.Context(), dir)
	testenv.Must(t, err)
	onDisk := !machine.KeptInMemory(here.Filesystem)
	const terabytes = "--param size=100000 --param writes=500 --duration 1h"
	for flags, want := range map[string]bool{
		terabytes:                        onDisk,
		terabytes + " --data-dir " + dir: false,
	} {
		args := "suite run sizing --store etcd --nodes 3 --hardware cloud --require p99<50ms --dry-run " + flags
		s := clitest.Start(t, filepath.Join(dir, "a.db"), strings.Fields(args)...)
		code := s.Wait()
		if code != cmdenv.ExitDone || strings.Contains(s.Stderr.String(), "/dev/shm is unusable or too small") != want {
			t.Errorf("%s: exit code %d, want a warning: %t\n%s", flags, code, want, &s.Stderr)
		}
	}
}
