package kine

import (
	"cmp"
	"strconv"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/plugins/internal/pgserver"
)

// postgresConnections stays below PostgreSQL's default max_connections of 100. kine's
// pool is unbounded by default.
const postgresConnections = "90"

// addPostgres gives the node a PostgreSQL server as a helper, and points kine at it.
func addPostgres(node *driver.Node, setup driver.Setup, place driver.Place) error {
	binary, err := findPostgres(setup)
	if err != nil {
		return err
	}
	address := place.Address(portPostgres)
	helper, err := pgserver.Server{
		Binary:    binary,
		Role:      name,
		Password:  setup.Secret,
		Address:   address,
		Arguments: []string{"-c", "synchronous_commit=" + strconv.FormatBool(setup.Bool(optionSync))},
	}.Process()
	if err != nil {
		return err
	}
	node.User = pgserver.User
	node.Env = helper.Env // holds the password
	node.Command = append(node.Command,
		"--endpoint", "postgres://kine@"+address+"/postgres?sslmode=disable",
		"--datastore-max-open-connections", cmp.Or(setup.Env["KINE_DATASTORE_MAX_OPEN_CONNECTIONS"], postgresConnections))
	node.Helpers = []driver.Process{helper}
	return nil
}

func findPostgres(setup driver.Setup) (string, error) {
	return pgserver.Find(setup, name, optionPostgres)
}

func (kine) Commands() []driver.Command { return pgserver.Commands() }
