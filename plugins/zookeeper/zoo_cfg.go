package zookeeper

import (
	"errors"
	"fmt"
	"strconv"
	"strings"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/plugins/internal/serverconfig"
)

// optionConfig is the family of options that become lines of zoo.cfg.
const optionConfig = "config.*"

var serverConfig = serverconfig.Family{Store: name, Option: optionConfig, CheckValue: checkForceSync, Refused: []serverconfig.Refusal{
	serverconfig.Refuse(serverconfig.Addresses,
		`(client|secureClient)Port(Address)?|observerMasterPort|quorumListenOnAllIPs|admin\.(enableServer|serverPort|serverAddress)`),
	serverconfig.Refuse(serverconfig.Directories, `dataDir`),
	serverconfig.Refuse(serverconfig.LogDir, `dataLogDir`),
	serverconfig.Refuse(serverconfig.Membership, `server|group.*|weight.*|peerType|dynamicConfigFile|reconfigEnabled|standaloneEnabled|oraclePath`),
	serverconfig.Refuse("benchctl makes the certificates; set zookeeper.tls=true", `sslQuorum|(client\.)?portUnification|ssl\.(quorum\.)?(key|trust)Store`),
	serverconfig.Refuse("benchctl monitors the servers with these commands", `4lw\.commands\.whitelist`),
	serverconfig.Refuse("set zookeeper.tick-time instead", `tickTime`),
	serverconfig.Refuse("ZooKeeper ignores it in zoo.cfg; set zookeeper.jvm-flags=-Djute.maxbuffer=BYTES instead", `jute\.maxbuffer`),
	serverconfig.Refuse("ZooKeeper adds the prefix `zookeeper.` to the keys of zoo.cfg, so omit it", `zookeeper`),
}}

// checkConfig rejects the settings that are reserved for benchctl, or that would not have the
// effect that the user expects.
func checkConfig(setup driver.Setup) error {
	if !setup.External && setup.Nodes > 1 && property(setup, "zookeeper.leaderServes") == "no" {
		return errors.New("cannot deploy ZooKeeper with leaderServes=no: such a leader does not answer `srvr`, " +
			"so benchctl could neither see that it is ready nor find it")
	}
	return serverConfig.Check(setup)
}

func checkForceSync(key, value string) error {
	// ZooKeeper would ignore another spelling, and treats every value but "no" as "yes".
	if strings.EqualFold(key, "forceSync") && (key != "forceSync" || value != "yes" && value != "no") {
		return fmt.Errorf("zookeeper.config.%s=%s would have no effect: write forceSync=yes or forceSync=no", key, value)
	}
	return nil
}

// configInt returns the user's value for an integer key of zoo.cfg, or fallback if there is
// no positive value.
func configInt(setup driver.Setup, key string, fallback int) int {
	if n, err := strconv.Atoi(strings.TrimSpace(setup.Family(optionConfig)[key])); err == nil && n > 0 {
		return n
	}
	return fallback
}

// property returns the value of a system property. The last JVM flag wins,
// unless a line of zoo.cfg overrides it.
func property(setup driver.Setup, name string) (value string) {
	for _, s := range jvmSettings(setup) {
		if s.Key == name {
			value = s.Value
		}
	}
	return value
}
