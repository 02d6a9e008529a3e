package client

import (
	"errors"
	"io"
	"log"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/internal/text/usererr"
)

// serve answers the first bytes of each connection, and closes the connection.
func serve(t *testing.T, answer func(request string) string) string {
	t.Helper()
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { l.Close() })
	go func() {
		for {
			conn, err := l.Accept()
			if err != nil {
				return
			}
			request := make([]byte, 4096)
			n, _ := conn.Read(request)
			conn.Write([]byte(answer(string(request[:n]))))
			conn.Close()
		}
	}()
	return l.Addr().String()
}

func always(reply string) func(string) string { return func(string) string { return reply } }

// The other stores are tested with real servers in internal/cli.
func TestStore(t *testing.T) {
	for name, c := range map[string]struct {
		answer func(string) string
		want   string
	}{
		"doozer":               {always("\x00\x00\x00\x05\x08\x81\x01\x18\x3e"), "doozer"},
		"doozer with a secret": {always("\x00\x00\x00\x06\x08\x81\x01\xa0\x06\x7f"), "doozer"},
		"postgres":             {always("N"), "postgres"},
		"a web server":         {always("HTTP/1.1 200 OK\r\n\r\netcd and Consul are stores"), ""},
		"an echo":              {func(request string) string { return request }, ""},
		"no reply":             {always(""), ""},
	} {
		if got := ProbedStore(t.Context(), serve(t, c.answer)); got != c.want {
			t.Errorf("%s: %q, want %q", name, got, c.want)
		}
	}
}

func TestStoreBehindTLS(t *testing.T) {
	server := httptest.NewUnstartedServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { w.Write([]byte(`{"etcdserver":"3.6.0"}`)) }))
	server.Config.ErrorLog = log.New(io.Discard, "", 0)
	server.StartTLS()
	defer server.Close()
	if got := ProbedStore(t.Context(), server.URL); got != "etcd" {
		t.Errorf("got %q", got)
	}
}

func TestExplain(t *testing.T) {
	redis := serve(t, always("-NOAUTH Authentication required.\r\n"))
	etcd := serve(t, always("HTTP/1.0 200 OK\r\n\r\n{\"etcdserver\":\"3.6.0\"}"))
	failure := errors.New("the driver's guess")
	for name, c := range map[string]struct {
		store           string
		endpoints       []string
		named, replaced bool
	}{
		"another store":           {"etcd", []string{"http://" + redis}, true, true},
		"the right store":         {"redis", []string{redis}, false, false},
		"the same protocol":       {"kine", []string{etcd}, false, false},
		"one endpoint of several": {"etcd", []string{etcd, redis}, true, false},
		"an unknown driver":       {"valkey", []string{redis}, true, false},
		"an unknown server":       {"etcd", []string{serve(t, always("?"))}, false, false},
	} {
		err := explainWrongStore(t.Context(), c.store, c.endpoints, failure)
		if !errors.Is(err, failure) || strings.Contains(err.Error(), redis) != c.named ||
			strings.Contains(err.Error(), failure.Error()) == c.replaced || (len(usererr.HintOf(err)) == 1) != c.replaced {
			t.Errorf("%s: %v", name, err)
		}
	}
}
