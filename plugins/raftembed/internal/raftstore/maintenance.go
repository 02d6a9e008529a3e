package raftstore

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/hashicorp/raft"
)

var errFollows = errors.New("the node does not lead")

// operate takes a snapshot or transfers leadership, and waits for the result.
func (n *node) operate(k kind) error {
	if k == kindSnapshot {
		if err := n.raft.Snapshot().Error(); !errors.Is(err, raft.ErrNothingNewToSnapshot) {
			return err
		}
		return nil
	}
	if n.raft.State() != raft.Leader {
		return errFollows
	}
	return n.raft.LeadershipTransfer().Error()
}

// MoveLeader transfers leadership to the most up-to-date follower.
func (c *Client) MoveLeader(ctx context.Context) error {
	if c.Endpoints == nil {
		n := c.Nodes.leader()
		if n == nil {
			return errNotLeader
		}
		return n.operate(kindMoveLeader)
	}
	var all []error
	for _, endpoint := range c.Endpoints {
		err := c.ask(ctx, endpoint, kindMoveLeader)
		if err == nil {
			return nil
		}
		all = append(all, fmt.Errorf("%s: %w", endpoint, err))
	}
	return errors.Join(all...)
}

// Snapshot makes the node at endpoint take a snapshot now, without waiting for the
// threshold.
func (c *Client) Snapshot(ctx context.Context, endpoint string) error {
	if c.Endpoints != nil {
		return c.ask(ctx, endpoint, kindSnapshot)
	}
	n := c.Nodes.of(endpoint)
	if n == nil {
		return fmt.Errorf("no node is running at %s", endpoint)
	}
	return n.operate(kindSnapshot)
}

// ask sends a maintenance command to a node.
func (c *Client) ask(ctx context.Context, endpoint string, k kind) error {
	to, err := dial(ctx, endpoint)
	if err != nil {
		return err
	}
	defer to.close()
	deadline, ends := ctx.Deadline()
	if !ends {
		deadline = time.Now().Add(c.Timeout)
	}
	r, err := to.request(ctx, deadline, &command{kind: k}, 0)
	if err != nil {
		return err
	}
	return r.failure()
}
