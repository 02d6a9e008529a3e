package redis

import (
	"context"
	"fmt"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/driver/drivertest"
)

// withBusPort reserves a second port for each node, for the bus of a Redis Cluster.
type withBusPort struct{ redis }

func (withBusPort) Ports(context.Context, driver.Setup) (int, error) { return 2, nil }

func TestUnusableEndpointsAreRejected(t *testing.T) {
	t.Parallel()
	pair := deploy(t, 2, "").Endpoints()
	primary, replica := pair[0], pair[1]
	mixed := drivertest.Provisioned{Driver: withBusPort{}, By: func(ctx context.Context, own driver.Provisioner, setup driver.Setup, places []driver.Place) ([]driver.Node, error) {
		nodes, err := own.Provision(ctx, setup, places)
		if err != nil {
			return nil, err
		}
		for i, config := range []string{
			"",
			fmt.Sprintf("cluster-enabled yes\ncluster-port %d\n", places[1].Ports[1]),
			fmt.Sprintf("sentinel monitor main %s %d 1\n", places[0].Host, places[0].Ports[0]),
		} {
			nodes[i].Files["redis.conf"] = fmt.Sprintf("bind %s\nport %d\n%s", places[i].Host, places[i].Ports[0], config)
			nodes[i].Ready = driver.Probe{Address: nodes[i].Endpoint}
		}
		nodes[2].Command = append(nodes[2].Command, "--sentinel")
		return nodes, nil
	}}
	others := drivertest.Deploy(t, mixed, driver.Setup{Nodes: 3}).Endpoints()
	lone, clustered, sentinel := others[0], others[1], others[2]
	web := httptest.NewServer(http.NotFoundHandler())
	defer web.Close()
	withTLS := external(t, "", primary)
	withTLS.Options["tls-ca"] = drivertest.NewCertificates(t).CA

	for _, c := range []struct {
		name  string
		setup driver.Setup
		want  string
	}{
		{"Sentinel", external(t, "", sentinel), "Redis Sentinel, which holds no data: name the primary and its replicas instead (it monitors " + lone + ")"},
		{"Sentinel and its primary", external(t, "", lone, sentinel), sentinel + ": the server is a Redis Sentinel"},
		{"Cluster", external(t, "", clustered), "node of a Redis Cluster"},
		{"URL", external(t, "", "redis://u:secret@"+primary), "write host:port, such as " + primary + ","},
		{"HTTP", external(t, "", web.Listener.Addr().String()), "does not speak the Redis protocol"},
		{"TLS to a server without", withTLS, "redis.tls-ca"},
		{"unknown user", external(t, "nobody", primary), "the user or password is wrong or missing"},
		{"replica alone", external(t, "", replica), "name the primary too, which is " + primary},
		{"two primaries", external(t, "", primary, lone), "are both primaries"},
		{"foreign replica", external(t, "", lone, replica), "replicates a primary other than"},
	} {
		if _, err := Driver().Guarantees(t.Context(), c.setup); err == nil || !strings.Contains(err.Error(), c.want) || strings.Contains(err.Error(), "secret") {
			t.Errorf("%s: %v\nwant %s", c.name, err, c.want)
		}
	}
	for _, endpoint := range []string{sentinel, clustered} {
		if _, err := Driver().Open(t.Context(), external(t, "", endpoint)); !driver.IsRefused(err) {
			t.Errorf("open %s: %v", endpoint, err)
		}
	}
	if keys, err := call(t, admin(t, clustered), "DBSIZE").AsInt64(); err != nil || keys > 0 {
		t.Errorf("the cluster node has %d keys, error %v", keys, err)
	}
}

func TestExternalReplicas(t *testing.T) {
	t.Parallel()
	deployed := deploy(t, 3, "")
	endpoints := deployed.Endpoints()
	primary, last := admin(t, endpoints[0]), admin(t, endpoints[2])
	declares := func(when, want string, endpoints ...string) {
		t.Helper()
		g, err := Driver().Guarantees(t.Context(), external(t, "", endpoints...))
		if got := fmt.Sprint(g, err); !strings.Contains(got, want) {
			t.Errorf("%s: %s\nwant %s", when, got, want)
		}
	}
	warnings := func() string {
		t.Helper()
		all := run(t, external(t, "", endpoints...), "read-write").Warnings
		return strings.Join(slices.DeleteFunc(all, func(w string) bool { return !strings.Contains(w, "endpoints") }), "\n")
	}

	declares("equal servers", "in memory of a majority, synced every 1s, sequential reads", endpoints...)
	declares("the primary alone", "in memory of the primary, synced every 1s, sequential reads", endpoints[0])
	declares("an unnamed replica", "in memory of the primary, synced every 1s", endpoints[:2]...)
	call(t, last, "ACL SETUSER default -config")
	declares("a replica that cannot be asked", "on a majority (fsync not known)", endpoints...)
	call(t, last, "ACL SETUSER default +config")
	call(t, last, "CONFIG SET appendonly no")
	declares("a replica without a log", "in memory of a majority, sequential reads", endpoints...)
	call(t, primary, "CONFIG SET appendfsync always")
	declares("a primary that syncs", "after fsync on the primary", endpoints...)
	call(t, primary, "CONFIG SET "+noSyncOnRewrite+" yes")
	declares("a primary that pauses syncing", "in memory of the primary, sequential reads", endpoints[0])

	if got := warnings(); got != "" {
		t.Errorf("healthy replicas: %s", got)
	}
	call(t, last, "CONFIG SET masterauth wrong")
	call(t, last, "CLIENT KILL TYPE master")
	if got := warnings(); !strings.Contains(got, "1 of 3 endpoints") || !strings.Contains(got, endpoints[2]+" (the replica is not connected") {
		t.Errorf("a disconnected replica: %q", got)
	}
	if err := deployed.KillNode(t.Context(), deployed.Names()[2]); err != nil {
		t.Fatal(err)
	}
	if got := warnings(); !strings.Contains(got, "1 of 3 endpoints") || !strings.Contains(got, endpoints[2]+" (") {
		t.Errorf("a dead replica: %q", got)
	}
	call(t, primary, "ACL SETUSER default -info")
	setup := external(t, "", endpoints...)
	setup.Options["wait"] = all
	if _, err := Driver().Guarantees(t.Context(), setup); err == nil || !strings.Contains(err.Error(), "writes wait for 2") {
		t.Errorf("too few replicas: %v", err)
	}
}
