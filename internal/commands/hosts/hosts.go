// Package hosts parses the names of hosts, and connects to them.
package hosts

import (
	"context"
	"strconv"
	"strings"

	"github.com/benchctl/benchctl/core/host"
	"github.com/benchctl/benchctl/core/host/kube"
	"github.com/benchctl/benchctl/core/host/ssh"
	"github.com/benchctl/benchctl/core/launch"
	"github.com/benchctl/benchctl/core/selection"
	"github.com/benchctl/benchctl/internal/values/errkind"
	"github.com/benchctl/benchctl/internal/values/limits"
)

// Name is a parsed host name: one SSH host, a number of pods, or the emulated local
// network that each run creates.
type Name struct {
	SSH     ssh.Target
	Pods    int // 0 unless the hosts are pods
	Network bool
}

// Parse parses a host name such as ssh:n1, kube:3 or network.
func Parse(name string) (h Name, err error) {
	kind, of, _ := strings.Cut(name, ":")
	switch kind {
	case "ssh":
		if strings.HasPrefix(of, "//") { // an ssh:// URL
			of = name
		}
		if h.SSH, err = ssh.Parse(of); err != nil {
			return h, errkind.MarkUsage(err)
		}
		return h, nil
	case "kube":
		of = strings.TrimSuffix(of, loadSuffix)
		if h.Pods, err = strconv.Atoi(of); err != nil || h.Pods < 1 {
			return h, errkind.Usagef("%q needs a number of pods, such as kube:3", name)
		}
		if err := limits.Pods.Check(int64(h.Pods)); err != nil {
			return h, errkind.Usagef("%s: %w", name, err)
		}
		return h, nil
	}
	if name == selection.OnNetwork {
		return Name{Network: true}, nil
	}
	return h, errkind.Usagef("invalid host %q: want ssh:NAME for a host reachable with `ssh NAME`, kube:3 for three pods, or %s for local network namespaces",
		name, selection.OnNetwork)
}

// Reacher connects to hosts.
type Reacher struct {
	Search launch.Search // finds benchctl-agent
	Kube   kube.Options
}

// Reach connects to an SSH host or creates pods.
func (r Reacher) Reach(ctx context.Context, name string) ([]host.Host, error) {
	h, err := Parse(name)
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
