package runcmd

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/execute/launcher"
	"github.com/benchctl/benchctl/internal/text/format"
)

// rivalStores are the bundled stores that `plugin check` compares a plugin's guarantees with.
var rivalStores = []string{"etcd", "zookeeper", "consul", "nats", "redis", "postgres", "kine", "raftembed"}

// fairnessOptions are the options of those stores that change their durability or transport.
var fairnessOptions = []string{"sync", "sync-interval", "appendfsync", "placement"}

// printRivals says which bundled stores a checked setup can be ranked against, and with which options.
func printRivals(ctx context.Context, a *cmdenv.App, plugins launcher.Plugins, c CheckDocument) {
	g := c.declared.Guarantees
	if !g.Known() {
		fmt.Fprintf(a.Stdout, "\n%s cannot be ranked against any store, because Guarantees.Durability, HeldBy or Reads is not known.\n", c.Plugin)
		return
	}
	fmt.Fprintf(a.Stdout, "\nWith %s, %s can be ranked against:\n", format.Count(c.declared.Setup.Nodes, "node"), c.Plugin)
	for _, store := range rivalStores {
		if store != c.Plugin {
			fmt.Fprintf(a.Stdout, "  %-10s %s\n", store, describeRival(ctx, plugins, store, c.declared))
		}
	}
	if g.Connections == 0 && g.SharedConnections == 0 {
		fmt.Fprintf(a.Stdout, "%s declares that it is called in-process. If it uses a network, set Guarantees.Connections.\n", c.Plugin)
	}
}

// describeRival asks a store's plugin for the guarantees of each variant of its setup, and
// describes the first variant that can be ranked against the subject.
func describeRival(ctx context.Context, plugins launcher.Plugins, store string, subject comparison.DeclaredSetup) string {
	launched, err := plugins.Start(ctx, nil, store, nil)
	if err != nil {
		return fmt.Sprintf("unknown: %v", err)
	}
	defer launched.Close()
	description, err := launched.Describe(ctx)
	if err != nil {
		return fmt.Sprintf("unknown: %v", err)
	}
	var obstacle string
	for _, options := range optionVariants(description.Options, subject.Guarantees.Window) {
		flags := setupFlags{nodes: subject.Setup.Nodes, reads: string(subject.Setup.Reads), byStore: map[string]map[string]string{store: options}}
		var rival comparison.DeclaredSetup
		rival.Setup, err = flags.of(description, subject.Setup.Timeout)
		if err == nil {
			rival.Guarantees, _, err = launched.Prepare(ctx, rival.Setup)
		}
		if err != nil {
			if obstacle == "" {
				obstacle = fmt.Sprintf("unknown: %v", err)
			}
			continue
		}
		switch why := subject.Incomparable(rival); {
		case why == "":
			return "yes" + optionFlags(store, options)
		case why == comparison.DifferentTransports:
			obstacle = "no: " + why
		case obstacle == "":
			obstacle = "no: it has " + rival.Guarantees.Promise()
		}
	}
	return obstacle
}

// optionVariants returns every combination of the values of fairnessOptions. A combination omits
// default values, and comes after the combinations that it extends.
func optionVariants(options []driver.Option, syncInterval time.Duration) []map[string]string {
	variants := []map[string]string{{}}
	for _, o := range options {
		if !slices.Contains(fairnessOptions, o.Name) {
			continue
		}
		values := o.Allowed
		if o.Type == driver.Bool {
			values = []string{"true", "false"}
		} else if values == nil && syncInterval > 0 {
			values = []string{syncInterval.String()}
		}
		for _, earlier := range slices.Clone(variants) {
			for _, value := range values {
				if value != o.Default {
					variant := maps.Clone(earlier)
					variant[o.Name] = value
					variants = append(variants, variant)
				}
			}
		}
	}
	return variants
}

func optionFlags(store string, options map[string]string) string {
	if len(options) == 0 {
		return ""
	}
	var text strings.Builder
	text.WriteString(", with")
	for _, name := range slices.Sorted(maps.Keys(options)) {
		fmt.Fprintf(&text, " --option %s.%s=%s", store, name, options[name])
	}
	return text.String()
}
