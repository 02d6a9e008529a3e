package launcher

import (
	"context"
	"fmt"
	"runtime"

	"github.com/benchctl/benchctl/internal/deploy/emulate/network"
	"github.com/benchctl/benchctl/internal/deploy/host/virtual"
	"github.com/benchctl/benchctl/internal/execute/executor"
)

// hub returns the path of benchctl-agent, which runs the emulated network and its hosts.
func (r Reacher) hub() (path string, err error) {
	agent, err := r.Agent(runtime.GOOS, runtime.GOARCH)
	if err != nil {
		return "", fmt.Errorf("set up the emulated network: %w", err)
	}
	return agent.Path, nil
}

// StartNetwork creates the emulated network for a run.
func (r Reacher) StartNetwork(ctx context.Context, names []string) (executor.Network, error) {
	hub, err := r.hub()
	if err != nil {
		return nil, err
	}
	n, err := virtual.Start(ctx, names, hub)
	if err != nil {
		return nil, err
	}
	return n, nil
}

// CheckNetwork returns an error if this user cannot create an emulated network.
func (r Reacher) CheckNetwork(ctx context.Context) error {
	hub, err := r.hub()
	if err != nil {
		return err
	}
	return network.Check(ctx, hub)
}

// NetworkCost measures the overhead of the emulated network.
func (r Reacher) NetworkCost(ctx context.Context) (cost network.Cost, err error) {
	hub, err := r.hub()
	if err != nil {
		return cost, err
	}
	return network.MeasureCost(ctx, hub)
}
