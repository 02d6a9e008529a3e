package experiment

import (
	"fmt"
	"net"
	"net/netip"
	"regexp"
	"strconv"
	"strings"

	"github.com/benchctl/benchctl/internal/text/usererr"
)

// CheckEndpoints rejects unusable and duplicate endpoints. Each endpoint must be a
// different node.
func CheckEndpoints(store string, endpoints []string) error {
	first := map[string]string{}
	for _, endpoint := range endpoints {
		if HoldsCredentials(endpoint) {
			return fmt.Errorf("an endpoint of %s contains a user name or password: remove it, and use the option `credentials` if the store has one", store)
		}
		address := Address(endpoint)
		if address == "" {
			return usererr.Errorf(ErrEndpoints, "an endpoint of %s is empty: give each node's address, such as 10.0.0.1:2379", store)
		}
		if other, twice := first[address]; twice {
			same := fmt.Sprintf("%s twice", endpoint)
			if other != endpoint {
				same = fmt.Sprintf("%s and %s, which are the same address", other, endpoint)
			}
			return usererr.Errorf(ErrEndpoints, "the endpoints of %s include %s: name each node once", store, same)
		}
		first[address] = endpoint
	}
	return nil
}

// roleInURL matches a PostgreSQL URL up to its role. In other URLs, a user name without a password may be a token.
var roleInURL = regexp.MustCompile(`postgres(ql)?://[^:@/]+@`)

// HoldsCredentials reports whether an endpoint has user information that may be secret, and so must not be archived.
func HoldsCredentials(endpoint string) bool {
	return strings.Count(endpoint, "@") > len(roleInURL.FindAllString(endpoint, 1))
}

// sshPrefix matches what may precede the user in a host's name.
var sshPrefix = regexp.MustCompile(`^ssh:(ssh://|//)?`)

// CheckHosts rejects a host whose name holds a password, without repeating it. Names are archived.
func CheckHosts(names ...string) error {
	for _, name := range names {
		user := sshPrefix.ReplaceAllString(name[:strings.LastIndexByte(name, '@')+1], "")
		if strings.Contains(user, ":") {
			return usererr.Usagef("a host contains a password, which ssh cannot use: remove it, and log in with a key")
		}
	}
	return nil
}

// defaultPorts gives the port, by scheme, for URLs that omit it.
var defaultPorts = map[string]string{"http": "80", "https": "443", "postgres": "5432", "postgresql": "5432"}

// Address returns an endpoint's normalized host:port, or "" if the endpoint is empty.
func Address(endpoint string) string {
	endpoint = strings.ToLower(strings.TrimSpace(endpoint))
	scheme, rest, ok := strings.Cut(endpoint, "://")
	if !ok {
		scheme, rest = "", endpoint
	}
	if end := strings.IndexAny(rest, "/?"); end > 0 && !strings.HasPrefix(endpoint, "unix") {
		rest = rest[:end]
	}
	rest = rest[strings.LastIndexByte(rest, '@')+1:]
	rest = strings.TrimRight(rest, "/")
	if strings.Trim(rest, ":[]") == "" {
		return ""
	}
	host, port, err := net.SplitHostPort(rest)
	if err != nil {
		host, port = strings.Trim(rest, "[]"), defaultPorts[scheme]
	}
	if n, err := strconv.Atoi(port); err == nil {
		port = strconv.Itoa(n)
	}
	host = strings.TrimSuffix(host, ".")
	if host == "localhost" {
		host = "127.0.0.1"
	}
	if ip, err := netip.ParseAddr(host); err == nil {
		host = ip.Unmap().String()
	}
	return net.JoinHostPort(host, port)
}
