package cli

import (
	"context"
	"strings"

	"github.com/spf13/cobra"

	"github.com/benchctl/benchctl/internal/analysis/choosing/reader"
	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/text/escape"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// keepWord tells the shell not to append a space and not to complete file names.
const keepWord = cobra.ShellCompDirectiveNoFileComp | cobra.ShellCompDirectiveNoSpace

// selection completes a SELECT term with a key, or with a value of that key from the
// archive.
func (c completer) selection(cmd *cobra.Command, args []string, begun string) ([]string, cobra.ShellCompDirective) {
	known, done := c.known(cmd.Context())
	defer done()
	var found []string
	for _, term := range selection.Complete(args, begun, known, needsNoQuotes) {
		if term.Help != "" {
			term.Word = cobra.CompletionWithDesc(term.Word, term.Help)
		}
		found = append(found, term.Word)
	}
	return found, keepWord
}

// known returns a lookup of the selection keys and values that occur in the archive. The
// lookup is empty if the archive cannot be opened.
func (c completer) known(ctx context.Context) (known reader.Completions, done func()) {
	from, err := c.OpenQuietly(ctx)
	if err != nil {
		return known, func() {}
	}
	return reader.Completions{Context: ctx, From: from}, func() { _ = from.Close() } // read-only, so the error does not matter
}

// runKeys completes --by with the keys by which runs can be grouped.
func (c completer) runKeys(cmd *cobra.Command, _ []string, begun string) ([]string, cobra.ShellCompDirective) {
	var names []string
	for _, k := range selection.Keys {
		if k.Of == selection.Runs {
			names = append(names, k.Name)
		}
	}
	known, done := c.known(cmd.Context())
	defer done()
	given := moreslices.Filter(known.Given(), func(key string) bool { return needsNoQuotes(key) && !strings.ContainsAny(key, ",:") })
	return withPrefix(append(names, given...), begun), cobra.ShellCompDirectiveNoFileComp
}

// sideNames completes --vs with the values of the --by key.
func (c completer) sideNames(cmd *cobra.Command, _ []string, begun string) ([]string, cobra.ShellCompDirective) {
	key, _ := cmd.Flags().GetString("by")
	if key == "" {
		return nil, cobra.ShellCompDirectiveNoFileComp
	}
	known, done := c.known(cmd.Context())
	defer done()
	var names []string
	for _, term := range selection.Complete(nil, key+":"+begun, known, needsNoQuotes) {
		names = append(names, strings.TrimPrefix(term.Word, key+":"))
	}
	return names, cobra.ShellCompDirectiveNoFileComp
}

// completeThresholds completes --fail-on with a metric and the direction in which it regresses.
func completeThresholds(_ *cobra.Command, _ []string, begun string) ([]string, cobra.ShellCompDirective) {
	var begins []string
	for _, m := range append(comparison.Metrics(), comparison.ServerMetrics()...) {
		worse := ">+"
		if m.Better == "higher" {
			worse = "<-"
		}
		begins = append(begins, m.Name+worse)
	}
	return withPrefix(begins, begun), keepWord
}

func needsNoQuotes(word string) bool { return escape.Shell(word) == word }
