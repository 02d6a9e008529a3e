package main

import (
	"context"
	"errors"
	"fmt"
	"runtime"
	"slices"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"github.com/benchctl/benchctl/core/experiment"
	"github.com/benchctl/benchctl/core/format"
	"github.com/benchctl/benchctl/core/host"
	"github.com/benchctl/benchctl/core/host/ssh"
	"github.com/benchctl/benchctl/core/launch"
	"github.com/benchctl/benchctl/core/report"
	"github.com/benchctl/benchctl/core/selection"
	"github.com/benchctl/benchctl/internal/limits"
)

func (a *app) hostsCommand() *cobra.Command {
	cmd := &cobra.Command{Use: "hosts", Short: "Maintain the remote hosts that nodes have run on"}
	var asJSON bool
	clean := &cobra.Command{
		Use:   "clean HOST…",
		Short: "Remove the programs that benchctl copied to remote hosts",
		Long: `Remove the programs that benchctl copied to remote hosts to run nodes, and print
their names. The programs are copied again when needed. Running nodes keep
running, but cannot be restarted.`,
		Example: `  benchctl hosts clean ssh:n1 ssh:n2`,
		Args:    cobra.MinimumNArgs(1),
		RunE:    func(cmd *cobra.Command, args []string) error { return a.cleanHosts(cmd.Context(), args, asJSON) },
	}
	jsonFlag(clean, &asJSON)
	cmd.AddCommand(clean)
	return cmd
}

// removedDocument is the JSON form of a program that was removed from a host.
type removedDocument struct {
	Host    string `json:"host"`
	Program string `json:"program"`
	Bytes   int64  `json:"bytes"`
}

func (a *app) cleanHosts(ctx context.Context, names []string, asJSON bool) error {
	removed := []removedDocument{}
	t := report.Table{Columns: []report.Column{{Name: "host"}, {Name: "removed"}, {Name: "size", Right: true}}}
	var targets []ssh.Target
	for _, name := range names {
		h, err := parseHosts(name)
		if err != nil {
			return err
		}
		if h.pods > 0 {
			return usagef("%s needs no cleanup, because benchctl leaves no files on Kubernetes pods: name SSH hosts instead", name)
		}
		if h.network {
			return usagef("an emulated network needs no cleanup: name SSH hosts instead")
		}
		targets = append(targets, h.ssh)
	}
	var failed error // an unreachable host must not stop the others from being cleaned
	for i, name := range names {
		programs, err := ssh.Clean(ctx, targets[i])
		if failed = errors.Join(failed, err); err != nil && ctx.Err() != nil {
			break
		}
		for _, p := range programs {
			removed = append(removed, removedDocument{name, p.Name, p.Bytes})
			t.Rows = append(t.Rows, []string{name, p.Name, format.Size(p.Bytes)})
		}
	}
	switch {
	case len(removed) == 0 && failed != nil:
		return failed
	case asJSON:
		return errors.Join(failed, report.WriteJSON(a.json, removed))
	case len(removed) == 0:
		fmt.Fprintln(a.stderr, "there was nothing to remove")
		return nil
	}
	return errors.Join(failed, t.Write(a.stdout))
}

// hosts is a parsed host name: one SSH host, a number of pods, or the emulated local
// network that each run creates.
type hosts struct {
	ssh     ssh.Target
	pods    int // 0 unless the hosts are pods
	network bool
}

// parseHosts parses a host name such as ssh:n1, kube:3 or network.
func parseHosts(name string) (h hosts, err error) {
	kind, of, _ := strings.Cut(name, ":")
	switch kind {
	case "ssh":
		if strings.HasPrefix(of, "//") { // an ssh:// URL
			of = name
		}
		if h.ssh, err = ssh.Parse(of); err != nil {
			return h, &usageError{err}
		}
		return h, nil
	case "kube":
		if h.pods, err = strconv.Atoi(of); err != nil || h.pods < 1 {
			return h, usagef("%q needs a number of pods, such as kube:3", name)
		}
		if err := limits.Pods.Check(int64(h.pods)); err != nil {
			return h, usagef("%s: %w", name, err)
		}
		return h, nil
	}
	if name == selection.OnNetwork {
		return hosts{network: true}, nil
	}
	return h, usagef("invalid host %q: want ssh:NAME for a host reachable with `ssh NAME`, kube:3 for three pods, or %s for local network namespaces", name, selection.OnNetwork)
}

// reach connects to an SSH host or creates pods.
func (a *app) reach(ctx context.Context, name string) ([]host.Host, error) {
	h, err := parseHosts(name)
	if err != nil {
		return nil, err
	}
	if h.pods > 0 {
		return a.makePods(ctx, name, h.pods)
	}
	machine, err := ssh.Connect(ctx, h.ssh, a.agent)
	if err != nil {
		return nil, err
	}
	return []host.Host{machine}, nil
}

// architectures maps uname's machine names to GOARCH values.
var architectures = map[string]string{"x86_64": "amd64", "aarch64": "arm64"}

// agent finds the benchctl-agent binary for an operating system and architecture.
func (a *app) agent(system, machine string) (*host.Program, error) {
	system = strings.ToLower(system)
	if goarch := architectures[machine]; goarch != "" {
		machine = goarch
	}
	name := "benchctl-agent"
	if system != runtime.GOOS || machine != runtime.GOARCH {
		name += "-" + system + "-" + machine
	}
	path := launch.NewSearch(a.getenv).Program(name)
	if path == "" {
		return nil, fmt.Errorf("agent binary %s not found: put it in benchctl's directory or on PATH; build it with `CGO_ENABLED=0 GOOS=%s GOARCH=%s go build -o %s ./cmd/benchctl-agent`", name, system, machine, name)
	}
	return &host.Program{Name: name, Path: path}, nil
}

// checkHosts connects to the hosts of the runs' load generators and nodes.
func (e *execution) checkHosts(ctx context.Context, runs []experiment.Run) error {
	generators := 0
	for _, name := range e.plan.Hosts {
		h, _ := parseHosts(name) // invalid names are rejected below
		generators += max(h.pods, 1)
	}
	for _, run := range runs {
		if err := run.CheckGenerators(generators); err != nil {
			return &usageError{err}
		}
	}
	if slices.ContainsFunc(runs, experiment.Run.Networked) {
		if err := e.checkNetwork(ctx); err != nil {
			return err
		}
	}
	for _, name := range e.plan.Hosts {
		if name == experiment.Local {
			continue
		}
		if _, err := e.hosts.Hosts(ctx, []string{name}); err != nil {
			return err
		}
	}
	for _, run := range runs {
		if run.Networked() {
			continue
		}
		if _, err := e.hosts.Hosts(ctx, run.NodeHosts); err != nil {
			return err
		}
	}
	return nil
}

// leaveHosts releases the hosts and stops anything still running on them.
func (e *execution) leaveHosts() {
	if err := e.hosts.Close(); err != nil {
		report.Notes(e.console, "!", []string{err.Error()})
	}
}
