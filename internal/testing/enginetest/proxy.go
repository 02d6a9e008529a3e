package enginetest

import (
	"context"
	"io"
	"net"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/benchctl/benchctl/internal/testing/testenv"
)

// Listen listens on a loopback address and returns the address. It calls `serve` for each
// connection until the test ends.
func Listen(t *testing.T, serve func(net.Conn)) string {
	t.Helper()
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	testenv.Must(t, err)
	var serving sync.WaitGroup
	serving.Go(func() {
		for {
			client, err := listener.Accept()
			if err != nil {
				return
			}
			serving.Go(func() {
				defer client.Close()
				defer context.AfterFunc(t.Context(), func() { client.Close() })()
				serve(client)
			})
		}
	})
	t.Cleanup(func() {
		listener.Close()
		serving.Wait()
	})
	return listener.Addr().String()
}

// Proxy forwards connections to a server. After `silence` is called, the proxy keeps
// existing connections open and accepts new connections, but drops all data, as a paused
// node does.
func Proxy(t *testing.T, server string) (address string, silence func()) {
	t.Helper()
	var silent atomic.Bool
	return Listen(t, func(client net.Conn) {
		upstream, err := net.Dial("tcp", server)
		if err != nil {
			return
		}
		var answering sync.WaitGroup
		answering.Go(func() { _, _ = io.Copy(mutable{client, &silent}, upstream) })
		_, _ = io.Copy(mutable{upstream, &silent}, client) // until either side closes
		upstream.Close()
		answering.Wait()
	}), func() { silent.Store(true) }
}

// mutable is a writer that can be muted.
type mutable struct {
	to    io.Writer
	muted *atomic.Bool
}

func (m mutable) Write(data []byte) (int, error) {
	if m.muted.Load() {
		return len(data), nil
	}
	return m.to.Write(data)
}
