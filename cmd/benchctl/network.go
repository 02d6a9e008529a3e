package main

import (
	"context"
	"fmt"
	"runtime"

	"github.com/benchctl/benchctl/core/experiment"
	"github.com/benchctl/benchctl/core/host/virtual"
	"github.com/benchctl/benchctl/core/network"
)

// hub returns the path of benchctl-agent, which runs the emulated network and its hosts.
func (a *app) hub() (path string, err error) {
	agent, err := a.agent(runtime.GOOS, runtime.GOARCH)
	if err != nil {
		return "", fmt.Errorf("set up the emulated network: %w", err)
	}
	return agent.Path, nil
}

// makeNetwork creates the emulated network for a run.
func (a *app) makeNetwork(ctx context.Context, names []string) (experiment.Network, error) {
	hub, err := a.hub()
	if err != nil {
		return nil, err
	}
	n, err := virtual.Start(ctx, names, hub)
	if err != nil {
		return nil, err
	}
	return n, nil
}

// checkNetwork returns an error if this user cannot create an emulated network.
func (a *app) checkNetwork(ctx context.Context) error {
	hub, err := a.hub()
	if err != nil {
		return err
	}
	return network.Check(ctx, hub)
}

// networkCost measures the overhead of the emulated network.
func (a *app) networkCost(ctx context.Context) (cost network.Cost, err error) {
	hub, err := a.hub()
	if err != nil {
		return cost, err
	}
	return network.MeasureCost(ctx, hub)
}
