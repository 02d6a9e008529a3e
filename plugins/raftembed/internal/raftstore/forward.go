package raftstore

import (
	"context"
	"errors"
	"time"
)

// connection executes one client's requests, and forwards those that need the leader.
type connection struct {
	node     *node
	proposal *proposal
	leader   *clientConn // connection to the leader's client port
}

func (c *connection) execute(ctx context.Context, command *command, forwarded bool, timeout time.Duration) result {
	switch command.kind {
	case kindDescribe:
		return c.node.describe()
	case kindMoveLeader, kindSnapshot:
		if err := c.node.operate(command.kind); err != nil {
			return classify(err)
		}
		return result{}
	}
	if !command.kind.writes() && (command.version >= local || c.node.skipsReadIndex()) {
		return c.node.readLocal(ctx, timeout, command)
	}
	deadline := time.Now().Add(timeout)
	connected := ctx
	ctx, cancel := context.WithDeadline(ctx, deadline)
	defer cancel()
	for {
		r, err := c.node.execute(ctx, command, c.proposal)
		if err == nil {
			return r
		}
		c.proposal = newProposal()
		if !errors.Is(err, errNotLeader) {
			return classify(err)
		}
		if forwarded {
			return result{class: classMoved}
		}
		if r, done := c.forward(connected, deadline, command); done {
			return r
		}
		select {
		case <-ctx.Done():
			return classify(errNotLeader)
		case <-time.After(retryEvery):
		}
	}
}

// forward sends a command to the leader. The result `done` is false if the command was
// definitely not executed and may be retried.
func (c *connection) forward(ctx context.Context, deadline time.Time, command *command) (r result, done bool) {
	leader, ok := c.node.leader()
	if !ok || leader.Name == c.node.Name {
		return result{}, false
	}
	if c.leader == nil || c.leader.address != leader.Client {
		c.forget()
		dialing, cancel := context.WithDeadline(ctx, deadline)
		conn, err := dial(dialing, leader.Client)
		cancel()
		if err != nil {
			return result{}, false
		}
		c.leader = conn
	}
	r, err := c.leader.request(ctx, deadline, command, flagForwarded)
	switch {
	case err != nil:
		c.forget()
		return classify(err), true
	case r.class == classMoved:
		return result{}, false
	}
	return r, true
}

func (c *connection) forget() {
	if c.leader != nil {
		c.leader.close()
		c.leader = nil
	}
}
