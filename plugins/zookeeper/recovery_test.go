package zookeeper

import (
	"context"
	"io"
	"net"
	"testing"

	"github.com/benchctl/benchctl/core/driver"
)

func TestUnansweredProbeDoesNotDelayRecovery(t *testing.T) {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer listener.Close()
	go func() {
		for first := true; ; first = false {
			conn, err := listener.Accept()
			if err != nil {
				return
			}
			context.AfterFunc(t.Context(), func() { conn.Close() })
			if !first {
				_, _ = io.ReadFull(conn, make([]byte, len("srvr")))
				_, _ = io.WriteString(conn, "Mode: follower\n")
				conn.Close()
			}
		}
	}()
	ctx, cancel := context.WithTimeout(t.Context(), driver.AskWithin) // the first probe outlasts this
	defer cancel()
	if err := new(store).awaitServing(ctx, listener.Addr().String()); err != nil {
		t.Error(err)
	}
}
