package runs_test

import (
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/core/driver/drivertest"
	"github.com/benchctl/benchctl/internal/analysis/judging/sizing"
	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/testing/clitest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
	"github.com/benchctl/benchctl/internal/view/jsondoc"
	"github.com/benchctl/benchctl/plugins/kine"
	"github.com/benchctl/benchctl/plugins/redis"
)

// lightSizing has a target that a busy machine meets too. A p90 in two runs of 1 s needs 25 samples a second.
const lightSizing = "suite run sizing --duration 1s --warmup 100ms --param reads=30 --param keys=10 --require p90<4s --json "

// expectAllMeet checks that a sizing experiment passes the named candidates, and has no others.
func expectAllMeet(t *testing.T, s *clitest.Process, candidates string) *jsondoc.Sizing {
	t.Helper()
	result := clitest.SizingOf(t, s)
	var names []string
	for _, c := range result.Candidates {
		names = append(names, c.Store+" ("+c.Setup+")")
		if c.Result != sizing.StepPass {
			t.Errorf("%s has the result %q: %q\n%s", c.Store+" ("+c.Setup+")", c.Result, result.Details, &s.Stderr)
		}
	}
	if got := strings.Join(names, ", "); got != candidates || result.Recommendation == "" {
		t.Errorf("the candidates are %s, want %s; the recommendation is %q", got, candidates, result.Recommendation)
	}
	return result
}

func TestSizingTakesRealFigures(t *testing.T) {
	t.Parallel()
	testenv.Slow(t)
	testenv.WithoutRace(t)
	const few = "--param clients=15 --param max-threads=64 "
	const oneEtcd = "--store etcd --nodes 1 "
	for name, c := range map[string]struct {
		flags, candidates string
		needs             func(*testing.T)
		raised, dropped   bool
	}{
		"33 writes, and watchers": {flags: oneEtcd + "--param writes=33 --param changes=20 --require watch:p99<5s", candidates: "etcd (1 node)"},
		"a write every 10 s":      {flags: oneEtcd + "--param writes=0.1", candidates: "etcd (1 node)", raised: true},
		"no writes":               {flags: oneEtcd + "--param writes=0", candidates: "etcd (1 node)"},
		"a distance": {
			flags:      "--store etcd --nodes 3 --distance 50ms --reads linearizable --param writes=30",
			candidates: "etcd (3 nodes)",
			needs:      func(t *testing.T) { testenv.NeedRoot(t) },
		},
		"stores without a membership": {
			flags:      "--store memory,nats,redis,small --nodes 1 --param writes=30",
			candidates: "memory (1 node), nats (1 node), redis (1 node), small (1 node)",
			needs:      func(t *testing.T) { drivertest.Needs(t, redis.Driver()) },
			dropped:    true,
		},
		"one kine against three etcd": {
			flags:      "--store etcd,kine --nodes 3 --param writes=30",
			candidates: "etcd (3 nodes), kine (1 node)",
			needs:      func(t *testing.T) { drivertest.Needs(t, kine.Driver()) },
			dropped:    true,
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			if c.needs != nil {
				c.needs(t)
			}
			s := clitest.Start(t, filepath.Join(t.TempDir(), "a.db"), strings.Fields(lightSizing+"--param session-timeout=5s "+few+c.flags)...)
			s.Ends(name, cmdenv.ExitDone, cmdenv.ExitThreshold)
			result := expectAllMeet(t, s, c.candidates)
			if raised := result.RaisedWrites > result.Writes; raised != c.raised {
				t.Errorf("%v writes a second were raised to %v", result.Writes, result.RaisedWrites)
			}
			s.Expect("select count(distinct params) from runs", "1")
			if dropped := strings.Contains(strings.Join(result.Conditions, " "), "membership=off"); dropped != c.dropped {
				t.Errorf("the conditions are %q", result.Conditions)
			}
		})
	}
}

// A refusal must name the flags that get a verdict.
func TestSizingOnADefaultServer(t *testing.T) {
	t.Parallel()
	fitting := regexp.MustCompile(`--param [a-z-]+=\d+`)
	for _, server := range []clitest.DefaultServer{clitest.DefaultZooKeeper, clitest.DefaultConsul} {
		t.Run(server.Info().Name, func(t *testing.T) {
			t.Parallel()
			c := server.Start(t)
			bystander := c.Share()
			rare := c.Exits(cmdenv.ExitUsage, strings.Fields(lightSizing+"--param writes=0.1")...)
			clitest.ExpectMentions(t, rare.Stderr.String(), "--allow overload", "4m10s")
			const command = lightSizing + "--param writes=30 "
			s := c.Begin(strings.Fields(command)...)
			if s.Wait() == cmdenv.ExitUsage {
				s.Expect("select count(*) from runs", "0")
				advice := strings.Join(fitting.FindAllString(s.Stderr.String(), -1), " ")
				s = c.Exits(cmdenv.ExitDone, strings.Fields(command+advice)...)
			}
			expectAllMeet(t, s, server.Info().Name+" (1 node)")
			bystander.ExpectUndisturbed(t)
		})
	}
}
