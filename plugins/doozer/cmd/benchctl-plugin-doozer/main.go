// Benchctl-plugin-doozer is the benchctl plugin for the doozer store.
package main

import (
	"github.com/benchctl/benchctl/core/plugin"
	"github.com/benchctl/benchctl/plugins/doozer"
)

func main() { plugin.Serve(doozer.Driver()) }
