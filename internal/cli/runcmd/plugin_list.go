package runcmd

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/deploy/client"
	"github.com/benchctl/benchctl/internal/deploy/launch"
	"github.com/benchctl/benchctl/internal/deploy/prereq"
	"github.com/benchctl/benchctl/internal/loadgen/protocol"
	"github.com/benchctl/benchctl/internal/view/jsondoc"
	"github.com/benchctl/benchctl/internal/view/tables"
)

// PluginDocument is the JSON form of a discovered plugin.
type PluginDocument struct {
	Plugin       string              `json:"plugin"`
	Version      string              `json:"version,omitempty"`
	Summary      string              `json:"summary"` // for an unusable plugin, why it is unusable
	Path         string              `json:"path"`
	Usable       bool                `json:"usable"`
	Protocol     int                 `json:"protocol,omitempty"`
	Capabilities []driver.Capability `json:"capabilities"`
	SHA256       string              `json:"sha256,omitempty"`
	Locked       bool                `json:"locked"` // the lock file pins the plugin to this SHA-256

	undeployable string // why the plugin rejects its default setup, such as a missing server
}

func pluginListCommand(a *cmdenv.App) *cobra.Command {
	var asJSON bool
	cmd := &cobra.Command{
		Use:   "list",
		Short: "List the plugins, their locations and whether plugin lock has recorded them",
		RunE: func(cmd *cobra.Command, _ []string) error {
			lock, err := launch.ReadLock(launch.LockFile)
			if err != nil && !errors.Is(err, launch.ErrNoLock) {
				return err
			}
			if err := prereq.Proc(); err != nil { // benchctl's own directory is then unknown
				return err
			}
			found := []PluginDocument{}
			for _, f := range launch.NewSearch(a.Getenv).List() {
				found = append(found, listed(cmd.Context(), a, f, lock))
			}
			switch {
			case asJSON:
				return jsondoc.Write(a.JSON, found)
			case len(found) == 0:
				return fmt.Errorf("no plugins found: put binaries named %sNAME in benchctl's directory, on PATH or in a directory in $BENCHCTL_PLUGIN_PATH",
					protocol.BinaryPrefix)
			}
			return printPlugins(a.Stdout, found)
		},
	}
	cmdenv.JSONFlag(cmd, &asJSON)
	return cmd
}

// listed launches a discovered plugin and fetches its description.
func listed(ctx context.Context, a *cmdenv.App, f launch.Found, lock launch.Lock) PluginDocument {
	p := PluginDocument{Plugin: f.Name, Path: f.Path, Capabilities: []driver.Capability{}}
	if f.Hidden {
		p.Summary = "not used: shadowed by another plugin of the same name"
		return p
	}
	launched, err := launch.Launch(ctx, f.Name, f.Path, launch.Options{Log: pluginLogger(a, cmdenv.NewConsole(a.Stderr))})
	var d protocol.Description
	if err == nil {
		defer launched.Close()
		d, err = launched.Describe(ctx)
	}
	if err != nil {
		p.Summary = "not usable: " + strings.ReplaceAll(err.Error(), "\n", " ")
		return p
	}
	p.Version = d.Version
	p.Summary = d.Summary
	p.Usable = true
	p.Protocol = d.ProtocolVersion
	p.SHA256 = launched.SHA256()
	p.Capabilities = append(p.Capabilities, d.Capabilities...)
	p.Locked = lock.Check(f.Name, p.SHA256) == nil
	var defaults setupFlags
	defaults.register(&pflag.FlagSet{})
	prepared, err := defaults.prepare(ctx, launched, d)
	p.undeployable = prepared.Impossible
	if refused, ok := errors.AsType[*client.Refused](err); ok {
		p.undeployable = refused.Reason
	} else if err != nil {
		p.undeployable = err.Error()
	}
	return p
}

// printPlugins prints a table of the usable plugins, followed by notes on the unusable
// ones and on the stores that cannot be deployed.
func printPlugins(out io.Writer, found []PluginDocument) error {
	t := tables.Table{Columns: []tables.Column{
		{Name: "plugin"},
		{Name: "version"},
		{Name: "protocol", Right: true},
		{Name: "locked"},
		{Name: "capabilities"},
		{Name: "path"},
	}}
	var notes []string
	for _, p := range found {
		if !p.Usable {
			notes = append(notes, fmt.Sprintf("%s at %s: %s", p.Plugin, p.Path, p.Summary))
			continue
		}
		if p.undeployable != "" {
			notes = append(notes, fmt.Sprintf("%s cannot be deployed with its defaults: %s", p.Plugin, p.undeployable))
		}
		var capabilities []string
		for some := range slices.Chunk(p.Capabilities, 3) { // three per line
			capabilities = append(capabilities, strings.Trim(strings.ReplaceAll(fmt.Sprint(some), " ", ", "), "[]"))
		}
		locked := "no"
		if p.Locked {
			locked = "yes"
		}
		t.Rows = append(t.Rows, []string{p.Plugin, p.Version, fmt.Sprint(p.Protocol), locked, strings.Join(capabilities, ",\n"), p.Path})
	}
	if len(t.Rows) > 0 {
		if err := t.Write(out); err != nil {
			return err
		}
	}
	tables.WriteNotes(out, "!", notes)
	return nil
}
