package runs_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/testing/clitest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
)

const plainComparison = "run put-get-mix --store alpha,beta --threads 4 --warmup 1s --duration 2s --param keys=10 --seed 1"

// archivedRuns returns the number of complete runs, and their cluster sizes.
func (l *roundsLab) archivedRuns() string {
	const query = "select count(*) || ' on ' || min(nodes) || '-' || max(nodes) from runs where state = 'complete'"
	lines := strings.Fields(string(clitest.ArchiveOutput(l.t, filepath.Join(l.dir, "a.db"), "sql", "--format", "csv", query)))
	return strings.Join(lines[len(lines)-3:], " ")
}

func TestAPlainComparisonStopsAtItsVerdict(t *testing.T) {
	testenv.Slow(t)
	t.Parallel()
	for flags, c := range map[string]struct {
		runs        string
		provisional int
	}{
		"":                     {"6 on 3-3", 2},
		"--paired=false":       {"8 on 3-3", 3},
		"--nodes 3 --repeat 1": {"2 on 3-3", 0},
	} {
		t.Run(flags, func(t *testing.T) {
			l := newRoundsLab(t)
			stdout, stderr := l.run(plainComparison+" "+flags, cmdenv.ExitDone)
			if got := l.archivedRuns(); got != c.runs || strings.Count(stderr, "provisional, after") != c.provisional {
				t.Errorf("the runs are %s, want %s with %d provisional results:\n%s", got, c.runs, c.provisional, stderr)
			}
			if strings.Contains(strings.ToLower(stdout), "too few runs") != (c.provisional == 0) || strings.Contains(stdout, "suite run") {
				t.Errorf("wrong verdict or advice:\n%s", stdout)
			}
			if strings.Contains(stderr, "wrote ") {
				t.Errorf("it wrote files that were not requested:\n%s", stderr)
			}
		})
	}
}

func TestAPlainComparisonOfOptionsStatesItsProvisionalLead(t *testing.T) {
	testenv.Slow(t)
	t.Parallel()
	const command = "run put-get-mix --store memory --option memory.delay=1ms,100ms --threads 1 --param keys=2 --param reads=0 --warmup 0s --duration 300ms"
	s := clitest.ExitsWith(t, cmdenv.ExitDone, command+" --paired=false --budget 1h --repeat 2")
	_, after, _ := strings.Cut(s.Stderr.String(), "provisional, after 1 repeat: ")
	line, _, _ := strings.Cut(after, "\n")
	if !strings.Contains(line, "×") {
		t.Errorf("the provisional result has no ratio:\n%s", &s.Stderr)
	}
}

func TestAnInterruptedPlainComparisonKeepsItsRounds(t *testing.T) {
	testenv.Slow(t)
	t.Parallel()
	l := newRoundsLab(t)
	l.interruptAfter(2)
	stdout, _ := l.run(plainComparison, cmdenv.ExitInterrupted)
	clitest.ExpectMentions(t, stdout, "Provisional", "alpha", "beta", "benchctl run --resume 1")
	report := filepath.Join(l.dir, "report")
	l.run("run --resume 1 --report "+report, cmdenv.ExitDone)
	if got := l.archivedRuns(); got != "6 on 3-3" {
		t.Errorf("the runs are %s", got)
	}
	_, err := os.Stat(filepath.Join(report, "index.html"))
	testenv.Must(t, err)
}

// With --repeat alone, the advised command would be unpaired, and measure other setups.
func TestAnUndecidedPlainComparisonAdvisesABudget(t *testing.T) {
	testenv.Slow(t)
	t.Parallel()
	l := newRoundsLab(t)
	l.beforeRound = func(round int, stores map[string]clitest.StoreModel, _ func()) {
		stores["beta"] = storeWithLatency(time.Duration(4700+1500*(round%2)) * time.Microsecond)
	}
	stdout, _ := l.run(plainComparison, cmdenv.ExitDone)
	if got := l.archivedRuns(); got != "20 on 3-3" {
		t.Errorf("the runs are %s:\n%s", got, stdout)
	}
	clitest.ExpectMentions(t, stdout, "--budget", "--repeat")
}
