package nats

import (
	"context"
	"flag"
	"fmt"

	"github.com/nats-io/nats-server/v2/server"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/plugins/internal/pprofserver"
)

// serve runs the bundled server like the nats-server command.
func serve(ctx context.Context, args []string) error {
	flags := flag.NewFlagSet(commandServer, flag.ContinueOnError)
	options, err := server.ConfigureOptions(flags, args, server.PrintServerAndExit, flags.PrintDefaults, server.PrintTLSHelpAndDie)
	if err != nil {
		return fmt.Errorf("nats-server: %w", err)
	}
	if err := pprofserver.Start(); err != nil {
		return err
	}
	options.NoSigs = true // a signal cancels ctx instead
	s, err := server.NewServer(options)
	if err != nil {
		return fmt.Errorf("nats-server: %w", err)
	}
	s.ConfigureLogger()
	defer context.AfterFunc(ctx, s.Shutdown)()
	s.Start()
	s.WaitForShutdown()
	return nil
}

// commandServer is the plugin subcommand that runs the bundled server.
const commandServer = "nats-server"

// Commands returns the subcommand that runs the bundled server. It takes nats-server's own
// flags.
func (natsDriver) Commands() []driver.Command {
	return []driver.Command{{Name: commandServer, Run: serve}}
}
