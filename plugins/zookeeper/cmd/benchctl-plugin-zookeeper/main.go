// Benchctl-plugin-zookeeper is the benchctl plugin for the zookeeper store.
package main

import (
	"github.com/benchctl/benchctl/core/plugin"
	"github.com/benchctl/benchctl/plugins/zookeeper"
)

func main() { plugin.Serve(zookeeper.Driver()) }
