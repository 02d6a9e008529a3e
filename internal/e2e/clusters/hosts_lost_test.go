//go:build endure

package clusters_test

import (
	"strings"
	"syscall"
	"testing"

	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/plan/design"
	"github.com/benchctl/benchctl/internal/testing/clitest"
	"github.com/benchctl/benchctl/internal/testing/sshtest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
)

func TestEveryKindSurvivesALostHost(t *testing.T) {
	t.Parallel()
	for _, k := range design.Kinds {
		t.Run(k.Noun, func(t *testing.T) {
			t.Parallel()
			server := sshtest.Servers(t, 1)[0]
			g := clitest.ExampleDir(t, k)
			remote := strings.NewReplacer("memory, planted", "etcd, nats", "stores: memory", "stores: etcd", ", options: {memory.delay: 3ms}", "",
				"nodes: 1", "nodes: 1, node_hosts: ['ssh:n1']")
			clitest.WriteFile(t, g.Path("example.yaml"), remote.Replace(g.Read("example.yaml")))
			s := clitest.StartIn(t, g.Dir, []string{"PATH=" + server.Path}, g.Path("a.db"), "run", "example.yaml", "--hosts", "ssh:n1")
			clitest.Eventually(t, "a run that has yet to start its load", func() bool {
				testenv.Must(t, s.Cmd.Process.Signal(syscall.SIGSTOP))
				defer s.Cmd.Process.Signal(syscall.SIGCONT)
				running := s.Is("exists (select 1 from runs where state = 'running' and zero_unix_ns is null)")
				if running {
					killAgent(t, server)
				}
				return running
			})
			s.Ends(k.Noun, cmdenv.ExitDone, cmdenv.ExitFailed, cmdenv.ExitThreshold) // the verdict may depend on the machine's load
			s.Expect("select group_concat(distinct state order by state), sum(lost_nodes) from runs", `"complete,interrupted",0`)
			shown := s.Stdout.String() + g.Benchctl(cmdenv.ExitDone, "report", "--notes")
			if strings.Contains(shown, "interrupted") || strings.Contains(shown, "is void") {
				t.Errorf("the void run shows in the result:\n%s\n%s", shown, &s.Stderr)
			}
			g.CheckRemaining("after the repeat", false)
		})
	}
}
