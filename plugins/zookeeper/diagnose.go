package zookeeper

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"sync"
	"syscall"
	"time"

	"github.com/benchctl/benchctl/core/driver"
)

// diagnoseEvery is how often a session that does not open asks external servers why.
const diagnoseEvery = time.Second

var (
	errUnanswered = errors.New("it closes connections without an answer")
	errReadOnly   = errors.New("it is in read-only mode, because it has lost contact with the majority of its ensemble")
	errNeedsTLS   = errors.New("it speaks TLS: set the option zookeeper.tls-ca")
	errNoTLS      = errors.New("it does not speak TLS: omit the options zookeeper.tls-ca, zookeeper.tls-cert and zookeeper.tls-key, or name its secureClientPort")
)

// status returns a server's answer to srvr, the one four-letter word that is always
// allowed. The error is marked as refused if the endpoint can never serve a session.
func (s *store) status(ctx context.Context, endpoint string) (string, error) {
	answer, err := srvr(ctx, endpoint, s.tls)
	switch {
	case mode(answer) == "read-only":
		return answer, driver.Refused(errReadOnly)
	case fromZooKeeper(answer):
		return answer, nil
	case answer != "" && !strings.HasPrefix(answer, "\x15\x03"): // a TLS alert
		return "", otherProtocol(answer)
	case err != nil && !ended(err) && !errors.As(err, new(tls.RecordHeaderError)):
		return "", err
	case s.tls != nil:
		if answer, _ = srvr(ctx, endpoint, nil); fromZooKeeper(answer) {
			return "", driver.Refused(errNoTLS)
		} else if answer != "" {
			return "", otherProtocol(answer)
		}
		return "", errUnanswered
	}
	conn, err := dial(ctx, endpoint, &tls.Config{MinVersion: tls.VersionTLS12})
	if err == nil {
		conn.Close()
	}
	if err == nil || errors.As(err, new(*tls.CertificateVerificationError)) {
		return "", driver.Refused(errNeedsTLS)
	}
	return "", errUnanswered
}

// srvr asks an endpoint that may speak any protocol. The line ends make text protocols
// answer, and their servers do not close the connection afterwards.
func srvr(ctx context.Context, endpoint string, config *tls.Config) (string, error) {
	conn, err := dial(ctx, endpoint, config)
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
		return "", fmt.Errorf("it does not answer: %w", ctx.Err())
	case !fromZooKeeper(string(first[:n])):
		return string(first[:n]), err
	}
	rest, _ := io.ReadAll(io.LimitReader(conn, readAhead)) // the unread line ends cause a reset
	return string(first[:n]) + string(rest), nil
}

func fromZooKeeper(answer string) bool {
	return slices.ContainsFunc([]string{"eeper version: ", "not currently serving", notWhitelisted}, func(text string) bool {
		return strings.Contains(answer, text)
	})
}

// mode returns the role in an answer to srvr, such as leader or observer. It is empty if
// the server does not serve.
func mode(status string) string {
	_, role, _ := strings.Cut(status, "\nMode: ")
	role, _, _ = strings.Cut(role, "\n")
	return strings.TrimSpace(role)
}

func otherProtocol(answer string) error {
	line, _, _ := strings.Cut(answer, "\r")
	return driver.Refused(fmt.Errorf("it is not a ZooKeeper client port: it answers %.40q", line))
}

// diagnose returns why no endpoint opens a session, if waiting will not help.
func (s *session) diagnose(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, diagnoseEvery)
	defer cancel()
	endpoints := s.store.setup.Endpoints
	causes := make([]error, len(endpoints))
	var asking sync.WaitGroup
	for i, endpoint := range endpoints {
		asking.Go(func() {
			_, causes[i] = s.store.status(ctx, endpoint)
			// A TLS server also closes connections unanswered during an election.
			if errors.Is(causes[i], errUnanswered) && s.store.tls == nil && ctx.Err() == nil {
				causes[i] = driver.Refused(fmt.Errorf("%w: %s", errUnanswered, s.connectionLimit()))
			}
		})
	}
	asking.Wait()
	return allRefused(endpoints, causes)
}

// allRefused returns the cause of the first endpoint, if all of them are unusable.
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
	return fmt.Sprintf("it has probably reached its limit of connections from one address (maxClientCnxns, 60 by default; this is session %d)", s.number+1)
}

// noSession describes why no session was opened in time.
func (s *session) noSession() error {
	s.mu.Lock()
	defer s.mu.Unlock()
	switch {
	case s.hungUp || ended(s.dialed):
		return fmt.Errorf("it closes connections before a session is open: it has no leader, or %s", s.connectionLimit())
	case s.dialed != nil:
		return s.dialed
	}
	return errors.New("it accepts connections but opens no session: it is paused or overloaded, or its leader is")
}

// readEnded is told how reading from a server ended.
func (s *session) readEnded(err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if !s.reached && ended(err) {
		s.hungUp = true
	}
}

// ended reports whether an error means that the server has closed the connection.
func ended(err error) bool {
	return errors.Is(err, io.EOF) || errors.Is(err, syscall.ECONNRESET) || errors.Is(err, syscall.EPIPE)
}
