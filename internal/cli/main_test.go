package cli

import (
	"errors"
	"os"
	"strings"
	"testing"

	_ "github.com/mattn/go-sqlite3"
	"github.com/rogpeppe/go-internal/testscript"

	"github.com/benchctl/benchctl/core/driver/drivertest"
	"github.com/benchctl/benchctl/core/plugin"
	"github.com/benchctl/benchctl/internal/deploy/emulate/cgroup"
	"github.com/benchctl/benchctl/internal/deploy/emulate/network"
	"github.com/benchctl/benchctl/internal/deploy/host/agent"
	"github.com/benchctl/benchctl/internal/deploy/hostcheck"
	"github.com/benchctl/benchctl/internal/loadgen/foreign"
	"github.com/benchctl/benchctl/internal/model/hardware"
	"github.com/benchctl/benchctl/internal/testing/buggystore"
	"github.com/benchctl/benchctl/internal/testing/testenv"
	"github.com/benchctl/benchctl/plugins/consul"
	"github.com/benchctl/benchctl/plugins/doozer"
	"github.com/benchctl/benchctl/plugins/etcd"
	"github.com/benchctl/benchctl/plugins/kine"
	"github.com/benchctl/benchctl/plugins/nats"
	"github.com/benchctl/benchctl/plugins/postgres"
	"github.com/benchctl/benchctl/plugins/raftembed"
	"github.com/benchctl/benchctl/plugins/redis"
	"github.com/benchctl/benchctl/plugins/zookeeper"
)

func TestMain(m *testing.M) {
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
		"benchctl":                  mainTryingAdvice,
		"benchctl-agent":            func() { os.Exit(agent.Main(os.Args[1:], os.Stderr)) },
		"benchctl-engine":           foreign.Serve,
		"benchctl-plugin-consul":    func() { plugin.Serve(consul.Driver()) },
		"benchctl-plugin-doozer":    func() { plugin.Serve(doozer.Driver()) },
		"benchctl-plugin-etcd":      func() { plugin.Serve(noting(onTakenPorts(probelessIfAsked(etcd.Driver())))) },
		"benchctl-plugin-kine":      func() { plugin.Serve(kine.Driver()) },
		"benchctl-plugin-nats":      func() { plugin.Serve(nats.Driver()) },
		"benchctl-plugin-postgres":  func() { plugin.Serve(postgres.Driver()) },
		"benchctl-plugin-redis":     func() { plugin.Serve(redis.Driver()) },
		"benchctl-plugin-zookeeper": func() { plugin.Serve(noting(onTakenPorts(zookeeper.Driver()))) },

		// the example plugin in docs/plugins.md
		"benchctl-plugin-mystore": func() { plugin.Serve(newFaulty("mystore", func(*faultySession) {})) },

		"benchctl-plugin-steering":  func() { plugin.Serve(newSteering()) },
		"benchctl-plugin-lossy":     func() { plugin.Serve(newFaulty("lossy", lossy)) },
		"benchctl-plugin-stale":     func() { plugin.Serve(newFaulty("stale", stale)) },
		"benchctl-plugin-repeating": func() { plugin.Serve(newFaulty("repeating", repeating)) },
		"benchctl-plugin-deaf":      func() { plugin.Serve(newFaulty("deaf", deaf)) },
		"benchctl-plugin-panicking": func() { plugin.Serve(newFaulty("panicking", panicking)) },
		"benchctl-plugin-aging":     func() { plugin.Serve(newAging()) },
		"benchctl-plugin-planted":   func() { plugin.Serve(buggystore.Driver()) },

		"benchctl-plugin-small": func() { plugin.Serve(newLimited("small")) },
		"benchctl-plugin-lone":  func() { plugin.Serve(newLone()) },

		"benchctl-plugin-single": func() { plugin.Serve(newSized("single", 1)) },
		"benchctl-plugin-quorum": func() { plugin.Serve(newSized("quorum", 5)) },

		"benchctl-plugin-defective": func() { plugin.Serve(newDefective()) },
		defectiveNodeCommand:        runDefectiveNode,

		"benchctl-plugin-burning": func() { plugin.Serve(newBurning()) },
		burningNodeCommand:        runBurningNode,

		"benchctl-plugin-misbehaving": serveMisbehaving,
		"benchctl-plugin-indiscreet":  func() { plugin.Serve(newIndiscreet("indiscreet")) },
		"benchctl-plugin-talkative":   func() { plugin.Serve(talkative{newIndiscreet("talkative")}) },

		bareLoopCommand: runBareLoopCommand,
	})
}

// needCgroups skips a test unless it can limit the CPU and memory of nodes.
func needCgroups(t testing.TB) {
	t.Helper()
	testenv.Need(t, testenv.Root, func() error { return cgroup.Check(hardware.ParseNodeLimits("0.5", "64MiB")) })
}

func needSeccomp(t testing.TB) {
	t.Helper()
	testenv.Need(t, testenv.Seccomp, func() error {
		actions, err := os.ReadFile("/proc/sys/kernel/seccomp/actions_avail")
		if err == nil && !strings.Contains(string(actions), "user_notif") {
			err = errors.New("the kernel has no seccomp listeners")
		}
		return err
	})
}

func needNamespaces(t testing.TB) {
	t.Helper()
	testenv.Need(t, testenv.Namespaces, func() error { return network.Check(t.Context(), "") })
}
