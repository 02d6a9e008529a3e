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
)

// line is a connection to a server, which sessions may share. It is there while some
// session uses it.
type line struct {
	mu       sync.Mutex
	client   *clientv3.Client
	at       *place
	sessions int

	store *store
	first int          // index of the endpoint that gRPC tries first
	moves atomic.Int64 // how often move has changed the endpoint
}

// line returns the connection of a session, and its index among them: one of those
// that all share, in turn, or one of its own.
func (s *store) line(session int) (*line, int) {
	if len(s.shared) == 0 {
		return new(line), session
	}
	index := session % len(s.shared)
	return &s.shared[index], index
}

// join begins to use the connection, which is opened to the endpoint at an index if it
// is not there.
func (l *line) join(ctx context.Context, s *store, index int) error {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.sessions == 0 {
		at := new(place)
		client, err := s.dial(ctx, index, s.user, s.password, grpc.WithContextDialer(at.dial))
		if err != nil {
			return plain(err)
		}
		l.client, l.at, l.store, l.first = client, at, s, index
	}
	l.sessions++
	return nil
}

// leave ends the use of the connection.
func (l *line) leave() {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.sessions--; l.sessions == 0 {
		_ = l.client.Close() // says only that it was closed
	}
}

// move switches to the next endpoint after a request has timed out. The caller passes the
// value of moves from before the request, so that sessions which share the connection and
// time out together move it only once. Leases and watches resume on the new connection.
func (l *line) move(moves int64) {
	l.mu.Lock()
	defer l.mu.Unlock()
	endpoints := l.store.endpoints
	if len(endpoints) == 1 || l.sessions == 0 || l.moves.Load() != moves {
		return
	}
	if at := slices.IndexFunc(endpoints, l.at.is); at >= 0 {
		l.first = at
	}
	l.first++
	abandoned, order := l.at.take(), l.store.from(l.first)
	// gRPC keeps a connection whose address is anywhere in the list.
	l.client.SetEndpoints(order[0])
	l.client.SetEndpoints(order...)
	// It also waits for the streams of a connection to end, which on a silent node they never do.
	for _, conn := range abandoned {
		_ = conn.Close() // gRPC may have closed it already
	}
	l.moves.Add(1)
}

// place dials for gRPC, and remembers the sockets and the last address at which a
// server answered.
type place struct {
	mu      sync.Mutex
	address string
	sockets map[string]net.Conn // the latest for each address
}

func (p *place) dial(ctx context.Context, address string) (net.Conn, error) {
	network, to := "tcp", address
	if socket, ok := strings.CutPrefix(address, "unix:"); ok {
		network, to = "unix", strings.TrimPrefix(socket, "//")
	}
	conn, err := new(net.Dialer).DialContext(ctx, network, to)
	if err != nil {
		return nil, err
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.sockets == nil {
		p.sockets = map[string]net.Conn{}
	}
	p.sockets[address] = conn
	return &dialed{Conn: conn, place: p, address: address}, nil
}

// dialed is a socket that records its address when the server first answers. A dial alone
// proves nothing: a paused node still accepts connections, and gRPC dials the next
// endpoint as well if a handshake takes more than 250 ms.
type dialed struct {
	net.Conn
	place    *place
	address  string
	answered bool
}

func (d *dialed) Read(b []byte) (int, error) {
	n, err := d.Conn.Read(b)
	if n > 0 && !d.answered {
		d.answered = true
		d.place.mu.Lock()
		d.place.address = d.address
		d.place.mu.Unlock()
	}
	return n, err
}

// take returns the sockets and forgets them.
func (p *place) take() map[string]net.Conn {
	p.mu.Lock()
	defer p.mu.Unlock()
	sockets := p.sockets
	p.sockets = nil
	return sockets
}

// is reports whether the last address is that of an endpoint URL.
func (p *place) is(endpoint string) bool {
	_, address, _ := strings.Cut(strings.TrimRight(endpoint, "/"), "://")
	return address == strings.TrimPrefix(strings.TrimPrefix(p.String(), "unix:"), "//")
}

func (p *place) String() string {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.address
}
