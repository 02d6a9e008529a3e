package cli

import (
	"strings"
	"testing"

	"github.com/benchctl/benchctl/internal/cli/cmdenv"
)

// ampleStorage raises the budget of every store.
const ampleStorage = "quota-backend-bytes=2.5g,heap=4.25g,used-heap=0,memory-limit=8g,max_file_store=2.5g,used-max_file_store=0,unused-memory=2g,unused-disk=2g"

// TestFreeSpaceOfTheMachineDoesNoHarm gives servers with a small limit the sizes that df and free
// print on a large machine. Consul and kine have no limit that they could publish.
func TestFreeSpaceOfTheMachineDoesNoHarm(t *testing.T) {
	t.Parallel()
	const natsAccount = "accounts { a { jetstream { max_file: 64MB }, users: [{user: a}] } }\nno_auth_user: a"
	for name, c := range map[string]struct {
		server   defaultServer
		settings []string
		proxied  bool
		right    string // the statement of a hidden limit, or of the memory for a published one
		large    string // more data than the default budget holds
	}{
		"etcd published":      {server: defaultEtcd, settings: []string{"--quota-backend-bytes=67108864"}, large: "10MB"},
		"etcd hidden":         {server: defaultEtcd, settings: []string{"--quota-backend-bytes=67108864"}, proxied: true, right: "quota-backend-bytes=67108864", large: "10MB"},
		"zookeeper published": {server: defaultZooKeeper, settings: []string{"4lw.commands.whitelist=*"}, right: "memory-limit=1g", large: "15MB"},
		"zookeeper hidden":    {server: defaultZooKeeper, right: "heap=256m,used-heap=30m,memory-limit=1g", large: "5MB"},
		"redis published":     {server: defaultRedis, settings: []string{"--maxmemory", "64mb"}, large: "15MB"},
		"redis hidden":        {server: defaultRedis, settings: []string{"--maxmemory", "64mb", "--rename-command", "INFO", ""}, right: "maxmemory=64mb,used-maxmemory=2m", large: "15MB"},
		"nats published":      {server: defaultNATS, settings: []string{"", natsAccount}, large: "20MB"},
		"nats hidden":         {server: defaultNATS, settings: []string{"max_file_store: 64MB"}, right: "max_file_store=64MB,used-max_file_store=1m", large: "20MB"},
		"consul":              {server: defaultConsul, right: "unused-memory=256m,unused-disk=256m", large: "20MB"},
		"kine":                {server: defaultKine, right: "unused-disk=256m", large: "15MB"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			cluster := c.server.start(t, c.settings...)
			other := cluster.share()
			if c.proxied {
				cluster = &ownCluster{c.server, t, (&usersEtcd{t: t, members: []string{cluster.address}}).behindNginx(), cluster.pid}
			}
			for _, wrong := range []string{"--free-space 78000MiB", "--free-space 23000MiB", "--storage-limit 78000MiB"} {
				cluster.refuses("data-size "+wrong, "of storage")
			}
			cluster.exits(cmdenv.ExitDone, strings.Fields("run read-write"+briefly)...).expectResult()

			large := "data-size --timeout 1m --param size=" + c.large + briefly
			if c.right != "" {
				limit, _, _ := strings.Cut(c.right, "=")
				cluster.refuses(large, "--storage-limit "+limit+"=SIZE")
				large += " --storage-limit " + c.right
			}
			cluster.exits(cmdenv.ExitDone, strings.Fields("run "+large)...).expectResult()
			other.expectUndisturbed(t)
		})
	}
}
