package clusters_test

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/driver/drivertest"
	"github.com/benchctl/benchctl/internal/analysis/judging/sizing"
	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/deploy/host"
	"github.com/benchctl/benchctl/internal/testing/clitest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
	"github.com/benchctl/benchctl/plugins/consul"
	"github.com/benchctl/benchctl/plugins/redis"
)

func TestTheLeaderStaysDownUntilTheStoreIsBack(t *testing.T) {
	t.Parallel()
	testenv.Quiet(t) // the probe and the libraries' clients need a core to keep their rates and their leases
	for name, c := range map[string]struct {
		driver driver.Driver
		flags  string
	}{
		"all writers hang": {clitest.EtcdSubject.Driver, "--param max-threads=2 --param session-timeout=5s"},
		"a slow election":  {consul.Driver(), "--option consul.raft-multiplier=5 --timeout 2s"},
		"reads stop":       {clitest.ZookeeperSubject.Driver, "--option zookeeper.tick-time=500ms --param session-timeout=5s --timeout 3s --option zookeeper.jvm-flags=" + clitest.QuickCompiler},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			drivertest.Needs(t, c.driver)
			s := clitest.StartFailovers(t, c.flags+clitest.FewClients+" --require outage<2m --store "+c.driver.Info().Name)
			got := clitest.FailoversOf(t, s, 2)
			mayDrop := host.CheckDropPackets() == nil
			if strings.Contains(s.Stderr.String(), "will freeze") == mayDrop {
				t.Errorf("packets may be dropped: %v, but the plan says:\n%s", mayDrop, &s.Stderr)
			}
			for i, o := range got.Outages {
				t.Logf("%s: store %v, clients %+v", o.Failure, o.Duration, o.Clients)
				if o.AtLeast || o.Clients == nil || got.Failover[i].Result != sizing.StepPass {
					t.Errorf("%+v has the result %+v", o, got.Failover[i])
				}
				if o.PacketsDropped != (o.Failure == sizing.LeaderSilence && mayDrop) || (o.Remedied != nil) != (name == "all writers hang") {
					t.Errorf("%+v has the remedy %+v", o, o.Remedied)
				}
				if o.Loopback && (o.Failure != sizing.LeaderSilence || mayDrop) {
					t.Errorf("%+v: only a silence whose buffers could not be limited should be marked as measured on loopback", o)
				}
				_, hasLibrary := c.driver.(driver.LibraryOpener)
				if (o.Library != nil) != hasLibrary || hasLibrary && o.Library.Members != 6 || o.SessionTimeout == 0 {
					t.Errorf("%+v has the library %+v", o, o.Library)
				}
			}
			s.Expect("select group_concat(action, ' ' order by fault) from faults f join phases p on p.name = f.phase where lifted_ns >= ended_ns", "kill pause")
			bit := map[bool]string{true: "1", false: "0"}
			s.Expect("select targets, packets_dropped, silence_remedy_back_ns is not null from sizings", "outage<2m,"+bit[mayDrop]+","+bit[name == "all writers hang"])
			s.Expect(`select count(*) > 0 from sizing_libraries l join sizings using (experiment, candidate)
				where failure = 'silence' and l.remedy is not null and back_ns = silence_remedy_back_ns`, bit[name == "all writers hang"])
			// A leader that woke up could still end its clients' sessions.
			s.Expect("select group_concat(kind, ' ' order by at_ns) from events where kind in ('node-killed', 'node-paused', 'node-resumed')",
				"node-killed node-paused node-killed")
		})
	}
}

func TestAShippedFaultOutlastsTheFailover(t *testing.T) {
	t.Parallel()
	testenv.Quiet(t) // the election must end before the requests time out
	s := clitest.Start(t, filepath.Join(t.TempDir(), "a.db"),
		strings.Fields("run leader-pause --store etcd --threads 3 --repeat 1 --duration 4s --warmup 100ms --param keys=10 --timeout 8s --require outage<7s")...)
	s.Ends("leader-pause", cmdenv.ExitDone)
	s.Expect(`select r.nodes, lifted_ns >= p.ended_ns, outage_ns <= v.value, ends_phase is null from faults f join runs r on r.id = f.run_id
		join phases p on p.name = f.phase join phase_values v on v.name = 'store-outage'`, "3,1,1,1")
	s.Expect("select group_concat(kind, ' ' order by at_ns) from events where kind in ('node-killed', 'node-paused', 'node-resumed')", "node-paused node-resumed")
}

func TestARestartedPrimaryIsNoFailover(t *testing.T) {
	t.Parallel()
	testenv.Slow(t)
	drivertest.Needs(t, redis.Driver())
	kill := clitest.Start(t, filepath.Join(t.TempDir(), "a.db"),
		strings.Fields("run leader-kill --param down=1s --store redis --nodes 3 --threads 1 --repeat 1 --duration 4s --warmup 100ms --verify none --require outage<1m")...)
	kill.Ends("leader-kill", cmdenv.ExitThreshold)
	got := clitest.FailoversOf(t, clitest.StartFailovers(t, "--store redis --require outage<2s --timeout 1s --verify none"+clitest.FewClients), 2)
	for i, o := range got.Outages {
		if !o.AtLeast || got.Failover[i].Result == sizing.StepPass { // other tests may leave the miss not judged
			t.Errorf("%+v has the result %+v", o, got.Failover[i])
		}
	}
}

func TestAnOutageTargetNeedsBothFailures(t *testing.T) {
	t.Parallel()
	testenv.Slow(t)
	// The nodes run inside the plugin, and only the probe writes.
	s := clitest.StartFailovers(t, "--store small --param writes=0 --param reads=100 --require outage<1m")
	got := clitest.FailoversOf(t, s, 1)
	details := strings.Join(clitest.SizingOf(t, s).Details, " ")
	if got.Failover[0].Result != sizing.StepPass || got.Result != sizing.StepNotJudged || !strings.Contains(details, "inside the plugin") {
		t.Errorf("the crash has the result %+v, and the candidate %q: %s", got.Failover[0], got.Result, details)
	}
}
