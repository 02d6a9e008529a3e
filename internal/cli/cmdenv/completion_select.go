package cmdenv

import (
	"context"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/benchctl/benchctl/internal/analysis/comparison"
	"github.com/benchctl/benchctl/internal/analysis/reader"
	"github.com/benchctl/benchctl/internal/text/escape"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// keepWord tells the shell not to append a space and not to complete file names.
const keepWord = cobra.ShellCompDirectiveNoFileComp | cobra.ShellCompDirectiveNoSpace

// SelectWords completes a SELECT term with a key, or with a value of that key from the
// archive.
func (a *App) SelectWords(cmd *cobra.Command, args []string, begun string) ([]string, cobra.ShellCompDirective) {
	known, done := a.known(cmd.Context())
	defer done()
	var found []string
	for _, c := range selection.Complete(args, begun, known, needsNoQuotes) {
		if c.Help != "" {
			c.Word = cobra.CompletionWithDesc(c.Word, c.Help)
		}
		found = append(found, c.Word)
	}
	return found, keepWord
}

// known returns a lookup of the selection keys and values that occur in the archive. The
// lookup is empty if the archive cannot be opened.
func (a *App) known(ctx context.Context) (known reader.Completions, done func()) {
	from, err := a.OpenQuietly(ctx)
	if err != nil {
		return known, func() {}
	}
	return reader.Completions{Context: ctx, From: from}, func() { _ = from.Close() } // read-only, so the error does not matter
}

// runKeys completes --by with the keys by which runs can be grouped.
func (a *App) runKeys(cmd *cobra.Command, _ []string, begun string) ([]string, cobra.ShellCompDirective) {
	var names []string
	for _, k := range selection.Keys {
		if k.Of == selection.Runs {
			names = append(names, k.Name)
		}
	}
	known, done := a.known(cmd.Context())
	defer done()
	given := slices.DeleteFunc(known.Given(), func(key string) bool { return !needsNoQuotes(key) || strings.ContainsAny(key, ",:") })
	return WithPrefix(append(names, given...), begun), cobra.ShellCompDirectiveNoFileComp
}

// sideNames completes --vs with the values of the --by key.
func (a *App) sideNames(cmd *cobra.Command, _ []string, begun string) ([]string, cobra.ShellCompDirective) {
	key, _ := cmd.Flags().GetString("by")
	if key == "" {
		return nil, cobra.ShellCompDirectiveNoFileComp
	}
	known, done := a.known(cmd.Context())
	defer done()
	var names []string
	for _, c := range selection.Complete(nil, key+":"+begun, known, needsNoQuotes) {
		names = append(names, strings.TrimPrefix(c.Word, key+":"))
	}
	return names, cobra.ShellCompDirectiveNoFileComp
}

// thresholds completes --fail-on with a metric and the direction in which it regresses.
func (a *App) thresholds(_ *cobra.Command, _ []string, begun string) ([]string, cobra.ShellCompDirective) {
	var begins []string
	for _, m := range append(comparison.Metrics(), comparison.ServerMetrics()...) {
		worse := ">+"
		if m.Better == "higher" {
			worse = "<-"
		}
		begins = append(begins, m.Name+worse)
	}
	return WithPrefix(begins, begun), keepWord
}

func needsNoQuotes(word string) bool { return escape.Shell(word) == word }
