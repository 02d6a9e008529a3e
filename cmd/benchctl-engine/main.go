// Benchctl-engine generates the load for plugins that have no engine of their own.
// benchctl starts it as a separate process alongside such a plugin.
package main

import "github.com/benchctl/benchctl/internal/loadgen/foreign"

func main() { foreign.Serve() }
