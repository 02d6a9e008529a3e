// Benchctl-plugin-consul is the benchctl plugin for the consul store.
package main

import (
	"github.com/benchctl/benchctl/core/plugin"
	"github.com/benchctl/benchctl/plugins/consul"
)

func main() { plugin.Serve(consul.Driver()) }
