package runcmd

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/deploy/launch"
	"github.com/benchctl/benchctl/internal/model/load"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/plan/experiment"
	"github.com/benchctl/benchctl/internal/view/jsondoc"
	"github.com/benchctl/benchctl/internal/view/tables"
)

// Plugin returns the command `benchctl plugin`, with its subcommands.
func Plugin(a *cmdenv.App) *cobra.Command {
	cmd := &cobra.Command{Use: "plugin", Short: "List, describe, check, lock, install and create plugins"}
	cmd.AddCommand(pluginListCommand(a), pluginLockCommand(a), pluginInstallCommand(a))
	var asJSON bool
	var setup setupFlags
	describe := &cobra.Command{
		Use:     "describe NAME",
		Short:   "Show a plugin's capabilities and options, and the guarantees of a setup",
		Example: "  benchctl plugin describe etcd --nodes 3",
		Args:    cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			path, err := launch.NewSearch(a.Getenv).Find(args[0])
			if err != nil {
				return err
			}
			if err := setup.read(1); err != nil {
				return err
			}
			d, err := setup.ask(cmd.Context(), pluginLauncher(a), args[0])
			if err != nil {
				return err
			}
			d.Options = experiment.OptionsWithLibraries(d.Description)
			if asJSON {
				return jsondoc.Write(a.JSON, d)
			}
			return printDescription(a, d, path)
		},
	}
	setup.register(describe.Flags())
	cmdenv.JSONFlag(describe, &asJSON)
	cmd.AddCommand(describe, checkCommand(a), pluginNewCommand(a))
	return cmd
}

func printDescription(a *cmdenv.App, d DescriptionDocument, path string) error {
	facts := tables.Table{Columns: []tables.Column{{Name: ""}, {Name: ""}}}
	add := func(name, value string) { facts.Rows = append(facts.Rows, []string{name, value}) }
	add("plugin", d.Name+" "+d.Version)
	add("summary", d.Summary)
	if d.StoreVersion != "" {
		add("store", d.StoreVersion)
	}
	add("path", path)
	add("SDK, protocol", fmt.Sprintf("%s, %d", d.SDKVersion, d.ProtocolVersion))
	if d.Engine != nil && !*d.Engine {
		add("engine", "none: benchctl's own engine generates the load in a separate process")
	}
	add("operations", strings.Join(moreslices.Map(d.Ops, sample.Op.String), ", "))
	if len(d.Capabilities) > 0 {
		add("capabilities", load.Words[driver.Capability](d.Capabilities).String())
	}
	for _, fact := range d.guaranteeRows() {
		add(fact[0], fact[1])
	}
	if err := facts.Write(a.Stdout); err != nil {
		return err
	}
	if len(d.Options) == 0 {
		return nil
	}
	t := tables.Table{Columns: []tables.Column{{Name: "option"}, {Name: "type"}, {Name: "default"}, {Name: "meaning"}}}
	for _, o := range d.Options {
		kind := string(o.Type)
		if len(o.Allowed) > 0 {
			kind = strings.Join(o.Allowed, " or ")
		}
		var value strings.Builder
		value.WriteString(o.Default)
		for _, from := range slices.Sorted(maps.Keys(o.Defaults)) {
			fmt.Fprintf(&value, "; with %d or more nodes: %s", from, o.Defaults[from])
		}
		t.Rows = append(t.Rows, []string{d.Name + "." + o.Name, kind, value.String(), o.Help})
	}
	fmt.Fprintln(a.Stdout)
	return t.Write(a.Stdout)
}
