package cmdenv

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strings"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/spf13/pflag"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/deploy/client"
	"github.com/benchctl/benchctl/internal/deploy/launch"
	"github.com/benchctl/benchctl/internal/execute/launcher"
	"github.com/benchctl/benchctl/internal/loadgen/protocol"
	"github.com/benchctl/benchctl/internal/model/storeoption"
	"github.com/benchctl/benchctl/internal/plan/experiment"
	"github.com/benchctl/benchctl/internal/plan/safety"
	"github.com/benchctl/benchctl/internal/text/escape"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/text/limits"
	"github.com/benchctl/benchctl/internal/text/secret"
)

// SetupFlags describes a store's setup for commands other than `run`.
type SetupFlags struct {
	Nodes     int
	Reads     string
	Options   []string
	Env       []string
	Endpoints []string

	nodesFlag *pflag.Flag
	ByStore   map[string]map[string]string // parsed options
	Variables map[string]string
}

func (f *SetupFlags) Register(flags *pflag.FlagSet) {
	flags.IntVar(&f.Nodes, "nodes", 1, "deploy the store with `N` nodes (default: the fewest that it supports)")
	f.nodesFlag = flags.Lookup("nodes")
	f.nodesFlag.DefValue = "0" // pflag prints no default for zero
	flags.StringVar(&f.Reads, "reads", string(driver.Linearizable), "read `CONSISTENCY`: linearizable, sequential or stale")
	flags.StringArrayVar(&f.Options, "option", nil, "set a driver option, as `STORE.KEY=VALUE` (repeatable)")
	RegisterEnv(flags, &f.Env)
	flags.StringSliceVar(&f.Endpoints, "endpoints", nil, "use the existing cluster at these `URLS` instead of deploying one")
}

func RegisterKeyPrefix(flags *pflag.FlagSet, prefix *string) {
	flags.StringVar(prefix, "key-prefix", driver.DefaultKeyPrefix, "read and write only keys under `PREFIX`, such as /team/bench")
}

func RegisterAllow(flags *pflag.FlagSet, effects *[]string) {
	flags.StringSliceVar(effects, "allow", nil,
		"allow these `EFFECTS` on an existing cluster, although they can disturb its other clients: "+strings.Join(safety.KnownEffects(), ", "))
}

func ParseKeyPrefix(text string) (string, error) {
	prefix, err := experiment.ParseKeyPrefix(text)
	if err != nil {
		return "", Usagef("--key-prefix: %w", err)
	}
	return prefix, nil
}

// Read parses and validates the flags for the given number of stores.
func (f *SetupFlags) Read(stores int) error {
	options, err := ParseOptions(f.Options)
	if err != nil {
		return err
	}
	f.ByStore = map[string]map[string]string{}
	for store, lists := range options {
		f.ByStore[store] = map[string]string{}
		for name, values := range lists {
			if len(values) > 1 {
				return Usagef("--option %s.%s has %d values, but this command takes only one: write \\, for a literal comma", store, name, len(values))
			}
			f.ByStore[store][name] = values[0]
		}
	}
	switch reads := driver.Consistency(f.Reads); {
	case !slices.Contains(driver.ReadConsistencies, reads):
		return Usagef("invalid --reads %q: want linearizable, sequential or stale", f.Reads)
	case f.Nodes < 1:
		return Usagef("--nodes %d: there must be at least 1", f.Nodes)
	case f.Nodes > limits.Nodes.Int():
		return Usagef("--nodes: %w", limits.Nodes.Check(int64(f.Nodes)))
	case len(f.Endpoints) > 0 && stores > 1:
		return Usagef("--endpoints applies to a single store: name one plugin")
	}
	f.Variables, err = ParseEnv(f.Env)
	return err
}

// Of returns the setup of a store with every option filled in.
func (f *SetupFlags) Of(plugin protocol.Description, timeout time.Duration) (driver.Setup, error) {
	_, given := f.ByStore[plugin.Name][experiment.LibraryOption]
	if given && !experiment.LibraryOptionOf(plugin) {
		return driver.Setup{}, Usagef("option %s.%s applies only to a sizing, whose --dry-run checks the adapters",
			plugin.Name, experiment.LibraryOption)
	}
	nodes := cmp.Or(len(f.Endpoints), f.Nodes)
	options, err := storeoption.FillEnvOptions(plugin.Name, driver.OptionsOn(nodes, plugin.Options), f.ByStore[plugin.Name])
	if err != nil {
		return driver.Setup{}, Usagef("%v", err)
	}
	setup := driver.Setup{
		Nodes: nodes, Reads: driver.Consistency(f.Reads), Options: options, Env: f.Variables, Timeout: timeout,
		Endpoints: f.Endpoints, External: len(f.Endpoints) > 0,
	}
	if setup.External {
		if err := experiment.CheckEndpoints(plugin.Name, f.Endpoints); err != nil {
			return setup, &UsageError{err}
		}
	}
	return setup, nil
}

// largestDefault is the largest cluster that is tried without --nodes.
const largestDefault = 7

// Fitted returns the flags with the smallest cluster size that a plugin accepts, unless the user
// chose the size. If the plugin accepts none, the flags stay as they are.
func (f *SetupFlags) Fitted(ctx context.Context, plugin *launch.Plugin, description protocol.Description) *SetupFlags {
	if f.nodesFlag == nil || f.nodesFlag.Changed || len(f.Endpoints) > 0 {
		return f
	}
	for tried := *f; tried.Nodes <= largestDefault; tried.Nodes++ {
		setup, err := tried.Of(description, experiment.Defaults().Timeout)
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

// Described is a plugin's description plus its guarantees for one setup.
type Described struct {
	protocol.Description
	Guarantees *driver.Guarantees `json:"guarantees,omitempty"`
	Impossible string             `json:"impossible,omitempty"` // why the plugin rejects the setup
}

// Ask launches a plugin and fetches its description and guarantees.
func (f *SetupFlags) Ask(ctx context.Context, plugins launcher.Plugins, store string) (d Described, err error) {
	launched, err := plugins.Start(ctx, nil, store, f.Variables)
	if err != nil {
		return d, err
	}
	defer launched.Close()
	if d.Description, err = launched.Describe(ctx); err != nil {
		return d, err
	}
	return f.Prepare(ctx, launched, d.Description)
}

// Prepare asks a running plugin for the guarantees of the setup, or why it rejects the setup.
func (f *SetupFlags) Prepare(ctx context.Context, launched *launch.Plugin, of protocol.Description) (Described, error) {
	d := Described{Description: of}
	setup, err := f.Fitted(ctx, launched, d.Description).Of(d.Description, experiment.Defaults().Timeout)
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

// GuaranteeRows returns the setup's guarantees and limits as table rows.
func (d Described) GuaranteeRows() [][2]string {
	if d.Guarantees == nil {
		return [][2]string{{"invalid setup", d.Impossible}}
	}
	g := d.Guarantees
	facts := [][2]string{{"guarantees", g.String()}}
	if g.NoFailover {
		facts = append(facts, [2]string{"failover", "not by itself"})
	}
	if len(g.Lacks) > 0 {
		var missing []string
		for _, c := range g.Lacks {
			missing = append(missing, string(c))
		}
		facts = append(facts, [2]string{"not supported in this setup", strings.Join(missing, ", ")})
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

// Plugins returns a plugin launcher that logs to standard error.
func (a *App) Plugins() launcher.Plugins {
	return launcher.Plugins{Search: launch.NewSearch(a.Getenv), Log: a.Logger(NewConsole(a.Stderr))}
}

// Command returns benchctl's command line, quoted for a shell.
func (a *App) Command() string {
	words := []string{"benchctl"}
	for _, arg := range secret.Input.Args(a.Args) {
		words = append(words, escape.Shell(arg))
	}
	return strings.Join(words, " ")
}

// Logger returns the logger for plugin output, which goes to standard error.
func (a *App) Logger(console *Console) hclog.Logger {
	level := hclog.Warn
	if a.Verbose {
		level = hclog.Debug
	}
	return hclog.New(&hclog.LoggerOptions{Name: "plugin", Level: level, Output: console})
}
