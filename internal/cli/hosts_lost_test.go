//go:build endure

package cli

import (
	"strings"
	"syscall"
	"testing"

	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/plan/design"
	"github.com/benchctl/benchctl/internal/testing/sshtest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
)

func TestEveryKindSurvivesALostHost(t *testing.T) {
	t.Parallel()
	for _, k := range design.Kinds {
		t.Run(k.Noun, func(t *testing.T) {
			t.Parallel()
			server := sshtest.Servers(t, 1)[0]
			g := exampleDir(t, k)
			remote := strings.NewReplacer("memory, planted", "etcd, nats", "stores: memory", "stores: etcd", ", options: {memory.delay: 3ms}", "",
				"nodes: 1", "nodes: 1, node_hosts: ['ssh:n1']")
			writeFile(t, g.path("example.yaml"), remote.Replace(g.read("example.yaml")))
			s := startIn(t, g.dir, []string{"PATH=" + server.Path}, g.path("a.db"), "run", "example.yaml", "--hosts", "ssh:n1")
			eventually(t, "a run that has yet to start its load", func() bool {
				testenv.Must(t, s.cmd.Process.Signal(syscall.SIGSTOP))
				defer s.cmd.Process.Signal(syscall.SIGCONT)
				running := s.is("exists (select 1 from runs where state = 'running' and zero_unix_ns is null)")
				if running {
					killAgent(t, server)
				}
				return running
			})
			s.ends(k.Noun, cmdenv.ExitDone, cmdenv.ExitFailed, cmdenv.ExitThreshold) // the verdict may depend on the machine's load
			s.expect("select group_concat(distinct state order by state), sum(lost_nodes) from runs", `"complete,interrupted",0`)
			shown := s.stdout.String() + g.benchctl(cmdenv.ExitDone, "report", "--notes")
			if strings.Contains(shown, "interrupted") || strings.Contains(shown, "is void") {
				t.Errorf("the void run shows in the result:\n%s\n%s", shown, &s.stderr)
			}
			g.checkRemaining("after the repeat", false)
		})
	}
}
