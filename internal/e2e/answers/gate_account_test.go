package answers_test

import (
	"strings"
	"testing"

	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/testing/clitest"
)

func TestExperimentsThatDifferAreAllJudged(t *testing.T) {
	t.Parallel()
	slow, healthy := twoStores(), twoStores()
	slow.Speeds["redis"] = 0.5
	slow.Labels = map[string]string{"scenario": "tls"}
	healthy.Labels = map[string]string{"scenario": "plain"}
	repeated := twoStores()
	repeated.Labels = slow.Labels
	for _, p := range []*clitest.PastWork{&slow, &healthy, &repeated} {
		p.Repeats = 8
	}
	s := clitest.ShellAfter(t, slow, healthy, repeated)
	const gate = "benchctl compare --by store --vs etcd --fail-on 'throughput<-10%' "
	for selection, code := range map[string]int{"experiment:1,2": cmdenv.ExitThreshold, "NOT experiment:3": cmdenv.ExitThreshold, "experiment:2,3": cmdenv.ExitDone, "": cmdenv.ExitDone} {
		s.ExpectExit(t, gate+selection, code)
	}
	if series := readPastReport(t, s, "1,2").Workloads[0].Series; len(series) != 8 {
		t.Errorf("the report of two experiments has %d of their 8 series", len(series))
	}
	expectDrawn(t, s, "answers experiment:1,2", 64)

	importCSVShell(t, s, "store,nodes,threads,workload,op,throughput\nredis,1,1,other,set,5\n")
	s.ExpectExit(t, gate+"NOT workload:other", cmdenv.ExitDone)
	s.ExpectExit(t, gate, cmdenv.ExitDone)
	obstacles := failingGate(t, s, gate+"--fail-on-inconclusive ", cmdenv.ExitThreshold).Verdict.Obstacles
	clitest.ExpectMentions(t, strings.Join(obstacles, "\n"), "other", "experiment 4")
}
