package runs_test

import (
	"io"
	"net/http"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/driver/drivertest"
	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/testing/clitest"
	"github.com/benchctl/benchctl/internal/testing/sshtest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
	"github.com/benchctl/benchctl/internal/testing/teststores"
	"github.com/benchctl/benchctl/plugins/etcd"
)

func TestLeaderFinderNamesTheNodeThatLeads(t *testing.T) {
	t.Parallel()
	testenv.Slow(t)
	deployed := drivertest.Deploy(t, teststores.WithoutProbes(etcd.Driver()), driver.Setup{Nodes: 3})
	find := func() string {
		leader, err := deployed.Leader(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		reply, err := http.Get("http://" + deployed.Endpoints()[slices.Index(deployed.Names(), leader)] + "/metrics")
		if err != nil {
			t.Fatal(err)
		}
		defer reply.Body.Close()
		metrics, err := io.ReadAll(reply.Body)
		if err != nil || !strings.Contains(string(metrics), "etcd_server_is_leader 1") {
			t.Fatalf("%s does not lead: %v", leader, err)
		}
		return leader
	}
	err := deployed.PauseNode(find())
	if err != nil {
		t.Fatal(err)
	}
	find()
}

func TestLeaderFaultsThroughLeaderFinder(t *testing.T) {
	t.Parallel()
	testenv.Slow(t)
	run := func(t *testing.T, finder string, env []string, more ...string) *clitest.Process {
		args := []string{
			"run", clitest.Creating(t), "--store", "etcd", "--nodes", "3", "--threads", "1", "--duration", "5s",
			"--env", "FINDER=" + finder, "--fault", "kill:leader@500ms+500ms",
		}
		env = append(env, "BENCHCTL_PLUGIN_PATH="+clitest.TestPlugin(t, "etcd"))
		return clitest.StartIn(t, "", env, filepath.Join(t.TempDir(), "a.db"), append(args, more...)...)
	}
	for name, begin := range map[string]func(*testing.T) *clitest.Process{
		"local": func(t *testing.T) *clitest.Process { return run(t, "own", nil, "--clients", "followers") },
		"emulated network": func(t *testing.T) *clitest.Process {
			clitest.NeedNamespaces(t)
			return run(t, "own", nil, "--distance", "1ms")
		},
		"remote hosts": func(t *testing.T) *clitest.Process {
			return run(t, "own", []string{"PATH=" + sshtest.Servers(t, 3)[0].Path}, "--node-hosts", "ssh:n1,ssh:n2,ssh:n3")
		},
	} {
		t.Run(name, func(t *testing.T) {
			s := begin(t)
			if code := s.Wait(); code != cmdenv.ExitDone {
				t.Fatalf("exit code %d:\n%s", code, s.Stderr.String())
			}
			s.Expect("select sum(kind = 'clients-placed'), sum(kind = 'node-killed'), (select count(*) from faults) from events", "1,1,1")
		})
	}
	t.Run("an answer that matches no node", func(t *testing.T) {
		s := run(t, "wrong", nil)
		s.Wait()
		s.Expect("select sum(kind = 'clients-placed'), sum(kind = 'node-killed'), (select count(*) from faults) from events", "0,0,0")
		clitest.ExpectMentions(t, s.Stdout.String(), "no leader", "LeaderFinder", "index 3", "3 endpoints")
	})
}
