package cli

import (
	"slices"
	"strings"
	"testing"
	"unicode/utf8"

	"github.com/spf13/pflag"

	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/testing/testenv"
)

// helpOf returns the standard output of a command line that must succeed.
func helpOf(t *testing.T, args ...string) string {
	t.Helper()
	var out, failure strings.Builder
	if code := run(t.Context(), cmdenv.Environment{Args: append([]string{}, args...), Stdout: &out, Stderr: &failure, Getenv: func(string) string { return "" }}); code != cmdenv.ExitDone {
		t.Fatalf("%v: exit code %d:\n%s", args, code, &failure)
	}
	return out.String()
}

func TestShortHelpFitsOneScreen(t *testing.T) {
	for _, args := range [][]string{{}, {"--help"}, {"-h"}, {"help"}, {"run", "-h"}, {"suite", "run", "-h"}, {"run", "read-write", "-vh"}, {"help", "exit-codes"}} {
		help := helpOf(t, args...)
		if lines := strings.Count(help, "\n"); lines < 10 {
			t.Errorf("%v: %d lines", args, lines)
		}
		expectFits(t, strings.Join(args, " "), help, 24)
	}
}

// expectFits checks that a command's output has at most 80 columns and the given number of lines.
func expectFits(t *testing.T, command, output string, maximum int) {
	t.Helper()
	if lines := strings.Count(output, "\n"); lines > maximum {
		t.Errorf("%s: %d lines, want at most %d:\n%s", command, lines, maximum, output)
	}
	for line := range strings.SplitSeq(output, "\n") {
		unbreakable := strings.HasPrefix(line, "    '") // one quoted argument of a command
		if utf8.RuneCountInString(line) > cmdenv.UsualWidth && !unbreakable {
			t.Errorf("%s: longer than %d columns: %s", command, cmdenv.UsualWidth, line)
		}
	}
}

func TestEveryCommandHasAGroup(t *testing.T) {
	root, _ := newRoot(cmdenv.Environment{Getenv: func(string) string { return "" }})
	var grouped []string
	for _, group := range commandGroups {
		grouped = append(grouped, strings.Fields(group.commands)...)
	}
	slices.Sort(grouped)
	if all := subcommands(root); !slices.Equal(grouped, all) {
		t.Fatalf("commandGroups must name each command once:\n got %v\nwant %v", grouped, all)
	}
	described := helpOf(t, "help", "commands")
	for _, cmd := range root.Commands() {
		if !strings.Contains(described, cmd.Short) {
			t.Errorf("`help commands` does not describe %s", cmd.Name())
		}
	}
}

func TestLongRunHelpListsEveryFlag(t *testing.T) {
	root, _ := newRoot(cmdenv.Environment{Getenv: func(string) string { return "" }})
	cmd, _, err := root.Find([]string{"run"})
	testenv.Must(t, err)
	for _, args := range [][]string{{"run", "--help"}, {"help", "run"}, {"run", "-h", "--help"}} {
		help := helpOf(t, args...)
		cmd.LocalFlags().VisitAll(func(flag *pflag.Flag) {
			if !flag.Hidden && !strings.Contains(help, " --"+flag.Name+" ") {
				t.Errorf("%v lacks --%s", args, flag.Name)
			}
		})
	}
	if flags := strings.Count(helpOf(t, "run", "-h"), "\n  --"); flags != 13 {
		t.Errorf("run -h shows %d flags", flags)
	}
	for _, flag := range []string{"-h", "--help"} {
		expectMentions(t, helpOf(t, "run", flag), "--fault", "kill:leader@5s", "restart", "immediately")
	}
}
