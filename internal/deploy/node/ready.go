package node

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/text/usererr"
)

const readyEvery = 20 * time.Millisecond

// ErrNotReady matches errors about a node that did not become ready in time.
var ErrNotReady = errors.New("not ready")

// ErrRefused matches errors about a server that exited instead of starting, unless the machine is known to be the cause.
var ErrRefused = errors.New("refused to start")

// awaitReady polls until a node's process is ready. p is nil for a node in the plugin's
// process.
func (c *Cluster) awaitReady(ctx context.Context, m *member, p *nodeProcess, ready driver.Probe) error {
	tick := time.NewTicker(readyEvery)
	defer tick.Stop()
	who := "node " + m.Name
	var ended <-chan struct{} // stays nil, and so blocks, for a node without a process
	if p != nil {
		ended = p.Ended()
		if p.name != mainProcess {
			who = "its process " + p.name
		}
	}
	var last error // error of the last attempt that was not interrupted by ctx
	for {
		err := m.probe(ctx, ready)
		if err == nil {
			return nil
		}
		if last == nil || !cutShort(ctx) {
			last = err
		}
		select {
		case <-ended:
			first := cmp.Or(m.lostProcess(), p)
			err = fmt.Errorf("%s exited before it was ready (%s)", who, p.How())
			if first != p {
				err = fmt.Errorf("%s was stopped before it was ready because its process %s exited (%s)", who, first.name, first.How())
			}
			explained, err := c.withLog(m, first, err)
			if explained {
				return err
			}
			return usererr.Errorf(ErrRefused, "%w", err)
		case <-ctx.Done():
			explained, err := c.withLog(m, p, usererr.Errorf(ErrNotReady, "%s was not ready in time (%w; last attempt: %w)", who, context.Cause(ctx), last))
			if explained {
				return err
			}
			return usererr.With(usererr.LongerReadyTimeout, err)
		case <-tick.C:
		}
	}
}

// cutShort reports whether ctx may have interrupted the last operation. It also checks the
// deadline, because a connection's own timer may fire before ctx is done.
func cutShort(ctx context.Context) bool {
	until, bounded := ctx.Deadline()
	return ctx.Err() != nil || bounded && !time.Now().Before(until)
}

// answerWithin is the timeout for a health check of a running node.
const answerWithin = 5 * time.Second

// Lost returns the names of the nodes that are not running or do not respond.
func (c *Cluster) Lost(ctx context.Context) []string {
	ctx, cancel := context.WithTimeout(ctx, answerWithin)
	defer cancel()
	answers := make([]error, len(c.nodes))
	var asked sync.WaitGroup
	for i, m := range c.nodes {
		asked.Go(func() { answers[i] = c.awaitAnswer(ctx, m) })
	}
	asked.Wait()
	var names []string
	for i, m := range c.nodes {
		if answers[i] != nil {
			names = append(names, m.Name)
		}
	}
	return names
}

// awaitAnswer probes a node until it responds. It fails if the node exits or ctx is done
// first.
func (c *Cluster) awaitAnswer(ctx context.Context, m *member) error {
	tick := time.NewTicker(readyEvery)
	defer tick.Stop()
	for {
		if _, running := m.state(); !running {
			return errors.New("it is not running")
		}
		err := m.probe(ctx, m.Ready)
		if err == nil {
			return nil
		}
		select {
		case <-ctx.Done():
			return err
		case <-tick.C:
		}
	}
}

// ReadyWithin is the default timeout for nodes to become ready.
const ReadyWithin = 60 * time.Second
