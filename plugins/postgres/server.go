package postgres

import (
	"context"
	"errors"
	"fmt"
	"net"
	"sync/atomic"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/plugins/internal/contexts"
	"github.com/benchctl/benchctl/plugins/internal/rawsocket"
)

// server opens connections to one endpoint. Each attempt costs the server a process, which would slow down its
// recovery. So after a failure, all sessions share one attempt per driver.ReconnectPause.
type server struct {
	endpoint   string
	config     *pgx.ConnConfig
	prefersTLS bool          // until the store has settled its transport
	encrypted  atomic.Bool   // the latest login used TLS
	turn       chan struct{} // held during a shared attempt
	failure    atomic.Pointer[failedAttempt]
}

type failedAttempt struct {
	err error
	at  time.Time
}

func newServer(setup driver.Setup, endpoint string) (*server, error) {
	config, err := connConfig(setup, endpoint)
	if err != nil {
		return nil, err
	}
	dialSocket := config.DialFunc
	config.DialFunc = func(ctx context.Context, network, address string) (net.Conn, error) {
		socket, err := dialSocket(ctx, network, address)
		if err != nil {
			return nil, err
		}
		return rawsocket.Wrap(socket), nil
	}
	return &server{endpoint: endpoint, config: config, prefersTLS: prefersTLS(setup), turn: make(chan struct{}, 1)}, nil
}

// connect opens a connection, and executes a settingsQuery. If `primary` is set, it fails with errStandby on a standby.
func (s *server) connect(ctx context.Context, primary bool, settings string) (*pgconn.PgConn, error) {
	seen := s.failure.Load()
	if seen == nil {
		return s.attempt(ctx, primary, settings)
	}
	select {
	case s.turn <- struct{}{}:
	case <-ctx.Done():
		return nil, ctx.Err()
	}
	latest := s.failure.Load()
	if latest == nil { // the server is back, so attempts need not take turns
		<-s.turn
		return s.attempt(ctx, primary, settings)
	}
	defer func() { <-s.turn }()
	if latest != seen { // another session has made the attempt meanwhile
		return nil, latest.err
	}
	contexts.Sleep(ctx, time.Until(latest.at.Add(driver.ReconnectPause)))
	return s.attempt(ctx, primary, settings)
}

func (s *server) attempt(ctx context.Context, primary bool, settings string) (*pgconn.PgConn, error) {
	pg, err := s.login(ctx, primary, settings)
	if err == nil {
		s.failure.Store(nil)
	} else if ctx.Err() == nil {
		s.failure.Store(&failedAttempt{err: err, at: time.Now()})
	}
	return pg, err
}

func (s *server) login(ctx context.Context, primary bool, settings string) (*pgconn.PgConn, error) {
	pg, err := negotiate(ctx, s.config, s.prefersTLS, func(ctx context.Context, config *pgx.ConnConfig) (*pgconn.PgConn, error) {
		return pgconn.ConnectConfig(ctx, &config.Config)
	})
	if err != nil {
		return nil, err
	}
	s.encrypted.Store(isEncrypted(pg))
	results, err := pg.Exec(ctx, settings+"; SELECT pg_is_in_recovery()").ReadAll()
	if sqlState(err) == insufficientPrivilege {
		err = fmt.Errorf("session_replication_role is replica, which disables watches and leases: set it to origin for the role: %w", err)
	}
	if err == nil && primary && string(results[len(results)-1].Rows[0][0]) == "t" {
		err = errStandby
	}
	if err != nil {
		return nil, errors.Join(err, pg.Close(ctx))
	}
	return pg, nil
}
