package cli

import (
	"strings"
	"testing"
	"unicode/utf8"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/benchctl/benchctl/internal/cli/cmdenv"
)

// terminalRows returns the height of a text on a terminal of the usual width, which wraps longer lines.
func terminalRows(text string) (rows int) {
	for line := range strings.Lines(text) {
		columns := utf8.RuneCountInString(strings.TrimSuffix(line, "\n"))
		rows += max(1, (columns+cmdenv.UsualWidth-1)/cmdenv.UsualWidth)
	}
	return rows
}

func TestEveryShortHelpFitsAndEveryLongHelpIsWhole(t *testing.T) {
	briefs := 0
	var check func(cmd *cobra.Command)
	check = func(cmd *cobra.Command) {
		path := cmd.CommandPath()
		short := helpOf(t, strings.Fields(path + " -h")[1:]...)
		if rows := terminalRows(short); rows > briefHelpLines {
			t.Errorf("%s -h takes %d rows of a terminal: add it to briefHelps", path, rows)
		}
		if brief, found := briefHelps[path]; found {
			briefs++
			expectFits(t, path, short, briefHelpLines)
			expectMentions(t, short, "Examples:\n  ", path+" --help")
			for name := range strings.FieldsSeq(brief.flags) {
				if brief.summaries[name]+flagSummaries[name] == "" {
					t.Errorf("%s -h does not describe --%s", path, name)
				}
			}
		}
		long := helpOf(t, strings.Fields(path + " --help")[1:]...)
		expectMentions(t, long, strings.TrimSpace(cmd.Long), cmd.Example)
		cmd.LocalFlags().VisitAll(func(flag *pflag.Flag) {
			if cmd.HasParent() && !flag.Hidden {
				expectMentions(t, long, " --"+flag.Name)
			}
		})
		for _, sub := range cmd.Commands() {
			check(sub)
		}
	}
	root, _ := newRoot(cmdenv.Environment{Getenv: func(string) string { return "" }})
	check(root)
	if briefs != len(briefHelps) {
		t.Errorf("only %d of the %d keys of briefHelps are commands", briefs, len(briefHelps))
	}
}

func TestASuitesHelpFitsWithManyParameters(t *testing.T) {
	for _, suite := range []string{"sizing", "compare-stores"} {
		help := helpOf(t, "suite", "run", suite, "cache-directory", "-h")
		expectFits(t, suite, help, briefHelpLines)
		expectMentions(t, help, " duration=", "--store")
	}
}
