package teststores

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"

	goplugin "github.com/hashicorp/go-plugin"
	"google.golang.org/grpc"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/plugin"
	"github.com/benchctl/benchctl/core/protocol/driverpb"
	"github.com/benchctl/benchctl/internal/loadgen/protocol"
	"github.com/benchctl/benchctl/plugins/memory"
)

// realStderr is the pipe to benchctl. go-plugin replaces os.Stderr with a gRPC stream.
var realStderr = os.Stderr

// misbehaving is the memory store with a plugin that misbehaves in the way that an option
// selects.
type misbehaving struct{ driver.Driver }

func (m misbehaving) Info() driver.Info {
	info := m.Driver.Info()
	info.Name = "misbehaving"
	info.Options = append(info.Options, driver.Option{Name: "how", Type: driver.String, Default: "not", Help: "how it does"})
	return info
}

// Guarantees exits on the second call. The first call comes from the checks before the
// experiment, in another process.
func (m misbehaving) Guarantees(ctx context.Context, setup driver.Setup) (driver.Guarantees, error) {
	seen := filepath.Join(os.TempDir(), "seen")
	if setup.Option("how") == "prepare" {
		if os.Mkdir(seen, 0o700) != nil {
			_ = os.Remove(seen)
			os.Exit(4)
		}
	}
	return m.Driver.Guarantees(ctx, setup)
}

func (m misbehaving) Open(ctx context.Context, setup driver.Setup) (driver.Store, error) {
	switch setup.Option("how") {
	case "exit":
		os.Exit(3)
	case "leave": // leave a child that keeps the output open
		child := exec.Command("setsid", "sleep", "600")
		child.Stderr = realStderr
		if err := child.Start(); err != nil {
			return nil, err
		}
		os.Exit(5)
	case "flood":
		// The limit is a rate, which a busy machine may not reach through gRPC.
		lines := strings.Repeat(strings.Repeat("x", 4000)+"\n", 16)
		for {
			fmt.Fprint(realStderr, lines)
		}
	}
	return m.Driver.Open(ctx, setup)
}

// misbehavingServer corrupts the events that the engine sends during a run.
type misbehavingServer struct{ driverpb.DriverServer }

func (s misbehavingServer) Run(r *driverpb.RunRequest, stream driverpb.Driver_RunServer) error {
	return s.DriverServer.Run(r, changing{stream, string(r.SetupJson)})
}

type changing struct {
	driverpb.Driver_RunServer
	setup string
}

func (c changing) Send(e *driverpb.RunEvent) error {
	is := func(how string) bool { return strings.Contains(c.setup, `"how":"`+how+`"`) }
	switch {
	case is("index") && e.GetPhaseStarted() != nil:
		e.GetPhaseStarted().Phase = 99
	case is("total") && e.GetFinished() != nil:
		e.GetFinished().Samples++
	case is("warnings") && e.GetFinished() != nil:
		e.GetFinished().Warnings = make([]string, 20_000)
	}
	return c.Driver_RunServer.Send(e)
}

type misbehavingPlugin struct {
	goplugin.NetRPCUnsupportedPlugin
}

func (misbehavingPlugin) GRPCServer(_ *goplugin.GRPCBroker, s *grpc.Server) error {
	driverpb.RegisterDriverServer(s, misbehavingServer{plugin.NewServer(misbehaving{memory.Driver()})})
	return nil
}

func (misbehavingPlugin) GRPCClient(context.Context, *goplugin.GRPCBroker, *grpc.ClientConn) (any, error) {
	return nil, errors.New("a plugin is no client")
}

// ServeMisbehaving serves a plugin that exits, floods its log or violates the protocol, as its option "how" selects.
func ServeMisbehaving() {
	goplugin.Serve(&goplugin.ServeConfig{
		MagicCookieKey: protocol.CookieKey, MagicCookieValue: protocol.CookieValue,
		VersionedPlugins: map[int]goplugin.PluginSet{protocol.Version: {protocol.PluginName: misbehavingPlugin{}}},
		GRPCServer: func(options []grpc.ServerOption) *grpc.Server {
			return grpc.NewServer(append(options, plugin.ServerOptions()...)...)
		},
	})
}
