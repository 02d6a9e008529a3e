package zookeeper

import (
	"fmt"
	"io"
	"net"
	"testing"
	"time"

	"github.com/benchctl/benchctl/core/driver"
)

// delayed is a writer that delays each write.
type delayed struct {
	io.Writer
	by time.Duration
}

func (d delayed) Write(p []byte) (int, error) {
	time.Sleep(d.by)
	return d.Writer.Write(p)
}

// distant returns the address of a proxy that delays each request to a server.
func distant(t *testing.T, server string, by time.Duration) string {
	t.Helper()
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { listener.Close() })
	go func() {
		for {
			near, err := listener.Accept()
			if err != nil {
				return
			}
			far, err := net.Dial("tcp", server)
			if err != nil {
				near.Close()
				continue
			}
			go func() { _, _ = io.Copy(delayed{far, by}, near); far.Close() }()
			go func() { _, _ = io.Copy(near, far); near.Close() }()
		}
	}()
	return listener.Addr().String()
}

func TestInitialWatchReadMayExceedTimeout(t *testing.T) {
	t.Parallel()
	const keys = 30
	setup := deploy(t, Driver(), driver.Setup{Timeout: 5 * time.Second, Options: quick()}).Setup
	writer := open(t, setup).must(t, 0)
	for i := range keys {
		if err := writer.Create(t.Context(), fmt.Appendf(nil, "/w/%d", i), nil); err != nil {
			t.Fatal(err)
		}
	}
	setup.Endpoints = []string{distant(t, setup.Endpoints[0], setup.Timeout/keys)}
	events, err := open(t, setup).must(t, 0).Watch(t.Context(), []byte("/w/"))
	if err != nil {
		t.Fatal(err)
	}
	if err := writer.Set(t.Context(), []byte("/w/9"), []byte("new")); err != nil { // the watch read this key last
		t.Fatal(err)
	}
	if e := <-events; e.Type != driver.Changed || e.Key != "/w/9" {
		t.Errorf("%+v", e)
	}
}
