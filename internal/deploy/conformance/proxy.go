package conformance

import (
	"context"
	"io"
	"net"
	"strings"
	"sync"
	"sync/atomic"
)

// proxyState is how a proxy treats its clients.
type proxyState int32

const (
	forwarding proxyState = iota
	silent                // like a paused node: connections stay open, and nothing passes
	closing               // like a stopped node: every connection is closed
)

// proxy is a TCP proxy on the loopback interface that simulates the failure of one node.
type proxy struct {
	endpoint string // replaces the node's endpoint
	target   string
	listener net.Listener
	running  sync.WaitGroup

	received atomic.Int64 // bytes from clients
	accepted atomic.Int64 // connections

	mu    sync.Mutex
	state proxyState
	conns map[net.Conn]bool
}

// newProxy starts a proxy for an endpoint of the form [scheme://]host:port.
func newProxy(ctx context.Context, endpoint string) (*proxy, error) {
	listener, err := new(net.ListenConfig).Listen(ctx, "tcp", "127.0.0.1:0")
	if err != nil {
		return nil, err
	}
	p := &proxy{target: addressOf(endpoint), listener: listener, conns: map[net.Conn]bool{}}
	p.endpoint = strings.Replace(endpoint, p.target, listener.Addr().String(), 1)
	p.running.Go(func() {
		for {
			client, err := listener.Accept()
			if err != nil {
				return
			}
			p.accepted.Add(1)
			p.running.Go(func() { p.serve(ctx, client) })
		}
	})
	return p, nil
}

func addressOf(endpoint string) string {
	if _, address, ok := strings.Cut(endpoint, "://"); ok {
		endpoint = address
	}
	return strings.TrimRight(endpoint, "/")
}

func (p *proxy) serve(ctx context.Context, client net.Conn) {
	defer p.drop(client)
	if !p.track(client) {
		return
	}
	node, err := new(net.Dialer).DialContext(ctx, "tcp", p.target)
	if err != nil {
		return
	}
	defer p.drop(node)
	if !p.track(node) {
		return
	}
	// A copy error is treated like the end of the stream.
	p.running.Go(func() {
		_, _ = io.Copy(gate{p, client, nil}, node)
		if !p.is(silent) {
			p.drop(client)
		}
	})
	_, _ = io.Copy(gate{p, node, &p.received}, client)
}

// gate discards writes while its proxy is silent.
type gate struct {
	proxy *proxy
	to    io.Writer
	count *atomic.Int64 // may be nil
}

func (g gate) Write(data []byte) (int, error) {
	if g.count != nil {
		g.count.Add(int64(len(data)))
	}
	if g.proxy.is(silent) {
		return len(data), nil
	}
	return g.to.Write(data)
}

func (p *proxy) is(state proxyState) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.state == state
}

// track registers a connection, and reports whether it may stay open.
func (p *proxy) track(conn net.Conn) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.conns[conn] = true
	return p.state != closing
}

func (p *proxy) drop(conn net.Conn) {
	p.mu.Lock()
	defer p.mu.Unlock()
	delete(p.conns, conn)
	_ = conn.Close() // it may be closed already
}

// set changes the proxy's state. Leaving the silent state also closes the connections,
// because some of their data was discarded.
func (p *proxy) set(state proxyState) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if state == closing || p.state == silent {
		for conn := range p.conns {
			_ = conn.Close() // it may be closed already
		}
	}
	p.state = state
}

func (p *proxy) close() {
	_ = p.listener.Close() // the error does not matter here
	p.set(closing)
	p.running.Wait()
}
