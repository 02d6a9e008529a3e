package executor

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/benchctl/benchctl/internal/deploy/host"
	"github.com/benchctl/benchctl/internal/deploy/host/agent"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/text/format"
)

const (
	// maxAttempts is how often one execution starts a round whose hosts are lost each time.
	maxAttempts = 4
	// reconnectTimeout ends the attempts to reach a lost host again.
	reconnectTimeout = 2 * time.Minute
	reconnectPause   = 2 * time.Second
)

// executeInContact executes a round and sets its outcomes. It repeats a round that a lost host has voided.
func (e *execution) executeInContact(ctx context.Context, q *queue, r *scheduledRound, outcome *Outcome) error {
	observer := e.executor.Observer
	began := time.Now()
	lastContact := began
	for attempt := 1; ; attempt++ {
		hosts, err := e.reach(ctx, e.plan.RemoteHosts(r.runs), lastContact)
		if err != nil {
			return err
		}
		if len(hosts) == 0 {
			r.ends, err = e.executeTogether(ctx, q.experiment, *r)
			return err
		}
		r.wasted = time.Since(began)
		c := watchContact(ctx, hosts)
		e.contact = c
		r.ends, err = e.executeTogether(c.ctx, q.experiment, *r)
		cause := c.settle()
		c.close()
		e.contact = nil
		failed := moreslices.Filter(r.ends, func(end runOutcome) bool { return end.state == record.Failed })
		archiveFailed := err != nil && len(failed) > 0 // any other error comes from a run that could not begin
		if cause == nil || ctx.Err() != nil || archiveFailed {
			return err
		}
		_ = e.deployments.close() // the agent of a lost host cleans up by itself
		if len(failed) == len(r.runs) {
			return nil
		}
		for _, end := range failed {
			outcome.count(end)
		}
		if e.unreachable != nil {
			return e.unreachable
		}
		noun := "run"
		if len(r.runs) > 1 {
			noun = "round"
		}
		if attempt == maxAttempts {
			return fmt.Errorf("the experiment is unfinished, because %d attempts at one %s were void: %w", attempt, noun, cause)
		}
		observer.Left(fmt.Sprintf("the %s is void and will be repeated (attempt %d of %d): %v", noun, attempt+1, maxAttempts, cause))
		observer.Looked(q.needed)
		lastContact = c.since
		if r.step != nil {
			r.step.stopped = false
		}
	}
}

// reach returns the named hosts, and reconnects to those that were lost after `lastContact`. It
// returns no hosts if one has never been reached, which the run then reports as its failure.
func (e *execution) reach(ctx context.Context, names []string, lastContact time.Time) ([]host.Host, error) {
	if len(names) == 0 || e.executor.Hosts == nil || e.unreachable != nil {
		return nil, e.unreachable
	}
	var deadline time.Time // zero until reconnecting has begun
	announce := func() {
		deadline = time.Now().Add(reconnectTimeout)
		e.executor.Observer.Left("reconnecting to the hosts, for up to " + format.ExactDuration(reconnectTimeout))
	}
	if e.forgetLostHosts(ctx) {
		announce()
		_ = e.deployments.close() // the agent of a lost host cleans up by itself
		// Until that agent notices the loss, its nodes and its load would disturb the next run.
		sleepUntil(ctx, lastContact.Add(agent.Silence))
	}
	for {
		hosts, err := e.executor.Hosts(ctx, names)
		switch {
		case ctx.Err() != nil:
			return nil, ctx.Err()
		case !errors.Is(err, host.ErrLost) && (err == nil || deadline.IsZero()): // connected, or a host has never been reached
			if !deadline.IsZero() {
				e.forgetLostHosts(ctx) // the pods of one name are replaced together
			}
			for _, h := range hosts {
				e.reached[h.About().Name] = h
			}
			return hosts, nil
		case deadline.IsZero():
			announce()
		case time.Now().After(deadline):
			e.unreachable = fmt.Errorf("the experiment is unfinished, because a lost host did not return within %s: %w",
				format.ExactDuration(reconnectTimeout), err)
			return nil, e.unreachable
		}
		sleepUntil(ctx, time.Now().Add(reconnectPause))
	}
}

// forgetLostHosts reports whether a host of an earlier round has been lost.
func (e *execution) forgetLostHosts(ctx context.Context) (lost bool) {
	for name, h := range e.reached {
		if host.Lost(ctx, h) {
			delete(e.reached, name)
			lost = true
		}
	}
	if lost {
		clear(e.machines) // the host may return as another machine
	}
	return lost
}

// removeKeysInContact is like removeKeys, but waits for a load host that is lost before or during the removal.
func (r *running) removeKeysInContact(ctx context.Context, p prepared, failure error) error {
	e := r.execution
	if e.contact.confirm() == nil {
		err := r.removeKeys(ctx, p, failure)
		if err == nil || e.contact.confirm() == nil {
			return err
		}
	}
	_, err := e.reach(e.contact.parent, e.plan.RemoteHosts(nil), e.contact.since)
	if err != nil {
		return err
	}
	return r.removeKeys(ctx, p, host.ErrLost)
}
