package usage_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/spf13/pflag"

	"github.com/benchctl/benchctl/internal/cli"
	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/testing/clitest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
)

func TestShortHelpFitsOneScreen(t *testing.T) {
	for _, args := range [][]string{{}, {"--help"}, {"-h"}, {"help"}, {"run", "-h"}, {"suite", "run", "-h"}, {"run", "read-write", "-vh"}, {"help", "exit-codes"}} {
		help := clitest.HelpOf(t, args...)
		if lines := strings.Count(help, "\n"); lines < 10 {
			t.Errorf("%v: %d lines", args, lines)
		}
		clitest.ExpectFits(t, strings.Join(args, " "), help, 24)
	}
}

func TestEveryCommandHasAGroup(t *testing.T) {
	root, _ := cli.NewRoot(cmdenv.Environment{Getenv: func(string) string { return "" }})
	var grouped []string
	for _, group := range cli.CommandGroups {
		grouped = append(grouped, strings.Fields(group.Commands)...)
	}
	slices.Sort(grouped)
	if all := cli.Subcommands(root); !slices.Equal(grouped, all) {
		t.Fatalf("commandGroups must name each command once:\n got %v\nwant %v", grouped, all)
	}
	described := clitest.HelpOf(t, "help", "commands")
	for _, cmd := range root.Commands() {
		if !strings.Contains(described, cmd.Short) {
			t.Errorf("`help commands` does not describe %s", cmd.Name())
		}
	}
}

func TestLongRunHelpListsEveryFlag(t *testing.T) {
	root, _ := cli.NewRoot(cmdenv.Environment{Getenv: func(string) string { return "" }})
	cmd, _, err := root.Find([]string{"run"})
	testenv.Must(t, err)
	for _, args := range [][]string{{"run", "--help"}, {"help", "run"}, {"run", "-h", "--help"}} {
		help := clitest.HelpOf(t, args...)
		cmd.LocalFlags().VisitAll(func(flag *pflag.Flag) {
			if !flag.Hidden && !strings.Contains(help, " --"+flag.Name+" ") {
				t.Errorf("%v lacks --%s", args, flag.Name)
			}
		})
	}
	if flags := strings.Count(clitest.HelpOf(t, "run", "-h"), "\n  --"); flags != 13 {
		t.Errorf("run -h shows %d flags", flags)
	}
	for _, flag := range []string{"-h", "--help"} {
		clitest.ExpectMentions(t, clitest.HelpOf(t, "run", flag), "--fault", "kill:leader@5s", "restart", "immediately")
	}
}
