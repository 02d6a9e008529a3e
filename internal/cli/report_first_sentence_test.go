package cli

import (
	"bytes"
	"encoding/json"
	"regexp"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/testing/testenv"
)

var (
	endOfSentence  = regexp.MustCompile(`\.\s`)
	dateOfChange   = regexp.MustCompile(` on \d+ [A-Z][a-z]{2} \d{4}.*`)
	versionNumber  = regexp.MustCompile(`\d+(\.\d+){2,}`)
	plainNumber    = regexp.MustCompile(`\b\d+([.,]\d+)*`)
	conditionsLine = regexp.MustCompile(`: [\w-]+@\d+(,|$)`)
	driversWords   = regexp.MustCompile(`zookeeper|\bnats\b|clear leader|members|unknown limited`)
)

// expectShortAnswer checks the first sentence of an experiment's own answer, and reports whether it has one.
func expectShortAnswer(t *testing.T, archive, experiment string) bool {
	t.Helper()
	unwrapped := func(name string) string { return map[string]string{"COLUMNS": unwrappedColumns}[name] }
	report := func(flags ...string) string {
		var stdout, stderr bytes.Buffer
		args := append([]string{"report", experiment, "--archive", archive}, flags...)
		// A missed target or a violated guarantee has an answer too, so the exit code does not matter.
		run(t.Context(), cmdenv.Environment{Args: args, Stdout: &stdout, Stderr: &stderr, Getenv: unwrapped})
		return stdout.String()
	}
	answer := report()
	firstLine, rest, _ := strings.Cut(answer, "\n")
	if strings.HasPrefix(rest, "==") || strings.HasPrefix(rest, "--") { // a heading names a verdict
		_, answer, _ = strings.Cut(rest, "\n\n")
		firstLine, _, _ = strings.Cut(answer, "\n")
	}
	if conditionsLine.MatchString(firstLine) { // the finding follows, and pages begin with it
		var document conclusionOf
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

func TestRecordedAnswersBeginWithAShortSentence(t *testing.T) {
	testenv.Slow(t)
	t.Parallel()
	archives := map[string]string{}
	for _, name := range []string{"compare-stores-2", "both-suites-5", "both-suites-4-repeated", "fsync-matrix", "compare-stores-1-samples", "sizing-1"} {
		archives[name] = unpackArchive(t, "archives/"+name+".db.gz")
	}
	for _, release := range []string{"ebc548c9", "5cb01816"} {
		archives[release] = releaseArchive(t, release)
	}
	for name, archive := range archives {
		t.Run(name, func(t *testing.T) {
			answers := 0
			for _, id := range plainRows(t, archive, "select format('%d', id) from experiments") {
				if expectShortAnswer(t, archive, id) {
					answers++
				}
			}
			if answers == 0 {
				t.Error("no experiment has an answer")
			}
		})
	}
}
