package cmdenv

import (
	"context"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/spf13/cobra"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/app/catalog"
	"github.com/benchctl/benchctl/internal/app/plotting"
	"github.com/benchctl/benchctl/internal/app/runner"
	"github.com/benchctl/benchctl/internal/app/suites"
	"github.com/benchctl/benchctl/internal/deploy/host/kube"
	"github.com/benchctl/benchctl/internal/deploy/launch"
	"github.com/benchctl/benchctl/internal/loadgen/protocol"
	"github.com/benchctl/benchctl/internal/model/load"
	"github.com/benchctl/benchctl/internal/plan/experiment"
	"github.com/benchctl/benchctl/internal/plan/nextcommand"
	"github.com/benchctl/benchctl/internal/workload/selection"
	"github.com/benchctl/benchctl/workloads"
)

const newestShown = 30 // number of runs or experiments offered

// DescribeWithin is how long completion waits for plugins. It is short because the user is
// waiting.
var DescribeWithin = 2 * time.Second

type Completion = cobra.CompletionFunc

// Words completes from a fixed list.
func Words(all ...string) Completion {
	return func(_ *cobra.Command, _ []string, begun string) ([]string, cobra.ShellCompDirective) {
		return WithPrefix(all, begun), cobra.ShellCompDirectiveNoFileComp
	}
}

// Nothing offers no completions, for free-form values such as numbers.
var Nothing Completion = cobra.NoFileCompletions

func WithPrefix(all []string, begun string) []string {
	var some []string
	for _, word := range all {
		if strings.HasPrefix(word, begun) {
			some = append(some, word)
		}
	}
	return some
}

// Files completes file names with the given extensions, or any file name if there are
// none.
func Files(endings ...string) Completion {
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

// OrFiles uses the completion `otherwise` if `complete` finds no match.
func OrFiles(complete Completion, otherwise Completion) Completion {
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
func listed(flag string, complete Completion) Completion {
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

// CompleteUnused completes an argument, skipping values that were already given as earlier
// arguments.
func CompleteUnused(complete Completion) Completion {
	return func(cmd *cobra.Command, args []string, begun string) ([]string, cobra.ShellCompDirective) {
		found, directive := complete(cmd, args, begun)
		return unusedWords("", args, found), directive
	}
}

// CompleteFirstArg offers completions for the first argument only.
func CompleteFirstArg(complete Completion) Completion {
	return func(cmd *cobra.Command, args []string, begun string) ([]string, cobra.ShellCompDirective) {
		if len(args) > 0 {
			return nil, cobra.ShellCompDirectiveNoFileComp
		}
		return complete(cmd, args, begun)
	}
}

func verifications() []string {
	var all []string
	for _, v := range load.Verifications {
		all = append(all, string(v))
	}
	return all
}

func (a *App) Stores(_ *cobra.Command, _ []string, begun string) ([]string, cobra.ShellCompDirective) {
	return WithPrefix(a.storeNames(), begun), cobra.ShellCompDirectiveNoFileComp
}

func (a *App) storeNames() []string { return launch.NewSearch(a.Getenv).Names() }

func ShippedWorkloads(_ *cobra.Command, _ []string, begun string) ([]string, cobra.ShellCompDirective) {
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
func (a *App) params(cmd *cobra.Command, args []string, begun string) ([]string, cobra.ShellCompDirective) {
	spec, _, err := runner.Load(WorkloadOf(args))
	if cmd.CommandPath() == "benchctl suite run" && len(args) > 0 {
		var suite suites.Suite
		suite, spec, err = FindSuite(args[0], false)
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
func (a *App) options(cmd *cobra.Command, args []string, begun string) ([]string, cobra.ShellCompDirective) {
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
	ctx, cancel := context.WithTimeout(cmd.Context(), DescribeWithin)
	defer cancel()
	var found []string
	for _, d := range a.DescribeAll(ctx, names) {
		for _, o := range experiment.OptionsWithLibraries(d) {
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
				found = append(found, WithPrefix([]string{name + value}, begun)...)
			}
		}
	}
	return found, cobra.ShellCompDirectiveNoFileComp | cobra.ShellCompDirectiveNoSpace
}

// DescribeAll fetches the plugins' descriptions concurrently and skips plugins that fail.
func (a *App) DescribeAll(ctx context.Context, names []string) []protocol.Description {
	silent := hclog.New(&hclog.LoggerOptions{Output: io.Discard})
	search := launch.NewSearch(a.Getenv)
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
func (a *App) completeOver(*cobra.Command, []string, string) ([]string, cobra.ShellCompDirective) {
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

func (a *App) PlotWords(cmd *cobra.Command, args []string, begun string) ([]string, cobra.ShellCompDirective) {
	if len(args) > 0 {
		return a.SelectWords(cmd, args, begun)
	}
	return WithPrefix(append(plotting.KindNames(), EveryKind), begun), cobra.ShellCompDirectiveNoFileComp
}

// RunNumbers completes with the newest runs.
func (a *App) RunNumbers(cmd *cobra.Command, _ []string, begun string) ([]string, cobra.ShellCompDirective) {
	return a.newestNumbers(cmd.Context(), begun, func(run, _ int64) int64 { return run }), cobra.ShellCompDirectiveNoFileComp
}

// experiments completes with the newest experiments.
func (a *App) experiments(cmd *cobra.Command, _ []string, begun string) ([]string, cobra.ShellCompDirective) {
	return a.newestNumbers(cmd.Context(), begun, func(_, experiment int64) int64 { return experiment }), cobra.ShellCompDirectiveNoFileComp
}

func (a *App) newestNumbers(ctx context.Context, begun string, number func(run, experiment int64) int64) []string {
	numbers := []string{selection.Last}
	from, err := a.OpenQuietly(ctx)
	if err != nil {
		return WithPrefix(numbers, begun)
	}
	defer from.Close()
	run, experiment, err := from.Newest(ctx)
	if err != nil {
		return WithPrefix(numbers, begun)
	}
	for n := number(run, experiment); n > 0 && len(numbers) <= newestShown; n-- {
		numbers = append(numbers, fmt.Sprint(n))
	}
	return WithPrefix(numbers, begun)
}

// App holds the state that all commands share.
type App struct {
	Environment
	Stdout, Stderr *Output // human-readable output
	Json, Data     *Output // machine-readable standard output
	ArchivePath    string
	Verbose        bool
	AllNotes       bool
	Now            func() time.Time
	Kube           kube.Options // for Kubernetes hosts
	SpecSources    map[*cobra.Command]SpecSource
	OwnFiles       *OwnFiles // shared by the copies of the app
}

// Printed returns the first error from writing to standard output.
func (a *App) Printed() error {
	for _, o := range []*Output{a.Stdout, a.Json, a.Data} {
		if err := o.failure(); err != nil {
			return fmt.Errorf("output is incomplete: %w", err)
		}
	}
	return nil
}

// JsonFlag adds the standard --json flag.
func JsonFlag(cmd *cobra.Command, asJSON *bool) {
	cmd.Flags().BoolVar(asJSON, "json", false, "print JSON (see docs/format/json.md)")
}

// EveryKind is the KIND argument that selects all charts.
const EveryKind = "all"

func describe(ctx context.Context, name, path string, log hclog.Logger) (protocol.Description, error) {
	p, err := launch.Launch(ctx, name, path, launch.Options{Log: log})
	if err != nil {
		return protocol.Description{}, err
	}
	defer p.Close()
	return p.Describe(ctx)
}

// WorkloadOf returns the workload argument, or the default workload.
func WorkloadOf(args []string) string {
	if len(args) == 0 {
		return nextcommand.DefaultWorkload
	}
	return args[0]
}

// A specSource returns the experiment that a command's arguments and flags describe.
type SpecSource func(args []string) (experiment.Spec, error)

func FindSuite(ref string, thorough bool) (suites.Suite, experiment.Spec, error) {
	suite, err := suites.Find(ref)
	if err != nil {
		return suite, experiment.Spec{}, &UsageError{err}
	}
	form := suites.Quick
	if thorough {
		form = suites.Thorough
	}
	spec, err := suite.Spec(form)
	return suite, spec, err
}
