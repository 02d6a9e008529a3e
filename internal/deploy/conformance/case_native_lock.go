package conformance

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/deploy/client"
)

// mutex is driver.Locker or driver.Elector, which have the same rules.
type mutex struct {
	acquireName, releaseName string
	acquire                  func(*client.Session, context.Context, []byte) (int64, error)
	release                  func(*client.Session, context.Context, []byte) error
}

var (
	locker  = mutex{"Lock", "Unlock", (*client.Session).Lock, (*client.Session).Unlock}
	elector = mutex{"Campaign", "Resign", (*client.Session).Campaign, (*client.Session).Resign}
)

// exclusive is the summary that the cases of locks and elections report.
const exclusive = "one holder at a time"

// grant is the outcome of an attempt to acquire a mutex.
type grant struct {
	session *client.Session
	token   int64
	err     error
}

// contest is a set of concurrent attempts to acquire one mutex.
type contest struct {
	mutex
	trial  *trial
	prefix []byte
	grants chan grant
}

func (m mutex) contend(ctx context.Context, t *trial, prefix []byte, sessions ...*client.Session) contest {
	c := contest{m, t, prefix, make(chan grant, len(sessions))}
	for _, s := range sessions {
		go func() {
			token, err := m.acquire(s, ctx, prefix)
			c.grants <- grant{s, token, err}
		}()
	}
	return c
}

// winner fails the case unless an attempt succeeds soon. `when` says why the mutex should be free.
func (c contest) winner(when string) (g grant) {
	select {
	case g = <-c.grants:
		c.trial.must(c.acquireName+" "+when, g.err)
	case <-time.After(eventWithin):
		c.trial.failAt(string(c.prefix), "%s did not return within %v %s", c.acquireName, eventWithin, when)
	}
	return g
}

// blocked fails the case if an attempt ends although the mutex has a holder.
func (c contest) blocked() {
	select {
	case g := <-c.grants:
		c.trial.must(c.acquireName+" behind another holder", g.err)
		c.trial.failAt(string(c.prefix), "%s succeeded while another session held %s", c.acquireName, c.prefix)
	case <-time.After(quiet):
	}
}

// take acquires a mutex that should be free.
func (m mutex) take(t *trial, s *client.Session, prefix []byte, when string) grant {
	return m.contend(t.ctx, t, prefix, s).winner(when)
}

// excludes checks mutual exclusion, the hand-over and the fencing tokens.
func (m mutex) excludes(t *trial) (string, string) {
	// A lock that is re-entrant on a connection fails only if two contenders share one.
	const minSessions, maxSessions = 3, 33
	all := t.sessions(min(max(t.claims.guarantees.SharedConnections+1, minSessions), maxSessions))
	prefix := t.key("a/")
	holder := m.take(t, all[0], prefix, "without a holder")
	strayRelease := m.release(all[1], t.ctx, prefix)
	waiters := m.contend(t.ctx, t, prefix, all[1:]...)
	waiters.blocked()
	t.want(m.releaseName+" by a session that is not the holder", strayRelease, driver.ErrNotFound)
	for turn := range all[1:] {
		t.must(m.releaseName, m.release(holder.session, t.ctx, prefix))
		next := waiters.winner("after the holder's " + m.releaseName)
		fenced := holder.token != 0 || next.token != 0
		if fenced && next.token <= holder.token {
			t.failAt(string(prefix), "%s returned the fencing token %d after an earlier holder had %d", m.acquireName, next.token, holder.token)
		}
		holder = next
		if turn == 0 { // a release must admit only one of the waiters
			waiters.blocked()
		}
	}
	t.must(m.releaseName, m.release(holder.session, t.ctx, prefix))
	t.want("a second "+m.releaseName, m.release(holder.session, t.ctx, prefix), driver.ErrNotFound)
	if holder.token == 0 {
		return exclusive, fmt.Sprintf("%d sessions, without fencing tokens", len(all))
	}
	return exclusive, fmt.Sprintf("%d sessions, with increasing fencing tokens", len(all))
}

// cancelled checks that a session can give up waiting, and then blocks nobody.
func (m mutex) cancelled(t *trial) (string, string) {
	holder := t.session()
	quitter := t.session()
	prefix := t.key("a/")
	m.take(t, holder, prefix, "without a holder")
	ctx, cancel := context.WithCancel(t.ctx)
	defer cancel()
	attempt := m.contend(ctx, t, prefix, quitter)
	attempt.blocked()
	cancel()
	err := (<-attempt.grants).err
	if errors.Is(err, client.ErrDeaf) {
		t.failf("%v", err)
	}
	if err == nil {
		t.failf("a cancelled %s succeeded while another session held %s", m.acquireName, prefix)
	}
	err = m.release(quitter, t.ctx, prefix)
	if driver.Classify(err) != driver.Classify(driver.ErrNotFound) { // the attempt may have left the queue by itself
		t.must(m.releaseName+" after a cancelled "+m.acquireName, err)
	}
	t.must(m.releaseName, m.release(holder, t.ctx, prefix))
	for _, s := range []*client.Session{holder, quitter} {
		m.take(t, s, prefix, "after a waiter had given up")
		t.must(m.releaseName, m.release(s, t.ctx, prefix))
	}
	return exclusive, "a cancelled waiter leaves the queue, and its session remains usable"
}

// scope checks that a mutex covers only its own prefix, and ends with its holder's session.
func (m mutex) scope(t *trial) (string, string) {
	holder := t.session()
	other := t.session()
	prefix := t.key("a/")
	neighbour := t.key("ab/")
	m.take(t, holder, prefix, "without a holder")
	m.take(t, other, neighbour, "while only another prefix was held")
	t.must(m.releaseName, m.release(other, t.ctx, neighbour))
	waiter := m.contend(t.ctx, t, prefix, other)
	waiter.blocked()
	t.must("close", holder.Close())
	waiter.winner("after the holder's session was closed")
	t.must(m.releaseName, m.release(other, t.ctx, prefix))
	return exclusive, "prefixes are independent, and closing the holder's session admits a waiter"
}
