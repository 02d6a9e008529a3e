package clusters_test

import (
	"strings"
	"testing"

	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/testing/clitest"
)

// TestFreeSpaceOfTheMachineDoesNoHarm gives servers with a small limit the sizes that df and free
// print on a large machine. Consul and kine have no limit that they could publish.
func TestFreeSpaceOfTheMachineDoesNoHarm(t *testing.T) {
	t.Parallel()
	const natsAccount = "accounts { a { jetstream { max_file: 64MB }, users: [{user: a}] } }\nno_auth_user: a"
	for name, c := range map[string]struct {
		server   clitest.DefaultServer
		settings []string
		proxied  bool
		right    string // the statement of a hidden limit, or of the memory for a published one
		large    string // more data than the default budget holds
	}{
		"etcd published":      {server: clitest.DefaultEtcd, settings: []string{"--quota-backend-bytes=67108864"}, large: "10MB"},
		"etcd hidden":         {server: clitest.DefaultEtcd, settings: []string{"--quota-backend-bytes=67108864"}, proxied: true, right: "quota-backend-bytes=67108864", large: "10MB"},
		"zookeeper published": {server: clitest.DefaultZooKeeper, settings: []string{"4lw.commands.whitelist=*"}, right: "memory-limit=1g", large: "15MB"},
		"zookeeper hidden":    {server: clitest.DefaultZooKeeper, right: "heap=256m,used-heap=30m,memory-limit=1g", large: "5MB"},
		"redis published":     {server: clitest.DefaultRedis, settings: []string{"--maxmemory", "64mb"}, large: "15MB"},
		"redis hidden":        {server: clitest.DefaultRedis, settings: []string{"--maxmemory", "64mb", "--rename-command", "INFO", ""}, right: "maxmemory=64mb,used-maxmemory=2m", large: "15MB"},
		"nats published":      {server: clitest.DefaultNATS, settings: []string{"", natsAccount}, large: "20MB"},
		"nats hidden":         {server: clitest.DefaultNATS, settings: []string{"max_file_store: 64MB"}, right: "max_file_store=64MB,used-max_file_store=1m", large: "20MB"},
		"consul":              {server: clitest.DefaultConsul, right: "unused-memory=256m,unused-disk=256m", large: "20MB"},
		"kine":                {server: clitest.DefaultKine, right: "unused-disk=256m", large: "15MB"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			cluster := c.server.Start(t, c.settings...)
			other := cluster.Share()
			if c.proxied {
				cluster = &clitest.OwnCluster{DefaultServer: c.server, T: t, Address: behindNginx(t, cluster.Address), PID: cluster.PID}
			}
			for _, wrong := range []string{"--free-space 78000MiB", "--free-space 23000MiB", "--storage-limit 78000MiB"} {
				expectRejected(cluster, "data-size "+wrong, "of storage")
			}
			expectResult(cluster.Exits(cmdenv.ExitDone, strings.Fields("run read-write"+briefly)...))

			large := "data-size --timeout 1m --param size=" + c.large + briefly
			if c.right != "" {
				limit, _, _ := strings.Cut(c.right, "=")
				expectRejected(cluster, large, "--storage-limit "+limit+"=SIZE")
				large += " --storage-limit " + c.right
			}
			expectResult(cluster.Exits(cmdenv.ExitDone, strings.Fields("run "+large)...))
			other.ExpectUndisturbed(t)
		})
	}
}
