package node

import (
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"io"
	"log"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials"
	"google.golang.org/grpc/health"
	"google.golang.org/grpc/health/grpc_health_v1"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/deploy/host"
)

// api simulates the HTTP API of a store.
func api(w http.ResponseWriter, r *http.Request) {
	switch r.URL.Path {
	case "/health":
		io.WriteString(w, `{"health":"true","nodes":[{"id":7,"leads":true},{"id":8,"leads":null}]}`)
	case "/leader":
		http.Redirect(w, r, "/health", http.StatusTemporaryRedirect)
	case "/busy":
		http.Error(w, "recovering", http.StatusServiceUnavailable)
	case "/echo":
		io.Copy(w, r.Body)
	}
}

// filesOf writes a server's self-signed certificate and key as a client's TLS files.
func filesOf(t *testing.T, dir string, pair tls.Certificate) driver.Files {
	t.Helper()
	key, err := x509.MarshalPKCS8PrivateKey(pair.PrivateKey)
	if err != nil {
		t.Fatal(err)
	}
	for name, block := range map[string]*pem.Block{
		"cert.pem": {Type: "CERTIFICATE", Bytes: pair.Certificate[0]}, "key.pem": {Type: "PRIVATE KEY", Bytes: key},
	} {
		if err := os.WriteFile(filepath.Join(dir, name), pem.EncodeToMemory(block), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	return driver.Files{CA: filepath.Join(dir, "cert.pem"), Certificate: "cert.pem", Key: "key.pem"}
}

func TestProbes(t *testing.T) {
	plain := httptest.NewServer(http.HandlerFunc(api))
	defer plain.Close()
	overTLS := httptest.NewUnstartedServer(http.HandlerFunc(api))
	overTLS.TLS = &tls.Config{ClientAuth: tls.RequireAnyClientCert}
	overTLS.Config.ErrorLog = log.New(io.Discard, "", 0)
	overTLS.StartTLS()
	defer overTLS.Close()
	dir := t.TempDir()
	client := filesOf(t, dir, overTLS.TLS.Certificates[0])
	misnamed := client
	misnamed.ServerName = "other.test"
	healthy := func(options ...grpc.ServerOption) string {
		l, err := net.Listen("tcp", "127.0.0.1:0")
		if err != nil {
			t.Fatal(err)
		}
		s, state := grpc.NewServer(options...), health.NewServer()
		state.SetServingStatus("sleeping", grpc_health_v1.HealthCheckResponse_NOT_SERVING)
		grpc_health_v1.RegisterHealthServer(s, state)
		go s.Serve(l)
		t.Cleanup(s.Stop)
		return l.Addr().String()
	}
	http, https := plain.URL, overTLS.URL
	grpcs := "grpcs://" + healthy(grpc.Creds(credentials.NewTLS(&tls.Config{ClientAuth: tls.RequireAnyClientCert, Certificates: overTLS.TLS.Certificates})))
	grpc := "grpc://" + healthy()

	// The first use of the system's certificates parses them all, which can outlast a probe's
	// timeout under the race detector.
	if _, err := x509.SystemCertPool(); err != nil {
		t.Fatal(err)
	}

	const yes = ""
	for _, test := range []struct {
		probe driver.Probe
		want  string // substring of the error; empty means success
	}{
		{driver.Probe{Address: http}, yes},
		{driver.Probe{Address: http + "/health", Expect: `"health":"true"`}, yes},
		{driver.Probe{Address: http + "/health", Expect: "false"}, `it answered "{\"health\"`},
		{driver.Probe{Address: http + "/health", Field: "health", Expect: "true"}, yes},
		{driver.Probe{Address: http + "/health", Field: "health", Expect: "tru"}, "its field health is true"},
		{driver.Probe{Address: http + "/health", Field: "nodes.0.leads", Expect: "true"}, yes},
		{driver.Probe{Address: http + "/health", Field: "nodes.0.id", Expect: "7"}, yes},
		{driver.Probe{Address: http + "/health", Field: "nodes.1.leads"}, yes},
		{driver.Probe{Address: http + "/health", Field: "nodes.1.leads", Expect: "true"}, "its field nodes.1.leads is null"},
		{driver.Probe{Address: http + "/health", Field: "nodes.2.leads"}, "which has no field nodes.2.leads"},
		{driver.Probe{Address: http + "/health", Field: "health.x"}, "which has no field health.x"},
		{driver.Probe{Address: http + "/busy"}, `it answered 503 Service Unavailable: "recovering`},
		{driver.Probe{Address: http + "/busy", Status: 503, Expect: "recovering"}, yes},
		{driver.Probe{Address: http + "/busy", Status: 503, Field: "x"}, "which is not JSON"},
		{driver.Probe{Address: http + "/health", Status: 204}, "it answered 200 OK"},
		{driver.Probe{Address: http + "/leader"}, "it answered 307"}, // followers redirect to the leader
		{driver.Probe{Address: http + "/echo", Send: "{}", Expect: "{}"}, yes},
		{driver.Probe{Address: https + "/health", Expect: "health", TLS: client}, yes},
		{driver.Probe{Address: https + "/health", TLS: driver.Files{CA: client.CA}}, "certificate"},
		{driver.Probe{Address: https + "/health"}, "certificate signed by unknown authority"},
		{driver.Probe{Address: "tls" + strings.TrimPrefix(https, "https"), TLS: client, Send: "GET /health HTTP/1.0\r\n\r\n", Expect: "nodes"}, yes},
		{driver.Probe{Address: strings.TrimPrefix(http, "http://"), Send: "GET /health HTTP/1.0\r\n\r\n", Expect: "nodes"}, yes},
		{driver.Probe{Address: strings.TrimPrefix(http, "http://")}, yes},
		{driver.Probe{Address: grpc}, yes},
		{driver.Probe{Address: grpc + "/sleeping"}, "it answered NOT_SERVING"},
		{driver.Probe{Address: grpc + "/unknown"}, "unknown service"},
		{driver.Probe{Address: grpcs, TLS: client}, yes},
		{driver.Probe{Address: grpcs}, "certificate"},
		{driver.Probe{Address: grpcs, TLS: misnamed}, "not other.test"},
		{driver.Probe{Address: https, TLS: misnamed}, "not other.test"},
		{driver.Probe{Address: "tls" + strings.TrimPrefix(https, "https"), TLS: misnamed}, "not other.test"},
		{driver.Probe{Address: "udp://127.0.0.1:1"}, "unsupported probe scheme udp"},
		{driver.Probe{Address: https, TLS: driver.Files{CA: "nowhere.pem"}}, "nowhere.pem: no such file"},
		{driver.Probe{}, yes},
	} {
		err := asker{host.This, dir}.ask(t.Context(), test.probe)
		if (err == nil) != (test.want == yes) || err != nil && !strings.Contains(err.Error(), test.want) {
			t.Errorf("%+v: %v, want %q", test.probe, err, test.want)
		}
	}
}
