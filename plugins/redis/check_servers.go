package redis

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"time"

	"github.com/redis/rueidis"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/plugins/internal/clustertls"
)

const (
	// stragglerWait is how long a survey waits for other endpoints once the primary has answered.
	stragglerWait = 2 * time.Second
	// plaintextAfter is how long a TLS handshake may take before the server is tried without TLS.
	plaintextAfter = 500 * time.Millisecond
)

// errConnectionClosed reports a connection that was closed without a reply, which is how a
// TLS server reacts to a plaintext client. A proxy does the same when its backend is down,
// so the error is final only if no primary is found.
var errConnectionClosed = errors.New("the server closed the connection without a reply: if it requires TLS, set the option redis.tls-ca; " +
	"otherwise check that it is a Redis server")

// node holds the information that the server at an endpoint reports.
type node struct {
	endpoint string
	err      error // set if the server is unreachable or unusable
	primary  bool
	version  string

	info      map[string]string // fields of INFO; nil if the user may not call it
	config    map[string]string // result of CONFIG GET
	configErr error
}

// survey inspects all endpoints concurrently and returns the primary and the others.
// An error that retrying cannot fix is marked with driver.Refused.
func (s *store) survey(ctx context.Context) (primary *node, others []*node, err error) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	nodes := make([]*node, len(s.setup.Endpoints))
	var inspections sync.WaitGroup
	for i, endpoint := range s.setup.Endpoints {
		inspections.Go(func() {
			nodes[i] = s.inspect(ctx, endpoint)
			if nodes[i].primary {
				time.AfterFunc(stragglerWait, cancel)
			}
		})
	}
	inspections.Wait()
	var failed *node
	for _, n := range nodes {
		switch {
		case driver.IsRefused(n.err):
			return nil, nil, s.at(n)
		case n.err != nil:
			if failed == nil || errors.Is(n.err, errConnectionClosed) {
				failed = n
			}
			others = append(others, n)
		case !n.primary:
			others = append(others, n)
		case primary != nil:
			return nil, nil, driver.Refused(fmt.Errorf("%s and %s are both primaries: name one primary and its replicas, each once",
				primary.endpoint, n.endpoint))
		default:
			primary = n
		}
	}
	switch {
	case primary != nil:
		return primary, others, nil
	case failed == nil:
		return nil, nil, driver.Refused(noPrimary(nodes))
	case s.setup.External && errors.Is(failed.err, errConnectionClosed):
		return nil, nil, driver.Refused(s.at(failed))
	}
	return nil, nil, failed.err
}

// at returns a node's error. If there are several endpoints, the error includes the node's
// endpoint.
func (s *store) at(n *node) error {
	if len(s.setup.Endpoints) == 1 {
		return n.err
	}
	return fmt.Errorf("%s: %w", n.endpoint, n.err)
}

func noPrimary(replicas []*node) error {
	for _, n := range replicas {
		if host := n.info["master_host"]; host != "" {
			return fmt.Errorf("every endpoint is a replica: name the primary too, which is %s", net.JoinHostPort(host, n.info["master_port"]))
		}
	}
	return errors.New("every endpoint is a replica: name the primary too")
}

// inspect queries a server's role and settings. Only the HELLO command has to succeed, and
// no ACL can deny HELLO.
func (s *store) inspect(ctx context.Context, endpoint string) *node {
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	if s.tls != nil { // a plaintext server treats the TLS handshake as an unfinished command, and never replies
		defer time.AfterFunc(min(plaintextAfter, s.setup.Timeout/2), func() {
			if answersPlaintext(ctx, endpoint) {
				cancel(driver.Refused(errors.New("the server does not use TLS: " +
					"omit the options redis.tls-ca, redis.tls-cert and redis.tls-key, or use its tls-port; without TLS, a password is sent in clear text")))
			}
		}).Stop()
	}
	n := &node{endpoint: endpoint}
	err := s.visit(ctx, endpoint, func(client rueidis.Client) (err error) {
		if err := n.hello(client); err != nil {
			return err
		}
		if n.info, err = info(background, client, "server", "memory", "replication", "stats"); err != nil && errorCode(err) == "" {
			return err
		}
		if valkey := n.info["valkey_version"]; valkey != "" { // Valkey may identify as Redis in HELLO
			n.version = "Valkey " + valkey
		}
		keys := append(serverConfig.Keys(s.setup), "appendonly", "appendfsync", noSyncOnRewrite)
		n.config, n.configErr = client.Do(background, client.B().ConfigGet().Parameter(keys...).Build()).AsStrMap()
		return nil
	})
	if err != nil {
		return &node{endpoint: endpoint, err: cmp.Or(context.Cause(ctx), diagnose(err))}
	}
	return n
}

// answersPlaintext reports whether a Redis server replies without TLS. It sends no credentials.
func answersPlaintext(ctx context.Context, endpoint string) bool {
	c, err := new(net.Dialer).DialContext(ctx, "tcp", endpoint)
	if err != nil {
		return false
	}
	defer c.Close()
	defer context.AfterFunc(ctx, func() { c.Close() })()
	var reply [1]byte
	if _, err = io.WriteString(c, "PING\r\n"); err == nil {
		_, err = c.Read(reply[:])
	}
	return err == nil && (reply[0] == '+' || reply[0] == '-')
}

// hello reads the role and version, and rejects the kinds of server that the driver cannot use.
func (n *node) hello(client rueidis.Client) error {
	reply, err := client.Do(background, client.B().Hello().Protover(3).Build()).AsStrMap()
	if err != nil {
		return err
	}
	n.primary, n.version = reply["role"] == "master", "Redis "+reply["version"]
	if reply["server"] == "valkey" {
		n.version = "Valkey " + reply["version"]
	}
	first, _, _ := strings.Cut(reply["version"], ".")
	switch major, err := strconv.Atoi(first); {
	case reply["mode"] == "sentinel":
		return driver.Refused(errors.New("the server is a Redis Sentinel, which holds no data: name the primary and its replicas instead" + monitored(client)))
	case reply["mode"] == "cluster":
		return driver.Refused(errors.New("the server is a node of a Redis Cluster, which is not supported: " +
			"name a standalone server, or a primary and its replicas, instead"))
	case err == nil && major < 7:
		return driver.Refused(fmt.Errorf("the server is %s, and 7.0 or later is needed", n.version))
	}
	return nil
}

// monitored returns the names of the primaries that a Sentinel monitors, if the Sentinel
// lists them.
func monitored(sentinel rueidis.Client) string {
	masters, _ := sentinel.Do(background, sentinel.B().Arbitrary("SENTINEL", "MASTERS").Build()).ToArray()
	var addresses []string
	for _, master := range masters {
		if fields, err := master.AsStrMap(); err == nil {
			addresses = append(addresses, net.JoinHostPort(fields["ip"], fields["port"]))
		}
	}
	if len(addresses) == 0 {
		return ""
	}
	return " (it monitors " + strings.Join(addresses, ", ") + ")"
}

// info returns the fields of some sections of INFO.
func info(ctx context.Context, client rueidis.Client, sections ...string) (map[string]string, error) {
	text, err := client.Do(ctx, client.B().Info().Section(sections...).Build()).ToString()
	if err != nil {
		return nil, err
	}
	fields := map[string]string{}
	for line := range strings.Lines(text) {
		if field, value, ok := strings.Cut(strings.TrimSpace(line), ":"); ok {
			fields[field] = value
		}
	}
	return fields, nil
}

// replicas returns how many replicas a primary lists as online.
func (n *node) replicas() (online int64) {
	for field, value := range n.info {
		if strings.HasPrefix(field, "slave") && strings.Contains(value, "state=online") {
			online++
		}
	}
	return online
}

// checkReplicas fails if every write would time out in WAIT.
func (s *store) checkReplicas(online int64) error {
	if online < s.copies {
		return fmt.Errorf("the primary has %d replicas online, and writes wait for %d: connect the replicas, or set the option redis.wait=none",
			online, s.copies)
	}
	return nil
}

// CheckEndpoint accepts a primary. It also accepts a replica, unless the replica reports
// that its link to the primary is down.
func (redis) CheckEndpoint(ctx context.Context, setup driver.Setup, endpoint string) error {
	s, err := newStore(setup)
	if err != nil {
		return err
	}
	n := s.inspect(ctx, endpoint)
	if n.info["master_link_status"] == "down" {
		return errors.New("the replica is not connected to its primary")
	}
	return n.err
}

// diagnose explains connection errors that a retry cannot fix, and marks them with
// driver.Refused.
func diagnose(err error) error {
	switch code, text := errorCode(err), err.Error(); {
	case driver.IsRefused(err):
	case code == "WRONGPASS", code == "NOAUTH":
		return driver.Refused(errors.New("the user or password is wrong or missing: see the option redis.credentials"))
	case code == "NOPERM":
		return driver.Refused(fmt.Errorf("%w: see the option redis.credentials", err))
	case code == "DENIED": // protected mode
		return driver.Refused(err)
	case code != "" && strings.HasPrefix(text, "unknown command"):
		return driver.Refused(fmt.Errorf("the server is not Redis 7.0 or later: %w", err))
	case strings.Contains(text, "x509:"), strings.Contains(text, "tls: "):
		return driver.Refused(fmt.Errorf("%w: %s", err, clustertls.Advice(name, err.Error())))
	case strings.Contains(text, "unknown message type"): // the client library has no type for this error
		return driver.Refused(errors.New("the server does not speak the Redis protocol: check the port, and set the option redis.tls-ca if it requires TLS"))
	case errors.Is(err, io.EOF), errors.Is(err, syscall.ECONNRESET):
		return errConnectionClosed
	}
	return err
}
