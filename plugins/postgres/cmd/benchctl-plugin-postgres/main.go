// Benchctl-plugin-postgres is the benchctl plugin for the postgres store.
package main

import (
	"github.com/benchctl/benchctl/core/plugin"
	"github.com/benchctl/benchctl/plugins/postgres"
)

func main() { plugin.Serve(postgres.Driver()) }
