package archives_test

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/benchctl/benchctl/internal/cli"
	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/testing/clitest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
)

// outcomeOn returns the output and the exit code of a command line.
func outcomeOn(t *testing.T, file, line string) (string, int) {
	var out bytes.Buffer
	args := strings.Split(line, " ")
	if args[0] == "sql" {
		args = strings.SplitN(line, " ", 2)
	}
	args = append(args, "--archive", file)
	code := cli.Run(t.Context(), cmdenv.Environment{Args: args, Stdout: &out, Stderr: &out, Getenv: func(string) string { return "" }})
	return strings.ReplaceAll(out.String(), file, "ARCHIVE"), code
}

// acceptanceStamp matches the random ID and the date of an acceptance.
var acceptanceStamp = regexp.MustCompile(`accepted on [^(]*\(\w{8}\)|acceptance \w{8} of \S+ \S+ \S+`)

func expectSameAnswers(t *testing.T, want, got string) {
	t.Helper()
	answersOf := func(file string) map[string]string {
		answers := map[string]string{}
		for _, line := range []string{
			"runs",
			"experiments",
			"report",
			"compare --by store",
			"history",
			"history --fail-on throughput<-10%",
			"sql select * from results",
			"sql select * from leads order by experiment, rowid",
			"sql select * from sizings order by experiment, rowid",
			"sql select run_uid, metric, part, results from acceptances order by 1, 2, 3",
		} {
			out, code := outcomeOn(t, file, line)
			if code != cmdenv.ExitDone && strings.HasPrefix(line, "sql") {
				t.Errorf("%s: %s", line, out)
			}
			answers[line] = fmt.Sprintln(acceptanceStamp.ReplaceAllString(out, ""), code)
		}
		return answers
	}
	if diff := cmp.Diff(answersOf(want), answersOf(got)); diff != "" {
		t.Error(diff)
	}
}

func TestLawARemovedExperimentNeverRan(t *testing.T) {
	testenv.Slow(t)
	t.Parallel()
	accept := []string{"history", "accept", "--fail-on", "throughput<-10%", "--reason", "slower disks"}
	for name, c := range map[string]struct {
		night, throughput int
		slowerFrom        int
		withdraws         bool
	}{
		"an outlier":                 {5, 100, 22, false},
		"within the accepted level":  {25, 4000, 22, false},
		"within a short level":       {27, 4000, 26, false},
		"the newest accepted result": {31, 4000, 22, true},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			directory := t.TempDir()
			never := filepath.Join(directory, "never.db")
			tidied := filepath.Join(directory, "tidy.db")
			part := filepath.Join(directory, "part.db")
			for night := 2; night <= 30; night += 2 {
				clitest.ImportNight(t, never, night, 8000-4000*(night/c.slowerFrom))
			}
			clitest.ArchiveOutput(t, never, "archive", "backup", tidied)
			clitest.ImportNight(t, tidied, c.night, c.throughput) // it comes last, so that the other numbers agree
			clitest.ArchiveOutput(t, tidied, accept...)
			clitest.ArchiveOutput(t, tidied, "archive", "backup", part, "16")
			out := clitest.ArchiveOutput(t, tidied, "archive", "remove", "experiment:16", "--yes")
			if c.withdraws {
				clitest.ExpectMentions(t, string(out), "withdraws", "slower disks")
			} else {
				clitest.ArchiveOutput(t, never, accept...)
			}
			expectSameAnswers(t, never, tidied)
			clitest.ArchiveOutput(t, tidied, "archive", "merge", part)
			clitest.ArchiveOutput(t, tidied, "history", "--fail-on", "throughput<-10%")
		})
	}
}

func TestRemovalAndBackupAgreeOnTheArchiveOfEveryRelease(t *testing.T) {
	testenv.Slow(t)
	t.Parallel()
	names, err := filepath.Glob(testenv.Fixture("compat/*/archive.db"))
	testenv.Must(t, err)
	for _, name := range append(names, testenv.Fixture("nights/0.10.0.db.gz")) {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			file := clitest.UnpackArchive(t, strings.TrimPrefix(name, testenv.Fixture(".")+"/"))
			const contents = `select runs.uid, e.uid, (select count(*) from chunks where run_id = runs.id)
				from experiments e left join runs on e.id = experiment order by 1, 2`
			before := clitest.QueryRows(t, file, contents)
			chosen := "experiment:2"
			if strings.Contains(name, "3ae56f03") {
				// Experiment 2 was removed. Experiment 3 is part of an accepted level, which a removal shortens and a backup does not.
				chosen = "experiment:8"
			}
			// Both paths have the same length, because a path in a hint affects the width of a table.
			rest := filepath.Join(t.TempDir(), filepath.Base(file))
			clitest.ArchiveOutput(t, file, "archive", "backup", file+".one", chosen)
			clitest.ArchiveOutput(t, file, "archive", "backup", rest, "NOT", chosen)
			if len(clitest.PlainRows(t, file, "select name from sqlite_schema where name = 'leads'")) > 0 {
				clitest.ArchiveOutput(t, file, "archive", "upgrade") // earlier releases rounded the last digit differently
			}
			clitest.ArchiveOutput(t, file, "archive", "remove", chosen, "--yes")
			expectSameAnswers(t, rest, file)
			if free := clitest.PlainRows(t, file, "pragma freelist_count"); free[0] != "0" {
				t.Errorf("%s pages were not returned", free[0])
			}
			clitest.ArchiveOutput(t, file, "archive", "merge", file+".one", rest)
			if diff := cmp.Diff(before, clitest.QueryRows(t, file, contents)); diff != "" {
				t.Error(diff)
			}
			if out := clitest.ArchiveOutput(t, file, "archive", "verify"); bytes.Contains(out, []byte("lost")) {
				t.Errorf("%s", out)
			}
		})
	}
}

func TestAPartialBackupWarnsOfRunsThatAMergeWouldSkip(t *testing.T) {
	t.Parallel()
	file := filepath.Join(t.TempDir(), "a.db")
	clitest.ImportNight(t, file, 1, 1000)
	clitest.ImportNight(t, file, 2, 1000)
	clitest.PlainRows(t, file, "update runs set seed = 7 where experiment = 2 returning id")
	for experiment, want := range map[string]bool{"1": false, "2": true} {
		out, code := outcomeOn(t, file, "archive backup "+file+experiment+" "+experiment)
		if code != cmdenv.ExitDone || strings.Contains(out, "corrupt") != want {
			t.Errorf("experiment %s: exit code %d:\n%s", experiment, code, out)
		}
	}
}

func TestOnlyWholeExperimentsAreRemovedOrBackedUp(t *testing.T) {
	t.Parallel()
	file := filepath.Join(t.TempDir(), "a.db")
	clitest.ImportNight(t, file, 1, 1000)
	clitest.ImportNight(t, file, 2, 1000)
	before, err := os.ReadFile(file)
	testenv.Must(t, err)
	const remove = "archive remove --yes "
	backup := "archive backup " + file + ".part "
	for _, c := range []struct {
		line    string
		code    int
		mention string
	}{
		{"archive remove --yes", cmdenv.ExitUsage, "experiment:"},
		{remove + "", cmdenv.ExitUsage, "experiment:"},
		{remove + "*", cmdenv.ExitUsage, ""},
		{remove + "1", cmdenv.ExitUsage, "experiment:1"},
		{remove + "last", cmdenv.ExitUsage, "experiment:last"},
		{remove + "run:7", cmdenv.ExitUsage, "experiment:2"},
		{remove + "last:1", cmdenv.ExitUsage, "experiment:2"},
		{remove + "experiment:1 alpha", cmdenv.ExitUsage, "3 of the 6"},
		{remove + "experiment:1 op:put", cmdenv.ExitUsage, "op:put"},
		{remove + "experiment:3", cmdenv.ExitFailed, "experiment:3"},
		{remove + "store:gamma", cmdenv.ExitFailed, "gamma"},
		{remove + "NOT store:alpah", cmdenv.ExitUsage, "did you mean alpha?"},
		{remove + "NOT experiment:11", cmdenv.ExitUsage, "experiment:11 matches no run"},
		{remove + "NOT store:/^alpah/", cmdenv.ExitUsage, "store:/^alpah/ matches no run"},
		{remove + "NOT store:/^alpha/,/^btea/", cmdenv.ExitUsage, "store:/^btea/ matches no run"},
		{remove + "NOT threads:100..", cmdenv.ExitUsage, "threads:100.. matches no run"},
		{remove + "NOT experiment:11..", cmdenv.ExitUsage, "experiment:11.. matches no run"},
		{remove + "NOT (experiment:1 experiment:2)", cmdenv.ExitUsage, "matches no run"},
		{remove + "NOT (run:1 run:7)", cmdenv.ExitUsage, "(run:1 run:7) matches no run"},
		{remove + "NOT (run:1..6 OR (store:/x/))", cmdenv.ExitUsage, "store:/x/ matches no run"},
		{remove + "nodes:3 -store:/x/", cmdenv.ExitUsage, "NOT store:/x/"},
		{remove + "(-store:/x/)", cmdenv.ExitUsage, "store:/x/ matches no run"},
		{remove + "NOT NOT NOT store:/x/", cmdenv.ExitUsage, "store:/x/ matches no run"},
		{remove + "NOT NOT store:/x/", cmdenv.ExitFailed, "no run matches"},
		{remove + "NOT state:failed", cmdenv.ExitUsage, "state:failed matches no run"},
		{remove + "NOT since:2027", cmdenv.ExitUsage, "since:2027 matches no run"},
		{remove + "NOT store:/x/ last:6", cmdenv.ExitUsage, "store:/x/ matches no run"},
		{remove + "store!=alpha", cmdenv.ExitUsage, "NOT"},
		{backup + "NOT store:/^alpah/", cmdenv.ExitUsage, "matches no run"},
		{backup + "NOT threads:100..", cmdenv.ExitUsage, "matches no run"},
		{remove + "--dry-run NOT experiment:2..", cmdenv.ExitDone, "1 experiment with 6 runs"},
		{remove + "--dry-run NOT since:2026-01-02T00:00:00Z", cmdenv.ExitDone, "1 experiment with 6 runs"},
		{remove + "--dry-run NOT (NOT nodes:3)", cmdenv.ExitDone, "2 experiments with 12 runs"},
		{remove + "--dry-run NOT (run:1..6 origin:external,published)", cmdenv.ExitDone, "1 experiment with 6 runs"},
		{backup + "NOT label.secret:yes", cmdenv.ExitUsage, "matches no run"},
		{remove + "--dry-run NOT experiment:1", cmdenv.ExitDone, "1 experiment with 6 runs"},
		{remove + "--dry-run run:7..12", cmdenv.ExitDone, "1 experiment with 6 runs"},
		{remove + "--dry-run experiment:last", cmdenv.ExitDone, "1 experiment with 6 runs"},
		{remove + "--dry-run nodes:3", cmdenv.ExitDone, "2 experiments with 12 runs"},
		{backup + "", cmdenv.ExitUsage, "experiment:"},
		{backup + "alpha", cmdenv.ExitUsage, "3 of the 6"},
		{"archive backup experiment:1", cmdenv.ExitUsage, "file"},
		{"archive delete experiment:1", cmdenv.ExitUsage, "archive remove"},
		{"archive rm experiment:1 --yes", cmdenv.ExitUsage, "archive remove"},
		{"rm 1", cmdenv.ExitUsage, "archive remove"},
	} {
		out, code := outcomeOn(t, file, c.line)
		if code != c.code || !strings.Contains(out, c.mention) {
			t.Errorf("%s: exit code %d, want %d and %q:\n%s", c.line, code, c.code, c.mention, out)
		}
	}
	after, err := os.ReadFile(file)
	if err != nil || !bytes.Equal(before, after) {
		t.Errorf("the archive has changed (error: %v)", err)
	}
}
