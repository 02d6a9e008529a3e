package usage_test

import (
	"fmt"
	"maps"
	"math"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/benchctl/benchctl/internal/cli"
	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/cli/runcmd"
	"github.com/benchctl/benchctl/internal/testing/clitest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
)

// referencePage is generated from the command tree by TestCommandReference.
const (
	referencePage   = "docs/reference/commands.md"
	updateReference = "UPDATE=1 go test -run TestCommandReference ./internal/e2e/usage"
)

func TestCommandReference(t *testing.T) {
	root, _ := cli.NewRoot(cmdenv.Environment{Getenv: func(string) string { return "" }})
	want := commandReference(root)
	if os.Getenv("UPDATE") != "" {
		if err := os.WriteFile(testenv.Path(referencePage), []byte(want), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	got, err := os.ReadFile(testenv.Path(referencePage))
	if err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff(string(got), want); diff != "" {
		t.Errorf("%s is stale; regenerate it with\n  %s\n(-page +help):\n%s", referencePage, updateReference, diff)
	}
}

func TestEveryRunFlagHasAHeading(t *testing.T) {
	var out strings.Builder
	if code := cli.Run(t.Context(), cmdenv.Environment{Args: []string{"run", "--help"}, Stdout: &out, Stderr: &out, Getenv: os.Getenv}); code != cmdenv.ExitDone {
		t.Fatalf("exit code %d:\n%s", code, &out)
	}
	for _, want := range []string{`\nResuming:\n +--resume `, `\nOther flags:\n +-h, --help .*\n\nGlobal flags:\n`} {
		if !regexp.MustCompile(want).MatchString(out.String()) {
			t.Errorf("the help does not match %s; is a flag missing from flagHeadings?\n%s", want, &out)
		}
	}
}

// TestHelpAndDocsListEveryExitCode reads the codes from their declaration, so that a new one cannot be forgotten.
func TestHelpAndDocsListEveryExitCode(t *testing.T) {
	help := clitest.HelpOf(t, "help", "exit-codes")
	_, table, _ := strings.Cut(clitest.DocPage(t, "reference/behaviour.md"), "## Exit codes")
	source, err := os.ReadFile(testenv.Path("internal/cli/cmdenv/exit_codes.go"))
	testenv.Must(t, err)
	want := exitCodesIn(string(source), `(?m)^\tExit\w+ += (\d+)`)
	if len(want) == 0 {
		t.Fatal("exit_codes.go declares no exit codes")
	}
	if got := exitCodesIn(help, `(?m)^  (\d+) `); !slices.Equal(got, want) {
		t.Errorf("benchctl help exit-codes lists %v, want %v", got, want)
	}
	if got := exitCodesIn(table, `(?m)^\| (\d+) \|`); !slices.Equal(got, want) {
		t.Errorf("behaviour.md lists %v, want %v", got, want)
	}
}

// exitCodesIn returns the first group of each match of a pattern.
func exitCodesIn(text, pattern string) []string {
	var codes []string
	for _, match := range regexp.MustCompile(pattern).FindAllStringSubmatch(text, -1) {
		codes = append(codes, match[1])
	}
	return codes
}

// commandReference renders the help of all commands as one Markdown page.
func commandReference(root *cobra.Command) string {
	var b strings.Builder
	fmt.Fprintf(&b, "# Command reference\n\n<!-- Generated from the help texts. Do not edit; run: %s -->\n\n", updateReference)
	writeDescription(&b, root.Long+" See also its [exit codes](behaviour.md#exit-codes).")
	b.WriteString("The [glossary](glossary.md) explains the terms. `SELECT` is a [selection](selections.md) of runs, and `NAME@VERSION` picks one version of a workload or suite.\nA flag marked repeatable may be given several times. A setting is *swept* if it has several values, each with its own runs.\n\nEvery command accepts `--help`, which adds examples, and these global flags:\n\n")
	root.PersistentFlags().VisitAll(func(flag *pflag.Flag) { b.WriteString(flagEntry(flag)) })
	b.WriteString("\n")
	commands := referenceCommands(root)
	homes := flagHomes(commands)
	var links []string
	for _, cmd := range commands {
		links = append(links, referenceLink(cmd))
	}
	fmt.Fprintf(&b, "Commands:\n%s.\n\n", strings.Join(links, ",\n"))
	for _, cmd := range commands {
		writeCommand(&b, cmd, homes)
	}
	return strings.TrimSuffix(b.String(), "\n")
}

// referenceCommands returns the commands that get a section. A command that only groups
// subcommands gets no section. The exception is cobra's completion command, whose
// subcommands differ only in the shell.
func referenceCommands(parent *cobra.Command) []*cobra.Command {
	var commands []*cobra.Command
	for _, cmd := range parent.Commands() {
		switch {
		case !cmd.IsAvailableCommand():
		case cmd.HasSubCommands() && cmd.Name() != "completion":
			if cmd.Annotations[cmdenv.Selects] != "" { // it is a command in its own right
				commands = append(commands, cmd)
			}
			commands = append(commands, referenceCommands(cmd)...)
		default:
			commands = append(commands, cmd)
		}
	}
	return commands
}

func referenceTitle(cmd *cobra.Command) string {
	return strings.TrimPrefix(cmd.CommandPath(), cmd.Root().Name()+" ")
}

func referenceLink(cmd *cobra.Command) string {
	return fmt.Sprintf("[%s](#%s)", referenceTitle(cmd), strings.ReplaceAll(referenceTitle(cmd), " ", "-"))
}

// flagHomes returns the command whose section describes each flag, by [flagKey]. That is `run` if it
// has the flag, and otherwise the command with the most flags.
func flagHomes(commands []*cobra.Command) map[string]*cobra.Command {
	homes := map[string]*cobra.Command{}
	weights := map[*cobra.Command]int{}
	for _, cmd := range commands {
		cmd.LocalFlags().VisitAll(func(*pflag.Flag) { weights[cmd]++ })
		if referenceTitle(cmd) == "run" {
			weights[cmd] = math.MaxInt
		}
		cmd.LocalFlags().VisitAll(func(flag *pflag.Flag) {
			if weights[cmd] > weights[homes[flagKey(flag)]] {
				homes[flagKey(flag)] = cmd
			}
		})
	}
	return homes
}

func flagKey(flag *pflag.Flag) string { return flag.Name + " " + flag.Usage }

// isPlainJSON reports whether a flag, which may be nil, is the --json that most commands share.
func isPlainJSON(flag *pflag.Flag) bool {
	return flag != nil && flag.Name == "json" && strings.HasPrefix(flag.Usage, "print JSON (")
}

// writeFlags describes the flags whose home is a command, and links to the homes of its other flags.
func writeFlags(b *strings.Builder, cmd *cobra.Command, homes map[string]*cobra.Command) {
	var entries []string
	shared := map[string][]string{}
	for _, group := range cli.FlagGroups(cmd) {
		own := ""
		group.Flags.VisitAll(func(flag *pflag.Flag) {
			switch home := homes[flagKey(flag)]; {
			case flag.Hidden:
			case home == cmd:
				own += flagEntry(flag)
			case isPlainJSON(flag): // the synopsis has it
			default:
				shared[referenceLink(home)] = append(shared[referenceLink(home)], "`--"+flag.Name+"`")
			}
		})
		if own != "" && referenceTitle(cmd) == "run" {
			own = "### " + group.Title + "\n\n" + own + "\n"
		}
		entries = append(entries, own)
	}
	flagsOfRun := 0
	for _, heading := range runcmd.RunFlagHeadings {
		flagsOfRun += len(strings.Fields(heading.Flags))
	}
	for _, link := range slices.Sorted(maps.Keys(shared)) {
		names := strings.Join(shared[link], ", ")
		if len(shared[link]) == flagsOfRun {
			names = "all other flags"
		}
		entries = append(entries, fmt.Sprintf("- %s: as in %s\n", names, link))
	}
	if list := strings.TrimSpace(strings.Join(entries, "")); list != "" {
		b.WriteString(list + "\n\n")
	}
}

func writeCommand(b *strings.Builder, cmd *cobra.Command, homes map[string]*cobra.Command) {
	parent := cmd.Parent().CommandPath()
	synopsis := parent + " " + strings.ReplaceAll(cmd.Use, " | "+cmd.Name()+" ", "\n"+cmd.CommandPath()+" ")
	description := cmd.Long
	if cmd.HasSubCommands() && cmd.Annotations[cmdenv.Selects] == "" {
		synopsis += " " + strings.Join(cli.Subcommands(cmd), "|")
		description = ""
	}
	if isPlainJSON(cmd.LocalFlags().Lookup("json")) {
		synopsis = strings.ReplaceAll(synopsis, "\n", " [--json]\n") + " [--json]"
	}
	if description == "" {
		description = cmd.Short + "."
	}
	fmt.Fprintf(b, "## %s\n\n```\n%s\n```\n\n", referenceTitle(cmd), synopsis)
	// The top of the page says this once for all commands.
	writeDescription(b, strings.ReplaceAll(description, "SELECT is a selection, as in `benchctl runs`. ", ""))
	writeFlags(b, cmd, homes)
}

// writeDescription writes a help text, with its indented paragraphs as code blocks.
func writeDescription(b *strings.Builder, text string) {
	for paragraph := range strings.SplitSeq(text, "\n\n") {
		if strings.HasPrefix(paragraph, "  ") {
			fmt.Fprintf(b, "```\n%s\n```\n\n", unindent(paragraph))
		} else {
			fmt.Fprintf(b, "%s\n\n", paragraph)
		}
	}
}

func unindent(text string) string {
	return strings.ReplaceAll(strings.TrimPrefix(text, "  "), "\n  ", "\n")
}

func flagEntry(flag *pflag.Flag) string {
	value, usage := pflag.UnquoteUsage(flag)
	name := "--" + flag.Name
	if flag.Shorthand != "" {
		name = "-" + flag.Shorthand + ", " + name
	}
	switch {
	case value == "":
	case flag.NoOptDefVal != "":
		name += "[=" + value + "]"
	default:
		name += " " + value
	}
	if preset := strings.Trim(flag.DefValue, "[]"); !slices.Contains([]string{"", "0", "0s", "false"}, preset) {
		usage += " (default " + preset + ")"
	}
	return fmt.Sprintf("- `%s`: %s\n", name, usage)
}
