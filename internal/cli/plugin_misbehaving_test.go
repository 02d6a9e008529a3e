package cli

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	goplugin "github.com/hashicorp/go-plugin"
	"google.golang.org/grpc"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/plugin"
	"github.com/benchctl/benchctl/core/protocol/driverpb"
	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/loadgen/protocol"
	"github.com/benchctl/benchctl/internal/testing/testenv"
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

func serveMisbehaving() {
	goplugin.Serve(&goplugin.ServeConfig{
		HandshakeConfig:  goplugin.HandshakeConfig{MagicCookieKey: protocol.CookieKey, MagicCookieValue: protocol.CookieValue},
		VersionedPlugins: map[int]goplugin.PluginSet{protocol.Version: {protocol.PluginName: misbehavingPlugin{}}},
		GRPCServer: func(options []grpc.ServerOption) *grpc.Server {
			return grpc.NewServer(append(options, plugin.ServerOptions()...)...)
		},
	})
}

// TestMisbehavingPluginFailsOnlyItsRun runs one experiment with a different plugin bug in
// each run.
func TestMisbehavingPluginFailsOnlyItsRun(t *testing.T) {
	t.Parallel()
	testenv.Slow(t)
	faults := map[string]string{ // the archived outcome of each run, with * as a wildcard
		"not":      "",
		"prepare":  "plugin misbehaving exited when it was asked to prepare the setup (exit status 4)",
		"exit":     "plugin misbehaving exited during the run (exit status 3)",
		"leave":    "plugin misbehaving exited during the run (exit status 5)",
		"flood":    "plugin misbehaving was killed during the run: it flooded its log with more than 16 MiB",
		"index":    "plugin misbehaving breaks the protocol: PhaseStarted of phase 99 arrived after 0 of 4 phases: report this to the plugin's author",
		"total":    "plugin misbehaving breaks the protocol: Finished counts * samples, but * arrived: report this to the plugin's author",
		"warnings": "plugin misbehaving breaks the protocol: Finished has 20000 warnings, but the limit is 5000: report this to the plugin's author",
	}
	dir := t.TempDir()
	file := "name: faults\nstores: misbehaving\nthreads: 1\nrepeat: 1\nsetups:\n"
	for how := range faults {
		file += fmt.Sprintf("  - {name: %s, nodes: 1, options: {misbehaving.how: %s}}\n", how, how)
	}
	file += "workloads: [{workload: create-set-delete, params: {duration: 20ms, warmup: 20ms}}]\n"
	if err := os.WriteFile(filepath.Join(dir, "faults.yaml"), []byte(file), 0o600); err != nil {
		t.Fatal(err)
	}
	s := startIn(t, dir, nil, filepath.Join(dir, "a.db"), "run", "faults.yaml")
	if code := s.wait(); code != cmdenv.ExitPlugin {
		t.Errorf("exit code %d, want %d:\n%s", code, cmdenv.ExitPlugin, s.stderr.String())
	}
	for how, want := range faults {
		run := " from runs where setup ->> '$.options.how' = '" + how + "'"
		if want == "" {
			s.expect("select state"+run, "complete")
			continue
		}
		s.expect("select state, iif(error glob '"+strings.ReplaceAll(want, "'", "''")+"', 'as expected', error)"+run, "failed,as expected")
		if how == "total" || how == "warnings" { // the valid data is kept
			s.expect("select count(*) > 0 from summaries where ops > 0 and run_id = (select id"+run+")", "1")
		}
	}
	s.verify()
	s.noneLeft()
}

// The misbehaving plugin serves only the service Driver.
func TestAPluginWithoutPairingIsComparedUnpaired(t *testing.T) {
	t.Parallel()
	testenv.Slow(t)
	const compare = "run create-set-delete --store memory,misbehaving --nodes 1 --threads 1 --duration 20ms --warmup 20ms --budget 1s"
	const cause = "plugin misbehaving does not support paired runs"
	s := start(t, filepath.Join(t.TempDir(), "a.db"), strings.Fields(compare)...)
	if s.wait() != cmdenv.ExitDone {
		t.Fatal(s.stderr.String())
	}
	expectMentions(t, strings.Join(strings.Fields(s.stderr.String()), " "), "unpaired, because "+cause)
	s.expect("select count(distinct store), min(state = 'complete') from runs", "2,1")

	s = start(t, filepath.Join(t.TempDir(), "a.db"), strings.Fields(compare+" --paired")...)
	if code := s.wait(); code != cmdenv.ExitUsage {
		t.Errorf("with --paired: exit code %d, want %d", code, cmdenv.ExitUsage)
	}
	expectMentions(t, s.stderr.String(), "cannot run paired: "+cause)
}
