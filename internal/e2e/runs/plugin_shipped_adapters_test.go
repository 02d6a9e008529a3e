package runs_test

import (
	"strings"
	"testing"

	"github.com/benchctl/benchctl/internal/analysis/judging/sizing"
	"github.com/benchctl/benchctl/internal/loadgen/adapter"
	"github.com/benchctl/benchctl/internal/testing/clitest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
)

// Every library survives a crash. After a silence it may stay stuck, but must still be measured.
func TestShippedAdaptersMeetARealFailover(t *testing.T) {
	t.Parallel()
	testenv.Quiet(t) // an adapter that lacks CPU time is not measured
	for store, flags := range map[string]string{
		"etcd":      "",
		"zookeeper": "--option zookeeper.tick-time=500ms --option zookeeper.jvm-flags=" + clitest.QuickCompiler,
	} {
		t.Run(store, func(t *testing.T) {
			names := adapter.ShippedNames(store)
			clitest.NeedAdapters(t, store, names...)
			flags += " --store " + store + " --option " + store + ".libraries=" + strings.Join(names, ",")
			s := clitest.StartFailovers(t, flags+clitest.FewClients+" --param session-timeout=10s --require outage<1m")
			for _, o := range clitest.FailoversOf(t, s, 2).Outages {
				if o.Library == nil || len(o.Library.Adapters) != len(names) {
					t.Fatalf("%s: got %+v, want the adapters %q", o.Failure, o.Library, names)
				}
				for i, a := range o.Library.Adapters {
					got := a.Library
					t.Logf("%s: %+v", o.Failure, got)
					if got == nil || !strings.Contains(got.Name, names[i]) || got.Members != 6 || got.MembersLost == nil {
						t.Errorf("%s: %s was not fully measured: %s", o.Failure, names[i], a.Error)
					} else if o.Failure != sizing.LeaderSilence && (got.AtLeast || *got.MembersLost > 0) {
						t.Errorf("%s did not survive the crash", names[i])
					}
				}
			}
		})
	}
}
