package runcmd

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strings"
	"time"

	"github.com/spf13/pflag"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/deploy/client"
	"github.com/benchctl/benchctl/internal/deploy/launch"
	"github.com/benchctl/benchctl/internal/execute/launcher"
	"github.com/benchctl/benchctl/internal/loadgen/protocol"
	"github.com/benchctl/benchctl/internal/model/load"
	"github.com/benchctl/benchctl/internal/model/storeoption"
	"github.com/benchctl/benchctl/internal/plan/experiment"
	"github.com/benchctl/benchctl/internal/plan/safety"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/text/limits"
)

// setupFlags describes a store's setup for commands other than `run`.
type setupFlags struct {
	nodes     int
	reads     string
	options   []string
	env       []string
	endpoints []string

	nodesFlag *pflag.Flag
	byStore   map[string]map[string]string // parsed options
	variables map[string]string
}

func (f *setupFlags) register(flags *pflag.FlagSet) {
	flags.IntVar(&f.nodes, "nodes", 1, "deploy the store with `N` nodes (default: the fewest that it supports)")
	f.nodesFlag = flags.Lookup("nodes")
	f.nodesFlag.DefValue = "0" // pflag prints no default for zero
	flags.StringVar(&f.reads, "reads", string(driver.Linearizable), "read `CONSISTENCY`: linearizable, sequential or stale")
	flags.StringArrayVar(&f.options, "option", nil, "set a driver option, as `STORE.KEY=VALUE` (repeatable)")
	registerEnv(flags, &f.env)
	flags.StringSliceVar(&f.endpoints, "endpoints", nil, "use the existing cluster at these `URLS` instead of deploying one")
}

func registerKeyPrefix(flags *pflag.FlagSet, prefix *string) {
	flags.StringVar(prefix, "key-prefix", driver.DefaultKeyPrefix, "read and write only keys under `PREFIX`, such as /team/bench")
}

func registerAllow(flags *pflag.FlagSet, effects *[]string) {
	flags.StringSliceVar(effects, "allow", nil,
		"allow these `EFFECTS` on an existing cluster, although they can disturb its other clients: "+strings.Join(safety.KnownEffects(), ", "))
}

func parseKeyPrefix(text string) (string, error) {
	prefix, err := experiment.ParseKeyPrefix(text)
	if err != nil {
		return "", cmdenv.Usagef("--key-prefix: %w", err)
	}
	return prefix, nil
}

// read parses and validates the flags for the given number of stores.
func (f *setupFlags) read(stores int) error {
	options, err := parseOptions(f.options)
	if err != nil {
		return err
	}
	f.byStore = map[string]map[string]string{}
	for store, lists := range options {
		f.byStore[store] = map[string]string{}
		for name, values := range lists {
			if len(values) > 1 {
				return cmdenv.Usagef("--option %s.%s has %d values, but this command takes only one: write \\, for a literal comma", store, name, len(values))
			}
			f.byStore[store][name] = values[0]
		}
	}
	switch reads := driver.Consistency(f.reads); {
	case !slices.Contains(driver.ReadConsistencies, reads):
		return cmdenv.Usagef("invalid --reads %q: want linearizable, sequential or stale", f.reads)
	case f.nodes < 1:
		return cmdenv.Usagef("--nodes %d: there must be at least 1", f.nodes)
	case f.nodes > limits.Nodes.Int():
		return cmdenv.Usagef("--nodes: %w", limits.Nodes.Check(int64(f.nodes)))
	case len(f.endpoints) > 0 && stores > 1:
		return cmdenv.Usagef("--endpoints applies to a single store: name one plugin")
	}
	f.variables, err = parseEnv(f.env)
	return err
}

// of returns the setup of a store with every option filled in.
func (f *setupFlags) of(plugin protocol.Description, timeout time.Duration) (driver.Setup, error) {
	_, given := f.byStore[plugin.Name][experiment.LibraryOption]
	if given && !experiment.LibraryOptionOf(plugin) {
		return driver.Setup{}, cmdenv.Usagef("option %s.%s applies only to a sizing, whose --dry-run checks the adapters",
			plugin.Name, experiment.LibraryOption)
	}
	nodes := cmp.Or(len(f.endpoints), f.nodes)
	options, err := storeoption.FillEnvOptions(plugin.Name, driver.OptionsOn(nodes, plugin.Options), f.byStore[plugin.Name])
	if err != nil {
		return driver.Setup{}, cmdenv.Usagef("%v", err)
	}
	setup := driver.Setup{
		Nodes: nodes, Reads: driver.Consistency(f.reads), Options: options, Env: f.variables, Timeout: timeout,
		Endpoints: f.endpoints, External: len(f.endpoints) > 0,
	}
	if setup.External {
		if err := experiment.CheckEndpoints(plugin.Name, f.endpoints); err != nil {
			return setup, &cmdenv.UsageError{Err: err}
		}
	}
	return setup, nil
}

// largestDefault is the largest cluster that is tried without --nodes.
const largestDefault = 7

// fitted returns the flags with the smallest cluster size that a plugin accepts, unless the user
// chose the size. If the plugin accepts none, the flags stay as they are.
func (f *setupFlags) fitted(ctx context.Context, plugin *launch.Plugin, description protocol.Description) *setupFlags {
	if f.nodesFlag == nil || f.nodesFlag.Changed || len(f.endpoints) > 0 {
		return f
	}
	for tried := *f; tried.nodes <= largestDefault && !description.Exceeds(tried.nodes); tried.nodes++ {
		setup, err := tried.of(description, experiment.Defaults().Timeout)
		if err == nil {
			_, _, err = plugin.Prepare(ctx, setup)
		}
		if err == nil {
			return &tried
		} else if !launcher.IsRejection(err) {
			break
		}
	}
	return f
}

// DescriptionDocument is a plugin's description plus its guarantees for one setup.
type DescriptionDocument struct {
	protocol.Description
	Guarantees *driver.Guarantees `json:"guarantees,omitempty"`
	Impossible string             `json:"impossible,omitempty"` // why the plugin rejects the setup
}

// ask launches a plugin and fetches its description and guarantees.
func (f *setupFlags) ask(ctx context.Context, plugins launcher.Plugins, store string) (d DescriptionDocument, err error) {
	launched, err := plugins.Start(ctx, nil, store, f.variables)
	if err != nil {
		return d, err
	}
	defer launched.Close()
	if d.Description, err = launched.Describe(ctx); err != nil {
		return d, err
	}
	return f.prepare(ctx, launched, d.Description)
}

// prepare asks a running plugin for the guarantees of the setup, or why it rejects the setup.
func (f *setupFlags) prepare(ctx context.Context, launched *launch.Plugin, of protocol.Description) (DescriptionDocument, error) {
	d := DescriptionDocument{Description: of}
	setup, err := f.fitted(ctx, launched, d.Description).of(d.Description, experiment.Defaults().Timeout)
	if err != nil {
		return d, err
	}
	guarantees, _, err := launched.Prepare(ctx, setup)
	if refused := new(client.Refused); errors.As(err, &refused) {
		d.Impossible = err.Error()
		return d, nil
	}
	d.Guarantees, d.WatchCoalesces = &guarantees, guarantees.WatchCoalesces
	return d, err
}

// guaranteeRows returns the setup's guarantees and limits as table rows.
func (d DescriptionDocument) guaranteeRows() [][2]string {
	if d.Guarantees == nil {
		return [][2]string{{"invalid setup", d.Impossible}}
	}
	g := d.Guarantees
	facts := [][2]string{{"guarantees", g.String()}}
	if g.NoFailover {
		facts = append(facts, [2]string{"failover", "not by itself"})
	}
	if len(g.Lacks) > 0 {
		facts = append(facts, [2]string{"not supported in this setup", load.Words[driver.Capability](g.Lacks).String()})
	}
	if g.LargestValue > 0 {
		facts = append(facts, [2]string{"largest value", format.ExactSize(float64(g.LargestValue))})
	}
	if g.LargestTransaction > 0 {
		facts = append(facts, [2]string{"largest transaction", format.Count(g.LargestTransaction, "key")})
	}
	if g.WatchCoalesces {
		facts = append(facts, [2]string{"watches", "may miss changes made in quick succession"})
	}
	return facts
}
