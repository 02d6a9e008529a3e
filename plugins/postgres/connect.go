package postgres

import (
	"github.com/jackc/pgx/v5"

	"github.com/benchctl/benchctl/core/driver"
)

// connConfig returns the settings for connections to one endpoint.
func connConfig(setup driver.Setup, endpoint string) (*pgx.ConnConfig, error) {
	config, err := pgx.ParseConfig("postgres://benchctl@" + endpoint + "/postgres?sslmode=disable")
	if err != nil {
		return nil, err
	}
	config.Password = setup.Secret
	return config, nil
}

// schemaName returns the unquoted name of the schema that holds everything that the driver stores.
func schemaName(driver.Setup) string { return "benchctl" }
