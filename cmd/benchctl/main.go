// Benchctl benchmarks coordination stores.
package main

import "github.com/benchctl/benchctl/internal/cli"

func main() { cli.Main() }
