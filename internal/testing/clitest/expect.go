package clitest

import (
	"bytes"
	"encoding/json"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"
	"unicode/utf8"

	"github.com/benchctl/benchctl/internal/cli"
	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/testing/slidetest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
)

// ExpectMentions checks that a text contains each of the words.
func ExpectMentions(t *testing.T, text string, words ...string) {
	t.Helper()
	for _, word := range words {
		if !strings.Contains(text, word) {
			t.Errorf("%q is missing from:\n%s", word, text)
		}
	}
}

// ExitsWith runs benchctl on a new archive, checks its exit code, and checks for leftovers.
func ExitsWith(t *testing.T, want int, args string) *Process {
	t.Helper()
	s := Start(t, filepath.Join(t.TempDir(), "a.db"), strings.Fields(args)...)
	s.Ends(args, want)
	return s
}

// ScreenOf returns a command's output at the usual width of a terminal, which the pages quote.
func ScreenOf(t *testing.T, file string, args ...string) string {
	t.Helper()
	return string(archiveOutputWith(t, map[string]string{"COLUMNS": strconv.Itoa(cmdenv.UsualWidth)}, file, args...))
}

// HelpOf returns the standard output of a command line that must succeed.
func HelpOf(t *testing.T, args ...string) string {
	t.Helper()
	var out, failure strings.Builder
	env := cmdenv.Environment{Args: append([]string{}, args...), Stdout: &out, Stderr: &failure, Getenv: func(string) string { return "" }}
	if code := cli.Run(t.Context(), env); code != cmdenv.ExitDone {
		t.Fatalf("%v: exit code %d:\n%s", args, code, &failure)
	}
	return out.String()
}

// ExpectFits checks that a command's output has at most 80 columns and the given number of lines.
func ExpectFits(t *testing.T, command, output string, maxLines int) {
	t.Helper()
	if lines := strings.Count(output, "\n"); lines > maxLines {
		t.Errorf("%s: %d lines, want at most %d:\n%s", command, lines, maxLines, output)
	}
	for line := range strings.SplitSeq(output, "\n") {
		unbreakable := strings.HasPrefix(line, "    '") // one quoted argument of a command
		if utf8.RuneCountInString(line) > cmdenv.UsualWidth && !unbreakable {
			t.Errorf("%s: longer than %d columns: %s", command, cmdenv.UsualWidth, line)
		}
	}
}

// ExpectShortAnswers checks the default answers of the queries on the archive of a shell.
func ExpectShortAnswers(t *testing.T, s Shell) {
	t.Helper()
	for _, command := range []string{"report", "runs", "compare --by store", "history", "experiments"} {
		ExpectFits(t, command, s.MustOnTerminal(t, "benchctl "+command), cmdenv.UsualHeight)
	}
}

// MustOnTerminal is like [Shell.Must], with a small terminal as standard output.
func (s Shell) MustOnTerminal(t *testing.T, line string) string {
	t.Helper()
	stdout, stderr, code, err := s.RunOnTerminal(t, line)
	if err != nil || code != cmdenv.ExitDone {
		t.Errorf("%s\nexits with %d, %v:\n%s", line, code, err, stderr)
	}
	return stdout
}

// TextsOfChart returns the texts of an SVG file.
func TextsOfChart(t *testing.T, file string) (texts []string) {
	t.Helper()
	svg := FileBytes(t, file)
	for _, text := range slidetest.Texts(t, file, svg) {
		texts = append(texts, text.Text)
	}
	return texts
}

var (
	endOfSentence  = regexp.MustCompile(`\.\s`)
	dateOfChange   = regexp.MustCompile(` on \d+ [A-Z][a-z]{2} \d{4}.*`)
	versionNumber  = regexp.MustCompile(`\d+(\.\d+){2,}`)
	plainNumber    = regexp.MustCompile(`\b\d+([.,]\d+)*`)
	conditionsLine = regexp.MustCompile(`: [\w-]+@\d+(,|$)`)
	driversWords   = regexp.MustCompile(`zookeeper|\bnats\b|clear leader|members|unknown limited`)
)

// ExpectShortAnswer checks the first sentence of an experiment's own answer, and reports whether it has one.
func ExpectShortAnswer(t *testing.T, archive, experiment string) bool {
	t.Helper()
	unwrapped := func(name string) string { return map[string]string{"COLUMNS": unwrappedColumns}[name] }
	report := func(flags ...string) string {
		var stdout, stderr bytes.Buffer
		args := append([]string{"report", experiment, "--archive", archive}, flags...)
		// A missed target or a violated guarantee has an answer too, so the exit code does not matter.
		cli.Run(t.Context(), cmdenv.Environment{Args: args, Stdout: &stdout, Stderr: &stderr, Getenv: unwrapped})
		return stdout.String()
	}
	answer := report()
	firstLine, rest, _ := strings.Cut(answer, "\n")
	if strings.HasPrefix(rest, "==") || strings.HasPrefix(rest, "--") { // a heading names a verdict
		_, answer, _ = strings.Cut(rest, "\n\n")
		firstLine, _, _ = strings.Cut(answer, "\n")
	}
	if conditionsLine.MatchString(firstLine) { // the finding follows, and pages begin with it
		var document Conclusion
		testenv.Must(t, json.Unmarshal([]byte(report("--json")), &document))
		firstLine = strings.Join(document.Workloads[0].Summary.Sentences, " ")
	}
	first := endOfSentence.Split(firstLine, 2)[0]
	finding := dateOfChange.ReplaceAllString(first, "") // a listed change goes on with its date, its cause and its control
	numbers := plainNumber.FindAllString(versionNumber.ReplaceAllString(finding, ""), -1)
	if len(numbers) > 2 || len(strings.Fields(finding)) > 24 || driversWords.MatchString(first) {
		t.Errorf("experiment %s begins with %q", experiment, first)
	}
	t.Log(experiment, first)
	return first != ""
}
