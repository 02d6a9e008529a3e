package answers_test

import (
	"bytes"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/internal/cli"
	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/testing/clitest"
)

// Experiment 1 of this archive is a paired gate on a busy machine, whose interval does not decide.
func TestWarningHasOneSeverity(t *testing.T) {
	file := clitest.ReleaseArchive(t, "e1024905")
	const compare = "compare --by label.setup --vs default experiment:1"
	for command, invalid := range map[string]bool{
		compare:                                true,
		compare + " --fail-on throughput<-5%":  true,
		compare + " --fail-on throughput<-90%": false,
		"report experiment:1":                  true,
		"report experiment:1 label.setup:slow --require p50<10s": true,
	} {
		t.Run(command, func(t *testing.T) {
			var stdout, stderr bytes.Buffer
			args := append(strings.Fields(command), "--json", "--archive", file)
			cli.Run(t.Context(), cmdenv.Environment{Args: args, Stdout: &stdout, Stderr: &stderr, Getenv: func(string) string { return "" }})
			for text, want := range map[string]bool{
				"measurement is invalid": invalid, `"invalid": [`: invalid, "[invalid: background-load]": invalid, "[caution: background-load]": !invalid,
			} {
				if got := strings.Contains(stdout.String(), text); got != want {
					t.Errorf("contains %q: got %t, want %t\n%s", text, got, want, &stderr)
				}
			}
		})
	}
}
