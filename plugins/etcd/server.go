package etcd

import (
	"context"

	"go.etcd.io/etcd/server/v3/etcdmain"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/plugins/internal/pprofserver"
)

// commandServer is the plugin subcommand that runs the bundled server.
const commandServer = "server"

// Commands returns the subcommand that runs the bundled server. It takes etcd's own flags;
// see `benchctl-plugin-etcd server --help`.
func (etcd) Commands() []driver.Command {
	return []driver.Command{{Name: commandServer, Run: func(_ context.Context, args []string) error {
		if err := pprofserver.Start(); err != nil {
			return err
		}
		etcdmain.Main(append([]string{commandServer}, args...)) // shuts down gracefully on a signal
		return nil
	}}}
}
