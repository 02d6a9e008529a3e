package answers_test

import (
	"os"
	"path/filepath"
	"regexp"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/testing/clitest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
)

// ageOfResults matches a note that depends on today's date.
var ageOfResults = regexp.MustCompile(`· the newest selected result is .*\n`)

// These files pin the layout of answers, so that other tests need not. UPDATE=1 rewrites them.
func TestAnswerScreens(t *testing.T) {
	t.Parallel()
	testenv.Slow(t)
	for _, c := range []struct {
		name, archive, command string
		code                   int
	}{
		{"two-sweeps", "tryouts", "compare etcd zookeeper", cmdenv.ExitDone},
		{"three-stores", "notebook", "compare etcd zookeeper raftembed", cmdenv.ExitDone},
		{"option", "both-suites-5", "compare --by option.connections experiment:1 store:etcd", cmdenv.ExitDone},
		{"gate", "notebook", "compare 4 5 --fail-on 'throughput<-10%' --fail-on 'p99>+20%'", cmdenv.ExitThreshold},
		{"suite", "both-suites-5", "report 1", cmdenv.ExitDone},
		{"threads", "notebook", "report 1", cmdenv.ExitDone},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			s := clitest.HistoryShell(t)
			s.Env = append(s.Env, "COLUMNS=80", "LC_ALL=C.UTF-8", "TZ=UTC")
			testenv.Must(t, os.Rename(clitest.UnpackArchive(t, "archives/"+c.archive+".db.gz"), filepath.Join(s.Dir, cmdenv.DefaultArchive)))
			got := "$ benchctl " + c.command + "\n" + s.ExpectExit(t, "benchctl "+c.command, c.code)
			got = ageOfResults.ReplaceAllString(got, "")
			golden := filepath.Join("testdata", "answers", c.name+".golden")
			if os.Getenv("UPDATE") != "" {
				clitest.WriteFile(t, golden, got)
			}
			want, err := os.ReadFile(golden)
			testenv.Must(t, err)
			if diff := cmp.Diff(string(want), got); diff != "" {
				t.Errorf("%s differs (-want +got):\n%s", golden, diff)
			}
		})
	}
}
