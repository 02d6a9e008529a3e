package clusters_test

import (
	"encoding/json"
	"fmt"
	"io"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/driver/drivertest"
	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/testing/clitest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
	"github.com/benchctl/benchctl/internal/view/jsondoc"
)

// forwardedAddress returns another address of a server, as a port-forward does.
func forwardedAddress(t *testing.T, address string) string {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	testenv.Must(t, err)
	t.Cleanup(func() { listener.Close() })
	relay := func(to, from net.Conn) {
		defer to.Close()
		io.Copy(to, from)
	}
	go func() {
		for {
			client, err := listener.Accept()
			if err != nil {
				return
			}
			server, err := net.Dial("tcp", address)
			if err != nil {
				client.Close()
				continue
			}
			go relay(client, server)
			go relay(server, client)
		}
	}()
	return listener.Addr().String()
}

// endpointFlags gives each address a name of its own.
func endpointFlags(store string, addresses ...string) (flags string) {
	for i, address := range addresses {
		flags += fmt.Sprintf(" --endpoints %s/%c=%s", store, 'a'+i, address)
	}
	return flags
}

// expectNamesPerCluster checks how many names each cluster has in a dry run, in ascending order.
func expectNamesPerCluster(t *testing.T, args string, want ...int) {
	t.Helper()
	s := clitest.ExitsWith(t, cmdenv.ExitDone, "run --dry-run --json "+args)
	var plan struct {
		Clusters []jsondoc.ExistingCluster `json:"existing_clusters"`
	}
	testenv.Must(t, json.Unmarshal(s.Stdout.Bytes(), &plan))
	var got []int
	for _, cluster := range plan.Clusters {
		got = append(got, 1+len(cluster.OtherNames))
	}
	slices.Sort(got)
	if !slices.Equal(got, want) {
		t.Errorf("%s: %v names, want %v: %+v", args, got, want, plan.Clusters)
	}
}

func TestAServerIsRecognisedAtAnotherAddress(t *testing.T) {
	t.Parallel()
	for _, server := range []clitest.DefaultServer{clitest.DefaultEtcd, clitest.DefaultZooKeeper, clitest.DefaultConsul, clitest.DefaultNATS, clitest.DefaultRedis} {
		t.Run(server.Info().Name, func(t *testing.T) {
			t.Parallel()
			one := server.Start(t).Address
			another := server.Start(t).Address
			expectNamesPerCluster(t, endpointFlags(server.Info().Name, one, forwardedAddress(t, one), another), 1, 2)
		})
	}
}

func TestAClusterIsRecognisedThroughOtherMembers(t *testing.T) {
	t.Parallel()
	for _, server := range []clitest.DefaultServer{clitest.DefaultEtcd, clitest.DefaultZooKeeper, clitest.DefaultConsul, clitest.DefaultNATS} {
		t.Run(server.Info().Name, func(t *testing.T) {
			drivertest.Needs(t, server.Driver)
			testenv.Slow(t)
			testenv.WithoutRace(t)
			members := drivertest.Deploy(t, server.Driver, driver.Setup{Nodes: 3}).Endpoints()
			others := drivertest.Deploy(t, server.Driver, driver.Setup{Nodes: 3}).Endpoints()
			flags := endpointFlags(server.Info().Name, members[0], members[1], members[2], others[0])
			if server.Info().Name == "zookeeper" { // a follower cannot show that the other servers are up
				flags += " --allow degraded-cluster"
			}
			expectNamesPerCluster(t, flags, 1, 3)
		})
	}
}

func TestEtcdServersWithTheDefaultClusterID(t *testing.T) {
	t.Parallel()
	defaults := []string{"--initial-advertise-peer-urls", "http://localhost:2380", "--initial-cluster", "default=http://localhost:2380"}
	one := clitest.DefaultEtcd.Start(t, defaults...).Address
	another := clitest.DefaultEtcd.Start(t, defaults...).Address
	expectNamesPerCluster(t, endpointFlags("etcd", one, another), 1, 1)
	expectNamesPerCluster(t, "--endpoints etcd="+one+" --endpoints kine="+forwardedAddress(t, one), 2)
}

func TestNamesOfOneRedisShareItsResources(t *testing.T) {
	t.Parallel()
	var three []string
	for range 3 {
		three = append(three, clitest.DefaultRedis.Start(t, "--maxclients", "100").Address)
	}
	separate := endpointFlags("redis", three...)
	same := endpointFlags("redis", three[0], forwardedAddress(t, three[0]), forwardedAddress(t, three[0]))
	const run = "run read-write --repeat 1 --timeout 1m" + briefly
	for resource, load := range map[string]string{
		"storage":     " --threads 1 --param keys=200 --param size=100000",
		"connections": " --threads 30 --param keys=10",
	} {
		for _, more := range []string{"", " --dry-run"} {
			s := clitest.ExitsWith(t, cmdenv.ExitUsage, run+load+same+more+" --paired")
			clitest.ExpectMentions(t, s.Stderr.String(), resource, "the same cluster as")
			if s.Is("exists (select 1 from runs)") {
				t.Errorf("%s: a run began:\n%s", resource, &s.Stderr)
			}
		}
		expectResult(clitest.ExitsWith(t, cmdenv.ExitDone, run+load+separate+" --paired"))
		clitest.ExitsWith(t, cmdenv.ExitDone, run+load+same+" --dry-run") // one run at a time fits
	}
	s := clitest.ExitsWith(t, cmdenv.ExitDone, run+" --threads 1 --param keys=10 --paired"+same)
	expectResult(s)
	clitest.ExpectMentions(t, s.Stderr.String(), "count as one cluster")
}

func TestSetupsOnOneEtcdShareItsQuota(t *testing.T) {
	t.Parallel()
	quota := fmt.Sprint("--quota-backend-bytes=", 64<<20)
	one := clitest.DefaultEtcd.Start(t, quota).Address
	another := clitest.DefaultEtcd.Start(t, quota).Address
	file := func(second string) string {
		const text = `name: twice
stores: [etcd]
threads: [1]
repeat: 1
workloads: [{workload: data-size, params: {size: 6MB}}]
setups:
  - {name: first, nodes: [1], endpoints: {etcd: ["%s"]}}
  - {name: second, nodes: [1], endpoints: {etcd: ["%s"]}}
`
		path := filepath.Join(t.TempDir(), "experiment.yaml")
		testenv.Must(t, os.WriteFile(path, fmt.Appendf(nil, text, one, second), 0o600))
		return path
	}
	expectNamesPerCluster(t, file(another), 1, 1)
	s := clitest.ExitsWith(t, cmdenv.ExitUsage, "run "+file(forwardedAddress(t, one)))
	clitest.ExpectMentions(t, s.Stderr.String(), "2 runs", "the same cluster as")
	if s.Is("exists (select 1 from runs)") {
		t.Errorf("a run began:\n%s", &s.Stderr)
	}
}

func TestDryRunWarnsOfZooKeepersUnknownMemory(t *testing.T) {
	t.Parallel()
	c := clitest.DefaultZooKeeper.Start(t)
	for stated, warns := range map[string]bool{"heap=256m": true, "heap=256m,memory-limit=1g": false} {
		said := c.Exits(cmdenv.ExitDone, "run", "--dry-run", "--storage-limit", stated).Stdout.String()
		if strings.Contains(said, "any load can kill") != warns {
			t.Errorf("%s: %s", stated, said)
		}
	}
	clitest.ExpectMentions(t, c.Exits(cmdenv.ExitDone, "run", "--dry-run").Stdout.String(), "any load can kill")
}
