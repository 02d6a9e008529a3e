package zookeeper

import (
	"errors"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/benchctl/benchctl/core/driver"
)

// optionConfig is the family of options that become lines of zoo.cfg.
const optionConfig = "config.*"

// ownedKeys are the keys of zoo.cfg that the user cannot set, with the reason.
var ownedKeys = []struct {
	names  *regexp.Regexp
	reason string
}{
	{regexp.MustCompile(`^((client|secureClient)Port(Address)?|observerMasterPort|quorumListenOnAllIPs|admin\.(enableServer|serverPort|serverAddress))$`),
		"benchctl assigns the nodes' addresses"},
	{regexp.MustCompile(`^data(Log)?Dir$`), "benchctl assigns the nodes' directories"},
	{regexp.MustCompile(`^(server\..*|group.*|weight.*|peerType|dynamicConfigFile|reconfigEnabled|standaloneEnabled|oraclePath)$`),
		"benchctl manages the ensemble's membership"},
	{regexp.MustCompile(`^(sslQuorum|(client\.)?portUnification|ssl\.(quorum\.)?(key|trust)Store\..*)$`),
		"benchctl makes the certificates; set zookeeper.tls=true"},
	{regexp.MustCompile(`^4lw\.commands\.whitelist$`), "benchctl monitors the servers with these commands"},
	{regexp.MustCompile(`^tickTime$`), "set zookeeper.tick-time instead"},
	{regexp.MustCompile(`^jute\.maxbuffer$`), "ZooKeeper ignores it in zoo.cfg; set zookeeper.jvm-flags=-Djute.maxbuffer=BYTES instead"},
	{regexp.MustCompile(`^zookeeper\.`), "ZooKeeper adds the prefix `zookeeper.` to the keys of zoo.cfg, so omit it"},
}

// checkConfig rejects all configuration lines that are reserved for benchctl, or that would
// not have the effect that the user expects.
func checkConfig(setup driver.Setup) error {
	var rejected []string
	for _, key := range slices.Sorted(maps.Keys(setup.Family(optionConfig))) {
		err := checkConfigLine(setup, key)
		if err != nil {
			rejected = append(rejected, err.Error())
		}
	}
	if rejected == nil {
		return nil
	}
	return errors.New(strings.Join(rejected, "; "))
}

func checkConfigLine(setup driver.Setup, key string) error {
	if setup.External {
		return fmt.Errorf("zookeeper.config.%s applies only to clusters that benchctl deploys: omit it", key)
	}
	for _, owned := range ownedKeys {
		if owned.names.MatchString(key) {
			return fmt.Errorf("zookeeper.config.%s cannot be set: %s", key, owned.reason)
		}
	}
	// ZooKeeper would ignore another spelling, and treats every value but "no" as "yes".
	value := setup.Family(optionConfig)[key]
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

// jvmFlags returns the user's JVM flags in the order in which the JVM applies them.
func jvmFlags(setup driver.Setup) []string {
	flags := strings.Fields(strings.Join([]string{
		setup.Env["JAVA_TOOL_OPTIONS"],
		setup.Env["JDK_JAVA_OPTIONS"],
		setup.Option("jvm-flags"),
		setup.Env["_JAVA_OPTIONS"],
	}, " "))
	for i, flag := range flags {
		flags[i] = strings.NewReplacer(`"`, "", "'", "").Replace(flag)
	}
	return flags
}

// property returns the value that the user gave a system property. The last JVM flag wins,
// unless a line of zoo.cfg overrides it.
func property(setup driver.Setup, name string) (value string) {
	if key, ok := strings.CutPrefix(name, "zookeeper."); ok {
		if given, ok := setup.Family(optionConfig)[key]; ok {
			return given
		}
	}
	for _, flag := range jvmFlags(setup) {
		if given, ok := strings.CutPrefix(flag, "-D"+name+"="); ok {
			value = given
		}
	}
	return value
}
