package runs_test

import (
	"database/sql"
	"fmt"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/testing/clitest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
)

func TestLawTheAdvisedBudgetAllowsTheAdvisedRepeats(t *testing.T) {
	testenv.Slow(t)
	t.Parallel()
	advised := regexp.MustCompile(`benchctl (suite run .*? --repeat (\d+))`)
	// Neither noisy pair of stores lets the advised experiment stop early.
	for flags, milliseconds := range map[string][2]time.Duration{
		"--budget 1s":             {4, 6},
		"--budget 45s":            {20, 30},
		"--budget 50s --repeat 3": {20, 30},
	} {
		t.Run(flags, func(t *testing.T) {
			l := newRoundsLab(t)
			l.beforeRound = func(round int, stores map[string]clitest.StoreModel, _ func()) {
				stores["beta"] = storeWithLatency(milliseconds[round%2] * time.Millisecond)
			}
			answer, _ := l.run("suite run compare-stores"+oneSetup+" "+flags, cmdenv.ExitDone)
			advice := advised.FindStringSubmatch(strings.Join(strings.Fields(strings.ReplaceAll(answer, `\`, "")), " "))
			if advice == nil {
				t.Fatalf("the answer has no command:\n%s", answer)
			}
			l.run(advice[1], cmdenv.ExitDone)
			var repeats int
			db, err := sql.Open("sqlite3", filepath.Join(l.dir, "a.db"))
			testenv.Must(t, err)
			defer db.Close()
			testenv.Must(t, db.QueryRow("select max(repeat) + 1 from runs where experiment = 2").Scan(&repeats))
			if fmt.Sprint(repeats) != advice[2] {
				t.Errorf("%s ended after %d repeats", advice[1], repeats)
			}
		})
	}
}
