package node

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/text/usererr"
)

var errNoLeader = errors.New("no node passes the probe Node.Leads")

// Leader returns the name of the leader, and polls until there is one or ctx is done. It uses the
// nodes' probes if all nodes have one, and otherwise [Deployment.FindLeader].
func (c *Cluster) Leader(ctx context.Context) (string, error) {
	find := c.probeLeader
	if slices.ContainsFunc(c.nodes, func(m *member) bool { return m.Leads.Address == "" }) {
		find = c.askForLeader
	}
	tick := time.NewTicker(readyEvery)
	defer tick.Stop()
	var last error // of the last attempt that was not interrupted by ctx
	for {
		name, err := find(ctx)
		switch {
		case err == nil:
			return name, nil
		case errors.Is(err, errors.ErrUnsupported):
			return "", errors.New("the plugin supports neither LeaderFinder nor Node.Leads for deployed nodes")
		case last == nil || !cutShort(ctx):
			last = err
		}
		select {
		case <-ctx.Done():
			return "", usererr.Errorf(ctx.Err(), "%s", c.hide(last.Error()))
		case <-tick.C:
		}
	}
}

// askForLeader asks the driver once. The nodes that are down or paused come last in the endpoints, so
// that they do not delay a driver that tries one endpoint after the other.
func (c *Cluster) askForLeader(ctx context.Context) (string, error) {
	if c.findLeader == nil {
		return "", errors.ErrUnsupported
	}
	var answering, silent []*member
	for _, m := range c.nodes {
		if m.answers() {
			answering = append(answering, m)
		} else {
			silent = append(silent, m)
		}
	}
	nodes := slices.Concat(answering, silent)
	endpoints := moreslices.Map(nodes, func(m *member) string { return m.Endpoint })
	ctx, cancel := context.WithTimeout(ctx, answerWithin)
	defer cancel()
	index, err := c.findLeader(ctx, endpoints)
	switch {
	case err != nil:
		return "", fmt.Errorf("LeaderFinder failed: %w", err)
	case index < 0 || index >= len(nodes):
		return "", fmt.Errorf("LeaderFinder returned the index %d for %d endpoints", index, len(nodes))
	case !nodes[index].answers():
		return "", fmt.Errorf("LeaderFinder named %s, which is down or paused", nodes[index].Name)
	}
	return nodes[index].Name, nil
}

// probeLeader returns the first node that reports leadership. It probes all nodes
// concurrently, so that a hung node does not delay the result.
func (c *Cluster) probeLeader(ctx context.Context) (string, error) {
	ctx, enough := context.WithCancel(ctx)
	defer enough()
	leading := make(chan string, len(c.nodes))
	for _, m := range c.nodes {
		go func() {
			if m.answers() && m.probe(ctx, m.Leads) == nil {
				leading <- m.Name
				return
			}
			leading <- ""
		}()
	}
	for range c.nodes {
		if name := <-leading; name != "" {
			return name, nil
		}
	}
	return "", errNoLeader
}
