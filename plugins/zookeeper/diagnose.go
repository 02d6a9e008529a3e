package zookeeper

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/plugins/internal/connlimit"
	"github.com/benchctl/benchctl/plugins/internal/rawsocket"
)

// diagnoseEvery is how often external servers are diagnosed while a session fails to open.
const diagnoseEvery = time.Second

var (
	errUnanswered = errors.New("the server closes connections without a response")
	errReadOnly   = errors.New("the server is in read-only mode, because it has lost contact with the majority of its ensemble")
	errNeedsTLS   = errors.New("the server requires TLS: set the option zookeeper.tls-ca")
	errNoTLS      = errors.New("the server does not speak TLS: omit the options zookeeper.tls-ca, " +
		"zookeeper.tls-cert and zookeeper.tls-key, or use its secureClientPort; without TLS, a password is sent in clear text")
)

// status returns a server's response to srvr, the only four-letter command that is always
// allowed. The error is marked with driver.Refused if the endpoint can never open a
// session.
func (s *store) status(ctx context.Context, endpoint string) (string, error) {
	resp, err := srvr(ctx, endpoint, s.tls)
	switch {
	case mode(resp) == "read-only":
		return resp, driver.Refused(errReadOnly)
	case fromZooKeeper(resp):
		return resp, nil
	case resp != "" && !strings.HasPrefix(resp, "\x15\x03"): // that prefix would be a TLS alert
		return "", otherProtocol(resp)
	case err != nil && !connlimit.HungUp(err) && !errors.As(err, new(tls.RecordHeaderError)):
		return "", err
	case s.tls != nil:
		resp, _ = srvr(ctx, endpoint, nil)
		if fromZooKeeper(resp) {
			return "", driver.Refused(errNoTLS)
		} else if resp != "" {
			return "", otherProtocol(resp)
		}
		return "", errUnanswered
	}
	// Any certificate proves TLS. An empty pool avoids loading the system's certificates,
	// which can outlast ctx on a busy machine.
	conn, err := rawsocket.Dial(ctx, endpoint, 0, &tls.Config{MinVersion: tls.VersionTLS12, RootCAs: x509.NewCertPool()})
	if err == nil {
		conn.Close()
	}
	if err == nil || errors.As(err, new(*tls.CertificateVerificationError)) {
		return "", driver.Refused(errNeedsTLS)
	}
	return "", errUnanswered
}

// srvr sends the srvr command to an endpoint that may speak any protocol. The trailing
// line breaks make servers of text protocols respond. Those servers keep the connection
// open, so srvr reads only once from them.
func srvr(ctx context.Context, endpoint string, config *tls.Config) (string, error) {
	conn, err := rawsocket.Dial(ctx, endpoint, 0, config)
	if err != nil {
		return "", err
	}
	defer conn.Close()
	defer context.AfterFunc(ctx, func() { conn.Close() })()
	if _, err := io.WriteString(conn, "srvr\r\n\r\n\r\n"); err != nil {
		return "", err
	}
	first := make([]byte, readAhead)
	n, err := conn.Read(first)
	switch {
	case n == 0 && ctx.Err() != nil:
		return "", fmt.Errorf("no response: %w", ctx.Err())
	case !fromZooKeeper(string(first[:n])):
		return string(first[:n]), err
	}
	rest, _ := io.ReadAll(io.LimitReader(conn, readAhead)) // the unread line breaks cause a connection reset
	return string(first[:n]) + string(rest), nil
}

// fromZooKeeper recognizes a response to srvr. "eeper" matches both Zookeeper and ClickHouse Keeper.
func fromZooKeeper(resp string) bool {
	return slices.ContainsFunc([]string{"eeper version: ", "not currently serving", notWhitelisted}, func(text string) bool {
		return strings.Contains(resp, text)
	})
}

// mode returns the role in a srvr response, such as leader or observer. It returns "" if
// the server is not ready.
func mode(status string) string {
	_, role, _ := strings.Cut(status, "\nMode: ")
	role, _, _ = strings.Cut(role, "\n")
	return strings.TrimSpace(role)
}

func otherProtocol(resp string) error {
	line, _, _ := strings.Cut(resp, "\r")
	return driver.Refused(fmt.Errorf("not a ZooKeeper client port: the server responded with %.40q", line))
}

// diagnose returns the reason why no endpoint opens a session, or nil if waiting may still
// help.
func (s *session) diagnose(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, diagnoseEvery)
	defer cancel()
	endpoints := s.store.setup.Endpoints
	causes := make([]error, len(endpoints))
	var asking sync.WaitGroup
	for i, endpoint := range endpoints {
		asking.Go(func() {
			_, causes[i] = s.store.status(ctx, endpoint)
			// A TLS server also closes connections without a response during an election.
			if errors.Is(causes[i], errUnanswered) && s.store.tls == nil && ctx.Err() == nil {
				causes[i] = driver.Refused(fmt.Errorf("%w: %s", errUnanswered, s.connectionLimit()))
			}
		})
	}
	asking.Wait()
	return allRefused(endpoints, causes)
}

// allRefused returns the first endpoint's error if all endpoints are unusable, and nil
// otherwise.
func allRefused(endpoints []string, causes []error) error {
	switch {
	case slices.ContainsFunc(causes, func(err error) bool { return !driver.IsRefused(err) }):
		return nil
	case len(endpoints) == 1:
		return causes[0]
	}
	return fmt.Errorf("no endpoint is usable; %s: %w", endpoints[0], causes[0])
}

func (s *session) connectionLimit() string {
	return fmt.Sprintf("it has probably reached its limit of connections per address (maxClientCnxns, 60 by default; this is session %d)", s.number+1)
}

// noSession describes why no session was opened in time.
func (s *session) noSession() error {
	s.mu.Lock()
	defer s.mu.Unlock()
	switch {
	case s.hungUp || connlimit.HungUp(s.dialed):
		return fmt.Errorf("the server closes connections before a session is open: it has no leader, or %s", s.connectionLimit())
	case s.dialed != nil:
		return s.dialed
	}
	return errors.New("the server accepts connections but opens no session: it or its leader is paused or overloaded")
}

// readEnded records whether a server closed the connection before the first session was
// opened.
func (s *session) readEnded(err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if !s.reached && connlimit.HungUp(err) {
		s.hungUp = true
	}
}
