package conformance

import (
	"crypto/rand"
	"net"
	"slices"
	"strings"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/deploy/client"
)

// proxyable reports whether proxies can replace the setup's endpoints. With TLS they cannot,
// because a proxy's address would not match the server's certificate.
func (c claims) proxyable() bool {
	config, err := c.setup.TLS()
	unproxied := func(endpoint string) bool {
		_, _, err := net.SplitHostPort(addressOf(endpoint))
		return err != nil || strings.HasPrefix(endpoint, "https:") || strings.HasPrefix(endpoint, "tls:") || strings.HasPrefix(endpoint, "unix")
	}
	return len(c.setup.Endpoints) > 0 && err == nil && config == nil && !c.guarantees.TLS && !slices.ContainsFunc(c.setup.Endpoints, unproxied)
}

// proxied is a store that is reached through one proxy per node.
type proxied struct {
	*trial
	proxies []*proxy
	store   *client.Store
	value   []byte
}

func newProxied(t *trial) *proxied {
	p := &proxied{trial: t, value: make([]byte, min(failoverValue, t.claims.largestValue()))}
	_, _ = rand.Read(p.value) // never fails; random bytes do not compress
	return p
}

// open starts the proxies, and opens the store through them with an operation timeout.
func (p *proxied) open(timeout time.Duration) (err error) {
	setup := p.claims.setup
	setup.Endpoints, setup.Timeout = nil, timeout
	for _, endpoint := range p.claims.setup.Endpoints {
		proxy, err := newProxy(p.ctx, endpoint)
		p.must("start a proxy", err)
		p.proxies, setup.Endpoints = append(p.proxies, proxy), append(setup.Endpoints, proxy.endpoint)
	}
	p.store, err = p.plugin.Open(p.ctx, setup)
	if err == nil {
		p.store.Observe(p.history.add)
	}
	return err
}

// connect opens the store and a session that has written the key "a" through a proxy. It returns
// nil if the driver's requests cannot be observed, because it needs the nodes' real addresses or
// uses no network. The other cases report a driver that cannot connect at all.
func (p *proxied) connect(timeout time.Duration) *client.Session {
	if !p.claims.proxyable() || p.open(timeout) != nil {
		return nil
	}
	s, err := p.store.Session(p.ctx)
	if err != nil || p.nodeOf(s) == nil {
		return nil
	}
	return s
}

func (p *proxied) close() {
	p.setAll(forwarding)
	if p.store != nil {
		p.store.HangUp()
	}
	for _, proxy := range p.proxies {
		proxy.close()
	}
}

func (p *proxied) setAll(state proxyState) {
	for _, proxy := range p.proxies {
		proxy.set(state)
	}
}

// accepted returns the number of connections that the driver has opened so far.
func (p *proxied) accepted() (n int) {
	for _, proxy := range p.proxies {
		n += int(proxy.accepted.Load())
	}
	return n
}

// write retries a write until it succeeds, and returns the number of timeouts. It gives up
// as soon as there are more than `maxTimeouts` timeouts.
func (p *proxied) write(s *client.Session, maxTimeouts int, after string) (timeouts int) {
	for deadline := time.Now().Add(failoverWithin); timeouts <= maxTimeouts; time.Sleep(minPause) {
		err := s.Set(p.ctx, p.key("a"), p.value)
		switch {
		case err == nil:
			return timeouts
		case time.Now().After(deadline) || p.ctx.Err() != nil:
			p.failf("the session still fails %v after %s: %v", failoverWithin, after, err)
		case driver.Classify(err) == driver.Timeout:
			timeouts++
		}
	}
	return timeouts
}

// failoverValue is the size of the written values. It is large enough for a proxy to
// tell writes from keepalives.
const failoverValue = 2000
