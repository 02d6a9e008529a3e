package launcher

import (
	"context"
	"strconv"
	"strings"

	"github.com/benchctl/benchctl/internal/deploy/host"
	"github.com/benchctl/benchctl/internal/deploy/host/kube"
	"github.com/benchctl/benchctl/internal/deploy/host/ssh"
	"github.com/benchctl/benchctl/internal/deploy/launch"
	"github.com/benchctl/benchctl/internal/plan/experiment"
	"github.com/benchctl/benchctl/internal/text/limits"
	"github.com/benchctl/benchctl/internal/text/usererr"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// This file parses the names of hosts, and connects to them.

// HostName is a parsed host name: one SSH host, a number of pods, or the emulated local
// network that each run creates.
type HostName struct {
	SSH     ssh.Target
	Pods    int // 0 unless the hosts are pods
	Network bool
}

// ParseHosts parses a host name such as ssh:n1, kube:3 or network.
func ParseHosts(name string) (h HostName, err error) {
	if err := experiment.CheckHosts(name); err != nil {
		return h, err
	}
	kind, of, _ := strings.Cut(name, ":")
	switch kind {
	case "ssh":
		if strings.HasPrefix(of, "//") { // an ssh:// URL
			of = name
		}
		if h.SSH, err = ssh.Parse(of); err != nil {
			return h, usererr.MarkUsage(err)
		}
		return h, nil
	case "kube":
		of = strings.TrimSuffix(of, loadSuffix)
		if h.Pods, err = strconv.Atoi(of); err != nil || h.Pods < 1 {
			return h, usererr.Usagef("%q needs a number of pods, such as kube:3", name)
		}
		if err := limits.Pods.Check(int64(h.Pods)); err != nil {
			return h, usererr.Usagef("%s: %w", name, err)
		}
		return h, nil
	}
	if name == selection.OnNetwork {
		return HostName{Network: true}, nil
	}
	if _, host, found := strings.CutLast(name, "@"); found { // a list is split at the commas of a password too
		name = "…@" + host
	}
	return h, usererr.Usagef("invalid host %q: want ssh:NAME for a host reachable with `ssh NAME`, kube:3 for three pods, or %s for local network namespaces",
		name, selection.OnNetwork)
}

// Reacher connects to hosts.
type Reacher struct {
	Search launch.Search // finds benchctl-agent
	Kube   kube.Options
}

// Reach connects to an SSH host or creates pods.
func (r Reacher) Reach(ctx context.Context, name string) ([]host.Host, error) {
	h, err := ParseHosts(name)
	if err != nil {
		return nil, err
	}
	if h.Pods > 0 {
		return r.makePods(ctx, name, h.Pods)
	}
	machine, err := ssh.Connect(ctx, h.SSH, r.Agent)
	if err != nil {
		return nil, explainAgent(err)
	}
	return []host.Host{machine}, nil
}
