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
	"github.com/benchctl/benchctl/plugins/internal/rawsocket"
)

// sessionSettings overrides what a database or a role may have set. The statements rely on the isolation level
// and on warnings. A plan that is made while a table is small must not scan the table once it has grown.
// The driver has its own timeouts, and the server's would end waits and watches; some exist only in newer versions.
// The role `replica` disables the trigger and the cascade of leases. Only a privileged role can override it.
const sessionSettings = `SET statement_timeout = 0; SET lock_timeout = 0; SET exit_on_error = off;
	SET default_transaction_isolation = 'read committed'; SET client_min_messages = warning;
	SET plan_cache_mode = force_generic_plan; SET enable_seqscan = off; SET jit = off;
	SELECT set_config(name, '0', false) FROM unnest('{idle_session_timeout, idle_in_transaction_session_timeout, transaction_timeout}'::text[]) name
		WHERE current_setting(name, true) <> '0';
	SELECT set_config('session_replication_role', 'origin', false) WHERE current_setting('session_replication_role') = 'replica';
	SELECT pg_is_in_recovery()`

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

// connect opens a connection. If `primary` is set, it fails with errStandby on a standby.
func (s *server) connect(ctx context.Context, primary bool) (*pgconn.PgConn, error) {
	seen := s.failure.Load()
	if seen == nil {
		return s.attempt(ctx, primary)
	}
	select {
	case s.turn <- struct{}{}:
	case <-ctx.Done():
		return nil, ctx.Err()
	}
	latest := s.failure.Load()
	if latest == nil {
		<-s.turn
		return s.attempt(ctx, primary)
	}
	defer func() { <-s.turn }()
	if latest != seen {
		return nil, latest.err
	}
	pause(ctx, time.Until(latest.at.Add(driver.ReconnectPause)))
	return s.attempt(ctx, primary)
}

func (s *server) attempt(ctx context.Context, primary bool) (*pgconn.PgConn, error) {
	pg, err := s.login(ctx, primary)
	if err == nil {
		s.failure.Store(nil)
	} else if ctx.Err() == nil {
		s.failure.Store(&failedAttempt{err: err, at: time.Now()})
	}
	return pg, err
}

func (s *server) login(ctx context.Context, primary bool) (*pgconn.PgConn, error) {
	pg, err := negotiate(ctx, s.config, s.prefersTLS, func(ctx context.Context, config *pgx.ConnConfig) (*pgconn.PgConn, error) {
		return pgconn.ConnectConfig(ctx, &config.Config)
	})
	if err != nil {
		return nil, err
	}
	s.encrypted.Store(isEncrypted(pg))
	results, err := pg.Exec(ctx, sessionSettings).ReadAll()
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
