package runcmd

import (
	"context"
	"io"
	"slices"
	"strings"

	"github.com/hashicorp/go-hclog"

	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/deploy/launch"
	"github.com/benchctl/benchctl/internal/execute/launcher"
	"github.com/benchctl/benchctl/internal/loadgen/protocol"
)

// DescribePlugins fetches the plugins' descriptions concurrently and skips plugins that fail.
func DescribePlugins(ctx context.Context, a *cmdenv.App, names []string) []protocol.Description {
	silent := hclog.New(&hclog.LoggerOptions{Output: io.Discard})
	search := launch.NewSearch(a.Getenv)
	answers := make(chan protocol.Description)
	for _, name := range names {
		go func() {
			var d protocol.Description
			if path, err := search.Find(name); err == nil {
				d, _ = describePlugin(ctx, name, path, silent)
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

func describePlugin(ctx context.Context, name, path string, log hclog.Logger) (protocol.Description, error) {
	p, err := launch.Launch(ctx, name, path, launch.Options{Log: log})
	if err != nil {
		return protocol.Description{}, err
	}
	defer p.Close()
	return p.Describe(ctx)
}

// pluginLauncher returns a plugin launcher that logs to standard error.
func pluginLauncher(a *cmdenv.App) launcher.Plugins {
	return launcher.Plugins{Search: launch.NewSearch(a.Getenv), Log: pluginLogger(a, cmdenv.NewConsole(a.Stderr))}
}

// pluginLogger returns the logger for plugin output, which goes to standard error.
func pluginLogger(a *cmdenv.App, console *cmdenv.Console) hclog.Logger {
	level := hclog.Warn
	if a.Verbose {
		level = hclog.Debug
	}
	return hclog.New(&hclog.LoggerOptions{Name: "plugin", Level: level, Output: console})
}
