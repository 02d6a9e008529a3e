package driver_test

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"net"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/benchctl/benchctl/core/driver"
)

// A minimal driver: a map behind a mutex, with no optional interfaces. A main function
// that calls plugin.Serve(smallest{}) makes it a complete plugin.
type smallest struct{}

func (smallest) Info() driver.Info {
	return driver.Info{Name: "smallest", Version: "0.1.0", Summary: "a map behind a lock", Session: (*client)(nil)}
}

func (smallest) Guarantees(_ context.Context, setup driver.Setup) (driver.Guarantees, error) {
	if setup.Nodes != 1 || setup.External {
		return driver.Guarantees{}, errors.New("smallest is one map in one process: ask for one node")
	}
	return driver.Guarantees{Durability: driver.DurableMemory, Reads: driver.Linearizable}, nil
}

func (smallest) Open(context.Context, driver.Setup) (driver.Store, error) {
	return &table{values: map[string][]byte{}}, nil
}

type table struct {
	mu     sync.Mutex
	values map[string][]byte
}

func (t *table) Session(context.Context, int) (driver.Session, error) { return &client{t}, nil }
func (t *table) Close() error                                         { return nil }

type client struct{ *table }

func (c *client) Create(_ context.Context, key, value []byte) error {
	return c.write(key, value, func(present bool) error {
		if present {
			return driver.ErrExists
		}
		return nil
	})
}

func (c *client) Set(_ context.Context, key, value []byte) error {
	return c.write(key, value, func(present bool) error {
		if !present {
			return driver.ErrNotFound
		}
		return nil
	})
}

func (c *client) write(key, value []byte, may func(present bool) error) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	_, present := c.values[string(key)]
	if err := may(present); err != nil {
		return err
	}
	c.values[string(key)] = bytes.Clone(value) // the caller reuses the slices
	return nil
}

func (c *client) Get(_ context.Context, key []byte) ([]byte, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	value, present := c.values[string(key)]
	if !present {
		return nil, driver.ErrNotFound
	}
	return value, nil
}

func (c *client) Delete(_ context.Context, key []byte) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	if _, present := c.values[string(key)]; !present {
		return driver.ErrNotFound
	}
	delete(c.values, string(key))
	return nil
}

func (c *client) List(_ context.Context, prefix []byte) ([]string, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	var keys []string
	for key := range c.values {
		if strings.HasPrefix(key, string(prefix)) {
			keys = append(keys, key)
		}
	}
	slices.Sort(keys)
	return keys, nil
}

func (c *client) Close() error { return nil }

func Example() {
	ctx := context.Background()
	var d driver.Driver = smallest{}
	store, err := d.Open(ctx, driver.Setup{Nodes: 1, Reads: driver.Linearizable, Timeout: time.Second})
	if err != nil {
		fmt.Println(err)
		return
	}
	defer store.Close()
	session, err := store.Session(ctx, 0)
	if err != nil {
		fmt.Println(err)
		return
	}
	fmt.Println(session.Create(ctx, []byte("/a/1"), []byte("x")))
	fmt.Println(session.Create(ctx, []byte("/a/1"), []byte("y")))
	fmt.Println(session.List(ctx, []byte("/a/")))
	fmt.Println(session.List(ctx, []byte("/b/")))
	// Output:
	// <nil>
	// exists
	// [/a/1] <nil>
	// [] <nil>
}

// Classed wraps the store's own error. Failures are counted by class.
func ExampleClassed() {
	refused := errors.New("connection refused")
	err := driver.Classed(driver.Unavailable, refused)
	fmt.Println(err)
	fmt.Println(driver.Classify(err), errors.Is(err, driver.ErrUnavailable), errors.Is(err, refused))
	// Output:
	// unavailable: connection refused
	// unavailable true true
}

// A session's capabilities follow from the optional methods that it has.
func ExampleCapabilitiesOf() {
	fmt.Println(driver.CapabilitiesOf((*client)(nil)))
	fmt.Println(driver.CapabilitiesOf((*putting)(nil)))
	// Output:
	// []
	// [put]
}

type putting struct{ client }

func (p *putting) Put(_ context.Context, key, value []byte) error {
	return p.write(key, value, func(bool) error { return nil })
}

// For a client on a plain socket, abort an operation by closing the connection. The next
// operation opens a new connection.
func ExampleNewGuard() {
	here, there := net.Pipe() // the end named `there` acts as a server that never responds
	defer there.Close()
	guard := driver.NewGuard(10*time.Millisecond, func(bool) { here.Close() })
	defer guard.Release()

	guard.Begin(context.Background())
	_, err := here.Write([]byte("get /a\n"))
	fmt.Println(err != nil, guard.End())
	// Output: true timeout
}

// A Guard ends an operation that takes too long, even if the store never responds.
func ExampleGuard() {
	guard := driver.NewGuard(10*time.Millisecond, nil)
	defer guard.Release()

	ctx := guard.Begin(context.Background())
	<-ctx.Done() // as a client that honours its context does
	fmt.Println(guard.End())
	// Output: timeout
}
