// Benchctl-engine generates the load for plugins that have no engine of their own.
// benchctl starts it as a separate process alongside such a plugin.
package main

import "github.com/benchctl/benchctl/core/foreign"

func main() { foreign.Serve() }
