// Benchctl-plugin-kine is the benchctl plugin for the kine store.
package main

import (
	"github.com/benchctl/benchctl/core/plugin"
	"github.com/benchctl/benchctl/plugins/kine"
)

func main() { plugin.Serve(kine.Driver()) }
