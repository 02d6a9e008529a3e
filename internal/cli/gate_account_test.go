package cli

import (
	"strings"
	"testing"

	"github.com/benchctl/benchctl/internal/cli/cmdenv"
)

func TestExperimentsThatDifferAreAllJudged(t *testing.T) {
	t.Parallel()
	slow, healthy := twoStores(), twoStores()
	slow.speeds["redis"] = 0.5
	slow.labels = map[string]string{"scenario": "tls"}
	healthy.labels = map[string]string{"scenario": "plain"}
	repeated := twoStores()
	repeated.labels = slow.labels
	for _, p := range []*pastWork{&slow, &healthy, &repeated} {
		p.repeats = 8
	}
	s := shellAfter(t, slow, healthy, repeated)
	const gate = "benchctl compare --by store --vs etcd --fail-on 'throughput<-10%' "
	for selection, code := range map[string]int{"experiment:1,2": cmdenv.ExitThreshold, "NOT experiment:3": cmdenv.ExitThreshold, "experiment:2,3": cmdenv.ExitDone, "": cmdenv.ExitDone} {
		s.expectExit(t, gate+selection, code)
	}
	if series := s.pastReport(t, "1,2").Workloads[0].Series; len(series) != 8 {
		t.Errorf("the report of two experiments has %d of their 8 series", len(series))
	}
	s.expectDrawn(t, "answers experiment:1,2", 64)

	importCSVShell(t, s, "store,nodes,threads,workload,op,throughput\nredis,1,1,other,set,5\n")
	s.expectExit(t, gate+"NOT workload:other", cmdenv.ExitDone)
	s.expectExit(t, gate, cmdenv.ExitDone)
	obstacles := failingGate(t, s, gate+"--fail-on-inconclusive ", cmdenv.ExitThreshold).Verdict.Obstacles
	expectMentions(t, strings.Join(obstacles, "\n"), "other", "experiment 4")
}
