package safety

import (
	"net"
	"net/url"
	"strings"
	"time"
)

// EndpointTimeout bounds the wait for an endpoint that is down.
const EndpointTimeout = 3 * time.Second

// RemoteAddress returns the host and port of an endpoint, or "" if it has none or is on the loopback interface.
func RemoteAddress(endpoint string) string {
	if !strings.Contains(endpoint, "://") {
		endpoint = "//" + endpoint
	}
	u, err := url.Parse(endpoint)
	if err != nil || u.Port() == "" || strings.HasPrefix(u.Scheme, "unix") || u.Hostname() == "localhost" || net.ParseIP(u.Hostname()).IsLoopback() {
		return ""
	}
	return u.Host
}
