// Package clitest is the harness of the end-to-end tests in internal/e2e. It installs benchctl and its plugins,
// runs commands and scripts, starts servers, and provides archives and modelled stores. A package that uses
// it must call [Main] from its TestMain.
package clitest

import (
	"context"
	"flag"
	"fmt"
	"net"
	"os"
	"os/signal"
	"path/filepath"
	"slices"
	"strconv"
	"syscall"
	"testing"

	_ "github.com/mattn/go-sqlite3" // lets tests open an archive without benchctl
	"github.com/rogpeppe/go-internal/testscript"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/driver/drivertest"
	"github.com/benchctl/benchctl/core/plugin"
	"github.com/benchctl/benchctl/internal/deploy/emulate/network"
	"github.com/benchctl/benchctl/internal/deploy/host/agent"
	"github.com/benchctl/benchctl/internal/deploy/hostcheck"
	"github.com/benchctl/benchctl/internal/loadgen/foreign"
	"github.com/benchctl/benchctl/internal/testing/advicetest"
	"github.com/benchctl/benchctl/internal/testing/buggystore"
	"github.com/benchctl/benchctl/internal/testing/testenv"
	"github.com/benchctl/benchctl/internal/testing/teststores"
	"github.com/benchctl/benchctl/plugins/consul"
	"github.com/benchctl/benchctl/plugins/doozer"
	"github.com/benchctl/benchctl/plugins/etcd"
	"github.com/benchctl/benchctl/plugins/kine"
	"github.com/benchctl/benchctl/plugins/nats"
	"github.com/benchctl/benchctl/plugins/postgres"
	"github.com/benchctl/benchctl/plugins/raftembed"
	"github.com/benchctl/benchctl/plugins/raftembed/raftembedtest"
	"github.com/benchctl/benchctl/plugins/redis"
	"github.com/benchctl/benchctl/plugins/zookeeper"
)

// Main runs the tests with benchctl and the plugins on the PATH. If the test binary was started under the name
// of one of these programs, it acts as that program instead.
func Main(m *testing.M) {
	network.Main()
	fixCalendar()
	if !testenv.Alone() { // concurrent tests can stall a host for seconds
		hostcheck.StallLimit = agent.Silence
		hostcheck.FaultStallLimit = agent.Silence
	}
	drivertest.Commands(etcd.Driver())
	drivertest.Commands(nats.Driver())
	drivertest.Commands(postgres.Driver())
	serveBuggyRaftembed()
	drivertest.Commands(raftembed.Driver())
	testscript.Main(suite{m}, map[string]func(){
		"benchctl":                  advicetest.MainTryingAdvice,
		"benchctl-agent":            func() { os.Exit(agent.Main(os.Args[1:], os.Stderr)) },
		"benchctl-engine":           foreign.Serve,
		"benchctl-plugin-consul":    func() { plugin.Serve(consul.Driver()) },
		"benchctl-plugin-doozer":    func() { plugin.Serve(doozer.Driver()) },
		"benchctl-plugin-etcd":      func() { plugin.Serve(teststores.Noting(onTakenPorts(teststores.ProbelessIfAsked(etcd.Driver())))) },
		"benchctl-plugin-kine":      func() { plugin.Serve(kine.Driver()) },
		"benchctl-plugin-nats":      func() { plugin.Serve(nats.Driver()) },
		"benchctl-plugin-postgres":  func() { plugin.Serve(postgres.Driver()) },
		"benchctl-plugin-redis":     func() { plugin.Serve(redis.Driver()) },
		"benchctl-plugin-zookeeper": func() { plugin.Serve(teststores.Noting(onTakenPorts(zookeeper.Driver()))) },

		// the example plugin in docs/reference/plugins.md
		"benchctl-plugin-mystore": func() { plugin.Serve(teststores.NewFaulty("mystore", func(*teststores.FaultySession) {})) },

		"benchctl-plugin-steering":  func() { plugin.Serve(teststores.NewSteering()) },
		"benchctl-plugin-lossy":     func() { plugin.Serve(teststores.NewFaulty("lossy", teststores.Lossy)) },
		"benchctl-plugin-stale":     func() { plugin.Serve(teststores.NewFaulty("stale", teststores.Stale)) },
		"benchctl-plugin-repeating": func() { plugin.Serve(teststores.NewFaulty("repeating", teststores.Repeating)) },
		"benchctl-plugin-deaf":      func() { plugin.Serve(teststores.NewFaulty("deaf", teststores.Deaf)) },
		"benchctl-plugin-panicking": func() { plugin.Serve(teststores.NewFaulty("panicking", teststores.Panicking)) },
		"benchctl-plugin-aging":     func() { plugin.Serve(teststores.NewAging()) },
		"benchctl-plugin-planted":   func() { plugin.Serve(buggystore.Driver()) },

		"benchctl-plugin-small": func() { plugin.Serve(teststores.NewLimited("small")) },
		"benchctl-plugin-lone":  func() { plugin.Serve(teststores.NewLone()) },

		"benchctl-plugin-single": func() { plugin.Serve(teststores.NewSized("single", 1)) },
		"benchctl-plugin-quorum": func() { plugin.Serve(teststores.NewSized("quorum", 5)) },

		"benchctl-plugin-defective":     func() { plugin.Serve(teststores.NewDefective()) },
		teststores.DefectiveNodeCommand: teststores.RunDefectiveNode,

		"benchctl-plugin-burning":     func() { plugin.Serve(teststores.NewBurning()) },
		teststores.BurningNodeCommand: teststores.RunBurningNode,

		"benchctl-plugin-misbehaving": teststores.ServeMisbehaving,
		"benchctl-plugin-indiscreet":  func() { plugin.Serve(teststores.NewIndiscreet("indiscreet")) },
		"benchctl-plugin-talkative":   func() { plugin.Serve(teststores.Talkative{Indiscreet: teststores.NewIndiscreet("talkative")}) },

		BareLoopCommand: runBareLoopCommand,
	})
}

// suite runs all tests and then removes the binaries that they built.
type suite struct{ *testing.M }

func (s suite) Run() int {
	defer func() { _ = os.RemoveAll(bin) }()
	for _, s := range []os.Signal{os.Interrupt, syscall.SIGHUP} {
		if signal.Ignored(s) { // as under nohup or &; child processes would inherit the ignored signal
			signal.Notify(make(chan os.Signal, 1), s)
		}
	}
	flag.Parse() // for testing.Short
	if err := buildRealPrograms(); err != nil {
		fmt.Fprintln(os.Stderr, err)
		return 1
	}
	_ = os.Setenv("COLUMNS", unwrappedColumns) // the name and the value are valid
	return s.M.Run()
}

// onTakenPorts wraps a driver so that one of a node's ports is already in use. With
// TAKE_PORT=early, the port is taken before the nodes start. With TAKE_PORT=late, it is
// taken later, so that the server itself fails to bind. Without the variable, the driver
// is unchanged.
func onTakenPorts(d driver.Driver) driver.Driver {
	when := os.Getenv("TAKE_PORT")
	if when == "" {
		return d
	}
	provision := func(ctx context.Context, own driver.Provisioner, setup driver.Setup, places []driver.Place) ([]driver.Node, error) {
		port := 0 // any free port
		if when == "early" {
			port = places[0].Ports[0]
		}
		listener, err := net.Listen("tcp", net.JoinHostPort("127.0.0.1", strconv.Itoa(port)))
		if err != nil {
			return nil, err
		}
		places = slices.Clone(places)
		places[0].Ports = slices.Clone(places[0].Ports)
		places[0].Ports[0] = listener.Addr().(*net.TCPAddr).Port
		return own.Provision(ctx, setup, places)
	}
	return drivertest.Provisioned{Driver: d, By: provision}
}

// serveBuggyRaftembed serves a raftembed plugin whose deposed leader still answers reads,
// if the test binary was started as that plugin.
func serveBuggyRaftembed() {
	if filepath.Base(os.Args[0]) == "benchctl-plugin-raftembed" {
		raftembedtest.AnswerWhenDeposed()
		plugin.Serve(raftembed.Driver())
		os.Exit(0)
	}
}
