package nats

import (
	"context"
	"crypto/tls"
	"errors"
	"strings"
	"time"

	"github.com/nats-io/nats.go"

	"github.com/benchctl/benchctl/core/driver"
)

const (
	limitSetting = "max_connections"
	retryTimeout = 500 * time.Millisecond // a refusal is immediate, so an unresponsive server need not be awaited twice
)

// ConnectionLimit returns the default of max_connections, which only the system account can see.
func (*store) ConnectionLimit(context.Context) (driver.ConnectionLimit, error) {
	return driver.ConnectionLimit{Max: 1 << 16, Setting: limitSetting, Assumed: true}, nil
}

// checkAttempts looks for refusals after a link's first connect. The library returns only the result of the last server
// that it tried, so the others are tried again.
func (s *store) checkAttempts(servers []string, l *link, err error) {
	if !s.setup.External {
		return
	}
	if err == nil {
		s.servers.Answered(l.latestAddress())
	} else {
		s.checkRefusal(l.latestAddress(), err)
	}
	var tried int
	l.locked(func() { tried = min(l.dials, len(servers)) })
	for i := range tried - 1 {
		if conn, _, err := s.connect(servers[i:i+1], min(l.timeout, retryTimeout)); err == nil {
			conn.Close()
		}
	}
}

// checkRefusal reports a connection that the limit of a server or of an account has refused. A full server sends its
// error without TLS, and may close the connection before the client reads it.
func (s *store) checkRefusal(address string, err error) {
	text := strings.ToLower(err.Error()) // the library has no type for errors during the handshake
	record, _ := errors.AsType[tls.RecordHeaderError](err)
	switch {
	case strings.Contains(text, nats.MAX_ACCOUNT_CONNECTIONS_ERR):
		s.Tell(driver.SessionRefused, address, "the account's "+limitSetting)
	case strings.Contains(text, nats.MAX_CONNECTIONS_ERR), string(record.RecordHeader[:]) == "-ERR ", s.servers.Refused(address, err):
		s.Tell(driver.SessionRefused, address, limitSetting)
	}
}
