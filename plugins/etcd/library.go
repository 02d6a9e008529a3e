package etcd

import (
	"context"
	"fmt"
	"strings"
	"sync/atomic"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.uber.org/zap"
	"google.golang.org/grpc"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/plugins/internal/clientlibrary"
	"github.com/benchctl/benchctl/plugins/internal/kuberequest"
)

const (
	optionKeepAlive   = "client-keepalive"
	shortestKeepAlive = 10 * time.Second // gRPC sends pings no more often
	pingTimeout       = time.Second

	libraryPause = 500 * time.Millisecond // before clientv3 sends a renewal that is due, or reopens its stream

	// safeLease is the shortest lease that outlasts those pings. clientv3 renews a lease after a third of its
	// TTL, and gives it up one TTL after the last renewal.
	safeLease = (shortestKeepAlive + pingTimeout + 2*libraryPause) * 3 / 2
)

// Library describes clientv3.
func (etcd) Library(setup driver.Setup) driver.Library {
	l := driver.Library{
		Name:           libraryName(),
		SessionTimeout: time.Duration(max(leaseSeconds(setup), deployedLimits(setup).lease)) * time.Second,
	}
	l.RenewalInterval = l.SessionTimeout/3 + libraryPause
	var remedies, options []string
	pings := setup.Duration(optionKeepAlive)
	if pings > 0 {
		l.Settings = fmt.Sprintf("keep-alive pings every %v", pings)
		// A request makes the kernel notice a silent peer within pingTimeout. Without one, only the next ping does.
		l.Caveat = fmt.Sprintf("etcd clients that only watch can wait about %.0f s", (max(pings, shortestKeepAlive) + pingTimeout).Seconds())
	}
	if pings == 0 || pings > shortestKeepAlive {
		remedies = append(remedies, fmt.Sprintf("DialKeepAliveTime %v and DialKeepAliveTimeout %v", shortestKeepAlive, pingTimeout))
		options = append(options, fmt.Sprintf("%s.%s=%v", name, optionKeepAlive, shortestKeepAlive))
	}
	if l.SessionTimeout < safeLease {
		remedies = append(remedies, fmt.Sprintf("leases of at least %v", safeLease))
		options = append(options, fmt.Sprintf("%s.%s=%v", name, driver.OptionSessionTimeout, safeLease))
	}
	l.Remedy = strings.Join(remedies, ", with ")
	l.RemedyOption = strings.Join(options, " ")
	return l
}

// OpenLibraryClient opens a client that balances its requests over all endpoints.
func (etcd) OpenLibraryClient(_ context.Context, setup driver.Setup) (driver.LibraryClient, error) {
	s, err := newStore(setup)
	if err != nil {
		return nil, err
	}
	client, err := clientv3.New(clientv3.Config{
		Endpoints:            s.endpoints,
		TLS:                  s.tls,
		DialTimeout:          setup.Timeout,
		DialKeepAliveTime:    setup.Duration(optionKeepAlive),
		DialKeepAliveTimeout: pingTimeout,
		Logger:               zap.NewNop(),
		DialOptions:          []grpc.DialOption{grpc.WithNoProxy(), kuberequest.ServerName(s.tls)},
	})
	if err != nil {
		return nil, simplify(err)
	}
	return &libraryClient{client: client, setup: setup}, nil
}

type libraryClient struct {
	client  *clientv3.Client
	setup   driver.Setup
	expired atomic.Bool
}

func (c *libraryClient) Put(ctx context.Context, key string, value []byte) error {
	_, err := c.client.Put(ctx, key, string(value))
	return err
}

func (c *libraryClient) Get(ctx context.Context, key string) error {
	var options []clientv3.OpOption
	if c.setup.Reads == driver.Sequential {
		options = append(options, clientv3.WithSerializable())
	}
	_, err := c.client.Get(ctx, key, options...)
	return err
}

func (c *libraryClient) Join(ctx context.Context, key string) error {
	lease, err := c.client.Grant(ctx, leaseSeconds(c.setup))
	if err != nil {
		return err
	}
	alive, err := c.client.KeepAlive(c.client.Ctx(), lease.ID)
	if err != nil {
		return err
	}
	go func() {
		for range alive {
		}
		c.expired.Store(true)
	}()
	_, err = c.client.Put(ctx, key, "", clientv3.WithLease(lease.ID))
	return err
}

func (c *libraryClient) Expired() bool { return c.expired.Load() }

func (c *libraryClient) Close() error { return c.client.Close() }

func libraryName() string { return clientlibrary.Name("clientv3", "go.etcd.io/etcd/client/v3") }
