package zookeeper

import (
	"context"
	"errors"
	"net"
	"sync/atomic"
	"time"

	"github.com/go-zookeeper/zk"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/plugins/internal/clientlibrary"
	"github.com/benchctl/benchctl/plugins/internal/rawsocket"
)

// Library describes go-zookeeper. Deployed servers grant the session timeout, or Guarantees rejects it.
func (zookeeper) Library(setup driver.Setup) driver.Library {
	return driver.Library{
		Name:           libraryName(),
		SessionTimeout: setup.Duration(driver.OptionSessionTimeout),
	}
}

// OpenLibraryClient opens a client that picks its servers at random.
func (zookeeper) OpenLibraryClient(_ context.Context, setup driver.Setup) (driver.LibraryClient, error) {
	s, err := newStore(setup)
	if err != nil {
		return nil, err
	}
	dial := func(_, address string, timeout time.Duration) (net.Conn, error) {
		return rawsocket.Dial(context.Background(), address, timeout, s.tls)
	}
	c := &libraryClient{synced: setup.Reads == driver.Linearizable}
	noteExpiry := func(e zk.Event) {
		if e.State == zk.StateExpired {
			c.expired.Store(true)
		}
	}
	timeout := setup.Duration(driver.OptionSessionTimeout)
	c.conn, _, err = zk.Connect(setup.Endpoints, timeout, zk.WithDialer(dial), zk.WithEventCallback(noteExpiry), zk.WithLogger(silent))
	if err != nil {
		return nil, err
	}
	return c, nil
}

type libraryClient struct {
	conn    *zk.Conn
	synced  bool // each read is preceded by a sync
	expired atomic.Bool
}

// callWithin returns when a call or ctx ends, because the library takes no context. Close ends the call.
func callWithin(ctx context.Context, call func() error) error {
	done := make(chan error, 1)
	go func() { done <- call() }()
	select {
	case err := <-done:
		return err
	case <-ctx.Done():
		return ctx.Err()
	}
}

func (c *libraryClient) Put(ctx context.Context, key string, value []byte) error {
	return callWithin(ctx, func() error {
		_, err := c.conn.Set(key, value, -1)
		if errors.Is(err, zk.ErrNoNode) {
			_, err = c.conn.Create(key, value, zk.FlagPersistent, zk.WorldACL(zk.PermAll))
		}
		if errors.Is(err, zk.ErrNodeExists) {
			_, err = c.conn.Set(key, value, -1)
		}
		return err
	})
}

func (c *libraryClient) Get(ctx context.Context, key string) error {
	return callWithin(ctx, func() (err error) {
		if c.synced {
			_, err = c.conn.Sync(key)
		}
		if err == nil {
			_, _, err = c.conn.Get(key)
		}
		return err
	})
}

func (c *libraryClient) Join(ctx context.Context, key string) error {
	return callWithin(ctx, func() error {
		_, err := c.conn.Create(key, nil, zk.FlagEphemeral, zk.WorldACL(zk.PermAll))
		return err
	})
}

func (c *libraryClient) Expired() bool { return c.expired.Load() }

func (c *libraryClient) Close() error {
	c.conn.Close()
	return nil
}

func libraryName() string { return clientlibrary.Name("go-zookeeper", "github.com/go-zookeeper/zk") }
