package postgres

import (
	"context"
	"errors"
	"fmt"

	"github.com/jackc/pgx/v5"

	"github.com/benchctl/benchctl/core/driver"
)

// CheckAccess rejects a server on which a run cannot work, or would harm other clients.
func (s *store) CheckAccess(ctx context.Context) error {
	if !s.setup.External {
		return nil
	}
	return visit(ctx, s.setup, s.primary(), func(conn *pgx.Conn) error {
		err := checkWritable(ctx, s.setup, conn)
		if err != nil {
			return err
		}
		primary, err := describeServer(ctx, conn)
		if err != nil {
			return err
		}
		level, names := primary.settings[synchronousCommit], primary.settings[standbyNames]
		confirming := min(primary.confirming, len(listedStandbys(names, primary.senders)))
		if level != off && level != local && awaitedStandbys(names) > confirming {
			return fmt.Errorf("every commit would hang, because too few of the standbys in %s (%s) are connected", standbyNames, names)
		}
		return nil
	})
}

// checkWritable reports why the role cannot or should not create tables in its database.
func checkWritable(ctx context.Context, setup driver.Setup, conn *pgx.Conn) error {
	var role, database, publication string
	var readOnly, mayCreate bool
	err := conn.QueryRow(ctx, `SELECT quote_ident(current_user), quote_ident(current_database()),
		current_setting('transaction_read_only')::bool, has_database_privilege(current_database(), 'CREATE'),
		coalesce((SELECT min(pubname::text) FROM pg_publication WHERE puballtables), '')`).Scan(&role, &database, &readOnly, &mayCreate, &publication)
	schema := setup.Option(schemaOption.Name)
	switch {
	case err != nil:
		return err
	case readOnly:
		err = fmt.Errorf("the role %s has read-only transactions in the database %s: turn default_transaction_read_only off for it", role, database)
	case !mayCreate && schema == "":
		err = fmt.Errorf("the role %s owns no schema, and may not create one: GRANT CREATE ON DATABASE %s TO %[1]s, "+
			"or name another database with the option postgres.database", role, database)
	case publication != "":
		err = fmt.Errorf("the publication %s covers all tables of the database %s, so its subscribers would fail on benchctl's tables: "+
			"name another database with the option postgres.database", publication, database)
	case schema != "":
		return checkUnpublished(ctx, schema, conn)
	default:
		return nil
	}
	return driver.Refused(err)
}

// checkUnpublished rejects a schema whose new tables a publication would send to its subscribers.
func checkUnpublished(ctx context.Context, schema string, conn *pgx.Conn) error {
	var possible bool // since version 15
	err := conn.QueryRow(ctx, "SELECT to_regclass('pg_catalog.pg_publication_namespace') IS NOT NULL").Scan(&possible)
	if err != nil || !possible {
		return err
	}
	var publication string
	err = conn.QueryRow(ctx, `SELECT coalesce(min(pubname::text), '') FROM pg_publication p JOIN pg_publication_namespace ON pnpubid = p.oid
		JOIN pg_namespace n ON n.oid = pnnspid WHERE nspname = $1`, schema).Scan(&publication)
	if err != nil || publication == "" {
		return err
	}
	return driver.Refused(fmt.Errorf("the publication %s covers the schema %s, so its subscribers would fail on benchctl's tables: "+
		"name another schema with the option postgres.schema", publication, schema))
}

// CheckEndpoint implements driver.EndpointChecker, because Open fails on a standby.
func (postgres) CheckEndpoint(ctx context.Context, setup driver.Setup, endpoint string) error {
	setup, err := withURLOptions(setup)
	if err != nil {
		return driver.Refused(err)
	}
	return visit(ctx, setup, endpoint, func(conn *pgx.Conn) error { return conn.Ping(ctx) })
}

// Members returns the primary, and the standbys that stream from any endpoint.
func (s *store) Members(ctx context.Context) ([]driver.Member, error) {
	found, err := survey(ctx, s.setup)
	if err != nil {
		return nil, err
	}
	if found.nodes() == 0 {
		return nil, errors.New("only a member of pg_read_all_stats can tell unlisted standbys from backups and WAL archivers")
	}
	members := []driver.Member{{Name: found.primary.endpoint}}
	for i := range found.nodes() - 1 {
		members = append(members, driver.Member{Name: fmt.Sprintf("standby %d", i+1)})
	}
	return members, nil
}

// ClusterIDs returns the system identifier, which a primary shares with its standbys.
func (s *store) ClusterIDs(ctx context.Context) ([]string, error) {
	found, err := survey(ctx, s.setup)
	if err != nil || found.primary.systemID == "" {
		return nil, err
	}
	return []string{name + "/" + found.primary.systemID}, nil
}

// tightestLimitQuery returns the limit with the fewest free connections. The reserved connections are for
// administrators, so benchctl leaves them even if its role could take them.
const tightestLimitQuery = `SELECT setting, most, used FROM (
		SELECT 'max_connections, less the reserved connections',
			(SELECT sum(CASE name WHEN 'max_connections' THEN setting::int ELSE -setting::int END) FROM pg_settings
				WHERE name IN ('max_connections', 'superuser_reserved_connections', 'reserved_connections')),
			(SELECT sum(numbackends) FROM pg_stat_database)
		UNION ALL SELECT 'the CONNECTION LIMIT of the role ' || rolname, rolconnlimit,
			(SELECT count(*) FROM pg_stat_activity WHERE usesysid = r.oid)
			FROM pg_roles r WHERE rolname = session_user AND rolconnlimit > 0 AND NOT rolsuper
		UNION ALL SELECT 'the CONNECTION LIMIT of the database ' || datname, datconnlimit, pg_stat_get_db_numbackends(oid)
			FROM pg_database WHERE datname = current_database() AND datconnlimit > 0
	) limits (setting, most, used) ORDER BY most - used LIMIT 1`

// ConnectionLimit returns the tightest limit of the servers that sessions use. The connections in use include
// this inspection's, which stands for that of a run's schemaClaim.
func (s *store) ConnectionLimit(ctx context.Context) (driver.ConnectionLimit, error) {
	tightest, err := s.limitAt(ctx, s.primary())
	if err != nil || !readsStandbys(s.setup) {
		return tightest, err
	}
	for _, endpoint := range s.setup.Endpoints {
		limit, err := s.limitAt(ctx, endpoint)
		if err == nil && limit.Max-limit.InUse < tightest.Max-tightest.InUse { // sessions cannot use an unreachable standby either
			tightest = limit
		}
	}
	return tightest, nil
}

func (s *store) limitAt(ctx context.Context, endpoint string) (driver.ConnectionLimit, error) {
	limit := driver.ConnectionLimit{OneServer: true, PerWatch: 1, Shared: s.setup.Int(driver.OptionConnections)}
	err := visit(ctx, s.setup, endpoint, func(conn *pgx.Conn) error {
		return conn.QueryRow(ctx, tightestLimitQuery).Scan(&limit.Setting, &limit.Max, &limit.InUse)
	})
	return limit, err
}
