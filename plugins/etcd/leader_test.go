package etcd

import (
	"fmt"
	"io"
	"net/http"
	"regexp"
	"strconv"
	"testing"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/driver/drivertest"
	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/loadgen/protocol"
	"github.com/benchctl/benchctl/internal/model/load"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/testing/testenv"
)

// The servers' own metrics show which of them received the puts of each group.
func TestGroupsReachTheLeaderOrFollowersOfAnExistingCluster(t *testing.T) {
	testenv.Slow(t)
	setup := asExternal(t, drivertest.Deploy(t, Driver(), driver.Setup{Nodes: 3, Options: steady()}), nil)
	l := &load.Load{Name: "test", Version: 1}
	keys, values := load.Keys{Space: load.SpaceShared, Choose: load.ChooseUniform, Count: 10}, load.Values{Size: 16}
	l.Groups = []load.Group{
		{Name: "a", Threads: 3, Keys: keys, Values: values, Target: load.AimLeader},
		{Name: "b", Threads: 4, Keys: keys, Values: values, Target: load.AimFollowers},
	}
	l.Phases = []load.Phase{load.Phase{Name: "p", Ops: 5}.WithGroups([]load.Phase{{Name: "a", Mix: only(sample.OpPut)}, {Name: "b", Mix: only(sample.OpPut)}})}
	puts := func(endpoint string) int {
		return serverMetric(t, endpoint, `grpc_server_started_total{grpc_method="Put"`)
	}
	before := map[string]int{}
	for _, endpoint := range setup.Endpoints {
		before[endpoint] = puts(endpoint)
	}
	o := &outcome{verdicts: map[string]record.Verdict{}}
	err := drivertest.Serve(t, Driver()).Run(t.Context(), protocol.RunRequest{
		Setup: setup, Threads: 7, Seed: 1, KeyPrefix: "/benchctl/aimed", SpillDir: t.TempDir(), StartTimeout: time.Minute, Verify: load.VerifyNone, Load: l,
	}, o)
	if err != nil || len(o.failures) > 0 {
		t.Fatalf("run: %v, failed operations: %+v", err, o.failures)
	}
	for _, endpoint := range setup.Endpoints {
		want := 2 * 5 // half of group b
		if serverMetric(t, endpoint, "etcd_server_is_leader") == 1 {
			want = 3 * 5
		}
		if got := puts(endpoint) - before[endpoint]; got != want {
			t.Errorf("%s received %d puts, want %d", endpoint, got, want)
		}
	}
}

// serverMetric returns the first of a server's metrics that begins with prefix.
func serverMetric(t *testing.T, endpoint, prefix string) int {
	t.Helper()
	response := must(http.Get("http://" + endpoint + "/metrics"))(t)
	defer response.Body.Close()
	found := regexp.MustCompile(fmt.Sprintf(`(?m)^%s\S* (\d+)$`, regexp.QuoteMeta(prefix))).FindSubmatch(must(io.ReadAll(response.Body))(t))
	if found == nil {
		t.Fatalf("%s has no metric %s", endpoint, prefix)
	}
	return must(strconv.Atoi(string(found[1])))(t)
}
