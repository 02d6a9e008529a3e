package teststores

import (
	"context"
	"io"
	"log"
	"net"
	"os"
	"os/exec"
	"sync"
	"time"

	"golang.org/x/sys/unix"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/plugins/memory"
)

// burning is the memory store with nodes that use a known CPU time for each create. The last node leads.
type burning struct{ driver.Driver }

// The CPU times of a burning node.
const (
	LeaderBurns   = 3 * time.Millisecond // before it replies
	LeaderDefers  = time.Millisecond     // in batches, which it starts after deferredFor
	followerBurns = time.Millisecond
	deferredFor   = 30 * time.Millisecond
)

// BurningNodeCommand is the name under which [RunBurningNode] must be installed.
const BurningNodeCommand = "benchctl-burning-node"

// NewBurning returns a memory store whose nodes use a known CPU time for each create.
func NewBurning() driver.Driver { return burning{memory.Driver()} }

func (b burning) Info() driver.Info {
	info := b.Driver.Info()
	info.Name = "burning"
	info.Session = (*burningSession)(nil)
	info.MaxNodes = 3
	return info
}

func (b burning) Guarantees(ctx context.Context, setup driver.Setup) (driver.Guarantees, error) {
	setup.Nodes = 1
	g, err := b.Driver.Guarantees(ctx, setup)
	g.Connections = 1
	return g, err
}

func (burning) Ports(context.Context, driver.Setup) (int, error) { return 1, nil }

func (burning) Provision(_ context.Context, _ driver.Setup, places []driver.Place) (nodes []driver.Node, _ error) {
	program, err := exec.LookPath(BurningNodeCommand)
	for i, place := range places {
		role := "follower"
		if i == len(places)-1 {
			role = "leader"
		}
		address := place.Address(0)
		command := []string{program, address, role}
		nodes = append(nodes, driver.Node{Name: driver.NodeName(i), Endpoint: address, Command: command, Ready: driver.Probe{Address: address}})
	}
	return nodes, err
}

// burner uses CPU time until the clock of its process shows the sum of all costs. The cost of a request
// thus includes its system calls and the Go runtime's work.
type burner struct {
	mu       sync.Mutex
	target   time.Duration
	deferred time.Duration // not yet burnt
}

func processTime() time.Duration {
	var t unix.Timespec
	err := unix.ClockGettime(unix.CLOCK_PROCESS_CPUTIME_ID, &t)
	if err != nil {
		log.Fatal(err)
	}
	return time.Duration(t.Nano())
}

// burn uses `now` immediately, and `later` with the next batch.
func (b *burner) burn(now, later time.Duration) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.target == 0 {
		b.target = processTime()
	}
	b.spin(now)
	if b.deferred == 0 && later > 0 {
		time.AfterFunc(deferredFor, b.burnDeferred)
	}
	b.deferred += later
}

func (b *burner) burnDeferred() {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.spin(b.deferred)
	b.deferred = 0
}

func (b *burner) spin(cost time.Duration) {
	b.target += cost
	now := processTime()
	for now < b.target {
		now = processTime()
	}
}

// RunBurningNode answers each byte with a byte.
func RunBurningNode() {
	now, later := followerBurns, time.Duration(0)
	if os.Args[2] == "leader" {
		now, later = LeaderBurns, LeaderDefers
	}
	listener, err := net.Listen("tcp", os.Args[1])
	if err != nil {
		log.Fatal(err)
	}
	var b burner
	for {
		c, err := listener.Accept()
		if err != nil {
			log.Fatal(err)
		}
		go func() {
			defer c.Close()
			request := make([]byte, 1)
			for {
				_, err := c.Read(request)
				if err != nil {
					return
				}
				b.burn(now, later)
				_, _ = c.Write(request) // the next read fails too
			}
		}()
	}
}

func (b burning) Open(ctx context.Context, setup driver.Setup) (driver.Store, error) {
	opened, err := b.Driver.Open(ctx, setup)
	return burningStore{opened, setup.Endpoints}, err
}

type burningStore struct {
	driver.Store
	endpoints []string
}

func (s burningStore) Session(ctx context.Context, number int) (driver.Session, error) {
	opened, err := s.Store.Session(ctx, number)
	if err != nil {
		return nil, err
	}
	session := &burningSession{Session: opened}
	for _, endpoint := range s.endpoints {
		c, err := net.Dial("tcp", endpoint)
		if err != nil {
			return nil, err
		}
		session.nodes = append(session.nodes, c)
	}
	return session, nil
}

// burningSession's connections are closed when the plugin exits.
type burningSession struct {
	driver.Session
	nodes []net.Conn
}

func (s *burningSession) Create(ctx context.Context, key, value []byte) error {
	message := []byte{0}
	for _, c := range s.nodes {
		_, err := c.Write(message)
		if err != nil {
			return err
		}
	}
	for _, c := range s.nodes {
		_, err := io.ReadFull(c, message)
		if err != nil {
			return err
		}
	}
	return s.Session.Create(ctx, key, value)
}
