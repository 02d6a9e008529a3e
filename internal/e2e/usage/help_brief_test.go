package usage_test

import (
	"strings"
	"testing"
	"unicode/utf8"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/benchctl/benchctl/internal/cli"
	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/testing/clitest"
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
		short := clitest.HelpOf(t, strings.Fields(path + " -h")[1:]...)
		if rows := terminalRows(short); rows > cli.BriefHelpLines {
			t.Errorf("%s -h takes %d rows of a terminal: add it to briefHelps", path, rows)
		}
		if brief, found := cli.BriefHelps[path]; found {
			briefs++
			clitest.ExpectFits(t, path, short, cli.BriefHelpLines)
			clitest.ExpectMentions(t, short, "Examples:\n  ", path+" --help")
			for name := range strings.FieldsSeq(brief.Flags) {
				if brief.Summaries[name]+cli.FlagSummaries[name] == "" {
					t.Errorf("%s -h does not describe --%s", path, name)
				}
			}
		}
		long := clitest.HelpOf(t, strings.Fields(path + " --help")[1:]...)
		clitest.ExpectMentions(t, long, strings.TrimSpace(cmd.Long), cmd.Example)
		cmd.LocalFlags().VisitAll(func(flag *pflag.Flag) {
			if cmd.HasParent() && !flag.Hidden {
				clitest.ExpectMentions(t, long, " --"+flag.Name)
			}
		})
		for _, sub := range cmd.Commands() {
			check(sub)
		}
	}
	root, _ := cli.NewRoot(cmdenv.Environment{Getenv: func(string) string { return "" }})
	check(root)
	if briefs != len(cli.BriefHelps) {
		t.Errorf("only %d of the %d keys of briefHelps are commands", briefs, len(cli.BriefHelps))
	}
}

func TestASuitesHelpFitsWithManyParameters(t *testing.T) {
	for _, suite := range []string{"sizing", "compare-stores"} {
		help := clitest.HelpOf(t, "suite", "run", suite, "cache-directory", "-h")
		clitest.ExpectFits(t, suite, help, cli.BriefHelpLines)
		clitest.ExpectMentions(t, help, " duration=", "--store")
	}
}
