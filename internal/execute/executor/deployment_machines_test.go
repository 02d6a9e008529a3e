package executor

import (
	"context"
	"errors"
	"math"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/benchctl/benchctl/internal/deploy/host"
	"github.com/benchctl/benchctl/internal/deploy/machine"
	"github.com/benchctl/benchctl/internal/deploy/node"
	"github.com/benchctl/benchctl/internal/plan/experiment"
	"github.com/benchctl/benchctl/internal/testing/plantest"
)

func TestNodesOnHosts(t *testing.T) {
	w := newWorld(t)
	plan := plantest.Plan(t, func(s *experiment.Spec) {
		s.DataDir = ""
		s.Setups = []experiment.Setup{{Nodes: []int{1, 3}, Reads: s.Setups[0].Reads, NodeHosts: []string{"n1", "n2"}}}
	})
	unreachable := errors.New("n2 cannot be reached")
	w.Hosts = func(_ context.Context, names []string) (hosts []host.Host, err error) {
		for _, name := range names {
			if name == "n2" {
				return nil, unreachable
			}
			hosts = append(hosts, host.NewLocal(host.About{Name: name, Address: "127.0.0.2"}))
		}
		return hosts, nil
	}
	deploy := w.Deploy
	deployed := 0
	w.Deploy = func(ctx context.Context, d node.Deployment) (Cluster, error) {
		deployed++
		if len(d.Hosts) != 1 || d.Setup.NodeHosts[1] != "n2" || d.Dir != "" {
			t.Errorf("deployed: %+v", d)
		}
		return deploy(ctx, d)
	}
	outcome, err := w.Execute(t.Context(), plan)
	if err != nil || outcome.Complete != 1 || outcome.Failed != 1 || !errors.Is(outcome.Failure, unreachable) || deployed != 1 {
		t.Errorf("%+v, %v; %d deployed", outcome, err, deployed)
	}
	for _, r := range w.runs {
		if says := strings.Contains(string(r.Guarantees), "nodes on n1 at 127.0.0.2: "); says != (r.Nodes == 1) {
			t.Errorf("%d nodes: %s", r.Nodes, r.Guarantees)
		}
	}
}

// One name may expand to several hosts. Hosts created for an experiment are described by
// kind instead of by name, so that the notes match across experiments.
func TestHostNameExpandsToSeveralHosts(t *testing.T) {
	w := newWorld(t)
	plan := plantest.Plan(t, func(s *experiment.Spec) {
		s.DataDir = ""
		s.Setups = []experiment.Setup{{Nodes: []int{2}, Reads: s.Setups[0].Reads, NodeHosts: []string{"three"}}}
	})
	w.Hosts = func(context.Context, []string) (hosts []host.Host, err error) {
		for _, name := range []string{"a", "b", "c"} {
			hosts = append(hosts, host.NewLocal(host.About{Name: name, Address: "127.0.0.2", Made: "pods"}))
		}
		return hosts, nil
	}
	deploy := w.Deploy
	w.Deploy = func(ctx context.Context, d node.Deployment) (Cluster, error) {
		if len(d.Hosts) != 2 {
			t.Errorf("two nodes have %d hosts", len(d.Hosts))
		}
		return deploy(ctx, d)
	}
	if outcome, err := w.Execute(t.Context(), plan); err != nil || outcome.Complete != 1 {
		t.Errorf("%+v, %v", outcome, err)
	}
	for _, r := range w.runs {
		if !strings.Contains(string(r.Guarantees), "nodes on pods: ") {
			t.Error(string(r.Guarantees))
		}
	}
}

// disturbed is a host on which other processes use 0.8 of 2 CPUs.
type disturbed struct {
	host.Host
	looks atomic.Int64
}

func (*disturbed) Machine(context.Context, string) (host.Machine, error) {
	return host.Machine{CPU: "Able", Cores: 2, Filesystem: "ext4"}, nil
}

func (d *disturbed) Activity(context.Context, []string) (machine.Activity, error) {
	n := float64(d.looks.Add(1))
	return machine.Activity{At: time.Duration(n) * time.Second, Processors: 2, All: 2 * n, Unused: 1.2 * n}, nil
}

func TestRemoteInterferenceIsArchivedAndReported(t *testing.T) {
	w := newWorld(t)
	plan := plantest.Plan(t, func(s *experiment.Spec) {
		s.Setups = []experiment.Setup{{Nodes: []int{2}, Reads: s.Setups[0].Reads, NodeHosts: []string{"n1", "n2"}}}
	})
	w.Hosts = func(_ context.Context, names []string) (hosts []host.Host, err error) {
		for _, name := range names {
			of := host.About{Name: name, Address: "127.0.0.2", Here: name == "n2"} // n2 shares this machine
			hosts = append(hosts, &disturbed{Host: host.NewLocal(of)})
		}
		return hosts, nil
	}
	if outcome, err := w.Execute(t.Context(), plan); err != nil || outcome.Complete == 0 {
		t.Fatalf("%+v, %v", outcome, err)
	}
	for _, r := range w.runs {
		if said := strings.Join(r.warnings, "\n"); !strings.Contains(said, "other processes used 0.800 of 2 cores on n1 (40 %)") || strings.Contains(said, "n2") {
			t.Errorf("warnings: %s", said)
		}
		for _, p := range r.phases {
			if did := p.Hosts["n1"]; len(p.Hosts) != 1 || math.Abs(did.ForeignCPUSeconds-0.8) > 0.001 {
				t.Errorf("phase %s: %+v", p.Name, p.Hosts)
			}
		}
	}
}
