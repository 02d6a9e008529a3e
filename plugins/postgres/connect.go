package postgres

import (
	"cmp"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"net"
	"strings"

	"github.com/jackc/pgx/v5"

	"github.com/benchctl/benchctl/core/driver"
)

const (
	usualPort = 5432
	// The role of deployed servers, and the role and the database that initdb creates.
	deployedRole = "benchctl"
	initialName  = "postgres"
)

var databaseOption = driver.Option{
	Name: "database", Type: driver.String,
	Help: "database of an existing server in which benchctl creates its schema; empty: " + initialName,
}

// checkDatabase rejects the option for a deployed server, which would ignore it.
func checkDatabase(setup driver.Setup) error {
	if !setup.External && setup.Option(databaseOption.Name) != "" {
		return errors.New("database applies only to existing clusters: omit it")
	}
	return nil
}

// pinnedSettings overrides every setting that pgx would take from a PG* variable or from a file in
// the home directory, except for those that connConfig replaces afterwards.
const pinnedSettings = "host=unset.invalid port=1 user=unset password=unset connect_timeout=0 target_session_attrs=any " +
	"sslmode=disable sslnegotiation=postgres sslcertmode=allow sslrootcert='' sslcert='' sslkey='' " +
	"channel_binding=prefer require_auth='' min_protocol_version=3.0 max_protocol_version=3.0"

// dial opens a connection to one endpoint.
func dial(ctx context.Context, setup driver.Setup, endpoint string) (*pgx.Conn, error) {
	config, err := connConfig(setup, endpoint)
	if err != nil {
		return nil, driver.Refused(err)
	}
	return negotiate(ctx, config, prefersTLS(setup), pgx.ConnectConfig)
}

// connConfig returns the configuration of the first attempt to connect to one endpoint. It depends only on the setup.
func connConfig(setup driver.Setup, endpoint string) (*pgx.ConnConfig, error) {
	host, port, err := parseEndpoint(endpoint)
	if err != nil {
		return nil, err
	}
	config, err := pgx.ParseConfig(pinnedSettings)
	if err != nil { // only PGSERVICE can cause this
		return nil, fmt.Errorf("the driver uses no service file, so unset PGSERVICE: %w", errors.Unwrap(err))
	}
	config.Host, config.Port = host, port
	config.Database = initialName
	config.User, config.Password = deployedRole, setup.Secret
	config.RuntimeParams = map[string]string{"application_name": "benchctl"}
	if !setup.External {
		return config, nil
	}
	user, password, err := setup.Credentials(name)
	if err != nil {
		return nil, err
	}
	config.Database = cmp.Or(setup.Option(databaseOption.Name), initialName)
	config.User, config.Password = cmp.Or(user, initialName), password
	return config, configureTLS(config, setup)
}

// parseEndpoint accepts host:port, with or without the scheme of a connection URL. Its errors do
// not repeat the rest of a URL, which may hold a password.
func parseEndpoint(endpoint string) (host string, port uint16, err error) {
	address := strings.TrimPrefix(strings.TrimPrefix(endpoint, "postgres://"), "postgresql://")
	address = strings.TrimRight(address, "/")
	if address == "" || strings.ContainsAny(address, `/\?@= `) {
		return "", 0, errors.New("a postgres endpoint is only host:port or postgres://host:port: " +
			"use the options postgres.database, postgres.credentials and postgres.tls-ca for the database, the role and TLS")
	}
	err = driver.Setup{External: true, Endpoints: []string{address}}.CheckEndpoints(usualPort)
	if err != nil {
		return "", 0, err
	}
	host, service, _ := net.SplitHostPort(address) // CheckEndpoints has parsed both
	number, _ := net.LookupPort("tcp", service)
	return host, uint16(number), nil
}

// explainLogin names the options that can fix a failed login, and marks the failure as final.
func explainLogin(err error) error {
	var advice string
	switch code := sqlState(err); {
	case code == "28P01":
		advice = "see the option postgres.credentials"
	case strings.HasPrefix(code, "28"): // an unknown role, or no matching line of pg_hba.conf
		advice = "see the option postgres.credentials and, if the server requires a client certificate, postgres.tls-ca and postgres.tls-cert"
	case code == unknownDatabase:
		advice = "see the option postgres.database"
	case offersNoTLS(err):
		advice = "turn the server's setting ssl on, or omit the TLS options"
	default:
		return err
	}
	return driver.Refused(fmt.Errorf("%w: %s", err, advice))
}

// schemaName returns the schema of the driver's tables. On an existing server each key prefix has
// its own, so that teams with different roles can share a database.
func schemaName(setup driver.Setup) string {
	if !setup.External {
		return "benchctl"
	}
	digest := sha256.Sum256([]byte(setup.Root()))
	return fmt.Sprintf("benchctl_%x", digest[:6])
}
