package runs_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/pflag"

	"github.com/benchctl/benchctl/internal/app/suites"
	"github.com/benchctl/benchctl/internal/cli"
	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/cli/runcmd"
	"github.com/benchctl/benchctl/internal/plan/nextcommand"
	"github.com/benchctl/benchctl/internal/testing/clitest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
)

// expectVersion checks that a command has the plan of a version, and whether one line says that it was kept.
func expectVersion(t *testing.T, s clitest.Shell, command, ref string, noted bool) {
	t.Helper()
	command += " --dry-run --json"
	plan, stderr, code, err := s.Run(command)
	if err != nil || code != cmdenv.ExitDone {
		t.Fatalf("%s exits with %d: %v\n%s", command, code, err, stderr)
	}
	name, _, _ := strings.Cut(ref, "@")
	if named := strings.Replace(command, " "+name+" ", " "+ref+" ", 1); named == command || plan != s.Must(t, named) {
		t.Errorf("%s does not have the plan of %s:\n%s", command, ref, plan)
	}
	if notes := strings.Count(stderr, "keeping "+ref); notes > 1 || noted != (notes == 1) {
		t.Errorf("%s: want a note: %t\n%s", command, noted, stderr)
	}
}

// releaseJob is a command that can run two versions of its suite. A dry run tries to create the network of
// each planned run, so one repeat saves time.
const releaseJob = "benchctl suite run etcd-release bundled bundled --repeat 1"

// recordJob gives the experiments that meet an SQL condition another command and suite.
func recordJob(t *testing.T, s clitest.Shell, condition, command, ref string) {
	t.Helper()
	s.Change(t, fmt.Sprintf(`update experiments set command = '%s', plan = json_set(plan, '$.suite.ref', '%s') where %s`,
		strings.ReplaceAll(command, "'", "''"), ref, condition))
}

func TestABareNameKeepsTheArchivedVersion(t *testing.T) {
	testenv.Slow(t)
	t.Parallel()
	s := clitest.NightsShell(t, "0.7.0")
	recordJob(t, s, "id = 2", releaseJob, "etcd-release@3")
	expectVersion(t, s, releaseJob, "etcd-release@3", true)
	for _, other := range []string{" --threads 3", " --archive absent.db"} {
		_, stderr, code, err := s.Run(releaseJob + other + " --dry-run")
		if err != nil || code != cmdenv.ExitDone || strings.Contains(stderr, "keeping") {
			t.Errorf("with%s, the command exits with %d, %v, or keeps a version:\n%s", other, code, err, stderr)
		}
	}
}

func TestACommandWithOtherOptionsKeepsTheVersion(t *testing.T) {
	testenv.Slow(t)
	t.Parallel()
	const option = " --option etcd.heartbeat=10ms"
	s := clitest.NightsShell(t, "0.7.0")
	recordJob(t, s, "id = 2", releaseJob, "etcd-release@3")
	expectVersion(t, s, releaseJob+option, "etcd-release@3", true)

	// A later job with an option and another version does not move the first job.
	recordJob(t, s, "id = 4", releaseJob+option, "etcd-release@4")
	expectVersion(t, s, releaseJob, "etcd-release@3", true)

	// A new command follows the last of those jobs.
	recordJob(t, s, "id = 2", releaseJob, "etcd-release@4")
	recordJob(t, s, "id = 4", releaseJob+option, "etcd-release@3")
	expectVersion(t, s, releaseJob+" --option etcd.election=2s", "etcd-release@3", true)
}

func TestAWorkloadWithOtherOptionsKeepsTheVersion(t *testing.T) {
	testenv.Slow(t)
	t.Parallel()
	const flags = " --store etcd --nodes 1"
	s := clitest.NightsShell(t, "0.7.0")
	s.Change(t, `update experiments set command = 'benchctl run put-then-get`+flags+`' where id = 2`)
	expectVersion(t, s, "benchctl run put-then-get"+flags+" --option etcd.heartbeat=50ms", "put-then-get@1", true)
}

func TestAJobThatKeptARemovedSuiteIsToldThatItMovesOn(t *testing.T) {
	testenv.Slow(t)
	t.Parallel()
	s := clitest.NightsShell(t, "0.7.0")
	for removed, arguments := range map[string]string{
		"choose-a-store@2": "--store etcd,raftembed",
		"compare-stores@4": "--store etcd,raftembed",
		"sizing@1":         "--store etcd --nodes 3 --require 'p99<1s'",
	} {
		name, _, _ := strings.Cut(removed, "@")
		newest, err := suites.Find(name)
		testenv.Must(t, err)
		command := "benchctl suite run " + name + " " + arguments
		recordJob(t, s, "id = 2", command, removed)
		expectVersion(t, s, command, newest.Ref(), false)
		_, stderr, _, err := s.Run(command + " --dry-run")
		testenv.Must(t, err)
		clitest.ExpectMentions(t, stderr, removed, newest.Ref(), "benchctl history")
	}
}

// A switch that the fingerprint does not know would swallow the next argument.
func TestTheFingerprintKnowsTheFlagsOfRun(t *testing.T) {
	t.Parallel()
	parsed, err := cli.TryArguments([]string{"suite", "run", "--help"}, func(string) string { return "" })
	testenv.Must(t, err)
	parsed.Cmd.Flags().VisitAll(func(flag *pflag.Flag) {
		written := "--" + flag.Name
		if flag.NoOptDefVal == "" {
			written += " value"
		}
		before := nextcommand.Fingerprint("benchctl suite run " + written + " sizing")
		if after := nextcommand.Fingerprint("benchctl suite run sizing " + written); before != after {
			t.Errorf("the position of --%s changes the fingerprint", flag.Name)
		}
		keepsPlan := flag.Name != "repeat" && slices.Contains(runcmd.ResumeFlags, flag.Name)
		onlyResumes := slices.Contains([]string{"resume", "trust-plan", "allow-changed-plugin"}, flag.Name)
		if keepsPlan && !onlyResumes && before != nextcommand.Fingerprint("benchctl suite run sizing") {
			t.Errorf("--%s changes the fingerprint", flag.Name)
		}
	})
}
