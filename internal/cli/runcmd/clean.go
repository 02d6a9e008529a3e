package runcmd

import (
	"context"
	"errors"
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/deploy/client"
	"github.com/benchctl/benchctl/internal/deploy/host"
	"github.com/benchctl/benchctl/internal/execute/launcher"
	"github.com/benchctl/benchctl/internal/model/warning"
	"github.com/benchctl/benchctl/internal/plan/experiment"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/view/jsondoc"
	"github.com/benchctl/benchctl/internal/view/tables"
)

// cleanFlags holds the flags of `clean`.
type cleanFlags struct {
	setupFlags
	store  string
	prefix string
	host   string
	remove bool
	asJSON bool
}

// CleanedRun is a run's directory, and whether `clean` has removed it.
type CleanedRun struct {
	client.Leftover
	Removed bool `json:"removed"`
}

// Clean returns the command `benchctl clean`.
func Clean(a *cmdenv.App) *cobra.Command {
	f := &cleanFlags{nodes: 1, reads: string(driver.Linearizable)}
	cmd := &cobra.Command{
		Use:   "clean [DIRECTORY…]",
		Short: "List or remove the keys that dead runs left on an existing cluster",
		Long: `List the runs that have keys on an existing cluster. With --remove, remove the
keys and leases of the dead ones.

Each run keeps its keys under its own prefix, called its directory, and updates a
heartbeat key there. A run is dead if that key stays unchanged for 15 seconds.
The keys of live runs are never removed, whichever machine they run on. A
directory whose heartbeat is missing, or was not written by benchctl, has
the state unknown. It is removed only if you name it as DIRECTORY.

--remove also drops a driver's own unused objects, such as an empty PostgreSQL schema.`,
		Example: `  benchctl clean --store etcd --endpoints etcd.example:2379
  benchctl clean --store etcd --endpoints etcd.example:2379 --remove
  benchctl clean --store etcd --endpoints etcd.example:2379 --remove /benchctl/17-6953a1b20c4e77d1`,
		Args:              cobra.ArbitraryArgs,
		ValidArgsFunction: cobra.NoFileCompletions,
		RunE: func(cmd *cobra.Command, args []string) error {
			return launcher.AsUsage(clean(cmd.Context(), a, f, args))
		},
	}
	flags := cmd.Flags()
	flags.StringVar(&f.store, "store", "", "`NAME` of the cluster's store")
	flags.StringSliceVar(&f.endpoints, "endpoints", nil, "`URLS` of the existing cluster")
	flags.StringArrayVar(&f.options, "option", nil, "set a driver option, as `STORE.KEY=VALUE` (repeatable)")
	registerEnv(flags, &f.env)
	registerKeyPrefix(flags, &f.prefix)
	flags.BoolVar(&f.remove, "remove", false, "remove the keys and leases of the dead runs, or of the named directories")
	flags.StringVar(&f.host, "hosts", experiment.Local, "connect to the cluster from this `HOST`, such as ssh:load or kube:1")
	registerKube(a, flags)
	cmdenv.JSONFlag(cmd, &f.asJSON)
	return cmd
}

func clean(ctx context.Context, a *cmdenv.App, f *cleanFlags, named []string) error {
	if f.store == "" || len(f.endpoints) == 0 {
		return cmdenv.Usagef("clean needs --store and --endpoints")
	}
	if err := f.read(1); err != nil {
		return err
	}
	root, err := parseKeyPrefix(f.prefix)
	if err != nil {
		return err
	}
	pool := host.Pool{Reach: launcher.Reacher{Search: pluginLauncher(a).Search, Kube: a.Kube}.Reach}
	defer pool.Close() //nolint:errcheck // a lost host cleans up after itself
	from, err := reachOneHost(withHostNotes(ctx, a), &pool, f.host)
	if err != nil {
		return err
	}
	plugin, err := pluginLauncher(a).Start(ctx, from, f.store, f.variables)
	if err != nil {
		return err
	}
	defer plugin.Close()
	description, err := plugin.Describe(ctx)
	if err != nil {
		return err
	}
	setup, err := f.of(description, experiment.Defaults().Timeout)
	if err != nil {
		return err
	}
	setup.KeyPrefix = root
	if from != nil {
		setup.Hosts = []string{f.host}
	}
	if _, _, err := plugin.Prepare(ctx, setup); err != nil {
		return err
	}
	if setup.Bool(driver.OptionSkipVerify) {
		tables.WriteNotes(a.Stderr, "!", []string{warning.Line(warning.TLSUnverified.New())})
	}
	found, err := findLeftovers(ctx, a, plugin.Client, setup, named)
	if err != nil {
		return err
	}
	if f.remove && len(found) == 0 && description.CleansWithoutKeys {
		setup.Inspecting = true
		err := plugin.Clean(ctx, setup, setup.Root()+"/0-00000000/") // no run has the number 0
		if left, ok := driver.AsLeftBehind(err); ok {
			return errors.New(left)
		}
		if err != nil {
			return err
		}
		fmt.Fprintf(a.Stderr, "asked the driver %s to remove any unused objects of its own, such as an empty schema\n", description.Name)
	}
	runs := make([]CleanedRun, len(found))
	for i, run := range found {
		runs[i].Leftover = run
		protected := run.State == client.LeftoverLive || run.State == client.LeftoverUnknown && len(named) == 0
		if !f.remove || protected {
			continue
		}
		err := plugin.Clean(ctx, setup, run.Prefix+"/")
		if other, ok := driver.AsLeftBehind(err); ok {
			tables.WriteNotes(a.Stderr, "!", []string{warning.Line(warning.ResourcesLeft.New(warning.Detail(other)))})
		} else if err != nil {
			return fmt.Errorf("remove %s: %w", run.Prefix, err)
		}
		runs[i].Removed = true
	}
	if f.asJSON {
		return jsondoc.Write(a.JSON, struct {
			Version int          `json:"version"`
			Runs    []CleanedRun `json:"runs"`
		}{jsondoc.Version, runs})
	}
	return printLeftovers(a, runs, root)
}

// reachOneHost connects to the host of --hosts. It returns nil for this machine.
func reachOneHost(ctx context.Context, pool *host.Pool, name string) (host.Host, error) {
	if name == experiment.Local {
		return nil, nil
	}
	parsed, err := launcher.ParseHosts(name)
	if strings.Contains(name, ",") || parsed.Network || parsed.Pods > 1 {
		return nil, cmdenv.Usagef("clean takes one host in --hosts, such as ssh:load or kube:1")
	}
	if err != nil {
		return nil, err
	}
	reached, err := pool.Hosts(ctx, []string{name})
	if err != nil {
		return nil, err
	}
	return reached[0], nil
}

// findLeftovers returns the named runs, or all runs, with their states.
func findLeftovers(ctx context.Context, a *cmdenv.App, plugin *client.Client, setup driver.Setup, named []string) ([]client.Leftover, error) {
	reader, hangUp, err := client.ConnectLeftoverReader(ctx, plugin, setup)
	if err != nil {
		return nil, err
	}
	defer hangUp()
	runs, err := client.ListLeftovers(ctx, reader, setup)
	if err != nil {
		return nil, err
	}
	chosen := map[string]bool{}
	for _, name := range named {
		prefix := path.Clean(name)
		if !slices.ContainsFunc(runs, func(run client.Leftover) bool { return run.Prefix == prefix }) {
			return nil, cmdenv.Usagef("%.80q is not the directory of a run below %s: omit it to list them", name, setup.Root())
		}
		chosen[prefix] = true
	}
	runs = slices.DeleteFunc(runs, func(run client.Leftover) bool { return len(named) > 0 && !chosen[run.Prefix] })
	if len(runs) > 0 {
		fmt.Fprintf(a.Stderr, "waiting up to %s for the heartbeats of %s\n", format.ExactDuration(client.LeftoverSilence), format.Count(len(runs), "run"))
	}
	return runs, client.LeftoverWatch(ctx, reader, runs)
}

func printLeftovers(a *cmdenv.App, runs []CleanedRun, root string) error {
	if len(runs) == 0 {
		fmt.Fprintf(a.Stdout, "No run has keys below %s.\n", root)
		return nil
	}
	table := tables.Table{Columns: []tables.Column{{Name: "directory"}, {Name: "keys"}, {Name: "state"}}}
	left := map[client.LeftoverState]int{}
	for _, run := range runs {
		state := string(run.State)
		if run.Removed {
			state += ", removed"
		} else {
			left[run.State]++
		}
		table.Rows = append(table.Rows, []string{run.Prefix, format.Integer(run.Keys), state})
	}
	if err := table.Write(a.Stdout); err != nil {
		return err
	}
	if n := left[client.LeftoverDead]; n > 0 {
		fmt.Fprintf(a.Stdout, "\nTo remove the keys and leases of %s, add --remove.\n", format.Count(n, "dead run"))
	}
	if left[client.LeftoverUnknown] > 0 {
		fmt.Fprintln(a.Stdout,
			"\nA directory in the state unknown has no heartbeat from benchctl, and may belong to another application. "+
				"If you are sure that a dead run wrote it, add --remove DIRECTORY.")
	}
	return nil
}
