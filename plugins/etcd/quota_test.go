package etcd

import (
	"strings"
	"testing"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/driver/drivertest"
	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/loadgen/protocol"
	"github.com/benchctl/benchctl/internal/model/load"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/testing/testenv"
)

func TestARunStopsBeforeTheQuota(t *testing.T) {
	testenv.Slow(t)
	testenv.WithoutRace(t)
	t.Parallel()
	ctx := t.Context()
	deployed := drivertest.Deploy(t, withFlags("--quota-backend-bytes=33554432"), driver.Setup{Timeout: time.Minute})
	setup, plugin := asExternal(t, deployed, nil), drivertest.Serve(t, Driver())
	// The phase would write 128 MiB, at up to 32 MiB a second.
	err := plugin.Run(ctx, protocol.RunRequest{
		Setup: setup, Threads: 2, Seed: 1, KeyPrefix: "/benchctl/1", SpillDir: t.TempDir(), StartTimeout: time.Minute,
		Load: &load.Load{
			Name: "overwrite", Version: 1, Values: load.Values{Size: 64 << 10},
			Keys: load.Keys{Space: load.SpaceShared, Choose: load.ChooseUniform, Count: 20},
			Phases: []load.Phase{
				{Name: "fill", Mix: only(sample.OpCreate), Fill: true},
				{Name: "set", Mix: only(sample.OpSet), Ops: 1024, Think: 4 * time.Millisecond},
			},
		},
	}, &outcome{verdicts: map[string]record.Verdict{}})
	if err == nil || !strings.Contains(err.Error(), "before it could fill the cluster") || !strings.Contains(err.Error(), "of 32.0 MiB (quota-backend-bytes)") {
		t.Errorf("run: %v", err)
	}
	if err := plugin.Clean(ctx, setup, "/benchctl/1/"); err != nil {
		t.Errorf("clean: %v", err)
	}
	other := openAll(t, deployed.Setup, 1)[0].client
	if keys := must(other.Get(ctx, "/", clientv3.WithPrefix(), clientv3.WithCountOnly()))(t).Count; keys > 0 {
		t.Errorf("%d keys are left", keys)
	}
	if alarms := must(other.AlarmList(ctx))(t).Alarms; len(alarms) > 0 {
		t.Errorf("alarms: %v", alarms)
	}
	must(other.Put(ctx, "/other", "value"))(t)
}
