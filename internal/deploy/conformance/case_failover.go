package conformance

import (
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/deploy/client"
)

const (
	failoverTimeout = time.Second      // operation timeout in this case
	failoverWithin  = 30 * time.Second // time allowed for a session to recover
	// failoverTimeouts is the number of timeouts tolerated during a failover. The
	// reconnect policy allows one timeout, and a second is tolerated in case the machine
	// is slow.
	failoverTimeouts = 2

	// A client must make attemptsPerEndpoint connection attempts within attemptsWithin.
	// With driver.ReconnectPause, the attempts take 0.4 s for each endpoint. A client that
	// backs off, or sleeps for a second after each round, is too slow.
	attemptsPerEndpoint = 20
	attemptsWithin      = 10 * time.Second
)

// failsOver reports whether the reconnect policy can be tested. The test skips drivers
// that declare no failure detection.
func failsOver(c claims) bool {
	return c.guarantees.FailureDetection != "" && len(c.setup.Endpoints) > 1 && c.proxyable()
}

// failover tests the reconnect policy described at driver.ReconnectPause. Only the proxies
// fail and the nodes stay healthy, so that the case tests the driver's behaviour and not
// the store's leader election.
func failover(t *trial) (string, string) {
	p := newProxied(t)
	defer p.close()
	t.must("open the store through proxies", p.open(failoverTimeout))
	t.must("create", t.session().Create(t.ctx, t.key("a"), nil))

	var s *client.Session
	used := map[*proxy]bool{}
	for range 2 * len(p.proxies) {
		next, err := p.store.Session(t.ctx)
		t.must("open a session", err)
		if node := p.nodeOf(next); node != nil {
			s, used[node] = next, true
		}
		if len(used) > 1 {
			break
		}
		t.must("close", next.Close())
	}
	if len(used) < 2 {
		panic(notOffered("the driver does not accept writes through more than one endpoint"))
	}

	// An ephemeral key survives only if the session timeout is longer than the time for
	// which the node is unresponsive.
	sessionTimeout, known, _ := t.claims.sessionTimeout()
	ephemeral := t.claims.can(sample.OpCreateEphemeral) && known && sessionTimeout >= 5*failoverTimeout
	if ephemeral {
		p.createEphemeral(s)
	}
	p.leaves(s, silent, "stopped answering")
	p.leaves(s, closing, "closed its connections")
	if ephemeral {
		observer := t.session()
		t.current(observer)
		t.reads(observer, t.key("ephemeral"), "1", "its session moved to another node")
	}
	p.keepsTrying(s)
	return passed, "a session fails over from an unresponsive or stopped node, and reconnects without backing off"
}

// createEphemeral creates the session's ephemeral key. Like [proxied.write], it tolerates
// timeouts, because a healthy store on a busy machine can miss this case's short timeout.
func (p *proxied) createEphemeral(s *client.Session) {
	for timeouts := 0; ; timeouts++ {
		err := s.CreateEphemeral(p.ctx, p.key("ephemeral"), []byte("1"))
		switch class := driver.Classify(err); {
		case class == sample.Exists && timeouts > 0: // an attempt that timed out has succeeded
			return
		case class != sample.Timeout || timeouts == failoverTimeouts:
			p.must("create-ephemeral", err)
			return
		}
	}
}

// anyTimeouts effectively means no limit, because failoverWithin passes before this many
// timeouts can occur.
const anyTimeouts = int(failoverWithin/failoverTimeout) + 1

// nodeOf returns the proxy that carries a session's writes, or nil if none does.
func (p *proxied) nodeOf(s *client.Session) *proxy {
	p.write(s, anyTimeouts, "it connected") // the first write may be redirected
	before := make([]int64, len(p.proxies))
	for i, proxy := range p.proxies {
		before[i] = proxy.received.Load()
	}
	p.write(s, anyTimeouts, "it connected")
	var node *proxy
	maxReceived := int64(len(p.value)) - 1
	for i, proxy := range p.proxies {
		if n := proxy.received.Load() - before[i]; n > maxReceived {
			node, maxReceived = proxy, n
		}
	}
	return node
}

// leaves puts the proxy of the session's node into the given state, and fails the case
// unless the session moves to another node.
func (p *proxied) leaves(s *client.Session, state proxyState, what string) {
	node := p.nodeOf(s)
	if node == nil {
		return // the driver discovered the nodes' real addresses
	}
	before := node.received.Load()
	node.set(state)
	defer node.set(forwarding)
	timeouts := p.write(s, failoverTimeouts, "its node "+what)
	if sent := node.received.Load() - before; timeouts > failoverTimeouts || timeouts > 1 && sent >= int64(2*len(p.value)) {
		p.failf("%d operations timed out after the session's node %s: after one timeout a session must move to the next endpoint", timeouts, what)
	}
}

// keepsTrying fails the case if a session backs off while no node accepts its connections.
func (p *proxied) keepsTrying(s *client.Session) {
	before, want := p.accepted(), attemptsPerEndpoint*len(p.proxies)
	p.setAll(closing)
	for deadline := time.Now().Add(attemptsWithin); p.accepted()-before < want; time.Sleep(minPause) {
		if s.Set(p.ctx, p.key("a"), p.value) == nil {
			return // the driver discovered the nodes' real addresses
		}
		if made := p.accepted() - before; made < want && time.Now().After(deadline) {
			p.failf("only %d connection attempts in %v while all nodes were down: a session must not pause for longer than %v between attempts",
				made, attemptsWithin, driver.ReconnectPause)
		}
	}
	p.setAll(forwarding)
	p.write(s, anyTimeouts, "all nodes came back")
}
