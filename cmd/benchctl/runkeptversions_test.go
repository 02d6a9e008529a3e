package main

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/pflag"

	"github.com/benchctl/benchctl/cmd/benchctl/internal/suites"
	"github.com/benchctl/benchctl/internal/execution/nextcommand"
	"github.com/benchctl/benchctl/internal/testing/testenv"
)

// expectVersion checks that a command has the plan of a version, and whether one line says that it was kept.
func (s shell) expectVersion(t *testing.T, command, ref string, noted bool) {
	t.Helper()
	command += " --dry-run --json"
	plan, stderr, code, err := s.run(command)
	if err != nil || code != exitDone {
		t.Fatalf("%s exits with %d: %v\n%s", command, code, err, stderr)
	}
	name, _, _ := strings.Cut(ref, "@")
	if named := strings.Replace(command, " "+name+" ", " "+ref+" ", 1); named == command || plan != s.must(t, named) {
		t.Errorf("%s does not have the plan of %s:\n%s", command, ref, plan)
	}
	if notes := strings.Count(stderr, "keeping "+ref); notes > 1 || noted != (notes == 1) {
		t.Errorf("%s: want a note: %t\n%s", command, noted, stderr)
	}
}

func TestABareNameKeepsTheArchivedVersion(t *testing.T) {
	testenv.Slow(t)
	t.Parallel()
	newest, err := suites.Find(nextcommand.ComparisonSuite)
	orFatal(t, err)
	job := nightlyJobs(t)["0.6.0"][1]
	s := nightsShell(t, "0.6.0")
	s.expectVersion(t, job, "compare-stores@1", true)
	s.expectVersion(t, strings.Replace(job, "--threads 2", "--threads 3", 1), newest.Ref(), false)
	s.expectVersion(t, job+" --archive absent.db", newest.Ref(), false)
	nightsShell(t, "0.6.0+0.7.0").expectVersion(t, job, "compare-stores@2", newest.Version > 2)
}

func TestACommandWithOtherOptionsKeepsTheVersion(t *testing.T) {
	testenv.Slow(t)
	t.Parallel()
	newest, err := suites.Find(nextcommand.ComparisonSuite)
	orFatal(t, err)
	const option = " --option etcd.heartbeat=50ms"
	job := nightlyJobs(t)["0.7.0"][1]
	s := nightsShell(t, "0.7.0")
	s.expectVersion(t, job+option, "compare-stores@2", true)
	s.expectVersion(t, strings.Replace(job, "--threads 2", "--threads 3", 1)+option, newest.Ref(), false)

	// The last night becomes another job, which has an option and another version.
	s.change(t, `update experiments set command = command || '`+option+`', plan = json_set(plan, '$.suite.ref', 'compare-stores@1') where id = 16`)
	s.expectVersion(t, job, "compare-stores@2", true)
	s.expectVersion(t, job+" --option etcd.election=2s", "compare-stores@1", true)
	s.change(t, `update experiments set command = command || '`+option+`' where id < 16`)
	s.expectVersion(t, job, "compare-stores@1", true)
}

func TestAWorkloadWithOtherOptionsKeepsTheVersion(t *testing.T) {
	testenv.Slow(t)
	t.Parallel()
	const flags = " --store etcd --nodes 1"
	s := nightsShell(t, "0.7.0")
	s.change(t, `update experiments set command = 'benchctl run put-then-get`+flags+`' where id = 2`)
	s.expectVersion(t, "benchctl run put-then-get"+flags+" --option etcd.heartbeat=50ms", "put-then-get@1", true)
}

func TestEveryVersionOfEverySuiteIsKept(t *testing.T) {
	testenv.Slow(t)
	t.Parallel()
	s := nightsShell(t, "0.7.0")
	// A dry run tries to create the network of each planned run, so one repeat saves time.
	arguments := map[string]string{"etcd-release": "bundled bundled --repeat 1", "sizing": "--store etcd --nodes 3 --require 'p99<1s'"}
	for _, name := range suites.Names() {
		newest, err := suites.Find(name)
		orFatal(t, err)
		command := "benchctl suite run " + name + " " + arguments[name]
		if arguments[name] == "" {
			command += "--store etcd,raftembed"
		}
		for version := 1; version < newest.Version; version++ {
			ref := fmt.Sprintf("%s@%d", name, version)
			s.change(t, fmt.Sprintf(`update experiments set command = '%s', plan = json_set(plan, '$.suite.ref', '%s') where id = 2`, strings.ReplaceAll(command, "'", "''"), ref))
			s.expectVersion(t, command, ref, true)
		}
	}
}

// A switch that the fingerprint does not know would swallow the next argument.
func TestTheFingerprintKnowsTheFlagsOfRun(t *testing.T) {
	t.Parallel()
	parsed, err := tryArguments([]string{"suite", "run", "--help"}, func(string) string { return "" })
	orFatal(t, err)
	parsed.cmd.Flags().VisitAll(func(flag *pflag.Flag) {
		written := "--" + flag.Name
		if flag.NoOptDefVal == "" {
			written += " value"
		}
		before := nextcommand.Fingerprint("benchctl suite run " + written + " sizing")
		if after := nextcommand.Fingerprint("benchctl suite run sizing " + written); before != after {
			t.Errorf("the position of --%s changes the fingerprint", flag.Name)
		}
		keepsPlan := flag.Name != "repeat" && slices.Contains(resumeFlags, flag.Name)
		onlyResumes := slices.Contains([]string{"resume", "trust-plan", "allow-changed-plugin"}, flag.Name)
		if keepsPlan && !onlyResumes && before != nextcommand.Fingerprint("benchctl suite run sizing") {
			t.Errorf("--%s changes the fingerprint", flag.Name)
		}
	})
}
