package cli

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/app/catalog"
	"github.com/benchctl/benchctl/internal/app/plotting"
	"github.com/benchctl/benchctl/internal/app/runner"
	"github.com/benchctl/benchctl/internal/app/suites"
	"github.com/benchctl/benchctl/internal/cli/reportcmd"
	"github.com/benchctl/benchctl/internal/cli/runcmd"
	"github.com/benchctl/benchctl/internal/deploy/launch"
	"github.com/benchctl/benchctl/internal/model/load"
	"github.com/benchctl/benchctl/internal/model/warning"
	"github.com/benchctl/benchctl/internal/plan/experiment"
	"github.com/benchctl/benchctl/internal/view/deck"
	"github.com/benchctl/benchctl/internal/workload/selection"
	"github.com/benchctl/benchctl/workloads"
)

// backup completes the file, and then the selection.
func (c completer) backup(cmd *cobra.Command, args []string, begun string) ([]string, cobra.ShellCompDirective) {
	if len(args) == 0 {
		return completeFiles("db")(cmd, args, begun)
	}
	return c.selection(cmd, args[1:], begun)
}

func verifications() []string {
	var all []string
	for _, v := range load.Verifications {
		all = append(all, string(v))
	}
	return all
}

func (c completer) stores(_ *cobra.Command, _ []string, begun string) ([]string, cobra.ShellCompDirective) {
	return withPrefix(c.storeNames(), begun), cobra.ShellCompDirectiveNoFileComp
}

func (c completer) storeNames() []string { return launch.NewSearch(c.Getenv).Names() }

func completeWorkloads(_ *cobra.Command, _ []string, begun string) ([]string, cobra.ShellCompDirective) {
	definitions, _ := workloads.All()
	var found []string
	for _, d := range definitions {
		if strings.HasPrefix(d.Name, begun) {
			found = append(found, cobra.CompletionWithDesc(d.Name, d.Summary))
		}
	}
	return found, cobra.ShellCompDirectiveNoFileComp
}

func completeSlides(cmd *cobra.Command, args []string, begun string) ([]string, cobra.ShellCompDirective) {
	ofWorkloads, directive := completeWorkloads(cmd, args, begun)
	return append(withPrefix(deck.FixedSlideNames(), begun), ofWorkloads...), directive
}

// params completes name=value for the parameters of the given workload.
func (c completer) params(cmd *cobra.Command, args []string, begun string) ([]string, cobra.ShellCompDirective) {
	spec, _, err := runner.Load(runcmd.WorkloadOf(args))
	if cmd.CommandPath() == "benchctl suite run" && len(args) > 0 {
		var suite suites.Suite
		suite, spec, err = runcmd.FindSuite(args[0], false)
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
func (c completer) options(cmd *cobra.Command, args []string, begun string) ([]string, cobra.ShellCompDirective) {
	names := c.storeNames()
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
	for _, d := range runcmd.DescribePlugins(ctx, c.App, names) {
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
				found = append(found, withPrefix([]string{name + value}, begun)...)
			}
		}
	}
	return found, cobra.ShellCompDirectiveNoFileComp | cobra.ShellCompDirectiveNoSpace
}

// completeOver completes --over with the possible x axes of a sweep.
func completeOver(*cobra.Command, []string, string) ([]string, cobra.ShellCompDirective) {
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

func (c completer) plot(cmd *cobra.Command, args []string, begun string) ([]string, cobra.ShellCompDirective) {
	if len(args) > 0 {
		return c.selection(cmd, args, begun)
	}
	return withPrefix(append(plotting.KindNames(), reportcmd.EveryKind), begun), cobra.ShellCompDirectiveNoFileComp
}

// runs completes with the newest runs.
func (c completer) runs(cmd *cobra.Command, _ []string, begun string) ([]string, cobra.ShellCompDirective) {
	return c.newestNumbers(cmd.Context(), begun, func(run, _ int64) int64 { return run }), cobra.ShellCompDirectiveNoFileComp
}

// experiments completes with the newest experiments.
func (c completer) experiments(cmd *cobra.Command, _ []string, begun string) ([]string, cobra.ShellCompDirective) {
	return c.newestNumbers(cmd.Context(), begun, func(_, experiment int64) int64 { return experiment }), cobra.ShellCompDirectiveNoFileComp
}

func (c completer) newestNumbers(ctx context.Context, begun string, number func(run, experiment int64) int64) []string {
	numbers := []string{selection.Last}
	from, err := c.OpenQuietly(ctx)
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

func completeWarningCodes(_ *cobra.Command, _ []string, begun string) ([]string, cobra.ShellCompDirective) {
	return withPrefix(warning.Codes(), begun), cobra.ShellCompDirectiveNoFileComp
}

// completeSuite completes a suite's name, and then its binaries.
func completeSuite(cmd *cobra.Command, args []string, begun string) ([]string, cobra.ShellCompDirective) {
	if len(args) > 0 {
		return completeFiles()(cmd, args, begun)
	}
	return completeWords(suites.Names()...)(cmd, args, begun)
}
