package postgres

import (
	"context"
	"errors"

	"github.com/jackc/pgx/v5"

	"github.com/benchctl/benchctl/core/driver"
)

// store is a client of a primary and its standbys.
type store struct {
	driver.Incidents
	setup driver.Setup
}

type session struct{ driver.Session }

// Open returns once there is a primary. It creates the schema, unless the setup is only inspected.
func (postgres) Open(ctx context.Context, setup driver.Setup) (driver.Store, error) {
	s := &store{setup: setup}
	err := setup.Await(ctx, name, "PostgreSQL primary", func(ctx context.Context) error {
		return visit(ctx, setup, s.primary(), func(conn *pgx.Conn) error {
			if setup.Inspecting {
				return nil
			}
			return createSchema(ctx, setup, conn)
		})
	})
	if err != nil {
		return nil, err
	}
	return s, nil
}

// primary returns the endpoint that was last known to be the primary.
func (s *store) primary() string { return s.setup.Endpoints[0] }

// visit calls the function `use` with a new connection to one server.
func visit(ctx context.Context, setup driver.Setup, endpoint string, use func(*pgx.Conn) error) error {
	config, err := connConfig(setup, endpoint)
	if err != nil {
		return driver.Refused(err)
	}
	conn, err := pgx.ConnectConfig(ctx, config)
	if err != nil {
		return err
	}
	defer conn.Close(ctx)
	return use(conn)
}

func (s *store) Session(context.Context, int) (driver.Session, error) {
	return nil, errors.ErrUnsupported
}

func (s *store) Close() error { return nil }
