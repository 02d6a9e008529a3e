package etcd

import (
	"errors"
	"testing"

	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/driver/drivertest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
	"github.com/benchctl/benchctl/plugins/internal/kuberequest"
)

// A watch with kube-apiserver's options survives scheduled compaction. The compaction
// discards only the revisions before the previous tick, and does not modify
// kube-apiserver's compaction key on an external cluster.
func TestKubernetesWatchAndCompaction(t *testing.T) {
	t.Parallel()
	testenv.Slow(t)
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	ctx, prefix, key := t.Context(), []byte("/benchctl/1/"), []byte("/benchctl/1/a")
	setup := drivertest.Deploy(t, Driver(), driver.Setup{Options: map[string]string{"sync": "false"}}).Setup
	setup.External = true
	opened, err := Driver().Open(ctx, setup)
	must(err)
	defer opened.Close()
	first, err := opened.Session(ctx, 0)
	must(err)
	defer first.Close()
	s := first.(*session)
	s.UseKubernetesRequests()
	events, err := s.Watch(ctx, prefix)
	must(err)

	old, err := s.CreateVersioned(ctx, key, []byte("1"))
	must(err)
	if e := <-events; e.Type != driver.Created {
		t.Errorf("event %+v", e)
	}
	_, err = s.CompactHistory(ctx, prefix)
	must(err)
	kept, err := s.Update(ctx, key, []byte("2"), old)
	must(err)
	_, err = s.CompactHistory(ctx, prefix)
	must(err)
	if e := <-events; e.Type != driver.Changed || string(e.Value) != "2" || e.Missed != 0 {
		t.Errorf("event %+v", e)
	}
	if _, err := s.client.Get(ctx, string(key), clientv3.WithRev(old)); !errors.Is(err, rpctypes.ErrCompacted) {
		t.Errorf("read of the revision before the first tick: %v", err)
	}
	_, err = s.client.Get(ctx, string(key), clientv3.WithRev(kept))
	must(err)
	if _, err := s.Get(ctx, []byte(kuberequest.CompactKey)); !errors.Is(err, driver.ErrNotFound) {
		t.Errorf("the cluster's own compaction key: %v", err)
	}
	must(opened.(driver.Cleaner).Clean(ctx, prefix))
	if left, err := s.List(ctx, []byte("/")); err != nil || len(left) > 0 {
		t.Errorf("left after cleaning: %v, %v", left, err)
	}
}
