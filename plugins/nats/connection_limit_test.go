package nats

import (
	"crypto/tls"
	"sync/atomic"
	"testing"
	"time"

	"github.com/nats-io/nats-server/v2/server"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/driver/drivertest"
)

// The client library moves on to the next server, and hides the refusal.
func TestAFullServerIsReportedAlthoughAnotherAccepts(t *testing.T) {
	t.Parallel()
	files := drivertest.NewCertificates(t)
	certificate, err := tls.LoadX509KeyPair(files.Certificate, files.Key)
	if err != nil {
		t.Fatal(err)
	}
	for _, secure := range []bool{false, true} {
		setup := driver.Setup{External: true}
		for range 2 {
			options := &server.Options{Host: "127.0.0.1", Port: server.RANDOM_PORT, MaxConn: 1, NoSigs: true}
			if secure {
				options.TLSConfig = &tls.Config{Certificates: []tls.Certificate{certificate}}
				options.TLSTimeout = time.Minute.Seconds()
				setup.Options = map[string]string{"tls-ca": files.CA}
			}
			running, err := server.NewServer(options)
			if err != nil {
				t.Fatal(err)
			}
			running.Start()
			defer running.Shutdown()
			if !running.ReadyForConnections(time.Minute) {
				t.Fatal("the server did not start")
			}
			setup.Endpoints = append(setup.Endpoints, running.Addr().String())
		}
		s, err := newStore(setup)
		if err != nil {
			t.Fatal(err)
		}
		var refused atomic.Bool
		s.Notify(func(i driver.Incident) {
			if i.Kind == driver.SessionRefused && i.Node == setup.Endpoints[0] {
				refused.Store(true)
			}
		})
		for _, want := range []bool{false, true} {
			conn, _, err := s.connect(setup.Endpoints, time.Minute)
			if err != nil {
				t.Fatal(err)
			}
			defer conn.Close()
			if refused.Load() != want {
				t.Errorf("with TLS %t, refused is %t", secure, !want)
			}
		}
	}
}
