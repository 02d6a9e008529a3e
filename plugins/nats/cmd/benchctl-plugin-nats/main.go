// Benchctl-plugin-nats is the benchctl plugin for the nats store.
package main

import (
	"github.com/benchctl/benchctl/core/plugin"
	"github.com/benchctl/benchctl/plugins/nats"
)

func main() { plugin.Serve(nats.Driver()) }
