package usage_test

import (
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/cobra"

	"github.com/benchctl/benchctl/internal/cli"
	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/deploy/conformance"
	"github.com/benchctl/benchctl/internal/testing/clitest"
)

// TestDocsListEveryConformanceCase compares the documented table of cases with the suite.
func TestDocsListEveryConformanceCase(t *testing.T) {
	_, table, _ := strings.Cut(clitest.DocPage(t, "reference/plugins.md"), "| case | what it proves |")
	table, _, _ = strings.Cut(table, "\n\n")
	var listed []string
	for _, row := range regexp.MustCompile(`(?m)^\| ([a-z][a-z, -]*) \|`).FindAllStringSubmatch(table, -1) {
		listed = append(listed, strings.Split(row[1], ", ")...)
	}
	if !slices.Equal(slices.Sorted(slices.Values(listed)), slices.Sorted(slices.Values(conformance.Cases()))) {
		t.Errorf("the table has %v, the suite %v", listed, conformance.Cases())
	}
}

// TestDocsMentionEveryFlag checks that the user docs mention every flag in --help.
func TestDocsMentionEveryFlag(t *testing.T) {
	text := clitest.DocPage(t, "reference/commands.md") + clitest.DocPage(t, "reference/behaviour.md")
	usage := regexp.MustCompile(`(?m)^ +(?:-(\w), )?--([a-z-]+)`)
	flags := 0
	var look func(cmd *cobra.Command)
	look = func(cmd *cobra.Command) {
		for _, flag := range usage.FindAllStringSubmatch(cmd.LocalFlags().FlagUsages(), -1) {
			flags++
			short, long := flag[1], flag[2]
			if !strings.Contains(text, "--"+long) && (short == "" || !strings.Contains(text, " -"+short+" ")) {
				t.Errorf("no page names %s --%s", cmd.CommandPath(), long)
			}
		}
		for _, sub := range cmd.Commands() {
			look(sub)
		}
	}
	root, _ := cli.NewRoot(cmdenv.Environment{Getenv: func(string) string { return "" }})
	look(root)
	if flags < 30 {
		t.Errorf("only %d flags were looked at", flags)
	}
}
