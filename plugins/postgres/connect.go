package postgres

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/jackc/pgx/v5"

	"github.com/benchctl/benchctl/core/driver"
)

const (
	usualPort = "5432"
	// The role of deployed servers, and the role and the database that initdb creates.
	deployedRole = "benchctl"
	initialName  = "postgres"
)

var databaseOption = driver.Option{
	Name: "database", Type: driver.String,
	Help: "database of an existing server in which benchctl creates its schema; empty: " + initialName,
}

// checkDatabase rejects the options for a deployed server, which would ignore them.
func checkDatabase(setup driver.Setup) error {
	for _, option := range []string{databaseOption.Name, schemaOption.Name} {
		if !setup.External && setup.Option(option) != "" {
			return errors.New(option + " applies only to existing clusters: omit it")
		}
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
	address, err := parseEndpoint(endpoint)
	if err != nil {
		return nil, err
	}
	config, err := pgx.ParseConfig(pinnedSettings)
	if err != nil { // only PGSERVICE can cause this
		return nil, fmt.Errorf("the driver uses no service file, so unset PGSERVICE: %w", errors.Unwrap(err))
	}
	config.Host, config.Port = address.host, address.port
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
	parameters, err := urlParameters(setup)
	if err != nil {
		return nil, err
	}
	role := cmp.Or(parameters["user"], user, initialName)
	if user != "" && user != role {
		return nil, fmt.Errorf("an endpoint names the role %s, but postgres.credentials is for another: give the same role in both", role)
	}
	config.Database = cmp.Or(setup.Option(databaseOption.Name), initialName)
	config.User, config.Password = role, password
	config.ChannelBinding = cmp.Or(parameters["channel_binding"], config.ChannelBinding)
	err = configureTLS(config, setup)
	if mode := parameters["sslmode"]; mode == "require" || mode == "verify-ca" {
		ignoreHostName(config.TLSConfig, setup)
	}
	return config, err
}

// explainLogin names the options that can fix a failed login, and marks the failure as final.
func explainLogin(err error) error {
	var advice string
	switch code := sqlState(err); {
	case code == "28P01": // a wrong password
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
