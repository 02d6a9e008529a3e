package runcmd

import (
	"context"
	"errors"
	"fmt"

	"github.com/spf13/cobra"

	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/deploy/host/ssh"
	"github.com/benchctl/benchctl/internal/execute/launcher"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/view/tables"
	"github.com/benchctl/benchctl/internal/view/terminal"
)

func Hosts(a *cmdenv.App) *cobra.Command {
	cmd := &cobra.Command{Use: "hosts", Short: "Maintain the remote hosts that nodes have run on"}
	var asJSON bool
	clean := &cobra.Command{
		Use:   "clean HOST…",
		Short: "Remove the programs that benchctl copied to remote hosts",
		Long: `Remove the programs that benchctl copied to remote hosts to run nodes, and print
their names. The programs are copied again when needed. Nodes that are running keep
running, but their run can no longer restart them, for example after a fault.`,
		Example: `  benchctl hosts clean ssh:n1 ssh:n2`,
		Args:    cobra.MinimumNArgs(1),
		RunE:    func(cmd *cobra.Command, args []string) error { return cleanHosts(a, cmd.Context(), args, asJSON) },
	}
	cmdenv.JsonFlag(clean, &asJSON)
	cmd.AddCommand(clean)
	return cmd
}

// RemovedDocument is the JSON form of a program that was removed from a host.
type RemovedDocument struct {
	Host    string `json:"host"`
	Program string `json:"program"`
	Bytes   int64  `json:"bytes"`
}

func cleanHosts(a *cmdenv.App, ctx context.Context, names []string, asJSON bool) error {
	removed := []RemovedDocument{}
	t := tables.Table{Columns: []tables.Column{{Name: "host"}, {Name: "removed"}, {Name: "size", Right: true}}}
	var targets []ssh.Target
	for _, name := range names {
		h, err := launcher.ParseHosts(name)
		if err != nil {
			return err
		}
		if h.Pods > 0 {
			return cmdenv.Usagef("%s needs no cleanup, because benchctl leaves no files on Kubernetes pods: name SSH hosts instead", name)
		}
		if h.Network {
			return cmdenv.Usagef("an emulated network needs no cleanup: name SSH hosts instead")
		}
		targets = append(targets, h.SSH)
	}
	var failed error // an unreachable host must not stop the others from being cleaned
	for i, name := range names {
		programs, err := ssh.Clean(a.WithHostNotes(ctx), targets[i])
		if failed = errors.Join(failed, err); err != nil && ctx.Err() != nil {
			break
		}
		for _, p := range programs {
			removed = append(removed, RemovedDocument{name, p.Name, p.Bytes})
			t.Rows = append(t.Rows, []string{name, p.Name, format.Size(p.Bytes)})
		}
	}
	switch {
	case len(removed) == 0 && failed != nil:
		return failed
	case asJSON:
		return errors.Join(failed, terminal.WriteJSON(a.Json, removed))
	case len(removed) == 0:
		fmt.Fprintln(a.Stderr, "there was nothing to remove")
		return nil
	}
	return errors.Join(failed, t.Write(a.Stdout))
}
