package etcd

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	clientv3 "go.etcd.io/etcd/client/v3"
	"go.uber.org/zap"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/driver/drivertest"
	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/loadgen/protocol"
	"github.com/benchctl/benchctl/internal/model/load"
	"github.com/benchctl/benchctl/internal/testing/testenv"
	"github.com/benchctl/benchctl/plugins/etcd/etcdtest"
)

// withFlags returns a driver whose servers get extra flags, which override the driver's
// own flags.
func withFlags(flags ...string) driver.Driver {
	return drivertest.Provisioned{Driver: Driver(), By: func(ctx context.Context, own driver.Provisioner, setup driver.Setup, places []driver.Place) ([]driver.Node, error) {
		nodes, err := own.Provision(ctx, setup, places)
		for i := range nodes {
			nodes[i].Command = append(nodes[i].Command, flags...)
		}
		return nodes, err
	}}
}

// must returns a function that takes the results of a call and fails the test on an error.
func must[T any](value T, err error) func(*testing.T) T {
	return func(t *testing.T) T {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
		return value
	}
}

// clusterState lists the state that a run must leave unchanged. Reading at revision 2
// shows that the history was not compacted.
func clusterState(t *testing.T, admin *clientv3.Client) []string {
	t.Helper()
	ctx := t.Context()
	return []string{
		fmt.Sprint("keys ", must(admin.Get(ctx, "\x00", clientv3.WithFromKey()))(t).Kvs),
		fmt.Sprint("history ", must(admin.Get(ctx, "\x00", clientv3.WithFromKey(), clientv3.WithRev(2)))(t).Kvs),
		fmt.Sprint("leases ", must(admin.Leases(ctx))(t).Leases),
		fmt.Sprint("members ", must(admin.MemberList(ctx))(t).Members),
		fmt.Sprint("alarms ", must(admin.AlarmList(ctx))(t).Alarms),
		fmt.Sprint("users ", must(admin.UserList(ctx))(t).Users),
		fmt.Sprint("roles ", must(admin.RoleList(ctx))(t).Roles),
		fmt.Sprint("permissions ", must(admin.RoleGet(ctx, "bench"))(t).Perm),
	}
}

func TestALeastPrivilegedRunChangesNothingElse(t *testing.T) {
	testenv.WithoutRace(t)
	t.Parallel()
	for _, server := range []string{"bundled", "installed"} {
		t.Run(server, func(t *testing.T) {
			t.Parallel()
			options := map[string]string{}
			if server == "installed" {
				options["binary"] = testenv.NeedProgram(t, testenv.Etcd, "etcd")
			}
			leastPrivilegedRun(t, options)
		})
	}
}

func leastPrivilegedRun(t *testing.T, options map[string]string) {
	const root, quota = "/team/bench", 64 << 20
	ctx := t.Context()
	servers := withFlags("--bcrypt-cost=4", fmt.Sprint("--quota-backend-bytes=", quota), "--max-txn-ops=20", "--election-timeout=2000")
	deployed := drivertest.Deploy(t, servers, driver.Setup{Timeout: time.Minute, Options: options})
	etcdtest.RequirePassword(t, deployed.Endpoints(), nil, "right")
	admin := must(clientv3.New(clientv3.Config{Endpoints: deployed.Endpoints(), Username: "root", Password: "right", Logger: zap.NewNop()}))(t)
	defer admin.Close()
	must(admin.RoleAdd(ctx, "bench"))(t)
	must(admin.RoleGrantPermission(ctx, "bench", root+"/", clientv3.GetPrefixRangeEnd(root+"/"), clientv3.PermissionType(clientv3.PermReadWrite)))(t)
	must(admin.UserAdd(ctx, "bench", "secret"))(t)
	must(admin.UserGrantRole(ctx, "bench", "bench"))(t)
	for _, key := range []string{"/team/other", "/team/other", "/team/benchmark", root + "/10/another-run", "/benchctl/1/k"} {
		must(admin.Put(ctx, key, "foreign"))(t)
	}
	credentials := filepath.Join(t.TempDir(), "credentials")
	if err := os.WriteFile(credentials, []byte("bench:secret"), 0o600); err != nil {
		t.Fatal(err)
	}
	setup := asExternal(t, deployed, map[string]string{"credentials": credentials, "session-timeout": "60s"})
	if _, err := Driver().Open(ctx, setup); !driver.IsRefused(err) || !strings.Contains(err.Error(), "read and write below /benchctl") {
		t.Errorf("with the default prefix: %v", err)
	}
	setup.KeyPrefix = root
	before := clusterState(t, admin)

	if g := must(Driver().Guarantees(ctx, setup))(t); g.Durability != driver.DurableFsync || g.LargestTransaction != 20 || len(g.Notes) > 0 {
		t.Errorf("guarantees %+v", g)
	}
	short := asExternal(t, deployed, map[string]string{"credentials": credentials, "session-timeout": "2s"})
	short.KeyPrefix = root
	if g := must(Driver().Guarantees(ctx, short))(t); !strings.Contains(strings.Join(g.Notes, ""), "no lease shorter than 3s") {
		t.Errorf("with a short session timeout: notes %q", g.Notes)
	}
	o := run(t, setup, root+"/1", 2, 4,
		load.Phase{Name: "fill", Mix: only(sample.OpCreate), Fill: true},
		load.Phase{Name: "set", Mix: only(sample.OpSet), Ops: 3, Watchers: 1},
		load.Phase{Name: "list", Mix: only(sample.OpList), Ops: 1},
		load.Phase{Name: "recipe", Mix: only(sample.OpLock), Ops: 2},
		load.Phase{Name: "lock", Mix: only(sample.OpLock), Ops: 2, Native: true},
		load.Phase{Name: "election", Mix: only(sample.OpElection), Ops: 2, Native: true},
	)
	for _, warning := range o.warnings {
		if !strings.Contains(warning, "load generator") { // a busy machine may stall the load generator
			t.Errorf("warning: %s", warning)
		}
	}
	if !strings.HasPrefix(o.version, "etcd 3.") {
		t.Errorf("version %q", o.version)
	}
	if err := openAll(t, setup, 1)[0].Sync(ctx); err != nil {
		t.Errorf("sync: %v", err)
	}
	opened := must(Driver().Open(ctx, setup))(t)
	defer opened.Close()
	if err := opened.(driver.Cleaner).Clean(ctx, []byte(root+"/1/")); err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff(before, clusterState(t, admin)); diff != "" {
		t.Errorf("the run changed the cluster:\n%s", diff)
	}
	if space := must(opened.(driver.SpaceReporter).Space(ctx))(t); space.Limit != quota || space.Used <= 0 || space.Reclaim == "" {
		t.Errorf("space %+v", space)
	}
}

func TestExternalServers(t *testing.T) {
	testenv.Slow(t)
	testenv.WithoutRace(t)
	t.Parallel()
	unsynced := driver.Setup{Timeout: time.Minute, Options: map[string]string{"sync": "false", "heartbeat": "10ms", "election": "100ms"}}
	deployed := drivertest.Deploy(t, Driver(), unsynced)
	small := drivertest.Deploy(t, withFlags("--quota-backend-bytes=33554432"), unsynced)
	at := func(endpoints ...string) driver.Setup {
		setup := asExternal(t, deployed, map[string]string{"sync": "false"})
		setup.Endpoints, setup.Nodes = endpoints, len(endpoints)
		return setup
	}
	both := at(deployed.Endpoints()[0], small.Endpoints()[0])

	t.Run("space is that of the fullest member that answers", func(t *testing.T) {
		opened := must(Driver().Open(t.Context(), at(both.Endpoints[0], "127.0.0.1:1", both.Endpoints[1])))(t)
		defer opened.Close()
		// A poll skips a member that is slow to connect.
		var space driver.Space
		for deadline := time.Now().Add(hangThreshold); space.Limit != 32<<20 && time.Now().Before(deadline); {
			space = must(opened.(driver.SpaceReporter).Space(t.Context()))(t)
		}
		if space.Limit != 32<<20 {
			t.Errorf("%+v", space)
		}
	})
	t.Run("a run stops before the quota", func(t *testing.T) {
		filling := load.Phase{Name: "put", Mix: only(sample.OpPut), For: 10 * time.Minute, Think: 20 * time.Millisecond} // up to 13 MB/s
		err := drivertest.Serve(t, Driver()).Run(t.Context(), protocol.RunRequest{
			Setup: at(small.Endpoints()...), Threads: 4, Seed: 1, KeyPrefix: "/benchctl/1", SpillDir: t.TempDir(), StartTimeout: time.Minute,
			Load: &load.Load{
				Name: "test", Version: 1, Values: load.Values{Size: 64 << 10}, Phases: []load.Phase{filling},
				Keys: load.Keys{Space: load.SpaceShared, Choose: load.ChooseUniform, Count: 20},
			},
		}, &outcome{})
		if err == nil || !strings.Contains(err.Error(), "before it could fill the cluster") || !strings.Contains(err.Error(), "etcdctl compact") {
			t.Errorf("run: %v", err)
		}
		if err := openAll(t, small.Setup, 1)[0].Put(t.Context(), []byte("/foreign"), nil); err != nil {
			t.Errorf("another client's put: %v", err)
		}
	})
	t.Run("a list above 4 MiB", func(t *testing.T) {
		s := openAll(t, deployed.Setup, 1)[0]
		const keys = 8
		for i := range keys {
			if err := s.Create(t.Context(), fmt.Appendf(nil, "/big/%d%s", i, strings.Repeat("k", 600<<10)), nil); err != nil {
				t.Fatal(err)
			}
		}
		if listed, err := s.List(t.Context(), []byte("/big/")); err != nil || len(listed) != keys {
			t.Errorf("%d keys, %v", len(listed), err)
		}
	})
	t.Run("two clusters", func(t *testing.T) {
		if _, err := Driver().Guarantees(t.Context(), both); err == nil || !strings.Contains(err.Error(), "different etcd clusters") {
			t.Error(err)
		}
	})
	t.Run("another protocol", func(t *testing.T) {
		web := httptest.NewServer(http.NotFoundHandler())
		defer web.Close()
		if _, err := Driver().Open(t.Context(), at(web.URL)); !driver.IsRefused(err) || !strings.Contains(err.Error(), "does not speak etcd's gRPC API") {
			t.Error(err)
		}
	})
	t.Run("TLS to a plain port", func(t *testing.T) {
		endpoint := "https://" + strings.TrimPrefix(deployed.Endpoints()[0], "http://")
		if _, err := Driver().Open(t.Context(), at(endpoint)); !driver.IsRefused(err) || !strings.Contains(err.Error(), "TLS handshake") {
			t.Error(err)
		}
	})
	t.Run("a learner", func(t *testing.T) {
		awaitClusterVersion(t, deployed.Endpoints()[0])
		admin := openAll(t, deployed.Setup, 1)[0].client
		join := drivertest.Provisioned{Driver: Driver(), By: func(ctx context.Context, own driver.Provisioner, setup driver.Setup, places []driver.Place) ([]driver.Node, error) {
			peer := "http://" + places[0].Address(1)
			voter := must(admin.MemberList(ctx))(t).Members[0]
			must(admin.MemberAddAsLearner(ctx, []string{peer}))(t)
			nodes, err := own.Provision(ctx, setup, places)
			nodes[0].Command = append(nodes[0].Command, "--name=learner", "--initial-cluster-state=existing",
				"--initial-cluster="+voter.Name+"="+voter.PeerURLs[0]+",learner="+peer)
			return nodes, err
		}}
		learner := drivertest.Deploy(t, join, unsynced).Endpoints()[0]
		_, err := Driver().Guarantees(t.Context(), at(deployed.Endpoints()[0], learner))
		if err == nil || !strings.Contains(err.Error(), learner+": the member is a learner") {
			t.Error(err)
		}
	})
}

// awaitClusterVersion waits until a new cluster has decided its version, which can take
// four seconds. If a member is added earlier, the version becomes 3.0 and the member
// cannot join.
func awaitClusterVersion(t *testing.T, endpoint string) {
	t.Helper()
	for deadline := time.Now().Add(hangThreshold); time.Now().Before(deadline); time.Sleep(20 * time.Millisecond) {
		request := must(http.NewRequestWithContext(t.Context(), http.MethodGet, "http://"+endpoint+"/version", nil))(t)
		response := must(http.DefaultClient.Do(request))(t)
		body := must(io.ReadAll(response.Body))(t)
		response.Body.Close()
		if !strings.Contains(string(body), "not_decided") {
			return
		}
	}
	t.Fatal("the cluster did not decide its version")
}
