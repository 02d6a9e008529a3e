package foreign

import (
	"bufio"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"slices"
	"syscall"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/loadgen/engine"
)

const (
	// grace is the extra time that the driver's process has to respond.
	grace = 10 * time.Second
	// askWithin is the timeout of a request that has no other deadline.
	askWithin = 30 * time.Second
	// lookEvery is how often a blocked read checks whether its context has ended.
	lookEvery = 200 * time.Millisecond
)

// connection is a socket to the driver's process, which handles its requests one at a
// time. Only one goroutine uses it at a time.
type connection struct {
	socket net.Conn
	in     *bufio.Reader
	store  *store // nil for the connection that is used outside of runs
	failed error  // the process's failure on this connection, if any

	out  []byte // buffer of the outgoing frame, with space for its header
	owed int    // pending responses that nobody waits for any more

	// State of the incoming frame. A read may be interrupted and resumed later.
	begun bool
	kind  byte
	body  []byte
	have  int
}

func dial(ctx context.Context, address string, s *store) (*connection, error) {
	socket, err := new(net.Dialer).DialContext(ctx, "unix", address)
	if err != nil {
		return nil, &engine.Fault{Text: fmt.Sprintf("cannot connect to the driver process: %v", err), Gone: true}
	}
	return &connection{socket: socket, in: bufio.NewReaderSize(socket, 64<<10), store: s}, nil
}

func (c *connection) close() { _ = c.socket.Close() }

// begin returns an empty frame buffer with space for the header.
func (c *connection) begin() []byte { return append(c.out[:0], make([]byte, frameHead)...) }

// exchange sends a frame and returns the body of the response, which is valid until the
// next call. The frame must be built by appending to the result of [connection.begin]. If
// ctx ends first, exchange returns ctx's error, and the response is discarded when it
// arrives. If the timeout `within` is 0, only ctx limits the wait.
func (c *connection) exchange(ctx context.Context, kind byte, frame []byte, within time.Duration) ([]byte, error) {
	c.out = frame
	if c.failed != nil {
		return nil, c.failed
	}
	if err := ctx.Err(); err != nil {
		return nil, err
	}
	until := time.Now().Add(cmp.Or(within, askWithin))
	for ; c.owed > 0; c.owed-- {
		if _, err := c.answer(ctx, 0, until, within); err != nil {
			return nil, err
		}
	}
	if len(frame)-frameHead > largest {
		return nil, driver.Classed(driver.Other, fmt.Errorf("the request has %d bytes, more than the %d that can be sent", len(frame)-frameHead, largest))
	}
	order.PutUint32(frame, uint32(len(frame)-frameHead))
	frame[4] = kind
	_ = c.socket.SetWriteDeadline(until) // if this fails, so does the write
	if _, err := c.socket.Write(frame); err != nil {
		return nil, c.broken(err, within)
	}
	c.owed = 1
	if c.store != nil {
		c.store.hops.Add(1)
	}
	body, err := c.answer(ctx, kind, until, within)
	if err == nil {
		c.owed = 0
	}
	return body, err
}

// answer waits for a frame of the given kind, or of any kind if kind is 0.
func (c *connection) answer(ctx context.Context, kind byte, until time.Time, within time.Duration) ([]byte, error) {
	for {
		_ = c.socket.SetReadDeadline(time.Now().Add(lookEvery)) // if this fails, so does the read
		switch got, body, err := c.read(); {
		case errors.Is(err, os.ErrDeadlineExceeded) && ctx.Err() != nil:
			return nil, ctx.Err()
		case errors.Is(err, os.ErrDeadlineExceeded) && (within == 0 || time.Now().Before(until)):
		case err != nil:
			return nil, c.broken(err, within)
		case got == incidents:
			if err := c.incident(body); err != nil {
				return nil, err
			}
		case kind != 0 && got != kind:
			return nil, c.malformed(fmt.Errorf("unexpected frame kind %d", got))
		default:
			return body, nil
		}
	}
}

// read reads a frame, resuming where the previous call stopped.
func (c *connection) read() (kind byte, body []byte, err error) {
	if !c.begun {
		head, err := c.in.Peek(frameHead)
		if err != nil {
			return 0, nil, err
		}
		size := order.Uint32(head)
		if size > largest {
			return 0, nil, noAnswer{fmt.Errorf("the frame has %d bytes, more than %d", size, largest)}
		}
		c.begun = true
		c.kind = head[4]
		c.have = 0
		c.body = slices.Grow(c.body[:0], int(size))[:size]
		_, _ = c.in.Discard(frameHead) // cannot fail after Peek
	}
	for c.have < len(c.body) {
		n, err := c.in.Read(c.body[c.have:])
		c.have += n
		if err != nil && c.have < len(c.body) {
			return 0, nil, err
		}
	}
	c.begun = false
	return c.kind, c.body, nil
}

// noAnswer is the error for a malformed frame.
type noAnswer struct{ error }

// broken converts an I/O error into a failure of the driver's process, which ends the run.
func (c *connection) broken(err error, within time.Duration) error {
	var none noAnswer
	switch {
	case errors.As(err, &none):
		return c.malformed(none.error)
	case errors.Is(err, os.ErrDeadlineExceeded):
		return c.fail(false, "the driver process did not answer within %v", within.Round(100*time.Millisecond))
	case errors.Is(err, io.EOF), errors.Is(err, syscall.ECONNRESET), errors.Is(err, syscall.EPIPE):
		return c.fail(true, "the driver process closed the connection instead of answering")
	}
	return c.fail(true, "the driver process cannot be reached: %v", err)
}

// malformed is like [connection.broken], but for an invalid response.
func (c *connection) malformed(err error) error {
	return c.fail(false, "the driver process sent a malformed reply: %v", err)
}

func (c *connection) fail(gone bool, format string, args ...any) error {
	c.failed = &engine.Fault{Text: fmt.Sprintf(format, args...), Gone: gone}
	if c.store != nil {
		c.store.faulted(c.failed)
	}
	return c.failed
}

func (c *connection) incident(body []byte) error {
	var said struct{ Incident, Node, Detail string }
	if err := json.Unmarshal(body, &said); err != nil {
		return c.malformed(fmt.Errorf("decode an incident: %w", err))
	}
	if c.store != nil {
		c.store.incident(driver.Incident{Kind: driver.IncidentKind(said.Incident), Node: said.Node, Detail: said.Detail})
	}
	return nil
}

// question is a JSON request to the driver's process.
type question struct {
	Ask     string         `json:"ask"`
	Setup   *driver.Setup  `json:"setup,omitempty"`
	Places  []driver.Place `json:"places,omitempty"`
	Session *int           `json:"session,omitempty"`
	Node    string         `json:"node,omitempty"`
	Prefix  string         `json:"prefix,omitempty"`
}

// ask sends a JSON request and decodes the response.
func (c *connection) ask(ctx context.Context, q question, into any) error {
	text, err := json.Marshal(q)
	if err != nil {
		return err
	}
	within := askWithin
	if _, ends := ctx.Deadline(); ends {
		within = 0
	}
	body, err := c.exchange(ctx, documents, append(c.begin(), text...), within)
	if err != nil {
		return err
	}
	var refused struct {
		Error  string
		Status driver.Class
	}
	if err := json.Unmarshal(body, &refused); err != nil {
		return c.malformed(fmt.Errorf("%s: %w", q.Ask, err))
	}
	if refused.Error != "" {
		if refused.Status == 0 {
			return errors.New(refused.Error)
		}
		return driver.Classed(refused.Status, errors.New(refused.Error))
	}
	if err := json.Unmarshal(body, into); err != nil {
		return c.malformed(fmt.Errorf("%s: %w", q.Ask, err))
	}
	return nil
}
