package node

import (
	"bytes"
	"cmp"
	"context"
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/health/grpc_health_v1"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/deploy/host"
)

const (
	probeWithin = 5 * time.Second // servers on a busy machine may respond slowly
	maxAnswer   = 1 << 20         // maximum bytes of a response to read
)

// asker probes a node from the node's own host. It also reads the probe's TLS files there,
// resolving relative paths against dir.
type asker struct {
	host host.Host
	dir  string
}

func (m *member) probe(ctx context.Context, p driver.Probe) error {
	return asker{m.host, m.place.Dir}.ask(ctx, p)
}

// ask runs a probe once.
func (a asker) ask(ctx context.Context, p driver.Probe) error {
	if p.Address == "" {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, probeWithin)
	defer cancel()
	scheme, address, found := strings.Cut(p.Address, "://")
	if !found {
		scheme, address = "tcp", p.Address
	}
	var secure *tls.Config
	if slices.Contains([]string{"tls", "https", "grpcs"}, scheme) {
		var err error
		if secure, err = a.secured(ctx, p.TLS); err != nil {
			return err
		}
	}
	switch scheme {
	case "tcp", "tls":
		return a.text(ctx, p, address, secure)
	case "http", "https":
		return a.http(ctx, p, secure)
	case "grpc", "grpcs":
		return a.health(ctx, address, secure)
	}
	return fmt.Errorf("unsupported probe scheme %s: use tls, http, https, grpc, grpcs, or host:port alone", scheme)
}

// secured builds a TLS client configuration from files.
func (a asker) secured(ctx context.Context, files driver.Files) (*tls.Config, error) {
	read := func(path string) ([]byte, error) {
		if !filepath.IsAbs(path) {
			path = filepath.Join(a.dir, path)
		}
		return a.host.ReadFile(ctx, path, 0, maxAnswer)
	}
	config := &tls.Config{MinVersion: tls.VersionTLS12, ServerName: files.ServerName, InsecureSkipVerify: files.SkipVerify} //nolint:gosec // the user's choice
	if files.CA != "" {
		pem, err := read(files.CA)
		if err != nil {
			return nil, err
		}
		config.RootCAs = x509.NewCertPool()
		if !config.RootCAs.AppendCertsFromPEM(pem) {
			return nil, fmt.Errorf("no PEM certificate found in %s", files.CA)
		}
	}
	if files.Certificate != "" {
		certificate, err := read(files.Certificate)
		if err != nil {
			return nil, err
		}
		key, err := read(files.Key)
		if err != nil {
			return nil, err
		}
		pair, err := tls.X509KeyPair(certificate, key)
		if err != nil {
			return nil, err
		}
		config.Certificates = []tls.Certificate{pair}
	}
	return config, nil
}

// dial connects to an address, with TLS if secure is not nil.
func (a asker) dial(ctx context.Context, address string, secure *tls.Config) (net.Conn, error) {
	conn, err := a.host.Dial(ctx, "tcp", address)
	if err != nil || secure == nil {
		return conn, err
	}
	name, _, err := net.SplitHostPort(address)
	if err != nil {
		return nil, errors.Join(err, conn.Close())
	}
	secure = secure.Clone()
	secure.ServerName = cmp.Or(secure.ServerName, name)
	secured := tls.Client(conn, secure)
	if err := secured.HandshakeContext(ctx); err != nil {
		conn.Close()
		return nil, err
	}
	return secured, nil
}

// text sends p.Send and reads until the response contains p.Expect.
func (a asker) text(ctx context.Context, p driver.Probe, address string, secure *tls.Config) error {
	conn, err := a.dial(ctx, address, secure)
	if err != nil {
		return err
	}
	defer conn.Close()
	if p.Expect == "" {
		return nil
	}
	defer context.AfterFunc(ctx, func() { conn.Close() })()
	if _, err := conn.Write([]byte(p.Send)); err != nil {
		return err
	}
	var answer []byte
	buffer := make([]byte, 4096)
	for len(answer) < maxAnswer {
		n, err := conn.Read(buffer)
		answer = append(answer, buffer[:n]...)
		if bytes.Contains(answer, []byte(p.Expect)) {
			return nil
		}
		if err != nil {
			break
		}
	}
	return fmt.Errorf("it answered %.60q", answer)
}

// http runs an HTTP probe. It bypasses proxies and does not follow redirects, so that the
// node itself responds.
func (a asker) http(ctx context.Context, p driver.Probe, secure *tls.Config) error {
	method := http.MethodGet
	if p.Send != "" {
		method = http.MethodPost
	}
	request, err := http.NewRequestWithContext(ctx, method, p.Address, strings.NewReader(p.Send))
	if err != nil {
		return err
	}
	client := http.Client{
		Transport:     &http.Transport{DialContext: a.host.Dial, TLSClientConfig: secure, DisableKeepAlives: true},
		CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
	}
	response, err := client.Do(request)
	if err != nil {
		return err
	}
	defer response.Body.Close()
	answer, err := io.ReadAll(io.LimitReader(response.Body, maxAnswer))
	if err != nil {
		return err
	}
	defaultSuccess := p.Status == 0 && response.StatusCode/100 == 2 // without a status, the probe accepts any 2xx
	if response.StatusCode != p.Status && !defaultSuccess {
		return fmt.Errorf("it answered %s: %.60q", response.Status, answer)
	}
	if p.Field != "" {
		return expectField(answer, p.Field, p.Expect)
	}
	if !bytes.Contains(answer, []byte(p.Expect)) {
		return fmt.Errorf("it answered %.60q", answer)
	}
	return nil
}

// expectField looks up a dot-separated path of keys and indexes in a JSON document. If
// `want` is not empty, the value found must equal it.
func expectField(document []byte, path, want string) error {
	var value any
	decoder := json.NewDecoder(bytes.NewReader(document))
	decoder.UseNumber()
	if err := decoder.Decode(&value); err != nil {
		return fmt.Errorf("it answered %.60q, which is not JSON", document)
	}
	for name := range strings.SplitSeq(path, ".") {
		var there bool
		switch of := value.(type) {
		case map[string]any:
			value, there = of[name]
		case []any:
			i, err := strconv.Atoi(name)
			there = err == nil && 0 <= i && i < len(of)
			if there {
				value = of[i]
			}
		}
		if !there {
			return fmt.Errorf("it answered %.60q, which has no field %s", document, path)
		}
	}
	text, ok := value.(string)
	if !ok {
		written, err := json.Marshal(value)
		if err != nil {
			return err
		}
		text = string(written)
	}
	if want != "" && text != want {
		return fmt.Errorf("its field %s is %.60s", path, text)
	}
	return nil
}

// health calls the gRPC health service at host:port/service.
func (a asker) health(ctx context.Context, address string, secure *tls.Config) error {
	address, service, _ := strings.Cut(address, "/")
	transport := insecure.NewCredentials()
	if secure != nil {
		transport = credentials.NewTLS(secure)
	}
	dial := func(ctx context.Context, address string) (net.Conn, error) { return a.host.Dial(ctx, "tcp", address) }
	conn, err := grpc.NewClient(
		"passthrough:///"+address,
		grpc.WithTransportCredentials(transport),
		grpc.WithContextDialer(dial),
		grpc.WithDisableServiceConfig(),
	)
	if err != nil {
		return err
	}
	defer conn.Close()
	answer, err := grpc_health_v1.NewHealthClient(conn).Check(ctx, &grpc_health_v1.HealthCheckRequest{Service: service})
	if err != nil {
		return err
	}
	if answer.Status != grpc_health_v1.HealthCheckResponse_SERVING {
		return errors.New("it answered " + answer.Status.String())
	}
	return nil
}
