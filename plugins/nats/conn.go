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
)

// link makes a connection of nats.go follow the policy of [driver.ReconnectPause]. By
// itself the library stays with a silent server for minutes, and lets a request whose
// connection was closed wait for its timeout.
//
// The link is the library's dialer, so it can close the socket. The library then connects
// to the next endpoint and restores its subscriptions.
type link struct {
	timeout   time.Duration
	endpoints int

	mu       sync.Mutex
	socket   net.Conn        // the last one that was dialled
	dialErr  error           // of the last dial
	failures int             // dials that failed since the connection was lost
	settled  chan struct{}   // closed unless an attempt to reconnect is worth waiting for
	alive    context.Context // ends when the connection is lost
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
	if l.dialErr = err; err == nil {
		l.socket = socket
	} else if l.failures++; l.failures >= l.endpoints {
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

// unsettle aborts the operations in flight, and makes later ones wait for the next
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

// leave closes a socket, unless the library has already replaced it.
func (l *link) leave(socket net.Conn) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if socket == l.socket && l.endpoints > 1 && socket.Close() == nil {
		l.unsettle()
	}
}

// unblock ends a write or a handshake that blocks: the library heeds no context there.
func (l *link) unblock(again bool) {
	if again {
		l.locked(func() { l.socket.Close() })
	}
}

// run executes an operation once there is a connection, and aborts it if that is lost. It
// returns the socket to leave if the operation has timed out: nil if most of the time went
// into reconnecting, for which the new server is not to blame.
func (l *link) run(ctx context.Context, operation func(context.Context) error) (net.Conn, error) {
	l.mu.Lock()
	settled, socket, alive := l.settled, l.socket, l.alive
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
	options.Servers, options.NoRandomize, options.IgnoreDiscoveredServers = servers, true, true
	options.User, options.Password, options.TLSConfig, options.Secure = s.user, s.password, s.tls, s.tls != nil
	options.Timeout, options.CustomDialer, options.SkipHostLookup = timeout, l, true
	options.MaxReconnect, options.ReconnectWait = -1, driver.ReconnectPause
	options.ReconnectJitter, options.ReconnectJitterTLS = 0, 0
	options.ReconnectBufSize = -1 // what is sent without a connection fails, rather than later
	at := ""                      // of the callbacks, which are called one after the other
	connected := func(c *nats.Conn) { at = strings.TrimPrefix(c.ConnectedUrl(), "nats://") }
	options.ConnectedCB = connected
	options.DisconnectedErrCB = func(_ *nats.Conn, err error) {
		if err != nil { // else it was closed
			l.locked(l.unsettle)
			s.Tell(driver.SessionLost, at, "")
		}
	}
	options.ReconnectedCB = func(c *nats.Conn) {
		l.locked(l.settle)
		connected(c)
		s.Tell(driver.SessionResumed, at, "")
	}
	// The default prints missing permissions and failed writes, which their callers report.
	options.AsyncErrorCB = func(*nats.Conn, *nats.Subscription, error) {}
	options.ClosedCB = func(*nats.Conn) { l.locked(l.settle) }
	conn, err := options.Connect()
	if errors.Is(err, nats.ErrNoServers) && l.dialErr != nil { // the library drops the cause
		err = fmt.Errorf("%w: %w", err, l.dialErr)
	}
	return conn, l, err
}

// refusal marks the errors of connecting that a retry cannot fix.
func (s *store) refusal(err error) error {
	var failed *net.OpError
	switch text := err.Error(); {
	case errors.Is(err, nats.ErrAuthorization):
		return driver.Refused(errors.New("it refuses the user or password, or wants one: see the option nats.credentials"))
	case strings.Contains(text, "x509:"), strings.Contains(text, "tls: "), errors.Is(err, nats.ErrSecureConnRequired), errors.Is(err, nats.ErrSecureConnWanted):
		return driver.Refused(fmt.Errorf("%w: see the options nats.tls-ca, nats.tls-cert and nats.tls-key", err))
	case errors.Is(err, nats.ErrNoInfoReceived):
		return driver.Refused(errors.New("it speaks another protocol than NATS: name the client port of a nats-server"))
	case s.setup.External && errors.As(err, &failed) && failed.Op == "read" && failed.Timeout():
		return driver.Refused(errors.New("it accepts connections but sends no NATS greeting: it is paused, expects TLS first (handshake_first), or is not the client port of a nats-server"))
	}
	return err
}
