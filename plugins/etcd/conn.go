package etcd

import (
	"context"
	"net"
	"slices"
	"strings"
	"sync"
	"sync/atomic"

	clientv3 "go.etcd.io/etcd/client/v3"
	"google.golang.org/grpc"

	"github.com/benchctl/benchctl/plugins/internal/kuberequest"
)

// connection is a client connection that sessions may share.
type connection struct {
	mu     sync.Mutex
	client *clientv3.Client
	at     *dialer
	closed bool

	store *store
	first int          // index of the endpoint that gRPC tries first
	moves atomic.Int64 // number of endpoint switches so far
}

// newConnection dials the endpoint at index.
func (s *store) newConnection(ctx context.Context, index int) (*connection, error) {
	at := new(dialer)
	client, err := s.dial(ctx, index, s.user, s.password, grpc.WithContextDialer(at.dial))
	if err != nil {
		return nil, simplify(err)
	}
	return &connection{client: client, at: at, store: s, first: index}, nil
}

// Close closes the client.
func (c *connection) Close() error {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.closed = true
	return c.client.Close()
}

// move switches to the next endpoint after a request has timed out. The caller passes the
// value that the field `moves` had before the request. If several sessions on this
// connection time out together, the endpoint therefore changes only once. Leases and
// watches resume on the new connection.
func (c *connection) move(moves int64) {
	c.mu.Lock()
	defer c.mu.Unlock()
	endpoints := c.store.endpoints
	if len(endpoints) == 1 || c.closed || c.moves.Load() != moves {
		return
	}
	if at := slices.IndexFunc(endpoints, c.at.is); at >= 0 {
		c.first = at
	}
	c.first++
	abandoned, order := c.at.take(), c.store.from(c.first)
	// gRPC keeps a connection whose address is anywhere in the list, so it must first get a list
	// without that address. If it could not connect to that list, requests would fail at once.
	c.client.SetEndpoints(pendingAddress)
	c.client.SetEndpoints(order...)
	// gRPC also waits for a connection's streams to end, which never happens on an
	// unresponsive node.
	for _, conn := range abandoned {
		_ = conn.Close() // gRPC may have closed it already
	}
	c.moves.Add(1)
}

// pendingAddress is an address that the dialer neither connects to nor fails on.
const pendingAddress = "pending.invalid:0"

// dialer dials for gRPC. It records the sockets and the address of the last server that
// responded.
type dialer struct {
	mu      sync.Mutex
	address string
	sockets map[string]net.Conn // latest socket for each address
}

func (d *dialer) dial(ctx context.Context, address string) (net.Conn, error) {
	if address == pendingAddress {
		<-ctx.Done()
		return nil, ctx.Err()
	}
	conn, err := kuberequest.DialSocket(ctx, address)
	if err != nil {
		return nil, err
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.sockets == nil {
		d.sockets = map[string]net.Conn{}
	}
	d.sockets[address] = conn
	return &dialed{Conn: conn, dialer: d, address: address}, nil
}

// dialed is a socket that records its address when the server first answers. A dial alone
// proves nothing: a paused node still accepts connections, and gRPC dials the next
// endpoint as well if a handshake takes more than 250 ms.
type dialed struct {
	net.Conn
	dialer   *dialer
	address  string
	answered bool
}

func (d *dialed) Read(b []byte) (int, error) {
	n, err := d.Conn.Read(b)
	if n > 0 && !d.answered {
		d.answered = true
		d.dialer.mu.Lock()
		d.dialer.address = d.address
		d.dialer.mu.Unlock()
	}
	return n, err
}

// take returns the sockets and forgets them.
func (d *dialer) take() map[string]net.Conn {
	d.mu.Lock()
	defer d.mu.Unlock()
	sockets := d.sockets
	d.sockets = nil
	return sockets
}

// is reports whether the server that last responded has the given endpoint
// URL.
func (d *dialer) is(endpoint string) bool {
	_, address, _ := strings.Cut(strings.TrimRight(endpoint, "/"), "://")
	return address == strings.TrimPrefix(strings.TrimPrefix(d.String(), "unix:"), "//")
}

func (d *dialer) String() string {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.address
}
