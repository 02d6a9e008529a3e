package teststores

import (
	"context"
	"net"
	"sync"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/plugins/memory"
)

// limited is the memory store with a known capacity and a known outage. Its nodes run inside the
// plugin, hold no data, and only answer probes.
type limited struct {
	driver.Driver
	name string

	mu        sync.Mutex
	setup     driver.Setup
	addresses map[string]string
	listeners map[string]net.Listener
	free      time.Time // when the store has served all operations that it has accepted
	resumes   time.Time // when the last outage ends
}

// NewLimited returns a memory store whose options set its capacity, and its outage after a node is killed.
func NewLimited(name string) driver.Driver {
	return &limited{Driver: memory.Driver(), name: name, addresses: map[string]string{}, listeners: map[string]net.Listener{}}
}

func (l *limited) Info() driver.Info {
	info := l.Driver.Info()
	info.Name = l.name
	info.Session = (*limitedSession)(nil)
	info.MaxNodes = 0
	info.Options = append(info.Options,
		driver.Option{Name: "capacity", Type: driver.Int, Default: "100000", Help: "the operations that it serves in a second"},
		driver.Option{Name: "outage", Type: driver.Duration, Default: "1s", Help: "how long it serves nothing after a node is killed"},
		driver.Option{Name: "drops", Type: driver.Bool, Default: "false", Help: "a write that arrives during the outage times out"},
	)
	return info
}

func (l *limited) Guarantees(context.Context, driver.Setup) (driver.Guarantees, error) {
	return driver.Guarantees{Durability: driver.DurableMemory, HeldBy: driver.Majority, Reads: driver.Linearizable}, nil
}

func (*limited) Ports(context.Context, driver.Setup) (int, error) { return 1, nil }

func (l *limited) Provision(_ context.Context, setup driver.Setup, places []driver.Place) (nodes []driver.Node, _ error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.setup = setup
	for i, place := range places {
		n := driver.Node{Name: driver.NodeName(i), Endpoint: place.Address(0), Ready: driver.Probe{Address: place.Address(0)}}
		n.Leads = driver.Probe{Address: n.Endpoint, Expect: driver.NodeName(0)}
		l.addresses[n.Name] = n.Endpoint
		nodes = append(nodes, n)
	}
	return nodes, nil
}

// StartNode starts a node that answers every connection with its name.
func (l *limited) StartNode(_ context.Context, node string) error {
	l.mu.Lock()
	defer l.mu.Unlock()
	listener, err := net.Listen("tcp", l.addresses[node])
	if err != nil {
		return err
	}
	l.listeners[node] = listener
	go func() {
		for {
			c, err := listener.Accept()
			if err != nil {
				return
			}
			_, _ = c.Write([]byte(node))
			_ = c.Close()
		}
	}()
	return nil
}

func (l *limited) StopNode(_ context.Context, node string) error {
	l.mu.Lock()
	defer l.mu.Unlock()
	listener := l.listeners[node]
	if listener == nil {
		return nil
	}
	delete(l.listeners, node)
	return listener.Close()
}

func (l *limited) KillNode(ctx context.Context, node string) error {
	l.mu.Lock()
	l.resumes = time.Now().Add(l.setup.Duration("outage"))
	l.free = l.resumes
	l.mu.Unlock()
	return l.StopNode(ctx, node)
}

// serve waits for the operation's turn. An operation whose turn falls into an outage queues again.
func (l *limited) serve() {
	for {
		time.Sleep(time.Until(l.nextTurn()))
		if !l.isDown() {
			return
		}
	}
}

func (l *limited) isDown() bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return time.Now().Before(l.resumes)
}

func (l *limited) nextTurn() time.Time {
	l.mu.Lock()
	defer l.mu.Unlock()
	turn := time.Now()
	if l.free.After(turn) {
		turn = l.free
	}
	l.free = turn.Add(time.Second / time.Duration(l.setup.Int("capacity")))
	return turn
}

func (l *limited) Open(ctx context.Context, setup driver.Setup) (driver.Store, error) {
	setup.Nodes = 1
	opened, err := l.Driver.Open(ctx, setup)
	return limitedStore{opened, l, setup}, err
}

type limitedStore struct {
	driver.Store
	of    *limited
	setup driver.Setup
}

func (s limitedStore) Session(ctx context.Context, number int) (driver.Session, error) {
	opened, err := s.Store.Session(ctx, number)
	return &limitedSession{opened, s.of, s.setup}, err
}

type limitedSession struct {
	driver.Session
	of    *limited
	setup driver.Setup
}

func (s *limitedSession) Set(ctx context.Context, key, value []byte) error {
	if s.setup.Bool("drops") && s.of.isDown() {
		ctx, cancel := context.WithTimeout(ctx, s.setup.Timeout)
		defer cancel()
		<-ctx.Done()
		return driver.ErrTimeout
	}
	s.of.serve()
	return s.Session.Set(ctx, key, value)
}

// lone is a driver that declares a limit of one node, but leaves it to benchctl to keep to that.
type lone struct{ *limited }

// NewLone is like [NewLimited], for a store that declares a limit of one node.
func NewLone() driver.Driver { return lone{NewLimited("lone").(*limited)} }

func (l lone) Info() driver.Info {
	info := l.limited.Info()
	info.MaxNodes = 1
	return info
}

func (l lone) Provision(ctx context.Context, setup driver.Setup, places []driver.Place) ([]driver.Node, error) {
	return l.limited.Provision(ctx, setup, places[:1])
}
