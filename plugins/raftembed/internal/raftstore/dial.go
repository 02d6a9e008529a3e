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

func (conn *clientConn) close() {
	if conn.release != nil {
		conn.release()
	}
	conn.conn.Close()
}

// bind ties the connection to ctx, so that cancelling ctx closes the connection. It
// returns false if the previously bound context has already closed the connection.
func (conn *clientConn) bind(ctx context.Context) bool {
	if conn.bound == ctx {
		return true
	}
	if conn.release != nil && !conn.release() {
		return false
	}
	conn.bound, conn.release = ctx, context.AfterFunc(ctx, func() { conn.conn.Close() })
	return true
}

// request sends a command and waits for its result until deadline. ctx should outlive the
// request, because cancelling it closes the connection.
func (conn *clientConn) request(ctx context.Context, deadline time.Time, c *command, flags byte) (result, error) {
	if err := conn.send(ctx, deadline, c, flags); err != nil {
		return result{}, conn.reason(ctx, err)
	}
	var err error
	if conn.in, err = readFrame(conn.r, conn.in); err != nil {
		return result{}, conn.reason(ctx, err)
	}
	return readResult(conn.in)
}

func (conn *clientConn) send(ctx context.Context, deadline time.Time, c *command, flags byte) error {
	conn.bind(ctx)
	if err := conn.conn.SetDeadline(deadline); err != nil {
		return err
	}
	conn.out = appendRequest(conn.out, c, flags, time.Until(deadline))
	_, err := conn.conn.Write(conn.out)
	return err
}

// reason distinguishes a timeout or cancellation from a lost connection.
func (conn *clientConn) reason(ctx context.Context, err error) error {
	var timeout net.Error
	switch {
	case ctx.Err() != nil:
		return ctx.Err()
	case errors.As(err, &timeout) && timeout.Timeout():
		return context.DeadlineExceeded
	}
	return fmt.Errorf("connection to %s lost: %w", conn.address, err)
}
