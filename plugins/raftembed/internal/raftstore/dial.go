package raftstore

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"net"
	"time"
)

// clientConn is a connection to a node's client port.
type clientConn struct {
	address string
	conn    net.Conn
	r       *bufio.Reader
	in, out []byte
	bound   context.Context // cancelling this context closes the connection
	release func() bool
}

// dial connects to a node. ctx limits only the dial, not the connection's lifetime.
func dial(ctx context.Context, address string) (*clientConn, error) {
	var dialer net.Dialer
	conn, err := dialer.DialContext(ctx, "tcp", address)
	if err != nil {
		return nil, err
	}
	return &clientConn{address: address, conn: conn, r: bufio.NewReaderSize(conn, 16<<10)}, nil
}

func (d *clientConn) close() {
	if d.release != nil {
		d.release()
	}
	d.conn.Close()
}

// bind ties the connection to ctx, so that cancelling ctx closes the connection. It
// returns false if the previously bound context has already closed the connection.
func (d *clientConn) bind(ctx context.Context) bool {
	if d.bound == ctx {
		return true
	}
	if d.release != nil && !d.release() {
		return false
	}
	d.bound, d.release = ctx, context.AfterFunc(ctx, func() { d.conn.Close() })
	return true
}

// request sends a command and waits for its result until deadline. ctx should outlive the
// request, because cancelling it closes the connection.
func (d *clientConn) request(ctx context.Context, deadline time.Time, c *command, flags byte) (result, error) {
	if err := d.send(ctx, deadline, c, flags); err != nil {
		return result{}, d.reason(ctx, err)
	}
	var err error
	if d.in, err = readFrame(d.r, d.in); err != nil {
		return result{}, d.reason(ctx, err)
	}
	return readResult(d.in)
}

func (d *clientConn) send(ctx context.Context, deadline time.Time, c *command, flags byte) error {
	d.bind(ctx)
	if err := d.conn.SetDeadline(deadline); err != nil {
		return err
	}
	d.out = appendRequest(d.out, c, flags, time.Until(deadline))
	_, err := d.conn.Write(d.out)
	return err
}

// reason distinguishes a timeout or cancellation from a lost connection.
func (d *clientConn) reason(ctx context.Context, err error) error {
	var timeout net.Error
	switch {
	case ctx.Err() != nil:
		return ctx.Err()
	case errors.As(err, &timeout) && timeout.Timeout():
		return context.DeadlineExceeded
	}
	return fmt.Errorf("connection to %s lost: %w", d.address, err)
}
