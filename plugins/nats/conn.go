package nats

import (
	"context"
	"errors"
	"fmt"
	"net"
	"strings"
	"sync"
	"time"

	"github.com/nats-io/nats.go"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/plugins/internal/clustertls"
	"github.com/benchctl/benchctl/plugins/internal/rawsocket"
)

// link makes a nats.go connection follow the policy of [driver.ReconnectPause]. By default
// the library stays with an unresponsive server for minutes, and a request on a closed
// connection waits for its full timeout.
//
// The link is the library's dialer, so it can close the socket. The library then connects
// to the next endpoint and restores its subscriptions.
type link struct {
	timeout   time.Duration
	endpoints int

	mu       sync.Mutex
	socket   net.Conn        // the most recently dialled socket
	dials    int             // so far; the first ones follow the order of the servers
	address  string          // of `socket`
	dialErr  error           // result of the last dial
	failures int             // dials that failed since the connection was lost
	settled  chan struct{}   // this channel is open only while operations should wait for a reconnect
	alive    context.Context // cancelled when the connection is lost
	lose     context.CancelFunc
}

func newLink(timeout time.Duration, endpoints int) *link {
	l := &link{timeout: timeout, endpoints: endpoints, settled: make(chan struct{})}
	l.settle()
	return l
}

// Dial implements [nats.CustomDialer].
func (l *link) Dial(network, address string) (net.Conn, error) {
	socket, err := net.DialTimeout(network, address, l.timeout)
	l.mu.Lock()
	defer l.mu.Unlock()
	l.dials++
	l.dialErr = err
	if err == nil {
		socket = rawsocket.Wrap(socket) // the library adds TLS on top
		l.socket, l.address = socket, address
		return socket, nil
	}
	l.failures++
	if l.failures >= l.endpoints {
		l.settle() // no server is up, so operations fail immediately
	}
	return socket, err
}

// settle releases the operations that wait for a connection. The caller holds the lock.
func (l *link) settle() {
	if l.alive == nil || l.alive.Err() != nil {
		l.alive, l.lose = context.WithCancel(context.Background())
		close(l.settled)
	}
}

// unsettle aborts the operations in flight, and makes later operations wait for the next
// connection. The caller holds the lock.
func (l *link) unsettle() {
	if l.alive.Err() == nil {
		l.lose()
		l.settled, l.failures = make(chan struct{}), 0
	}
}

func (l *link) locked(change func()) {
	l.mu.Lock()
	defer l.mu.Unlock()
	change()
}

func (l *link) latestAddress() string {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.address
}

// leave closes a socket, unless the library has already replaced it.
func (l *link) leave(socket net.Conn) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if socket == l.socket && l.endpoints > 1 && socket.Close() == nil {
		l.unsettle()
	}
}

// unblock closes the socket to end a blocked write or handshake, because the library
// ignores contexts while it is blocked there.
func (l *link) unblock(again bool) {
	if again {
		l.locked(func() { l.socket.Close() })
	}
}

// run waits for a connection and executes an operation, which it aborts if the connection
// is lost. It returns the socket that the caller should pass to [link.leave] if the
// operation timed out. The socket is nil if most of the timeout was spent reconnecting,
// because the new server is then not to blame.
func (l *link) run(ctx context.Context, operation func(context.Context) error) (net.Conn, error) {
	l.mu.Lock()
	settled := l.settled
	socket := l.socket
	alive := l.alive
	l.mu.Unlock()
	if alive.Err() != nil {
		began := time.Now()
		select {
		case <-settled:
		case <-ctx.Done():
			return nil, ctx.Err()
		}
		l.locked(func() { socket, alive = l.socket, l.alive })
		if time.Since(began) > l.timeout/2 {
			socket = nil
		}
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	defer context.AfterFunc(alive, cancel)()
	err := operation(ctx)
	if errors.Is(err, context.Canceled) && alive.Err() != nil {
		return socket, nats.ErrDisconnected
	}
	return socket, err
}

// connect connects to the first of the servers that answers within the timeout.
func (s *store) connect(servers []string, timeout time.Duration) (*nats.Conn, *link, error) {
	l := newLink(timeout, len(servers))
	options := nats.GetDefaultOptions()
	options.Servers = servers
	options.NoRandomize = true
	options.IgnoreDiscoveredServers = true
	options.User = s.user
	options.Password = s.password
	options.TLSConfig = s.tls
	options.Secure = s.tls != nil
	options.Timeout = timeout
	options.CustomDialer = l
	options.SkipHostLookup = true
	options.MaxReconnect, options.ReconnectWait = -1, driver.ReconnectPause
	options.ReconnectJitter, options.ReconnectJitterTLS = 0, 0
	options.ReconnectBufSize = -1 // without a connection, fail requests instead of buffering them
	at := ""                      // current server; needs no lock, because callbacks run sequentially
	connected := func(c *nats.Conn) { at = strings.TrimPrefix(c.ConnectedUrl(), "nats://") }
	options.ConnectedCB = connected
	options.DisconnectedErrCB = func(_ *nats.Conn, err error) {
		if err != nil { // nil means that the driver closed the connection
			l.locked(l.unsettle)
			s.servers.Failed(l.latestAddress(), err)
			s.Tell(driver.SessionLost, at, "")
		}
	}
	options.ReconnectErrCB = func(_ *nats.Conn, err error) { s.checkRefusal(l.latestAddress(), err) }
	options.ReconnectedCB = func(c *nats.Conn) {
		l.locked(l.settle)
		connected(c)
		s.Tell(driver.SessionResumed, at, "")
	}
	// The default handler prints permission and write errors, which the callers already
	// report.
	options.AsyncErrorCB = func(*nats.Conn, *nats.Subscription, error) {}
	options.ClosedCB = func(*nats.Conn) { l.locked(l.settle) }
	conn, err := options.Connect()
	s.checkAttempts(servers, l, err)
	if errors.Is(err, nats.ErrNoServers) && l.dialErr != nil { // the library drops the cause
		err = fmt.Errorf("%w: %w", err, l.dialErr)
	}
	return conn, l, err
}

// diagnose explains connection errors that a retry cannot fix, and marks them with
// driver.Refused.
func (s *store) diagnose(err error) error {
	var failed *net.OpError
	switch text := err.Error(); {
	case errors.Is(err, nats.ErrAuthorization):
		return driver.Refused(errors.New("the user or password is wrong or missing: see the option nats.credentials"))
	case strings.Contains(text, "x509:"), strings.Contains(text, "tls: "), errors.Is(err, nats.ErrSecureConnRequired), errors.Is(err, nats.ErrSecureConnWanted):
		return driver.Refused(fmt.Errorf("%w: %s", err, clustertls.Advice(name, text)))
	case errors.Is(err, nats.ErrNoInfoReceived):
		return driver.Refused(errors.New("the server does not speak the NATS protocol: use the client port of a nats-server"))
	case s.setup.External && errors.As(err, &failed) && failed.Op == "read" && failed.Timeout():
		return driver.Refused(errors.New("the server accepts connections but sends no NATS greeting: " +
			"it is paused, expects TLS first (handshake_first), or this is not the client port of a nats-server"))
	}
	return err
}
