package runcmd

import (
	"context"
	"errors"
	"fmt"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/deploy/host/agent"
	"github.com/benchctl/benchctl/internal/deploy/host/kube"
	"github.com/benchctl/benchctl/internal/deploy/host/ssh"
	"github.com/benchctl/benchctl/internal/execute/launcher"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/view/jsondoc"
	"github.com/benchctl/benchctl/internal/view/tables"
)

// withHostNotes returns a context in which slow logins and uploads are reported on standard error.
func withHostNotes(ctx context.Context, a *cmdenv.App) context.Context {
	return agent.WithUploadMeter(ctx, &agent.UploadMeter{Note: func(line string) { fmt.Fprintln(a.Stderr, line) }})
}

// registerKube adds the flags that configure Kubernetes hosts such as kube:3.
func registerKube(a *cmdenv.App, flags *pflag.FlagSet) {
	flags.StringVar(&a.Kube.Context, "kube-context", "", "the kubeconfig `CONTEXT` for hosts such as kube:3 (default: the current context)")
	flags.StringVar(&a.Kube.Namespace, "kube-namespace", "", "the `NAMESPACE` of the pods (default: the context's namespace)")
	flags.StringVar(&a.Kube.Image, "kube-image", "", "the container `IMAGE` of the pods; benchctl uploads its agent if the image lacks it")
	flags.StringVar(&a.Kube.Patch, "kube-patch", "", "patch the pods' Job with `FILE`, to set limits, tolerations or volumes (see docs/guides/hosts.md)")
	flags.DurationVar(&a.Kube.Patience, "kube-patience", kube.Patience, "wait up to `DURATION` for pods to be scheduled and to pull their image")
}

// Hosts returns the command `benchctl hosts`, with its subcommands.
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
		RunE:    func(cmd *cobra.Command, args []string) error { return cleanHosts(cmd.Context(), a, args, asJSON) },
	}
	cmdenv.JSONFlag(clean, &asJSON)
	cmd.AddCommand(clean)
	return cmd
}

// RemovedDocument is the JSON form of a program that was removed from a host.
type RemovedDocument struct {
	Host    string `json:"host"`
	Program string `json:"program"`
	Bytes   int64  `json:"bytes"`
}

func cleanHosts(ctx context.Context, a *cmdenv.App, names []string, asJSON bool) error {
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
		programs, err := ssh.Clean(withHostNotes(ctx, a), targets[i])
		failed = errors.Join(failed, err)
		if err != nil && ctx.Err() != nil {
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
		return errors.Join(failed, jsondoc.Write(a.JSON, removed))
	case len(removed) == 0:
		fmt.Fprintln(a.Stderr, "there was nothing to remove")
		return nil
	}
	return errors.Join(failed, t.Write(a.Stdout))
}
