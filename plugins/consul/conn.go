package consul

import (
	"bufio"
	"bytes"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"net"
	"net/http"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/plugins/internal/rawsocket"
)

// connection is a keep-alive HTTP connection to an agent, with one request in flight at a
// time. The caller writes and reads it directly, because http.Client would add two
// goroutines and a connection pool, and retries some requests.
type connection struct {
	store    *store
	route    *route
	notifies bool // whether losing and restoring the connection are reported as incidents

	visit   *visit // the session's visit to the endpoint at which the connection was opened
	host    string // address of the current agent
	lost    bool   // the previous connection failed
	unused  bool   // the agent has not responded on this connection yet
	dialled time.Time
	request []byte
	reader  *bufio.Reader
	body    bytes.Buffer

	mu     sync.Mutex
	conn   net.Conn // nil if not connected
	broken bool     // another goroutine has closed conn
}

// newConnection returns a connection that belongs to no session. It dials on first use.
func (s *store) newConnection() *connection {
	return &connection{store: s, route: newRoute(s.setup.Endpoints, s.first)}
}

// errNotNeeded is the cause with which a request is cancelled through no fault of its agent.
var errNotNeeded = errors.New("the response is no longer needed")

// reply is an agent's HTTP response.
type reply struct {
	status int
	index  uint64 // X-Consul-Index: Raft index of the last change to the requested data
	body   []byte // valid until the next request
}

// send sends a request and reads the reply. Statuses other than 200, 404 and 409 are
// errors.
func (c *connection) send(ctx context.Context, method, path string, body []byte) (reply, error) {
	if err := c.connect(ctx); err != nil {
		return reply{}, err
	}
	c.request = fmt.Appendf(c.request[:0], "%s %s HTTP/1.1\r\nHost: %s\r\n%sContent-Length: %d\r\n\r\n", method, path, c.host, c.store.token, len(body))
	c.request = append(c.request, body...)
	_, err := c.conn.Write(c.request)
	if err != nil {
		return reply{}, c.fail(ctx, err)
	}
	response, err := http.ReadResponse(c.reader, nil)
	if err != nil {
		return reply{}, c.fail(ctx, err)
	}
	defer response.Body.Close()
	c.body.Reset()
	if _, err := c.body.ReadFrom(response.Body); err != nil {
		return reply{}, c.fail(ctx, err)
	}
	if response.Close {
		c.close()
	}
	r := reply{status: response.StatusCode, body: c.body.Bytes()}
	r.index, _ = strconv.ParseUint(response.Header.Get("X-Consul-Index"), 10, 64) // 0 if the header is absent
	switch {
	case r.overLimit():
		c.store.Tell(driver.SessionRefused, c.host, limitSetting)
	case c.unused:
		c.store.agents.Answered(c.host)
	}
	c.unused = false
	return r, r.statusError()
}

// statusError returns a classified error if the status is an unexpected one.
func (r reply) statusError() error {
	switch {
	case r.status == http.StatusOK, r.status == http.StatusNotFound, r.status == http.StatusConflict:
		return nil
	case bytes.Contains(r.body, []byte("no space left on device")), bytes.Contains(r.body, []byte("disk quota exceeded")):
		// The leader could not append to its log, and steps down. The outcome of the write is unknown.
		return driver.Classed(driver.Unavailable, fmt.Errorf("%w: %w", driver.ErrNoSpace, r))
	case r.status >= http.StatusInternalServerError, r.status == http.StatusTooManyRequests: // for example, there is no leader
		return driver.Classed(driver.Unavailable, r)
	}
	return driver.Classed(driver.Other, r)
}

func (r reply) Error() string {
	return fmt.Sprintf("the agent returned status %d: %s", r.status, bytes.TrimSpace(r.body))
}

// hasStatus reports whether an error is a response with the given HTTP status.
func hasStatus(err error, status int) bool {
	r, ok := errors.AsType[reply](err)
	return ok && r.status == status
}

// sendContext is like send, but aborts the request if ctx is cancelled.
func (c *connection) sendContext(ctx context.Context, method, path string, body []byte) (reply, error) {
	aborted := make(chan struct{})
	stop := context.AfterFunc(ctx, func() {
		c.abort(false)
		close(aborted)
	})
	r, err := c.send(ctx, method, path, body)
	if !stop() {
		<-aborted // otherwise the abort could hit the next request
	}
	if err != nil && ctx.Err() != nil {
		return r, ctx.Err()
	}
	return r, err
}

// connect does nothing if the connection is open, and its session has not left the endpoint. Otherwise it
// tries each endpoint in turn.
func (c *connection) connect(ctx context.Context) error {
	c.mu.Lock()
	connected := c.conn != nil && !c.broken
	c.mu.Unlock()
	if connected && c.visit == c.route.current.Load() {
		return ctx.Err()
	}
	if connected {
		c.lose()
	}
	c.close()
	var err error
	for range c.route.endpoints {
		c.visit = c.route.current.Load()
		endpoint := c.route.endpoints[c.visit.index]
		var conn net.Conn
		var host string
		if conn, host, err = c.store.dial(ctx, endpoint); err != nil {
			c.store.checkRefusal(host, err) // with TLS, the handshake fails
			if !errors.Is(context.Cause(ctx), errNotNeeded) {
				c.route.leave(c.visit)
			}
			if ctx.Err() != nil { // stop here, or the loop would cycle back to the endpoint that just failed
				break
			}
			continue
		}
		c.mu.Lock()
		c.conn, c.broken = conn, false
		c.mu.Unlock()
		c.host, c.reader = host, bufio.NewReader(conn)
		c.unused = true
		c.dialled = time.Now()
		if c.lost && c.notifies {
			c.store.Tell(driver.SessionResumed, host, "")
		}
		c.lost = false
		return ctx.Err() // abort may have been called before the connection existed
	}
	return driver.Classed(driver.Unavailable, err)
}

// fail closes a failed connection, and moves its session to the next endpoint.
func (c *connection) fail(ctx context.Context, err error) error {
	if errors.Is(context.Cause(ctx), errNotNeeded) {
		if c.visit.ctx.Err() != nil {
			c.lose()
		}
		c.close()
		return driver.Classed(driver.Unavailable, err)
	}
	switch {
	case !c.unused:
		c.store.agents.Failed(c.host, err)
	case time.Since(c.dialled) < readyTimeout: // later, a proxy may have closed it as idle
		c.store.checkRefusal(c.host, err)
	}
	c.lose()
	c.route.leave(c.visit)
	return driver.Classed(driver.Unavailable, err)
}

func (c *connection) lose() {
	if c.notifies {
		c.store.Tell(driver.SessionLost, c.host, "")
	}
	c.close()
	c.lost = true
}

// abort makes the request in flight fail. Another goroutine may call it.
func (c *connection) abort(bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.conn != nil {
		c.conn.Close()
		c.broken = true
	}
}

func (c *connection) close() {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.conn != nil {
		c.conn.Close()
		c.conn = nil
	}
}

// poll sends a request that can be repeated, with a time limit. If ctx ends or the session leaves the endpoint, it
// returns immediately and does not blame the agent.
func (c *connection) poll(ctx context.Context, limit time.Duration, method, path string) (reply, error) {
	needed, cancel := context.WithCancelCause(context.WithoutCancel(ctx))
	defer cancel(nil)
	giveUp := func() { cancel(errNotNeeded) }
	defer context.AfterFunc(ctx, giveUp)()
	defer context.AfterFunc(c.route.current.Load().ctx, giveUp)()
	within, stop := context.WithTimeout(needed, limit)
	defer stop()
	r, err := c.sendContext(within, method, path, nil)
	switch {
	case err == nil:
	case ctx.Err() != nil:
		err = ctx.Err()
	case within.Err() != nil:
		err = driver.Classed(driver.Unavailable, err)
	}
	return r, err
}

// dial connects to an endpoint of the form host:port, optionally prefixed with http:// or
// https://.
func (s *store) dial(ctx context.Context, endpoint string) (conn net.Conn, host string, err error) {
	scheme, host, hasScheme := strings.Cut(strings.TrimRight(endpoint, "/"), "://")
	if !hasScheme {
		host = scheme
	}
	config := s.tls
	if config == nil && scheme == "https" {
		config = &tls.Config{MinVersion: tls.VersionTLS12}
	}
	conn, err = rawsocket.Dial(ctx, host, s.setup.Timeout, config)
	return conn, host, err
}
