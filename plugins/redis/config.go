package redis

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/plugins/internal/serverconfig"
)

// serverConfig is the family of options that become lines of redis.conf.
var serverConfig = serverconfig.Family{Store: name, Option: "config.*", CheckValue: checkSwitch, Refused: []serverconfig.Refusal{
	serverconfig.UpperCase,
	serverconfig.Refuse(serverconfig.Addresses, `port|bind.*|unixsocket.*|protected-mode|rdma-.*|socket-mark-id|(replica|slave)-announce.*`),
	serverconfig.Refuse(serverconfig.Access, `tls-.*|requirepass|(master|primary)(auth|user)|user|aclfile|rename-command|enable-.*-(command|configs)`),
	serverconfig.Refuse(serverconfig.Directories, `.*(dir|file)(name)?`),
	serverconfig.Refuse(serverconfig.Membership, `replicaof|slaveof|cluster-.*|sentinel`),
	serverconfig.Refuse(serverconfig.Outside, `include|loadmodule|syslog-.*`),
	serverconfig.Refuse("benchctl supervises the servers and assigns their CPUs", `daemonize|supervised|.*cpulist`),
	serverconfig.Refuse("the driver sets it when a workload watches keys", notifySetting),
	serverconfig.Refuse("set redis.appendfsync instead", `appendfsync`),
}}

// checkSwitch allows one spelling for the values that decide the durability. Redis would also accept
// quotes, escapes and upper case.
func checkSwitch(key, value string) error {
	if (key == "appendonly" || key == noSyncOnRewrite) && value != "yes" && value != no {
		return fmt.Errorf("invalid redis.config.%s %q: want yes or no", key, value)
	}
	return nil
}

// deployedFsync returns the value of appendfsync that deployed servers honour at all times.
func deployedFsync(setup driver.Setup) string {
	planned := node{config: setup.Family(serverConfig.Option)}
	planned.config["appendonly"] = cmp.Or(planned.config["appendonly"], "yes")
	planned.config["appendfsync"] = setup.Option("appendfsync")
	return planned.fsync()
}

// evictionNotes warns if the user's settings let deployed servers evict keys.
func evictionNotes(setup driver.Setup) []string {
	limit := cmp.Or(serverConfig.Value(setup, "maxmemory"), "0")
	policy := cmp.Or(serverConfig.Value(setup, "maxmemory-policy"), "noeviction")
	if limit == "0" || strings.EqualFold(policy, "noeviction") {
		return nil
	}
	return []string{"at maxmemory the servers may evict acknowledged writes (maxmemory-policy " + policy + ")"}
}
