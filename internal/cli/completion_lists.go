package cli

import (
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"
)

const newestShown = 30 // number of runs or experiments offered

// DescribeWithin is how long completion waits for plugins. It is short because the user is
// waiting.
var DescribeWithin = 2 * time.Second

// completeWords completes from a fixed list.
func completeWords(all ...string) cobra.CompletionFunc {
	return func(_ *cobra.Command, _ []string, begun string) ([]string, cobra.ShellCompDirective) {
		return withPrefix(all, begun), cobra.ShellCompDirectiveNoFileComp
	}
}

func withPrefix(all []string, begun string) []string {
	var some []string
	for _, word := range all {
		if strings.HasPrefix(word, begun) {
			some = append(some, word)
		}
	}
	return some
}

// completeFiles completes file names with the given extensions, or any file name if there are
// none.
func completeFiles(endings ...string) cobra.CompletionFunc {
	return func(*cobra.Command, []string, string) ([]string, cobra.ShellCompDirective) {
		if len(endings) == 0 {
			return nil, cobra.ShellCompDirectiveDefault
		}
		return endings, cobra.ShellCompDirectiveFilterFileExt
	}
}

func completeDirs(*cobra.Command, []string, string) ([]string, cobra.ShellCompDirective) {
	return nil, cobra.ShellCompDirectiveFilterDirs
}

// orFiles uses the completion `otherwise` if `complete` finds no match.
func orFiles(complete cobra.CompletionFunc, otherwise cobra.CompletionFunc) cobra.CompletionFunc {
	return func(cmd *cobra.Command, args []string, begun string) ([]string, cobra.ShellCompDirective) {
		found, directive := complete(cmd, args, begun)
		if len(found) == 0 && directive == cobra.ShellCompDirectiveNoFileComp {
			return otherwise(cmd, args, begun)
		}
		return found, directive
	}
}

// completeList completes the last item of a comma-separated list. It skips items that are
// already in the list or in an earlier use of the flag.
func completeList(flag string, complete cobra.CompletionFunc) cobra.CompletionFunc {
	return func(cmd *cobra.Command, args []string, begun string) ([]string, cobra.ShellCompDirective) {
		before := begun[:strings.LastIndex(begun, ",")+1]
		found, directive := complete(cmd, args, begun[len(before):])
		taken := strings.Split(before, ",")
		if cmd.Flags().Changed(flag) {
			named, _ := cmd.Flags().GetStringSlice(flag)
			taken = append(taken, named...)
		}
		return unusedWords(before, taken, found), directive
	}
}

// unusedWords returns the words in `found` that are not in `taken`, each with the prefix
// `before`.
func unusedWords(before string, taken, found []string) []string {
	var some []string
	for _, word := range found {
		if bare, _, _ := strings.Cut(word, "\t"); !slices.Contains(taken, bare) {
			some = append(some, before+word)
		}
	}
	return some
}

// hasValueWithPrefix reports whether a repeatable flag already has a value that starts with the
// given name.
func hasValueWithPrefix(cmd *cobra.Command, flag, name string) bool {
	given, _ := cmd.Flags().GetStringArray(flag)
	return slices.ContainsFunc(given, func(word string) bool { return strings.HasPrefix(word, name) })
}

// completeUnused completes an argument, skipping values that were already given as earlier
// arguments.
func completeUnused(complete cobra.CompletionFunc) cobra.CompletionFunc {
	return func(cmd *cobra.Command, args []string, begun string) ([]string, cobra.ShellCompDirective) {
		found, directive := complete(cmd, args, begun)
		return unusedWords("", args, found), directive
	}
}

// completeFirstArg offers completions for the first argument only.
func completeFirstArg(complete cobra.CompletionFunc) cobra.CompletionFunc {
	return func(cmd *cobra.Command, args []string, begun string) ([]string, cobra.ShellCompDirective) {
		if len(args) > 0 {
			return nil, cobra.ShellCompDirectiveNoFileComp
		}
		return complete(cmd, args, begun)
	}
}
