package archives_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/testing/clitest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
)

const backedUpWorkload = `name: mine
version: 1
keys: {space: shared, count: 10}
values: {size: 100}
phases:
  - {name: busy, mix: {create: 1}, fill: true}
`

func TestAPartialBackupWarnsOfAnotherExperimentsWorkloadText(t *testing.T) {
	t.Parallel()
	testenv.Slow(t)
	s := clitest.HistoryShell(t)
	file := filepath.Join(s.Dir, "text.db")
	clitest.ImportNight(t, file, 1, 1000)
	for _, summary := range []string{"The load of ExampleBank", "A cache"} {
		testenv.Must(t, os.WriteFile(filepath.Join(s.Dir, "w.yaml"), []byte(backedUpWorkload+"summary: "+summary+"\n"), 0o600))
		s.Must(t, "benchctl run w.yaml --archive text.db --store memory --nodes 1 --threads 1 --repeat 1")
	}
	expectWarning := func(file, selection string, want bool) {
		t.Helper()
		out := expectOutcome(t, file, "archive backup --replace "+file+".part "+selection, cmdenv.ExitDone)
		if strings.Contains(out, "summary and comments of workload mine@1") != want {
			t.Errorf("%s: want a warning: %t, got:\n%s", selection, want, out)
		}
	}
	expectWarning(file, "experiment:1", false)
	expectWarning(file, "experiment:2", false)
	expectWarning(file, "experiment:2,3", false)
	expectWarning(file, "experiment:3", true)
	expectWarning(file+".part", "experiment:3", true)
	out := expectOutcome(t, file, "archive remove experiment:2 --yes", cmdenv.ExitDone)
	if strings.Contains(out, "later imports") {
		t.Errorf("no import was removed, but the output is:\n%s", out)
	}
	expectWarning(file, "experiment:3", true)
	expectWarning(file, "experiment:1", false)
}
