package main

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/rogpeppe/go-internal/testscript"

	"github.com/benchctl/benchctl/internal/execution/rerun"
	"github.com/benchctl/benchctl/internal/testing/testenv"
	"github.com/benchctl/benchctl/internal/values/hint"
	"github.com/benchctl/benchctl/internal/values/warning"
)

// This file checks that printed advice works. In a script, benchctl tries the advice in its own output
// before it exits, while the directory, the archive and the environment are as the user would find them.

// adviceLogVariable names the file that lists the advice that a script has tried.
const adviceLogVariable = "TEST_ADVICE_LOG"

const adviceFailed = "advice does not work: "

func watchAdvice(e *testscript.Env) {
	e.Setenv(adviceLogVariable, newAdviceLog(e.T().(testing.TB)))
}

// newAdviceLog returns a file for [adviceLogVariable], whose failures fail the test when it ends.
func newAdviceLog(t testing.TB) string {
	file := filepath.Join(t.TempDir(), "advice")
	t.Cleanup(func() {
		log, _ := os.ReadFile(file) // there is none without advice
		for line := range strings.Lines(string(log)) {
			if strings.HasPrefix(line, adviceFailed) {
				t.Error(line)
			} else {
				t.Log(strings.TrimSpace(line))
			}
		}
	})
	return file
}

// transcript collects both output streams.
type transcript struct {
	mu   sync.Mutex
	text bytes.Buffer
}

func (t *transcript) Write(b []byte) (int, error) {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.text.Write(b)
}

func mainTryingAdvice() {
	// There is no log outside scripts, or in a sandbox that hides it.
	log, err := os.OpenFile(os.Getenv(adviceLogVariable), os.O_APPEND|os.O_CREATE|os.O_RDWR, 0o600)
	if err != nil || !givesAdvice(os.Args[1:]) {
		main()
	}
	var printed transcript
	code := runProcess(copiedStdout{io.MultiWriter(&printed, os.Stdout)}, io.MultiWriter(&printed, os.Stderr))
	tried, _ := io.ReadAll(log) // at worst, advice is tried twice
	for _, advice := range adviceIn(printed.text.String()) {
		entry := fmt.Appendf(nil, "tried %q after %s\n", advice, os.Args[1])
		if bytes.Contains(tried, entry) {
			continue
		}
		tried = append(tried, entry...)
		if err := tryAdvice(os.Args[1:], advice); err != nil {
			entry = fmt.Appendf(entry, "%s%q after %q: %q\n", adviceFailed, advice, os.Args[1:], err)
		}
		if _, err := log.Write(entry); err != nil {
			panic(err)
		}
	}
	os.Exit(code)
}

// copiedStdout lets benchctl see whether standard output is a terminal.
type copiedStdout struct{ io.Writer }

func (copiedStdout) Fd() uintptr { return os.Stdout.Fd() }

// givesAdvice is false for a command line that prints data or the manual, whose commands are not
// advice for the present situation.
func givesAdvice(args []string) bool {
	return len(args) > 0 && !slices.ContainsFunc(args, func(arg string) bool {
		return slices.Contains([]string{"--json", "json", "sql", "export", "-h", "--help", "help", "man", "explain", "completion", "__complete"}, arg)
	})
}

var (
	advisedCommand = regexp.MustCompile("`(benchctl [^`]+)`|(?m:(?:^ +|(?:resume|repeats|here|etails): )(benchctl [a-z].*)$)")
	advisedFlags   = regexp.MustCompile("\\b(?:add|pass|use|change|raise|(?:directory|path|archive|time|it|one|others) with)\\s+(?:`(--[^`]+)`|(?m:((?:--[a-z-]+ [^\\s,;]+ ?)+)$)|(--[a-z-]+))")
	placeholder    = regexp.MustCompile(`\b(N|[A-Z][A-Z_]{2,}\d*)\b|…|\{`)
	shellPiece     = regexp.MustCompile(`'[^']*'|"[^"]*"|\\.|[^\s'"\\]+`)
	shellWord      = regexp.MustCompile(`(?:` + shellPiece.String() + `)+`)
	// otherHosts matches the fields of a plan that name anything but this machine's own processes.
	otherHosts = regexp.MustCompile(`"(endpoints|hosts|node_hosts)":\s*\[\s*"`)
)

// adviceIn returns the commands and the flags that a text suggests.
func adviceIn(text string) (all []string) {
	text = strings.ReplaceAll(text, " \\\n", " ")
	for _, pattern := range []*regexp.Regexp{advisedCommand, advisedFlags} {
		for _, match := range pattern.FindAllStringSubmatch(text, -1) {
			all = append(all, strings.Join(match[1:], ""))
		}
	}
	return all
}

// splitWords splits a command line as a shell does, without any expansion.
func splitWords(line string) []string {
	words := shellWord.FindAllString(line, -1)
	for i, word := range words {
		words[i] = shellPiece.ReplaceAllStringFunc(word, func(piece string) string {
			switch piece[0] {
			case '\'', '"':
				return piece[1 : len(piece)-1]
			case '\\':
				return piece[1:]
			}
			return piece
		})
	}
	return words
}

// tryAdvice tries a command, or some flags, that the command line `after` has suggested.
func tryAdvice(after []string, advice string) error {
	words := splitWords(advice)
	if words[0] == "benchctl" {
		return tryCommand(words[1:])
	}
	if after[0] == "show" { // it quotes the error of a run, whose advice is for `run`
		after = []string{"run"}
	}
	_, own := splitBenchmarkFlags(after)
	before, mistake := tryArguments(own, os.Getenv)
	if len(words) == 1 || placeholder.MatchString(advice) {
		return checkFlagNames(before, words)
	}
	_, err := tryArguments(slices.Concat(own, words), os.Getenv)
	if err != nil && mistake != nil && err.Error() == mistake.Error() {
		return checkFlagNames(before, words)
	}
	return err
}

func checkFlagNames(t trial, words []string) error {
	for _, word := range words {
		name, _, _ := strings.Cut(word, "=")
		if strings.HasPrefix(name, "--") && t.cmd.Flag(name[2:]) == nil {
			return fmt.Errorf("%s has no flag %s", t.cmd.CommandPath(), name)
		}
	}
	return nil
}

// parseAdvice parses a suggested command. It is not `complete` if it has placeholders, or only names a
// command. Then only its names are checked.
func parseAdvice(args []string) (t trial, complete bool, err error) {
	t, err = tryArguments(args, os.Getenv)
	line := strings.Join(args, " ")
	if !t.cmd.HasParent() || t.cmd.HasSubCommands() && t.cmd.Annotations[selects] == "" {
		if !slices.Contains(args, "--help") {
			return t, false, errors.New("there is no such command")
		}
	}
	named, _, _ := strings.Cut("benchctl "+line, " --archive ")
	if placeholder.MatchString(line) || named == t.cmd.CommandPath() {
		return t, false, checkFlagNames(t, args)
	}
	return t, true, err
}

// tryCommand executes a query, does a dry run of a local experiment, and only parses anything else.
func tryCommand(args []string) error {
	t, complete, err := parseAdvice(args)
	if err != nil || !complete || t.cmd.Flags().Changed("help") {
		return err
	}
	accepted := []int{exitDone}
	switch {
	case t.app.specSources[t.cmd] != nil:
		local, err := staysLocal(t)
		if err != nil || !local {
			return err
		}
		args = append(args, "--dry-run")
	case slices.Contains([]string{"compare", "experiments", "history", "report", "runs", "show", "sql"}, t.cmd.Name()) && !t.cmd.Flags().Changed("output"):
		accepted = append(accepted, exitThreshold, exitViolated)
	default:
		return nil
	}
	var failure transcript
	code := run(context.Background(), environment{args: args, stdout: io.Discard, stderr: &failure, getenv: os.Getenv})
	// Advice must leave the consent to resume a foreign plan to the user.
	asksForConsent := strings.Contains(failure.text.String(), remedies[hint.TrustPlan])
	if !slices.Contains(accepted, code) && !asksForConsent {
		return fmt.Errorf("exit code %d: %s", code, &failure.text)
	}
	return nil
}

// staysLocal reports whether an experiment names no host and no endpoint. A dry run would contact them.
func staysLocal(t trial) (bool, error) {
	if t.plan != nil {
		plan, err := json.Marshal(t.plan)
		return !otherHosts.Match(plan), err
	}
	ctx := context.Background()
	from, err := t.app.openQuietly(ctx)
	if err != nil {
		return false, err
	}
	defer from.Close()
	id := int64(*t.cmd.Flag("resume").Value.(*experimentNumber))
	resumed, err := from.Experiment(ctx, id)
	return !otherHosts.Match(resumed.Plan), err
}

func TestAdviceWithHostsGetsNoDryRun(t *testing.T) {
	for flags, want := range map[string]bool{
		"":                           true,
		"--endpoints 127.0.0.1:1":    false,
		"--node-hosts ssh:127.0.0.1": false,
		"--hosts ssh:127.0.0.1 --node-hosts ssh:127.0.0.1": false,
	} {
		parsed, err := tryArguments(strings.Fields("run --store etcd "+flags), os.Getenv)
		orFatal(t, err)
		got, err := staysLocal(parsed)
		if err != nil || got != want {
			t.Errorf("%q: local is %t, %v", flags, got, err)
		}
	}
}

func TestWrongAdviceIsNoticed(t *testing.T) {
	for _, c := range []struct {
		after, output string
		works         bool
	}{
		{"suite run compare-stores", "· add --notes to see all", true},
		{"suite run sizing", "no image; add --kube-image with an image", true},
		{"runs", "· add --notes to see all", false},
		{"suite run sizing --require p99<1s --clients 50", "use `--param clients=50`", true},
		{"suite run sizing --require p99<1s --clients 50", "use `--threads 50`", false},
		{"run", "to make it fair, add --reads fresh", false},
		{"run", "see `benchctl reports`", false},
		{"run", "to resume: benchctl run --resume 1 --nodes 3", false},
		{"report", "Run:\n  benchctl run --store memory \\\n    --nodes 1\n", true},
		{"report", "Run:\n  benchctl run --store memory \\\n    --option memory.none=1\n", false},
	} {
		found := adviceIn(c.output)
		if len(found) != 1 {
			t.Fatalf("%q has the advice %q", c.output, found)
		}
		if err := tryAdvice(strings.Fields(c.after), found[0]); (err == nil) != c.works {
			t.Errorf("%q after %s: %v", found[0], c.after, err)
		}
	}
}

// TestFixedAdviceParses covers the advice that no script may happen to print.
func TestFixedAdviceParses(t *testing.T) {
	texts := slices.Clone(remedies[:])
	for _, text := range wanted {
		texts = append(texts, text)
	}
	for _, code := range warning.Codes() {
		kind := warning.Lookup(code)
		texts = append(texts, kind.Template, kind.Meaning, kind.Remedy)
	}
	for _, advice := range adviceIn(strings.Join(texts, "\n")) {
		args := splitWords(advice)
		if args[0] != "benchctl" {
			continue
		}
		if _, _, err := parseAdvice(args[1:]); err != nil {
			t.Errorf("%s: %v", advice, err)
		}
	}
}

// TestDerivedCommandsPlan checks that a command that is derived from a valid one is valid too.
func TestDerivedCommandsPlan(t *testing.T) {
	testenv.Slow(t)
	for _, start := range []string{"run", "suite run compare-stores", "suite run sizing --require 'p99<1s'"} {
		for _, flags := range []string{"", "--notes --repeat=2", "--hardware local", "--disk 0s", "--fsync 0s", "--node-cores 1", "--reads stale --label 'a=b c'"} {
			command := "benchctl " + start + " --store etcd,nats " + flags
			derived := []string{
				rerun.WithRepeats(command, 6),
				rerun.WithSettings(command, "sequential", map[string]string{"etcd.connections": "2"}),
				rerun.OnSlowerDisks(command),
				rerun.WithNodeCores(command, 2),
				rerun.OnRemoteHosts(command, 3),
				rerun.AsComparisonSuite(command),
			}
			if strings.Contains(start, rerun.ComparisonSuite) {
				derived = append(derived, rerun.WithBudget(command, time.Hour))
			}
			for _, line := range derived {
				if line == "" {
					continue
				}
				if _, err := tryArguments(splitWords(line)[1:], os.Getenv); err != nil {
					t.Errorf("%s: %v", line, err)
				}
			}
		}
	}
}
