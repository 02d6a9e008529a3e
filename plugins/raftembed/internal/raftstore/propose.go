package raftstore

import (
	"context"
	"errors"
	"time"

	"github.com/hashicorp/raft"
)

const (
	maxBatch = 256 // maximum commands per log entry
	inFlight = 4   // maximum log entries that are proposed but not yet applied
)

// proposal is a command in flight through the log. Its owner may reuse it after receiving
// from the channel `done`.
type proposal struct {
	command []byte // encoded
	result  result
	err     error
	done    chan struct{} // has capacity 1
}

// batch is a log entry in flight, with the proposals that it contains.
type batch struct {
	proposals []*proposal
	future    raft.ApplyFuture
	proposed  time.Time
}

// propose packs waiting commands into log entries. Commands accumulate while earlier
// entries are in flight, so a busy node writes few large entries and an idle node adds no
// delay.
func (n *node) propose() {
	defer close(n.waiting)
	var packed []byte
	for {
		var first *proposal
		select {
		case <-n.stopping:
			n.rejectQueued()
			return
		case first = <-n.proposals:
		}
		b := batch{proposals: []*proposal{first}}
		packed = append(packed[:0], first.command...)
	gather:
		for len(b.proposals) < maxBatch {
			select {
			case p := <-n.proposals:
				b.proposals = append(b.proposals, p)
				packed = append(packed, p.command...)
			default:
				break gather
			}
		}
		b.proposed = time.Now()
		b.future = n.raft.Apply(append([]byte(nil), packed...), 0)
		select {
		case n.waiting <- b:
		case <-n.stopping:
			b.finish(raft.ErrRaftShutdown)
			n.rejectQueued()
			return
		}
	}
}

// rejectQueued fails the proposals that are still queued at shutdown.
func (n *node) rejectQueued() {
	for {
		select {
		case p := <-n.proposals:
			p.err = raft.ErrRaftShutdown
			p.done <- struct{}{}
		default:
			return
		}
	}
}

// respond delivers the results of applied entries to their proposers.
func (n *node) respond() {
	for b := range n.waiting {
		err := b.future.Error()
		n.metrics.finished(b, err)
		b.finish(err)
	}
}

func (b batch) finish(err error) {
	var results []result
	if err == nil {
		results, _ = b.future.Response().([]result)
	}
	for i, p := range b.proposals {
		p.err = err
		if err == nil && i < len(results) {
			p.result = results[i]
		}
		p.done <- struct{}{}
	}
}

// execute executes a command on the leader. errNotLeader means that nothing was done.
// After any other error a write may or may not have taken effect, and the caller must not
// reuse p.
func (n *node) execute(ctx context.Context, c *command, p *proposal) (result, error) {
	if n.stopped.Load() || n.raft.State() != raft.Leader {
		return result{}, errNotLeader
	}
	switch {
	case c.kind == kindKeepAlive:
		n.alive(c.session)
		return result{}, nil
	case !c.kind.writes():
		if err := n.readers.wait(ctx); err != nil {
			return result{}, err
		}
		return n.machine.read(c), nil
	}
	p.command = appendCommand(p.command[:0], c)
	select {
	case n.proposals <- p:
	case <-n.stopping:
		return result{}, errNotLeader
	}
	select {
	case <-p.done:
	case <-ctx.Done():
		return result{}, ctx.Err()
	case <-n.stopping:
		return result{}, raft.ErrRaftShutdown
	}
	switch {
	case p.err == nil:
		return p.result, nil
	case errors.Is(p.err, raft.ErrNotLeader), errors.Is(p.err, raft.ErrLeadershipTransferInProgress):
		return result{}, errNotLeader
	}
	return result{}, p.err
}
