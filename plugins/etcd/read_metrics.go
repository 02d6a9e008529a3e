package etcd

import (
	"context"
	"errors"
	"fmt"
	"io"
	"math"
	"net"
	"net/http"
	"regexp"
	"strconv"
	"strings"

	"github.com/coreos/go-semver/semver"
)

// maxMetricsBytes limits how much of a /metrics response is read.
const maxMetricsBytes = 16 << 20

// metrics is a member's /metrics page.
type metrics string

// metrics fetches the page of an endpoint.
func (s *store) metrics(ctx context.Context, endpoint string) (metrics, error) {
	scheme, address, _ := strings.Cut(endpoint, "://")
	transport := &http.Transport{TLSClientConfig: s.tls, DisableKeepAlives: true, DisableCompression: true} // Proxy is nil, so HTTP proxies are bypassed
	if strings.HasPrefix(scheme, "unix") {
		socket := address
		transport.DialContext = func(ctx context.Context, _, _ string) (net.Conn, error) {
			return new(net.Dialer).DialContext(ctx, "unix", socket)
		}
		scheme, address = strings.Replace(scheme, "unix", "http", 1), "localhost"
	}
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, scheme+"://"+strings.TrimRight(address, "/")+"/metrics", nil)
	if err != nil {
		return "", err
	}
	resp, err := transport.RoundTrip(request) // a redirect could lead to another server's metrics
	if err != nil {
		if strings.Contains(err.Error(), "malformed HTTP") { // the text quotes HTTP/2 frames
			return "", errOnlyGRPC
		}
		return "", fmt.Errorf("get /metrics: %w", err)
	}
	defer resp.Body.Close()
	if resp.StatusCode != http.StatusOK {
		return "", fmt.Errorf("get /metrics: HTTP status %d", resp.StatusCode)
	}
	page, err := io.ReadAll(io.LimitReader(resp.Body, maxMetricsBytes))
	if err != nil {
		return "", fmt.Errorf("get /metrics: %w", err)
	}
	return metrics(page), nil
}

var errOnlyGRPC = errors.New("get /metrics: the port serves only gRPC")

// sampleTail matches what follows the name of a sample: labels, value and timestamp.
var sampleTail = regexp.MustCompile(`^(?:\{(.*)\})?[ \t]+(\S+)(?:[ \t]+-?\d+)?\s*\n$`)

// sample returns the labels and the value of a metric. It fails unless the page has exactly
// one such sample, on a complete line.
func (m metrics) sample(name string) (labels string, value float64, err error) {
	var found [][]string
	for line := range strings.Lines(string(m)) {
		if tail, ok := strings.CutPrefix(line, name); ok {
			if match := sampleTail.FindStringSubmatch(tail); match != nil {
				found = append(found, match)
			}
		}
	}
	switch {
	case len(found) == 0:
		return "", 0, fmt.Errorf("/metrics has no %s", name)
	case len(found) > 1:
		return "", 0, fmt.Errorf("/metrics has %d values of %s", len(found), name)
	}
	value, err = strconv.ParseFloat(found[0][2], 64)
	if err != nil || math.IsNaN(value) || math.IsInf(value, 0) {
		return "", 0, fmt.Errorf("/metrics has the invalid value %.30q for %s", found[0][2], name)
	}
	return found[0][1], value, nil
}

// bytes returns a metric that is a size. It rejects 0, returns -1 for any negative value, and caps a value that would overflow.
func (m metrics) bytes(name string) (int64, error) {
	_, value, err := m.sample(name)
	switch {
	case err != nil:
		return 0, err
	case math.Abs(value) < 1:
		return 0, fmt.Errorf("/metrics has the invalid value %v for %s", value, name)
	}
	return int64(max(-1, min(value, 1<<62))), nil
}

// label returns the value of the label `name` of the metric etcd_NAME, which is how etcd publishes its ID and version.
func (m metrics) label(name string) (string, error) {
	labels, _, err := m.sample("etcd_" + name)
	if err != nil {
		return "", err
	}
	_, rest, ok := strings.Cut(","+labels, ","+name+`="`)
	if !ok {
		return "", fmt.Errorf("/metrics has no label %s", name)
	}
	value, _, _ := strings.Cut(rest, `"`)
	return value, nil
}

// version returns the server's version.
func (m metrics) version() (*semver.Version, error) {
	text, err := m.label("server_version")
	if err != nil {
		return nil, err
	}
	return semver.NewVersion(text)
}
