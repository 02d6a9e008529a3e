package node

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strings"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/deploy/host"
	"github.com/benchctl/benchctl/internal/moreslices"
)

// Fetcher sends the same request to a node on each call and returns the whole response. It
// keeps its HTTP connection open, bypasses proxies and follows no redirects. It is not
// safe for concurrent use.
type Fetcher struct {
	asker
	request   driver.Probe
	secure    *tls.Config     // nil without TLS
	transport *http.Transport // nil before the first request
}

// NewFetcher returns a Fetcher that connects from a host. It uses only the fields Address,
// Send and TLS of the request.
func NewFetcher(from host.Host, request driver.Probe) *Fetcher {
	return &Fetcher{host: from, request: request}
}

// Fetcher returns a Fetcher that connects from a node's own host.
func (c *Cluster) Fetcher(node string, request driver.Probe) (*Fetcher, error) {
	m, err := c.member(node)
	if err != nil {
		return nil, err
	}
	return &Fetcher{asker: asker{m.host, m.place.Dir}, request: request}, nil
}

// Fetch sends one request from a node's own host: see [Fetcher.Fetch].
func (c *Cluster) Fetch(ctx context.Context, node string, request driver.Probe, limit int64) ([]byte, error) {
	f, err := c.Fetcher(node, request)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	return f.Fetch(ctx, limit)
}

// Places returns the nodes' places, in the same order as [Cluster.Names].
func (c *Cluster) Places() []driver.Place {
	return moreslices.Map(c.nodes, func(m *member) driver.Place { return m.place })
}

// Fetch sends the request and returns the response, which may have at most `limit` bytes.
// Over plain TCP, the response ends when the node closes the connection. There is no
// timeout other than that of ctx.
func (f *Fetcher) Fetch(ctx context.Context, limit int64) (_ []byte, err error) {
	scheme, address, found := strings.Cut(f.request.Address, "://")
	if !found {
		scheme, address = "tcp", f.request.Address
	}
	if f.transport == nil {
		if scheme == "tls" || scheme == "https" {
			if f.secure, err = f.secured(ctx, f.request.TLS); err != nil {
				return nil, err
			}
		}
		// Compressing the response would cost the node more than sending it uncompressed.
		f.transport = &http.Transport{DialContext: f.host.Dial, TLSClientConfig: f.secure, DisableCompression: true}
	}
	switch scheme {
	case "tcp", "tls":
		return f.fetchText(ctx, address, limit)
	case "http", "https":
		return f.fetchHTTP(ctx, limit)
	}
	return nil, fmt.Errorf("unsupported scheme %s: use tls, http, https, or host:port alone", scheme)
}

func (f *Fetcher) fetchText(ctx context.Context, address string, limit int64) ([]byte, error) {
	conn, err := f.dial(ctx, address, f.secure)
	if err != nil {
		return nil, err
	}
	defer conn.Close()
	defer context.AfterFunc(ctx, func() { conn.Close() })()
	if _, err := io.WriteString(conn, f.request.Send); err != nil {
		return nil, err
	}
	answer, err := readAtMost(conn, limit)
	if ctx.Err() != nil {
		return nil, ctx.Err()
	}
	if errors.Is(err, io.ErrUnexpectedEOF) { // the node closed a TLS connection without notice
		err = nil
	}
	return answer, err
}

func (f *Fetcher) fetchHTTP(ctx context.Context, limit int64) ([]byte, error) {
	method := http.MethodGet
	if f.request.Send != "" {
		method = http.MethodPost
	}
	request, err := http.NewRequestWithContext(ctx, method, f.request.Address, strings.NewReader(f.request.Send))
	if err != nil {
		return nil, err
	}
	response, err := f.transport.RoundTrip(request)
	if err != nil {
		return nil, err
	}
	defer response.Body.Close()
	answer, err := readAtMost(response.Body, limit)
	if err == nil && response.StatusCode/100 != 2 {
		return nil, fmt.Errorf("it answered %s: %.60q", response.Status, answer)
	}
	return answer, err
}

func readAtMost(r io.Reader, limit int64) ([]byte, error) {
	answer, err := io.ReadAll(io.LimitReader(r, limit+1))
	if int64(len(answer)) > limit {
		return nil, fmt.Errorf("the response is larger than %d bytes", limit)
	}
	return answer, err
}

// Close closes the idle connection, if there is one.
func (f *Fetcher) Close() {
	if f.transport != nil {
		f.transport.CloseIdleConnections()
	}
}
