package client

import (
	"context"
	"crypto/tls"
	"fmt"
	"io"
	"net"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/benchctl/benchctl/internal/text/usererr"
)

// This file recognizes the store behind an endpoint, so that an error can say that the
// user named the wrong store. Its probes only read, and carry no credentials.

const (
	allWithin    = 4 * time.Second        // for all probes of one endpoint
	answerWithin = 500 * time.Millisecond // a server of another protocol may wait for more input
	longestReply = 4096
	maxEndpoints = 9 // the first few show whether the cluster is another store
)

// A probe is a request and the replies that identify a store.
type probe struct {
	request string // HOST stands for the endpoint's address
	replies map[string]*regexp.Regexp
}

// probes are tried in order, each on a new connection. The order keeps each request away from
// the stores that it would disturb: Doozer would read the later ones as a huge length, and Redis
// logs an HTTP request as an attack.
var probes = []probe{
	{"\x00\x00\x00\x05\x08\x81\x01\x10\x05", map[string]*regexp.Regexp{ // Doozer's REV, with tag 129
		"doozer": regexp.MustCompile(`(?s)^\x00\x00\x00.\x08\x81\x01(\x18|\xa0\x06)`),
		"nats":   regexp.MustCompile(`^INFO \{.*"server_id"`), // sent unasked
	}},
	{"srvr\r\n\r\n", map[string]*regexp.Regexp{
		"zookeeper": regexp.MustCompile(`^(Zoo[kK]eeper version: |This ZooKeeper instance is not currently serving|srvr is not executed)`),
		"redis":     regexp.MustCompile(`^-(ERR unknown command|NOAUTH |DENIED Redis)`),
	}},
	{"GET /version HTTP/1.0\r\nHost: HOST\r\n\r\n", map[string]*regexp.Regexp{
		"etcd": regexp.MustCompile(`(?s)^HTTP/1\.. 200 .*\{"etcdserver":`),
	}},
	{"GET /v1/catalog/datacenters HTTP/1.0\r\nHost: HOST\r\n\r\n", map[string]*regexp.Regexp{
		"consul": regexp.MustCompile(`(?s)^HTTP/1\.. .*\r\n(X-Consul-|\r\n\[\s*"[\w-]+")`),
	}},
	{"\x0e\x00\x00\x00\x00\x00\x5e\x40\x3b\x00\x00\x00\x00\x13\x00\x00\x00\x00", map[string]*regexp.Regexp{ // raftembed's describe
		"raftembed": regexp.MustCompile(`(?s)^.\x00\x00\x00\x00.(\x05fsync|\x06memory)\x00\x00$`),
	}},
	{"\x00\x00\x00\x08\x04\xd2\x16\x2f", map[string]*regexp.Regexp{ // PostgreSQL's SSLRequest
		"postgres": regexp.MustCompile(`^[SN]$`),
	}},
}

// ProbedStore returns the name of the store that answers at an endpoint, or "" if it is unknown.
func ProbedStore(ctx context.Context, endpoint string) string {
	address := strings.TrimSpace(endpoint)
	network := "tcp"
	if scheme, socket, _ := strings.Cut(address, ":"); scheme == "unix" || scheme == "unixs" {
		network, address = "unix", strings.TrimPrefix(socket, "//")
	} else if strings.HasPrefix(address, "/") {
		network = "unix"
	} else if u, err := url.Parse(address); err == nil && u.Host != "" {
		address = u.Host
	}
	ctx, cancel := context.WithTimeout(ctx, allWithin)
	defer cancel()
	for _, secure := range []bool{false, true} {
		for _, p := range probes {
			store, err := p.try(ctx, network, address, secure)
			if store != "" || err != nil {
				return store
			}
		}
	}
	return ""
}

// try sends the request and returns the store whose reply arrives. It fails only if it cannot
// connect.
func (p probe) try(ctx context.Context, network, address string, secure bool) (store string, err error) {
	dial := (&net.Dialer{}).DialContext
	if secure {
		// The certificate does not matter, because the request is public and the reply only words an error.
		dial = (&tls.Dialer{Config: &tls.Config{InsecureSkipVerify: true}}).DialContext
	}
	conn, err := dial(ctx, network, address)
	if err != nil {
		return "", err
	}
	defer conn.Close()
	ctx, cancel := context.WithTimeout(ctx, answerWithin)
	defer cancel()
	defer context.AfterFunc(ctx, func() { conn.Close() })()
	host := address
	if network == "unix" {
		host = "localhost"
	}
	_, _ = io.WriteString(conn, strings.ReplaceAll(p.request, "HOST", host)) // a greeting may still be readable
	reply := make([]byte, longestReply)
	for n := 0; n < len(reply); {
		more, err := conn.Read(reply[n:])
		n += more
		for store, pattern := range p.replies {
			if pattern.MatchString(latin1(reply[:n])) {
				return store, nil
			}
		}
		if err != nil {
			break
		}
	}
	return "", nil
}

// latin1 turns each byte into the character with that number, since patterns match characters.
func latin1(b []byte) string {
	text := make([]rune, len(b))
	for i, c := range b {
		text[i] = rune(c)
	}
	return string(text)
}

// protocolOf returns the name under which [ProbedStore] reports the servers of a driver, or "" if this
// package does not know the driver.
func protocolOf(store string) string {
	if store == "kine" {
		return "etcd"
	}
	if slices.ContainsFunc(probes, func(p probe) bool { return p.replies[store] != nil }) {
		return store
	}
	return ""
}

// explainWrongStore takes the error with which a store's driver failed to use some endpoints. If another
// store answers there, the returned error says so. Otherwise it returns `failure`.
func explainWrongStore(ctx context.Context, store string, endpoints []string, failure error) error {
	found := make([]string, min(len(endpoints), maxEndpoints))
	var probing sync.WaitGroup
	for i := range found {
		probing.Go(func() { found[i] = ProbedStore(ctx, endpoints[i]) })
	}
	probing.Wait()
	own := protocolOf(store)
	i := slices.IndexFunc(found, func(name string) bool { return name != "" && name != own })
	switch {
	case i < 0:
		return failure
	case own == "": // another author's driver may be meant for such a server
		return fmt.Errorf("%w (the server at %s answers as %s)", failure, endpoints[i], found[i])
	}
	text := fmt.Sprintf("the server at %s is %s, not %s", endpoints[i], found[i], store)
	if slices.Contains(found, own) {
		return fmt.Errorf("%s; %w", text, failure)
	}
	// The text replaces the message of the driver's error, which could only guess at the cause.
	return usererr.WithValue(usererr.MatchStore, found[i], usererr.Errorf(failure, "%s", text))
}
