package redis

import (
	"context"
	"crypto/tls"
	"fmt"
	"math"
	"net"
	"strings"
	"sync"

	"github.com/redis/rueidis"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/plugins/internal/rawsocket"
)

// buffers holds the size of a connection's read and write buffers, and the base-2 logarithm of the
// length of its request queue. The zero value means the client library's defaults.
type buffers struct{ bytes, ringScale int }

// smallBuffers suit a connection that is not shared. The library's default of 512 KiB is meant for
// many concurrent requests.
var smallBuffers = buffers{bytes: 32 << 10, ringScale: 8}

// link is a client whose connections can be cut from another goroutine. After a failure,
// the client library reconnects on the next request, and the link chooses the server.
type link struct {
	rueidis.Client
	store *store
	// next returns the server for a new connection, given the previous server. If this
	// field is nil, the link stays with its first server.
	next   func(ctx context.Context, previous string) string
	shared bool // see share

	mu      sync.Mutex
	within  context.Context    // limits dialling; for a session, the context of the operation in flight
	endDial context.CancelFunc // ends the context `within` of a shared link
	address string             // server of the latest connection
	dialled bool
	open    map[*conn]bool
	reports bool // whether lost and resumed connections are reported as incidents
	lost    bool
}

// conn is a connection of a link.
type conn struct {
	net.Conn
	address string
	of      *link
	used    bool // the server has responded
}

// connect opens a link with one connection. ctx limits this call, and also later dials
// until setContext is called.
func (s *store) connect(ctx context.Context, address string, size buffers, next func(context.Context, string) string) (*link, error) {
	l := &link{store: s, next: next, within: ctx, address: address, open: map[*conn]bool{}}
	defer context.AfterFunc(ctx, l.cut)()
	var err error
	l.Client, err = rueidis.NewClient(rueidis.ClientOption{
		InitAddress: []string{address}, ForceSingleClient: true, PipelineMultiplex: -1,
		DisableRetry: true, DisableCache: true, ClientSetInfo: rueidis.DisableClientSetInfo,
		Username: s.user, Password: s.password,
		DialCtxFn: l.dial, Dialer: net.Dialer{Timeout: s.setup.Timeout, KeepAlive: -1}, // also disables the library's keep-alive pings
		ConnWriteTimeout:   2 * s.setup.Timeout, // longer than the session's guard, so that the guard fires first
		ReadBufferEachConn: size.bytes, WriteBufferEachConn: size.bytes, RingScaleEachConn: size.ringScale,
		// Every watch and wait holds a pooled connection, and a full pool blocks without a timeout.
		BlockingPoolSize: math.MaxInt32,
	})
	if err != nil {
		return nil, withoutArguments(err)
	}
	return l, nil
}

// withoutArguments shortens the reply to an unknown command, which repeats the command's
// arguments. During the handshake, they include the password.
func withoutArguments(err error) error {
	if text, _, repeats := strings.Cut(err.Error(), ", with args beginning with"); repeats {
		return driver.Refused(fmt.Errorf("the server is not Redis 7.0 or later, or a command that is needed to log in is disabled: %s", text))
	}
	return err
}

// visit calls the function `use` with a new connection to one server. The connection is
// cut when ctx ends.
func (s *store) visit(ctx context.Context, address string, use func(rueidis.Client) error) error {
	l, err := s.connect(ctx, address, smallBuffers, nil)
	if err != nil {
		return err
	}
	defer l.Close()
	defer context.AfterFunc(ctx, l.cut)()
	return use(l)
}

func (l *link) setContext(ctx context.Context) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.within = ctx
}

// share prepares a new link for concurrent sessions. A dial then belongs to none of their operations,
// so it lasts until the link is cut.
func (l *link) share() {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.shared = true
	l.within, l.endDial = context.WithCancel(l.store.lifetime)
}

// report turns the incidents for lost and resumed connections on or off.
func (l *link) report(on bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.reports = on
}

// dial is called by the client library for every connection.
func (l *link) dial(context.Context, string, *net.Dialer, *tls.Config) (net.Conn, error) {
	l.mu.Lock()
	within := l.within
	address := l.address
	again := l.dialled
	l.mu.Unlock()
	if again && l.next != nil {
		address = l.next(within, address)
	}
	raw, err := rawsocket.Dial(within, address, l.store.setup.Timeout, l.store.tls)
	if l.store.servers.Refused(address, err) { // with TLS, a full server sends no error
		l.store.Tell(driver.SessionRefused, address, limitSetting)
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	l.address, l.dialled = address, true
	if err != nil {
		return nil, err
	}
	if err := within.Err(); err != nil { // link.cut was called before this connection was registered
		raw.Close()
		return nil, err
	}
	opened := &conn{Conn: raw, address: address, of: l}
	l.open[opened] = true
	if l.lost {
		l.lost = false
		l.store.Tell(driver.SessionResumed, address, "")
	}
	return opened, nil
}

// Close is called by the client library when the connection has failed or its link is closed.
func (c *conn) Close() error {
	c.of.mu.Lock()
	defer c.of.mu.Unlock()
	if c.of.open[c] && c.of.reports {
		c.of.lost = true
		c.of.store.Tell(driver.SessionLost, c.address, "")
	}
	delete(c.of.open, c)
	return c.Conn.Close()
}

// cut closes all connections, so that requests in flight return.
func (l *link) cut() {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.shared {
		l.endDial()
		l.within, l.endDial = context.WithCancel(l.store.lifetime)
	}
	for open := range l.open {
		open.Conn.Close()
	}
}

// drop makes the next request reconnect. The client library notices a closed connection
// only when a request fails on it, so drop sends a PING that fails.
func (l *link) drop() {
	l.cut()
	_ = l.Do(background, l.B().Ping().Build()).Error()
}

// Close cuts the connections first, because the client library would wait for a silent server.
func (l *link) Close() {
	l.report(false)
	l.cut()
	l.Client.Close()
	if l.shared {
		l.mu.Lock()
		defer l.mu.Unlock()
		l.endDial()
	}
}
