package runs_test

import (
	"database/sql"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/testing/clitest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
	"github.com/benchctl/benchctl/internal/testing/teststores"
	"github.com/benchctl/benchctl/internal/text/secret"
)

const passedOnValue = "GH_PAT=PW-passed"

// passOn returns a command whose driver repeats $GH_PAT wherever it can.
func (c leakCheck) passOn(env string, more ...string) []string {
	args := []string{"run", "w.yaml", "--store", "indiscreet", "--nodes", "1", "--threads", "1", "-v", "--env", "RECEIVED=" + c.received, "--env", env}
	return append(args, more...)
}

// expectRuns counts the complete runs of a selection.
func (c leakCheck) expectRuns(term string, want int) {
	c.Helper()
	s := clitest.StartIn(c.T, c.dir, nil, c.archive, "runs", strings.ReplaceAll(term, "PW", teststores.Marked), "state:complete")
	s.Wait()
	if got := strings.Count(s.Stdout.String(), " complete "); got != want {
		c.Errorf("%s selects %d runs, want %d:\n%s%s", term, got, want, s.Stdout.String(), s.Stderr.String())
	}
}

func TestAPassedOnValueIsArchivedAsAFingerprint(t *testing.T) {
	t.Parallel()
	testenv.Slow(t)
	c := newLeakCheck(t)
	env := []string{passedOnValue}
	c.run(0, env, c.passOn("GH_PAT", "--dry-run")...)
	c.run(0, env, c.passOn("GH_PAT", "--dry-run", "--json")...)
	c.run(cmdenv.ExitFailed, env, c.passOn("GH_PAT")...)

	c.write(c.received, "")
	for _, wrong := range []string{"GH_PAT=", "GH_PAT=PW-other"} {
		if refusal := c.run(cmdenv.ExitUsage, []string{wrong}, "run", "--resume", "1"); !strings.Contains(refusal, "$GH_PAT ") {
			t.Errorf("the refusal does not name the variable: %s", refusal)
		}
	}
	c.expectReceived("")
	c.run(0, env, "run", "--resume", "1", "--repeat", "2", "-v")
	c.expectReceived("PW-passed")

	c.run(0, []string{"GH_PAT=PW-other"}, c.passOn("GH_PAT", "--json")...)
	c.expectRuns("env.GH_PAT:PW-passed", 2)
	c.expectRuns("env.GH_PAT:PW-other", 1)
	for _, command := range []string{"experiments --json", "report experiment:1 --json", "report experiment:1 -o deck"} {
		c.run(0, env, strings.Fields(command)...) // the reader's shell has the value too
	}
	c.display()
	c.searchFiles("")

	// A driver declares SALT secret.
	output := c.run(0, []string{"SALT=PW-salt", "PGPASSWORD=PW-env"}, c.passOn("SALT", "--env", "PGPASSWORD", "--json")...)
	if strings.Contains(output, secret.Mask+"#") {
		t.Errorf("a secret has a fingerprint: %s", output)
	}
}

func TestAValueThatAnOlderReleasePassedOnContinuesItsSeries(t *testing.T) {
	t.Parallel()
	testenv.Slow(t)
	c := newLeakCheck(t)
	c.write(c.received, "")
	typed := strings.ReplaceAll(passedOnValue, "PW", teststores.Marked)
	if s := clitest.StartIn(t, c.dir, nil, c.archive, c.passOn(typed)...); s.Wait() != cmdenv.ExitDone {
		t.Fatal(s.Stderr.String())
	}
	db, err := sql.Open("sqlite3", c.archive)
	testenv.Must(t, err)
	_, err = db.Exec("update runs set seal = null; update experiments set command = replace(command, ?, 'GH_PAT')", typed)
	testenv.Must(t, err)
	testenv.Must(t, db.Close())

	c.run(0, []string{"GH_PAT="}, "run", "--resume", "1", "--repeat", "2", "-v") // the old plan has the value
	c.expectReceived("PW-passed")
	c.run(0, []string{passedOnValue}, c.passOn("GH_PAT", "--repeat", "2")...)
	c.expectRuns(`env.GH_PAT:"`+secret.Variable("GH_PAT", teststores.Marked+"-passed")+`"`, 4)
	c.run(0, nil, "experiments", "--json")
	c.run(0, nil, "history", "--json")
	c.display()
	c.searchFiles(c.archive)
	if ids := c.run(0, nil, "sql", "--format", "csv", "select group_concat(id) as ids from runs where instr(setup, '-passed')"); ids != "ids\n1\n" {
		t.Errorf("want the value only in the old run: %s", ids)
	}
}
