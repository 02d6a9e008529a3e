package zookeeper

import (
	"bufio"
	"crypto/tls"
	"encoding/binary"
	"net"
	"sync"
	"sync/atomic"
	"time"
)

// readAhead is the size of a connection's read buffer.
const readAhead = 4 << 10

// connection is the network connection to a server. After a call to [connection.cut],
// writes fail, but reads block until Close, because a read error would make the client
// library reconnect.
//
// The client library reads a response's length and body separately, and sets and clears a
// deadline around each request. To save system calls, this type buffers reads, and moves a
// deadline only if the change is at least an eighth of the remaining time. Requests to
// clear a deadline are ignored, because the library sets a new deadline before every wait.
type connection struct {
	net.Conn
	ahead   *bufio.Reader
	read    time.Time // current read deadline
	write   time.Time // current write deadline
	severed chan struct{}
	closed  chan struct{}
	closing sync.Once
	opening bool          // the handshake response has not arrived yet
	openBy  time.Time     // deadline for the handshake response
	granted *atomic.Int64 // receives the session timeout from the handshake response
	ended   func(error)   // called when a read fails; may be nil
}

func newConnection(conn net.Conn, openBy time.Time, granted *atomic.Int64) *connection {
	return &connection{
		Conn: conn, opening: true, openBy: openBy, granted: granted,
		ahead: bufio.NewReaderSize(conn, readAhead), severed: make(chan struct{}), closed: make(chan struct{}),
	}
}

// SetReadDeadline sets an approximate read deadline.
func (c *connection) SetReadDeadline(t time.Time) error {
	if c.opening {
		t = c.openBy
	}
	return moveDeadline(&c.read, t, c.Conn.SetReadDeadline)
}

// SetWriteDeadline sets an approximate write deadline.
func (c *connection) SetWriteDeadline(t time.Time) error {
	return moveDeadline(&c.write, t, c.Conn.SetWriteDeadline)
}

func moveDeadline(last *time.Time, t time.Time, set func(time.Time) error) error {
	if t.IsZero() || t.Sub(*last).Abs() < time.Until(t)/8 {
		return nil
	}
	*last = t
	return set(t)
}

// cut closes the TCP connection as a client crash would, without a TLS close notification.
func (c *connection) cut() {
	close(c.severed)
	raw := c.Conn
	if secured, ok := raw.(*tls.Conn); ok {
		raw = secured.NetConn()
	}
	raw.Close()
}

// peekHandshake reads the granted session timeout, which the client library does not
// expose. It also stops the library from treating the first bytes of another protocol as a
// length, and allocating that much memory.
func (c *connection) peekHandshake() error {
	const maxHandshakeBytes = 256
	head, err := c.ahead.Peek(12) // length, protocol version, timeout
	if err != nil {
		return err
	}
	if binary.BigEndian.Uint32(head) > maxHandshakeBytes {
		return otherProtocol(string(head))
	}
	c.granted.Store(int64(binary.BigEndian.Uint32(head[8:])) * int64(time.Millisecond))
	return nil
}

func (c *connection) Read(b []byte) (n int, err error) {
	if c.opening {
		err = c.peekHandshake()
		c.opening = false
	}
	if err == nil {
		n, err = c.ahead.Read(b)
	}
	if err != nil {
		if c.ended != nil {
			c.ended(err)
		}
		select {
		case <-c.severed:
			<-c.closed
		default:
		}
	}
	return n, err
}

func (c *connection) Write(b []byte) (int, error) {
	select {
	case <-c.severed:
		return 0, net.ErrClosed
	default:
		return c.Conn.Write(b)
	}
}

func (c *connection) Close() error {
	c.closing.Do(func() { close(c.closed) })
	return c.Conn.Close()
}
