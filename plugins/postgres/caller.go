package postgres

import (
	"context"
	"sync/atomic"
	"time"

	"github.com/jackc/pgx/v5/pgconn"

	"github.com/benchctl/benchctl/core/driver"
)

// pool holds idle connections. A connection executes one operation at a time, and an operation takes
// whichever is free. A connection that is not shared has a pool to itself.
type pool chan *conn

func poolOf(c *conn) pool {
	p := make(pool, 1)
	p <- c
	return p
}

func (p pool) take(ctx context.Context) *conn {
	select {
	case c := <-p: // cheaper than a select with two channels
		return c
	default:
	}
	select {
	case c := <-p:
		return c
	case <-ctx.Done():
		return nil
	}
}

// caller executes one operation at a time, and interrupts it when it times out or its context ends.
type caller struct {
	requests, waits *driver.Guard
	active          atomic.Pointer[pgconn.PgConn]
}

func newCaller(timeout time.Duration) *caller {
	const never = 100 * 365 * 24 * time.Hour
	c := &caller{}
	interrupt := func(bool) { c.setDeadline(time.Unix(1, 0)) } // a past deadline fails the read or write in progress
	c.requests = driver.NewGuard(timeout, interrupt)
	c.waits = driver.NewGuard(never, interrupt)
	return c
}

func (c *caller) setDeadline(t time.Time) {
	if pg := c.active.Load(); pg != nil {
		_ = pg.Conn().SetDeadline(t) // it fails only if the socket is closed
	}
}

// call runs the function `work` with an open connection of a pool, and returns a classified error.
// The timeout includes waiting for the connection, and opening it.
func (c *caller) call(ctx context.Context, p pool, work func(*conn) error) error {
	within := c.requests.Begin(ctx)
	conn := p.take(within)
	if conn == nil {
		return c.requests.End()
	}
	err := conn.connect(within)
	if err == nil {
		c.active.Store(conn.pg)
		err = within.Err() // an earlier interruption has not reached this connection
	}
	if err == nil {
		err = work(conn)
	}
	over := c.end(c.requests)
	c.active.Store(nil)
	if err != nil && conn.pg != nil && (conn.unanswered > 0 || conn.inTransaction) {
		conn.drop()
	}
	p <- conn
	if err != nil && over != nil {
		return over
	}
	return classify(err)
}

// end ends a guard's operation, and undoes its interruption.
func (c *caller) end(guard *driver.Guard) error {
	over := guard.End()
	if over != nil {
		c.setDeadline(time.Time{})
	}
	return over
}

// wait suspends the timeout while the function `read` runs, and then restarts it. Use it only inside [caller.call].
func (c *caller) wait(ctx context.Context, read func() error) error {
	_ = c.end(c.requests) // the last request was answered
	defer c.requests.Begin(ctx)
	err := c.waits.Begin(ctx).Err()
	if err == nil {
		err = read()
	}
	over := c.end(c.waits)
	if err != nil && over != nil {
		return over
	}
	return err
}

// restart gives the next request a timeout of its own. Use it only inside [caller.call].
func (c *caller) restart(ctx context.Context) error {
	_ = c.end(c.requests) // the last request was answered
	return c.requests.Begin(ctx).Err()
}

// detach protects the connection from any further interruption. Use it only inside [caller.call].
func (c *caller) detach() {
	_ = c.end(c.requests) // the call reports it
	c.active.Store(nil)
}

func (c *caller) release() {
	c.requests.Release()
	c.waits.Release()
}
