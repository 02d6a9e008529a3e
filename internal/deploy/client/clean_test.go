package client

import (
	"context"
	"errors"
	"net"
	"testing"
	"testing/synctest"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/test/bufconn"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/plugin"
)

// slowCleaner is a driver and a store that takes a fixed time for each of ten batches.
type slowCleaner struct {
	driver.Driver
	driver.Store
	batch time.Duration
}

func (slowCleaner) Info() driver.Info { return driver.Info{Name: "slow", Version: "1"} }
func (slowCleaner) Close() error      { return nil }

func (c slowCleaner) Open(context.Context, driver.Setup) (driver.Store, error) { return c, nil }

func (c slowCleaner) Clean(ctx context.Context, _ []byte) error {
	for range 10 {
		select {
		case <-time.After(c.batch):
			driver.ReportProgress(ctx)
		case <-ctx.Done():
			return ctx.Err()
		}
	}
	return nil
}

func TestCleanupLastsWhileItMakesProgress(t *testing.T) {
	for batch, want := range map[time.Duration]error{cleanStall / 2: nil, 2 * cleanStall: driver.ErrTimeout} {
		synctest.Test(t, func(t *testing.T) {
			listener, server := bufconn.Listen(1<<16), grpc.NewServer()
			plugin.Register(server, slowCleaner{batch: batch})
			go server.Serve(listener)
			defer server.Stop()
			conn, err := grpc.NewClient("passthrough:///plugin", grpc.WithTransportCredentials(insecure.NewCredentials()),
				grpc.WithContextDialer(func(ctx context.Context, _ string) (net.Conn, error) { return listener.DialContext(ctx) }))
			if err != nil {
				t.Fatal(err)
			}
			defer conn.Close()
			setup := driver.Setup{Nodes: 1, Reads: driver.Linearizable, Timeout: time.Second}
			if err := New("slow", conn, nil).Clean(t.Context(), setup, "/benchctl/1/"); !errors.Is(err, want) {
				t.Errorf("batches of %v: %v, want %v", batch, err, want)
			}
		})
	}
}
