package driver_test

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"io"
	"log"
	"net"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/benchctl/benchctl/core/driver"
)

func TestAwaitNamesTheCause(t *testing.T) {
	plain, secure := httptest.NewServer(nil), httptest.NewUnstartedServer(nil)
	secure.Config.ErrorLog = log.New(io.Discard, "", 0)
	secure.StartTLS()
	defer plain.Close()
	defer secure.Close()
	// Nothing listens on the local port of a connection, and no other process is given it.
	held, err := net.Dial("tcp", plain.Listener.Addr().String())
	if err != nil {
		t.Fatal(err)
	}
	defer held.Close()
	stopped := &httptest.Server{URL: "http://" + held.LocalAddr().String()}
	// An empty pool avoids loading the system's certificates.
	dialer := tls.Dialer{Config: &tls.Config{RootCAs: x509.NewCertPool()}}
	handshake := func(ctx context.Context, address string) error {
		conn, err := dialer.DialContext(ctx, "tcp", address)
		if err == nil {
			conn.Close()
		}
		return err
	}
	fails := func(err error) func(context.Context, string) error {
		return func(context.Context, string) error { return err }
	}
	for name, c := range map[string]struct {
		server  *httptest.Server
		knock   func(context.Context, string) error
		retries bool
		want    string
	}{
		"TLS to a plain port": {plain, handshake, false, "does not look like a TLS handshake"},
		"unknown authority":   {secure, handshake, false, "failed to verify certificate"},
		"unknown host":        {plain, fails(&net.DNSError{Err: "no such host", IsNotFound: true}), false, "no such host"},
		"another protocol":    {plain, fails(io.EOF), true, "EOF: every endpoint accepts connections"},
		"nothing listens":     {stopped, fails(errors.New("refused")), true, "refused: check that enough servers are running"},
	} {
		t.Run(name, func(t *testing.T) {
			within := time.Minute
			if c.retries {
				within = 10 * time.Millisecond
			}
			ctx, cancel := context.WithTimeout(t.Context(), within)
			defer cancel()
			knocks := 0
			err := driver.Setup{External: true, Endpoints: []string{c.server.URL}}.Await(ctx, "store", "server", func(ctx context.Context) error {
				knocks++
				return c.knock(ctx, c.server.URL[strings.LastIndex(c.server.URL, "/")+1:])
			})
			if err == nil || !strings.Contains(err.Error(), c.want) || !c.retries && knocks != 1 {
				t.Errorf("after %d attempts: %v; want %q", knocks, err, c.want)
			}
		})
	}
}

func TestAwaitTriesPastOneUnusableEndpoint(t *testing.T) {
	answers := []error{&net.DNSError{IsNotFound: true}, nil}
	err := driver.Setup{External: true, Endpoints: []string{"127.0.0.1:1", "127.0.0.1:2"}}.Await(t.Context(), "store", "server", func(context.Context) (err error) {
		err, answers = answers[0], answers[1:]
		return err
	})
	if err != nil {
		t.Error(err)
	}
}
