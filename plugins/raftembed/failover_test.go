package raftembed

import (
	"errors"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/testing/testenv"
)

func TestSessionFailsOverFromUnresponsiveNode(t *testing.T) {
	t.Parallel()
	testenv.Slow(t)
	r := deploy(t, 1, "placement", processes, "sync", "false", "heartbeat", "50ms", "election", "50ms")
	// The kernel accepts connections for a listener that never calls Accept, as it does
	// for a paused process.
	silent, err := new(net.ListenConfig).Listen(t.Context(), "tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer silent.Close()
	setup := r.setup
	setup.Endpoints = []string{silent.Addr().String(), setup.Endpoints[0]}
	store, err := r.driver.Open(t.Context(), setup)
	if err != nil {
		t.Fatal(err)
	}
	s, err := store.Session(t.Context(), 0)
	if err != nil {
		t.Fatal(err)
	}
	defer s.Close()
	if err := s.Create(t.Context(), []byte("/a"), nil); !errors.Is(err, driver.ErrTimeout) {
		t.Errorf("create on the silent node: %v, want a timeout", err)
	}
	if err := s.Create(t.Context(), []byte("/a"), nil); err != nil {
		t.Errorf("the operation after the timeout: %v", err)
	}
}

func defaultSetup(t *testing.T, nodes int, endpoints ...string) driver.Setup {
	t.Helper()
	options, err := driver.FillOptions("raftembed", Driver().Info().Options, nil)
	if err != nil {
		t.Fatal(err)
	}
	return driver.Setup{Nodes: nodes, Reads: driver.Linearizable, Options: options, Timeout: time.Minute, Endpoints: endpoints, External: len(endpoints) > 0}
}

func TestFailureDetectionIsTheHeartbeatTimeout(t *testing.T) {
	for nodes, want := range map[int]string{1: "", 3: "heartbeat timeout 500ms"} {
		if g, err := Driver().Guarantees(t.Context(), defaultSetup(t, nodes)); err != nil || g.FailureDetection != want {
			t.Errorf("%d nodes: %q, %v; want %q", nodes, g.FailureDetection, err, want)
		}
	}
}

func TestUnusableEndpointsAreRefused(t *testing.T) {
	web := httptest.NewUnstartedServer(http.NotFoundHandler())
	web.Config.ConnState = func(conn net.Conn, state http.ConnState) {
		if state == http.StateNew { // otherwise the server would wait for a line break
			_, _ = conn.Write([]byte("HTTP/1.1 400 Bad Request\r\n\r\n"))
		}
	}
	web.Start()
	defer web.Close()
	if _, err := Driver().Guarantees(t.Context(), defaultSetup(t, 1, web.URL)); err == nil || !strings.Contains(err.Error(), "has a scheme") {
		t.Errorf("a URL: %v", err)
	}
	_, err := Driver().Open(t.Context(), defaultSetup(t, 1, web.Listener.Addr().String()))
	if !driver.IsRefused(err) || !strings.Contains(err.Error(), "does not speak raftembed's protocol") {
		t.Errorf("a web server: %v", err)
	}
}
