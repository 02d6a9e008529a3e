package foreign

import (
	"context"
	"fmt"
	"os"

	"github.com/benchctl/benchctl/core/plugin"
	"github.com/benchctl/benchctl/internal/loadgen/protocol"
)

// Serve runs this process as the engine for a plugin that has none, until benchctl stops
// it.
func Serve() {
	address := os.Getenv(protocol.FramesVariable)
	if address == "" {
		fmt.Fprintln(os.Stderr, "benchctl-engine generates the load for plugins that have no engine of their own; "+
			"benchctl starts it, so do not run it directly")
		os.Exit(1)
	}
	ctx, cancel := context.WithTimeout(context.Background(), askWithin)
	d, err := Connect(ctx, address)
	cancel()
	if err != nil {
		fmt.Fprintln(os.Stderr, protocol.CannotServe+err.Error())
		os.Exit(1)
	}
	plugin.Serve(d)
}
