package cli

import (
	"bytes"
	"fmt"
	"path/filepath"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/cobra/doc"

	"github.com/benchctl/benchctl/internal/cli/cmdenv"
)

func manCommand(a *cmdenv.App) *cobra.Command {
	var output string
	cmd := &cobra.Command{
		Use:   "man [COMMAND]",
		Short: "Print a command's man page, or write all man pages",
		Long:  `Print a command's man page, or write all man pages to a directory.`,
		Example: `  benchctl man | man -l -
  benchctl man run | man -l -
  benchctl man -o man1`,
		Args: cobra.ArbitraryArgs,
		RunE: func(cmd *cobra.Command, args []string) error {
			root := cmd.Root()
			root.DisableAutoGenTag = true
			root.Long += "\n\n" + exitCodesHelp
			if output != "" {
				if len(args) > 0 {
					return cmdenv.Usagef("-o writes the pages of all commands, so it takes no command name: remove %s", strings.Join(args, " "))
				}
				return writeManual(a, root, output)
			}
			of, left, err := root.Find(args)
			if err != nil || len(left) > 0 {
				return cmdenv.Usagef("there is no command %q: `%s --help` lists them", strings.Join(args, " "), root.Name())
			}
			text, err := manualPage(of)
			if err != nil {
				return err
			}
			_, err = a.Stdout.Write(text)
			return err
		},
	}
	cmd.Flags().StringVarP(&output, "output", "o", "", "write the man pages of all commands to `DIR`")
	return cmd
}

func manualPage(of *cobra.Command) ([]byte, error) {
	var page bytes.Buffer
	// A fixed date makes the output reproducible.
	date := time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)
	err := doc.GenMan(of, &doc.GenManHeader{Section: "1", Source: "benchctl " + cmdenv.BuildVersion(), Manual: "benchctl", Date: &date}, &page)
	return page.Bytes(), err
}

// writeManual writes the man pages of a command and all its subcommands.
func writeManual(a *cmdenv.App, of *cobra.Command, directory string) error {
	if err := cmdenv.MakeOutputDir(directory); err != nil {
		return fmt.Errorf("create the man page directory: %w", err)
	}
	text, err := manualPage(of)
	if err != nil {
		return err
	}
	file := filepath.Join(directory, strings.ReplaceAll(of.CommandPath(), " ", "-")+".1")
	_, err = a.WriteOwn(file, cmdenv.Writing(text))
	if err != nil {
		return err
	}
	for _, sub := range of.Commands() {
		if sub.IsAvailableCommand() {
			if err := writeManual(a, sub, directory); err != nil {
				return err
			}
		}
	}
	return nil
}
