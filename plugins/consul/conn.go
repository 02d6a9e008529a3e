package consul

import (
	"bufio"
	"bytes"
	"context"
	"crypto/tls"
	"fmt"
	"net"
	"net/http"
	"strconv"
	"strings"
	"sync"

	"github.com/benchctl/benchctl/core/driver"
)

// line is a connection to an agent, kept alive for one request after the other. It is
// written to and read by who asks: http.Client has two goroutines and a connection pool
// in between, and sends some requests again.
type line struct {
	store  *store
	number int  // modulo the number of endpoints, the one to dial next
	tells  bool // what befalls it is told

	host    string // that it goes to
	lost    bool   // it was there before
	request []byte
	answers *bufio.Reader
	body    bytes.Buffer

	mu     sync.Mutex
	conn   net.Conn // nil: there is none
	broken bool     // off, by another goroutine
}

// answer is what an agent says.
type answer struct {
	status int
	index  uint64 // of the last change of what was asked for
	body   []byte // valid until the next request
}

// ask sends a request. Answers other than 200, 404 and 409 are errors.
func (l *line) ask(ctx context.Context, method, path string, body []byte) (answer, error) {
	if err := l.connect(ctx); err != nil {
		return answer{}, err
	}
	l.request = fmt.Appendf(l.request[:0], "%s %s HTTP/1.1\r\nHost: %s\r\n%sContent-Length: %d\r\n\r\n", method, path, l.host, l.store.token, len(body))
	l.request = append(l.request, body...)
	_, err := l.conn.Write(l.request)
	if err != nil {
		return answer{}, l.hangUp(err)
	}
	response, err := http.ReadResponse(l.answers, nil)
	if err != nil {
		return answer{}, l.hangUp(err)
	}
	defer response.Body.Close()
	l.body.Reset()
	if _, err := l.body.ReadFrom(response.Body); err != nil {
		return answer{}, l.hangUp(err)
	}
	if response.Close {
		l.close()
	}
	a := answer{status: response.StatusCode, body: l.body.Bytes()}
	a.index, _ = strconv.ParseUint(response.Header.Get("X-Consul-Index"), 10, 64) // 0: it has none
	return a, a.refusal()
}

// refusal classes what is no answer to the question.
func (a answer) refusal() error {
	switch {
	case a.status == http.StatusOK, a.status == http.StatusNotFound, a.status == http.StatusConflict:
		return nil
	case a.status >= http.StatusInternalServerError, a.status == http.StatusTooManyRequests: // such as no leader
		return driver.Classed(driver.Unavailable, a)
	}
	return driver.Classed(driver.Other, a)
}

func (a answer) Error() string {
	return fmt.Sprintf("the agent answers %d: %s", a.status, bytes.TrimSpace(a.body))
}

// askUntil asks, and hangs up if the context ends meanwhile.
func (l *line) askUntil(ctx context.Context, method, path string, body []byte) (answer, error) {
	defer context.AfterFunc(ctx, func() { l.breakOff(false) })()
	a, err := l.ask(ctx, method, path, body)
	if err != nil && ctx.Err() != nil {
		return a, ctx.Err()
	}
	return a, err
}

// connect dials one endpoint after the other if there is no connection.
func (l *line) connect(ctx context.Context) error {
	l.mu.Lock()
	there := l.conn != nil && !l.broken
	l.mu.Unlock()
	if there {
		return ctx.Err()
	}
	l.close()
	var err error
	for range l.store.setup.Endpoints {
		endpoint := l.store.setup.Endpoints[l.number%len(l.store.setup.Endpoints)]
		var conn net.Conn
		var host string
		if conn, host, err = l.store.dial(ctx, endpoint); err != nil {
			l.number++
			if ctx.Err() != nil { // skipping the others too would lead back to this endpoint
				break
			}
			continue
		}
		l.mu.Lock()
		l.conn, l.broken = conn, false
		l.mu.Unlock()
		l.host, l.answers = host, bufio.NewReader(conn)
		if l.lost && l.tells {
			l.store.Tell(driver.SessionResumed, host, "")
		}
		l.lost = false
		return ctx.Err() // breakOff may have come before there was a connection
	}
	return driver.Classed(driver.Unavailable, err)
}

// hangUp ends a connection that has failed.
func (l *line) hangUp(err error) error {
	if l.tells {
		l.store.Tell(driver.SessionLost, l.host, "")
	}
	l.close()
	l.lost = true
	l.number++
	return driver.Classed(driver.Unavailable, err)
}

// breakOff makes the request under way fail, from another goroutine.
func (l *line) breakOff(bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.conn != nil {
		l.conn.Close()
		l.broken = true
	}
}

func (l *line) close() {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.conn != nil {
		l.conn.Close()
		l.conn = nil
	}
}

// dial connects to an endpoint: host:port, which http:// or https:// may stand before.
func (s *store) dial(ctx context.Context, endpoint string) (conn net.Conn, host string, err error) {
	scheme, host, schemed := strings.Cut(strings.TrimRight(endpoint, "/"), "://")
	if !schemed {
		host = scheme
	}
	dialer := &net.Dialer{Timeout: s.setup.Timeout}
	if s.tls == nil && scheme != "https" {
		conn, err = dialer.DialContext(ctx, "tcp", host)
	} else {
		conn, err = (&tls.Dialer{NetDialer: dialer, Config: s.tls}).DialContext(ctx, "tcp", host)
	}
	return conn, host, err
}
