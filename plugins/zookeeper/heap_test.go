package zookeeper

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/go-zookeeper/zk"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/driver/drivertest"
	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/deploy/host"
	"github.com/benchctl/benchctl/internal/loadgen/protocol"
	"github.com/benchctl/benchctl/internal/model/load"
	"github.com/benchctl/benchctl/internal/testing/testenv"
)

// The server has a heap of 128 MiB, and exits when it runs out of memory.
func TestLargeValuesDoNotExhaustTheHeap(t *testing.T) {
	testenv.WithoutRace(t)
	t.Parallel()
	options := quick("jvm-flags", "-XX:TieredStopAtLevel=1 -XX:+UseG1GC", "sync", "false")
	setup := asExternal(t, deploy(t, Driver(), driver.Setup{Timeout: hangThreshold, Options: options}), options)
	bystander := open(t, setup).must(t, 0)
	if err := bystander.CreateEphemeral(t.Context(), []byte("/bystander"), nil); err != nil {
		t.Fatal(err)
	}
	plugin, runs := drivertest.Serve(t, Driver()), 0
	run := func(t *testing.T, size, threads int, phases ...load.Phase) error {
		t.Helper()
		runs++
		l := &load.Load{Name: "test", Version: 1, Keys: load.Keys{Space: load.SpaceThread, Choose: load.ChooseSequential}, Values: load.Values{Size: size}, Phases: phases}
		prefix := fmt.Sprintf("%s/%d-0123abcd", setup.Root(), runs)
		request := protocol.RunRequest{Setup: setup, Load: l, Threads: threads, Seed: 1, KeyPrefix: prefix, StartTimeout: time.Minute, Verify: load.VerifyReadBack}
		err := plugin.Run(t.Context(), request, new(outcome))
		if err := plugin.Clean(t.Context(), setup, prefix+"/"); err != nil {
			t.Fatalf("clean: %v", err)
		}
		if keys, err := bystander.List(t.Context(), []byte("/")); err != nil || !slices.Equal(keys, []string{"/bystander"}) {
			t.Fatalf("after the run: %v, %v", keys, err)
		}
		return err
	}
	phase := func(op sample.Op, ops int64) load.Phase {
		return load.Phase{Name: op.String(), Ops: ops, Mix: []load.Share{{Op: op, Weight: 1}}}
	}
	transactions := phase(sample.OpTransaction, 1000)
	transactions.KeysPerTransaction = 20
	for name, c := range map[string]struct {
		size, threads int
		phases        []load.Phase
	}{
		"creates":          {200_000, 2, []load.Phase{phase(sample.OpCreate, 1000)}},
		"overwrites":       {200_000, 2, []load.Phase{phase(sample.OpCreate, 1), phase(sample.OpSet, 1000)}},
		"humongous values": {530_000, 2, []load.Phase{phase(sample.OpCreate, 1000)}},
		"transactions":     {8_000, 2, []load.Phase{phase(sample.OpCreate, 20), transactions}},
		"many in flight":   {1_000_000, 50, []load.Phase{phase(sample.OpCreate, 10)}},
	} {
		t.Run(name, func(t *testing.T) {
			if err := run(t, c.size, c.threads, c.phases...); err == nil || !strings.Contains(err.Error(), "-Xmx") {
				t.Errorf("the storage guard did not stop the run: %v", err)
			}
		})
	}
	t.Run("the values of earlier runs do not add up", func(t *testing.T) {
		for range 10 { // each value takes a region of 1 MiB, so the response cache alone would fill the heap
			if err := run(t, 530_000, 1, phase(sample.OpCreate, 13), phase(sample.OpGet, 13)); err != nil {
				t.Fatal(err)
			}
		}
	})
}

// The server has the default whitelist, so only its admin server reports the heap and the data size.
func TestInspectionOfADefaultServer(t *testing.T) {
	testenv.WithoutRace(t)
	t.Parallel()
	ports, err := host.This.TakePorts(t.Context(), 1)
	if err != nil {
		t.Fatal(err)
	}
	port := ports[0]
	t.Cleanup(func() { host.This.ReleasePorts(port) })
	unlisted := drivertest.Provisioned{Driver: Driver(), By: func(ctx context.Context, own driver.Provisioner, setup driver.Setup, places []driver.Place) ([]driver.Node, error) {
		nodes, err := own.Provision(ctx, setup, places)
		for _, n := range nodes {
			n.Files["zoo.cfg"] = strings.Replace(n.Files["zoo.cfg"], "4lw.commands.whitelist", "#", 1)
			n.Command[slices.Index(n.Command, "-cp")+1] += ":" + debianJars + "/servlet-api.jar:" + debianJars + "/jetty9-util-ajax.jar" // Debian's jar omits them
		}
		return nodes, err
	}}
	options := quick()
	options["jvm-flags"] += " -Dzookeeper.enforceQuota=true -Dzookeeper.admin.enableServer=true -Dzookeeper.admin.serverAddress=127.0.0.1 -Dzookeeper.admin.serverPort=" + strconv.Itoa(port)
	setup := asExternal(t, deploy(t, unlisted, driver.Setup{Options: options}), quick())
	setup.KeyPrefix = "/team/bench"
	store := open(t, setup)
	store.adminPort = port
	if space, err := store.Space(t.Context()); err != nil || space.Used < znodeOverhead || space.Limit < 80<<20 || space.Limit > 96<<20 {
		t.Errorf("space: %+v, %v", space, err)
	}
	if members, err := store.Members(t.Context()); err != nil || len(members) != 1 || members[0].NonVoting {
		t.Errorf("members: %v, %v", members, err)
	}
	s := store.must(t, 0)
	if children, stat, err := s.zk().Children("/"); err != nil || len(children) != 1 || stat.Pzxid != 0 {
		t.Errorf("opening the store has written: %v, %+v, %v", children, stat, err)
	}

	const quota = "/zookeeper/quota/team"
	for _, znode := range [][2]string{
		{"/team", ""},
		{quota, ""},
		{quota + "/zookeeper_limits", "count=-1,bytes=-1=;countHardLimit=5"},
		{quota + "/zookeeper_stats", "count=0,bytes=0"},
	} {
		if _, err := s.zk().Create(znode[0], []byte(znode[1]), zk.FlagPersistent, store.acl); err != nil {
			t.Fatal(err)
		}
	}
	for i := 0; i < 10 && err == nil; i++ {
		err = s.Create(t.Context(), fmt.Appendf(nil, "/team/bench/run/%d", i), nil)
	}
	if !errors.Is(err, driver.ErrNoSpace) {
		t.Errorf("beyond a hard quota: %v", err)
	}
	if err := open(t, setup).Clean(t.Context(), []byte("/team/bench/run/")); err != nil {
		t.Errorf("clean at the quota: %v", err)
	}
}
