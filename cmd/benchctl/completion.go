package main

import (
	"context"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/benchctl/benchctl/cmd/benchctl/internal/suites"
	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/launch"
	"github.com/benchctl/benchctl/core/load"
	"github.com/benchctl/benchctl/core/protocol"
	"github.com/benchctl/benchctl/core/runner"
	"github.com/benchctl/benchctl/core/selection"
	"github.com/benchctl/benchctl/internal/commands/catalog"
	"github.com/benchctl/benchctl/internal/commands/plotting"
	"github.com/benchctl/benchctl/internal/execution/libraryoption"
	"github.com/benchctl/benchctl/workloads"
)

const newestShown = 30 // number of runs or experiments offered

// describeWithin is how long completion waits for plugins. It is short because the user is
// waiting.
var describeWithin = 2 * time.Second

type completion = cobra.CompletionFunc

// words completes from a fixed list.
func words(all ...string) completion {
	return func(_ *cobra.Command, _ []string, begun string) ([]string, cobra.ShellCompDirective) {
		return withPrefix(all, begun), cobra.ShellCompDirectiveNoFileComp
	}
}

// nothing offers no completions, for free-form values such as numbers.
var nothing completion = cobra.NoFileCompletions

func withPrefix(all []string, begun string) []string {
	var some []string
	for _, word := range all {
		if strings.HasPrefix(word, begun) {
			some = append(some, word)
		}
	}
	return some
}

// files completes file names with the given extensions, or any file name if there are
// none.
func files(endings ...string) completion {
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
func orFiles(complete completion, otherwise completion) completion {
	return func(cmd *cobra.Command, args []string, begun string) ([]string, cobra.ShellCompDirective) {
		found, directive := complete(cmd, args, begun)
		if len(found) == 0 && directive == cobra.ShellCompDirectiveNoFileComp {
			return otherwise(cmd, args, begun)
		}
		return found, directive
	}
}

// listed completes the last item of a comma-separated list. It skips items that are
// already in the list or in an earlier use of the flag.
func listed(flag string, complete completion) completion {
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
func completeUnused(complete completion) completion {
	return func(cmd *cobra.Command, args []string, begun string) ([]string, cobra.ShellCompDirective) {
		found, directive := complete(cmd, args, begun)
		return unusedWords("", args, found), directive
	}
}

// completeFirstArg offers completions for the first argument only.
func completeFirstArg(complete completion) completion {
	return func(cmd *cobra.Command, args []string, begun string) ([]string, cobra.ShellCompDirective) {
		if len(args) > 0 {
			return nil, cobra.ShellCompDirectiveNoFileComp
		}
		return complete(cmd, args, begun)
	}
}

// argumentCompletions returns the completions of positional arguments, by command path.
func (a *app) argumentCompletions() map[string]completion {
	definitions := orFiles(completeFirstArg(shippedWorkloads), completeFirstArg(files("yaml", "yml")))
	return map[string]completion{
		"benchctl run":             definitions,
		"benchctl bisect":          definitions,
		"benchctl workload show":   definitions,
		"benchctl workload check":  definitions,
		"benchctl experiments":     a.selectWords,
		"benchctl runs":            a.selectWords,
		"benchctl report":          a.selectWords,
		"benchctl compare":         a.selectWords,
		"benchctl history":         a.selectWords,
		"benchctl plot":            a.plotWords,
		"benchctl export":          a.selectWords,
		"benchctl show":            completeFirstArg(a.runNumbers),
		"benchctl plugin describe": completeFirstArg(a.stores),
		"benchctl plugin check":    completeUnused(a.stores),
		"benchctl plugin lock":     completeUnused(a.stores),
		"benchctl plugin install":  completeFirstArg(files()),
		"benchctl import":          files(),
		"benchctl suite run":       suiteArguments,
		"benchctl suite show":      completeFirstArg(words(suites.Names()...)),
		"benchctl workload diff":   orFiles(shippedWorkloads, files("yaml", "yml")),
		"benchctl explain":         completeFirstArg(warningCodes),
		"benchctl help":            completeHelp,
		"benchctl archive merge":   files("db"),
		"benchctl archive backup":  a.backupWords,
		"benchctl archive prune":   a.selectWords,
		"benchctl archive remove":  a.selectWords,
	}
}

// complete registers the completions of all commands' flags and arguments.
func (a *app) complete(root *cobra.Command) {
	flags, arguments := a.flagCompletions(), a.argumentCompletions()
	var visit func(cmd *cobra.Command)
	visit = func(cmd *cobra.Command) {
		if cmd.ValidArgsFunction = arguments[cmd.CommandPath()]; cmd.ValidArgsFunction == nil {
			cmd.ValidArgsFunction = nothing
		}
		register := func(flag *pflag.Flag) {
			complete, own := ownCompletions[cmd.CommandPath()+" --"+flag.Name]
			if !own {
				complete = flags[flag.Name]
			}
			if complete != nil {
				_ = cmd.RegisterFlagCompletionFunc(flag.Name, complete) // cannot fail for the command's own flag
			}
		}
		cmd.LocalFlags().VisitAll(register)
		for _, sub := range cmd.Commands() {
			visit(sub)
		}
	}
	visit(root)
}

func verifications() []string {
	var all []string
	for _, v := range load.Verifications {
		all = append(all, string(v))
	}
	return all
}

func (a *app) stores(_ *cobra.Command, _ []string, begun string) ([]string, cobra.ShellCompDirective) {
	return withPrefix(a.storeNames(), begun), cobra.ShellCompDirectiveNoFileComp
}

func (a *app) storeNames() []string { return launch.NewSearch(a.getenv).Names() }

func shippedWorkloads(_ *cobra.Command, _ []string, begun string) ([]string, cobra.ShellCompDirective) {
	definitions, _ := workloads.All()
	var found []string
	for _, d := range definitions {
		if strings.HasPrefix(d.Name, begun) {
			found = append(found, cobra.CompletionWithDesc(d.Name, d.Summary))
		}
	}
	return found, cobra.ShellCompDirectiveNoFileComp
}

// params completes name=value for the parameters of the given workload.
func (a *app) params(cmd *cobra.Command, args []string, begun string) ([]string, cobra.ShellCompDirective) {
	spec, _, err := runner.Load(workloadOf(args))
	if cmd.CommandPath() == "benchctl suite run" && len(args) > 0 {
		var suite suites.Suite
		suite, spec, err = findSuite(args[0], false)
		if err == nil {
			_, err = suite.SetWorkload(&spec, args[1:], catalog.Catalog{})
		}
	}
	if err != nil {
		return nil, cobra.ShellCompDirectiveNoFileComp
	}
	var found []string
	for _, w := range spec.Workloads {
		for _, p := range w.Definition.Params {
			name := p.Name + "="
			switch {
			case hasValueWithPrefix(cmd, "param", name):
			case name != begun && strings.HasPrefix(name, begun):
				found = append(found, cobra.CompletionWithDesc(name, p.Help))
			case strings.HasPrefix(name+p.Default, begun):
				found = append(found, cobra.CompletionWithDesc(name+p.Default, "the default"))
			}
		}
	}
	return found, cobra.ShellCompDirectiveNoFileComp | cobra.ShellCompDirectiveNoSpace
}

// options completes store.key=value for the given stores, or for all stores. It skips
// plugins that do not respond in time.
func (a *app) options(cmd *cobra.Command, args []string, begun string) ([]string, cobra.ShellCompDirective) {
	names := a.storeNames()
	if cmd.Flags().Lookup("store") == nil && len(args) > 0 {
		names = args
	}
	if given, err := cmd.Flags().GetStringSlice("store"); err == nil && cmd.Flags().Changed("store") {
		names = given
	}
	if store, _, dotted := strings.Cut(begun, "."); dotted {
		names = []string{store}
	}
	names = slices.Compact(slices.Sorted(slices.Values(names))) // cobra parses the flags twice, which duplicates their values
	ctx, cancel := context.WithTimeout(cmd.Context(), describeWithin)
	defer cancel()
	var found []string
	for _, d := range a.describeAll(ctx, names) {
		for _, o := range libraryoption.AllOptions(d) {
			name := d.Name + "." + o.Name + "="
			if strings.HasSuffix(o.Name, ".*") { // the user types the rest of the option's name
				name = strings.TrimSuffix(name, "*=")
			}
			values := o.Allowed
			if o.Type == driver.Bool {
				values = []string{"true", "false"}
			}
			if strings.HasSuffix(name, "=") && hasValueWithPrefix(cmd, "option", name) {
				continue
			}
			if name != begun && strings.HasPrefix(name, begun) {
				found = append(found, cobra.CompletionWithDesc(name, o.Help))
				continue
			}
			for _, value := range values {
				found = append(found, withPrefix([]string{name + value}, begun)...)
			}
		}
	}
	return found, cobra.ShellCompDirectiveNoFileComp | cobra.ShellCompDirectiveNoSpace
}

// describeAll fetches the plugins' descriptions concurrently and skips plugins that fail.
func (a *app) describeAll(ctx context.Context, names []string) []protocol.Description {
	silent := hclog.New(&hclog.LoggerOptions{Output: io.Discard})
	search := launch.NewSearch(a.getenv)
	answers := make(chan protocol.Description)
	for _, name := range names {
		go func() {
			var d protocol.Description
			if path, err := search.Find(name); err == nil {
				d, _ = describe(ctx, name, path, silent)
			}
			answers <- d
		}()
	}
	var all []protocol.Description
	for range names {
		if d := <-answers; d.Name != "" {
			all = append(all, d)
		}
	}
	slices.SortFunc(all, func(a, b protocol.Description) int { return strings.Compare(a.Name, b.Name) })
	return all
}

// completeOver completes --over with the possible x axes of a sweep.
func (a *app) completeOver(*cobra.Command, []string, string) ([]string, cobra.ShellCompDirective) {
	names := []string{"threads", "nodes"}
	definitions, _ := workloads.All()
	for _, d := range definitions {
		for _, p := range d.Params {
			if !slices.Contains(names, p.Name) {
				names = append(names, p.Name)
			}
		}
	}
	return names, cobra.ShellCompDirectiveNoFileComp
}

func (a *app) plotWords(cmd *cobra.Command, args []string, begun string) ([]string, cobra.ShellCompDirective) {
	if len(args) > 0 {
		return a.selectWords(cmd, args, begun)
	}
	return withPrefix(append(plotting.KindNames(), everyKind), begun), cobra.ShellCompDirectiveNoFileComp
}

// runNumbers completes with the newest runs.
func (a *app) runNumbers(cmd *cobra.Command, _ []string, begun string) ([]string, cobra.ShellCompDirective) {
	return a.newestNumbers(cmd.Context(), begun, func(run, _ int64) int64 { return run }), cobra.ShellCompDirectiveNoFileComp
}

// experiments completes with the newest experiments.
func (a *app) experiments(cmd *cobra.Command, _ []string, begun string) ([]string, cobra.ShellCompDirective) {
	return a.newestNumbers(cmd.Context(), begun, func(_, experiment int64) int64 { return experiment }), cobra.ShellCompDirectiveNoFileComp
}

func (a *app) newestNumbers(ctx context.Context, begun string, number func(run, experiment int64) int64) []string {
	numbers := []string{selection.Last}
	from, err := a.openQuietly(ctx)
	if err != nil {
		return withPrefix(numbers, begun)
	}
	defer from.Close()
	run, experiment, err := from.Newest(ctx)
	if err != nil {
		return withPrefix(numbers, begun)
	}
	for n := number(run, experiment); n > 0 && len(numbers) <= newestShown; n-- {
		numbers = append(numbers, fmt.Sprint(n))
	}
	return withPrefix(numbers, begun)
}
