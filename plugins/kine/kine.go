// Package kine is the driver for kine, which serves the part of etcd's API that Kubernetes
// uses from an SQL database. A deployed store is one kine process on SQLite or PostgreSQL.
package kine

import (
	"slices"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/plugins/internal/pgserver"
	"github.com/benchctl/benchctl/plugins/internal/sharedconn"
)

const (
	name          = "kine"
	driverVersion = "0.1.0"

	optionBackend  = "backend"
	optionSync     = "sync"
	optionPostgres = "postgres"

	backendSQLite   = "sqlite"
	backendPostgres = "postgres"
)

// Driver returns the kine driver.
func Driver() driver.Driver { return kine{} }

type kine struct{}

func (kine) SharesConnections() {}

func (kine) Info() driver.Info {
	return driver.Info{
		Name:    name,
		Version: driverVersion,
		Summary: "kine, the etcd replacement of k3s and k0s, on SQLite or PostgreSQL",
		Options: append([]driver.Option{
			{Name: "binary", Type: driver.Program, Help: "kine server to deploy, as a path or a name on PATH; empty: kine"},
			{
				Name:    optionBackend,
				Type:    driver.String,
				Default: backendSQLite,
				Allowed: []string{backendSQLite, backendPostgres},
				Help:    "database to deploy with kine",
			},
			{
				Name:    optionSync,
				Type:    driver.Bool,
				Default: "true",
				Help:    "fsync the database's log before a write is acknowledged; on SQLite, kine's own default is false",
			},
			{
				Name: optionPostgres, Type: driver.Program,
				Help: "PostgreSQL server to deploy; empty: postgres on PATH, or the newest in " + pgserver.Installations,
			},
			sharedconn.Option(""),
		}, tlsOptions()...),
		Session:  (*session)(nil),
		Requests: map[string]string{"put": "Range plus Txn"},
		MaxNodes: 1,
	}
}

// tlsOptions returns the options for existing servers. kine has no users or passwords.
func tlsOptions() []driver.Option {
	return slices.DeleteFunc(driver.ExternalOptions(name), func(o driver.Option) bool { return o.Name == "credentials" })
}
