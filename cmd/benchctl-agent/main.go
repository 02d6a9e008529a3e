// Command benchctl-agent runs processes for benchctl on a remote host, or on the emulated
// hosts of a local network. benchctl copies and starts it automatically. See docs/guides/hosts.md
// and docs/guides/hardware.md.
package main

import (
	"os"

	"github.com/benchctl/benchctl/internal/deploy/emulate/network"
	"github.com/benchctl/benchctl/internal/deploy/host/agent"
)

func main() {
	network.Main() // does not return if this process is a helper of an emulated network
	os.Exit(agent.Main(os.Args[1:], os.Stderr))
}
