package memcached

import (
	"bufio"
	"cmp"
	"context"
	"fmt"
	"io"
	"net"
	"net/url"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/benchctl/benchctl/core/driver"
)

const connections = 1 // each session opens one

var errPresent, errAbsent = driver.ErrExists, driver.ErrNotFound

type client struct {
	address string
	conn    atomic.Pointer[net.TCPConn] // nil until the next request connects
	in      *bufio.Reader
	out     *bufio.Writer
}

func dial(ctx context.Context, endpoints []string) (*client, error) {
	c := &client{address: endpoints[0]}
	return c, c.connect(ctx)
}

func (c *client) connect(ctx context.Context) error {
	conn, err := new(net.Dialer).DialContext(ctx, "tcp", c.address)
	if err == nil {
		c.in = bufio.NewReader(conn)
		c.out = bufio.NewWriter(conn)
		c.conn.Store(conn.(*net.TCPConn))
	}
	return err
}

// abort closes the connection, which ends a blocked request.
func (c *client) abort(bool) {
	if conn := c.conn.Swap(nil); conn != nil {
		conn.Close()
	}
}

func (c *client) close() error { c.abort(false); return nil }

// check drops the connection after an I/O error.
func (c *client) check(err error) error {
	if err == nil {
		return nil
	}
	c.abort(false)
	return driver.Classed(driver.Unavailable, err)
}

func (c *client) line() (string, error) {
	line, err := c.in.ReadString('\n')
	return strings.TrimSpace(line), c.check(err)
}

// request sends a command, and returns the first line of the reply.
func (c *client) request(ctx context.Context, format string, args ...any) (string, error) {
	if c.conn.Load() == nil {
		err := c.check(c.connect(ctx))
		if err != nil {
			return "", err
		}
	}
	fmt.Fprintf(c.out, format, args...)
	err := c.check(c.out.Flush())
	if err != nil {
		return "", err
	}
	return c.line()
}

// write sends a command that changes a key. It returns `refused` if the key is in the wrong state.
func (c *client) write(ctx context.Context, refused error, format string, args ...any) error {
	switch reply, err := c.request(ctx, format, args...); {
	case err != nil, reply == "STORED", reply == "DELETED":
		return err
	case reply == "NOT_STORED", reply == "NOT_FOUND":
		return refused
	default:
		return fmt.Errorf("memcached: %s", reply)
	}
}

func (c *client) create(ctx context.Context, key, value []byte) error {
	return c.write(ctx, errPresent, "add %s 0 0 %d\r\n%s\r\n", key, len(value), value)
}

func (c *client) update(ctx context.Context, key, value []byte) error {
	return c.write(ctx, errAbsent, "replace %s 0 0 %d\r\n%s\r\n", key, len(value), value)
}

func (c *client) remove(ctx context.Context, key []byte) error {
	return c.write(ctx, errAbsent, "delete %s\r\n", key)
}

func (c *client) read(ctx context.Context, key []byte) ([]byte, error) {
	reply, err := c.request(ctx, "mg %s v\r\n", key)
	if err != nil || reply == "EN" {
		return nil, cmp.Or[error](err, errAbsent)
	}
	var size int
	_, err = fmt.Sscanf(reply, "VA %d", &size)
	if err != nil {
		return nil, fmt.Errorf("memcached: %s", reply)
	}
	value := make([]byte, size+len("\r\n"))
	_, err = io.ReadFull(c.in, value)
	return value[:size], c.check(err)
}

// keys scans all keys, because memcached cannot list a prefix. It serves one scan at a time.
func (c *client) keys(ctx context.Context, prefix []byte) (keys []string, err error) {
	const scan = "lru_crawler metadump hash\r\n"
	line, err := c.request(ctx, scan)
	for ; strings.HasPrefix(line, "BUSY"); line, err = c.request(ctx, scan) {
		time.Sleep(time.Millisecond)
	}
	for ; err == nil && line != "END"; line, err = c.line() {
		field, _, _ := strings.Cut(strings.TrimPrefix(line, "key="), " ")
		if key, _ := url.PathUnescape(field); strings.HasPrefix(key, string(prefix)) {
			keys = append(keys, key)
		}
	}
	slices.Sort(keys)
	return keys, err
}
