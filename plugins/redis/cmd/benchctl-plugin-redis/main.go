// Benchctl-plugin-redis is the benchctl plugin for the redis store.
package main

import (
	"github.com/benchctl/benchctl/core/plugin"
	"github.com/benchctl/benchctl/plugins/redis"
)

func main() { plugin.Serve(redis.Driver()) }
