package etcd

import (
	"context"
	"encoding/json"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/driver/drivertest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
)

// The test verifies each operation on the servers, by checking the leader's identity, the
// available revisions and the database size.
func TestMaintenanceOperations(t *testing.T) {
	t.Parallel()
	testenv.Slow(t)
	deployed := drivertest.Deploy(t, Driver(), driver.Setup{Nodes: 3, Options: steady()})
	setup, ctx := deployed.Setup, t.Context()
	operate := func(what driver.Capability, endpoint string) {
		t.Helper()
		if err := driver.Operate(ctx, Driver(), setup, what, endpoint); err != nil {
			t.Fatalf("%s: %v", what, err)
		}
	}
	client, err := adminClient(ctx, setup)
	if err != nil {
		t.Fatal(err)
	}
	defer client.Close()

	before, err := deployed.Leader(ctx)
	if err != nil {
		t.Fatal(err)
	}
	operate(driver.CapabilityMoveLeader, "")
	if after, err := deployed.Leader(ctx); err != nil || after == before {
		t.Errorf("leader before: %s, after: %s (%v); want a different leader", before, after, err)
	}

	large := strings.Repeat("x", 1<<20)
	first, err := client.Put(ctx, "/a", large)
	if err != nil {
		t.Fatal(err)
	}
	for range 3 {
		if _, err := client.Put(ctx, "/a", large); err != nil {
			t.Fatal(err)
		}
	}
	size := func(endpoint string) int64 {
		status, err := client.Status(ctx, endpoint)
		if err != nil {
			t.Fatal(err)
		}
		return status.DbSize
	}
	endpoint := setup.Endpoints[0]
	written := int64(4 * len(large))
	for size(endpoint) < written { // the node may not have committed the puts to its database yet
		time.Sleep(10 * time.Millisecond)
	}
	operate(driver.CapabilityCompact, "")
	if _, err := client.Get(ctx, "/a", clientv3.WithRev(first.Header.Revision)); err == nil || !strings.Contains(err.Error(), "compacted") {
		t.Errorf("an old revision can still be read: %v", err)
	}

	for ; ; time.Sleep(10 * time.Millisecond) { // a follower may not have finished compacting yet
		operate(driver.CapabilityDefragment, endpoint)
		if size(endpoint) < written {
			break
		}
	}
	operate(driver.CapabilitySnapshot, endpoint)
}

func TestMoveLeaderFailsOnSingleNode(t *testing.T) {
	t.Parallel()
	deployed := drivertest.Deploy(t, Driver(), driver.Setup{})
	if err := (etcd{}).MoveLeader(t.Context(), deployed.Setup); err == nil || err.Error() != "there is no other member to transfer leadership to" {
		t.Errorf("%v", err)
	}
}

func TestListsMaintenanceOperations(t *testing.T) {
	listed, err := json.Marshal(driver.OperationsOf(Driver()))
	if string(listed) != `["move-leader","compact","defragment","snapshot","replace-member"]` || err != nil {
		t.Errorf("%s, %v", listed, err)
	}
}

func TestReplaceMember(t *testing.T) {
	t.Parallel()
	testenv.Slow(t)
	drivertest.ReplacesMembers(t, Driver(), driver.Setup{Options: steady()})
}

// The server never responds to a membership change that Raft has dropped.
func TestDroppedMembershipChangeIsSentAgain(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, cancel := context.WithTimeout(t.Context(), time.Hour)
		defer cancel()
		sent := 0
		err := retryUnavailable(ctx, nil, func(ctx context.Context) error {
			if sent++; sent == 1 {
				<-ctx.Done()
			}
			return ctx.Err()
		})
		if err != nil || sent != 2 {
			t.Errorf("%v after %d requests, want success after 2", err, sent)
		}
	})
}
