package zookeeper

import (
	"context"
	"fmt"
	"maps"
	"net"
	"os"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode"
	"unicode/utf16"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/plugins/internal/clustertls"
)

// mainClass runs a standalone server or an ensemble member, depending on the
// configuration.
const mainClass = "org.apache.zookeeper.server.quorum.QuorumPeerMain"

// syncLimit is the number of ticks after which followers give up on an unresponsive
// leader.
const syncLimit = 5

// Ports returns the number of ports per node: the client port and, in an ensemble, the
// quorum and election ports.
func (zookeeper) Ports(_ context.Context, setup driver.Setup) (int, error) {
	if setup.Nodes == 1 {
		return 1, nil
	}
	return 3, nil
}

// Provision returns the command line and configuration files of each node.
//
// The default heap is fixed, so that its growth is not measured, and small, so that seven nodes
// fit on one machine. The admin server is off, because nodes cannot share its port.
func (zookeeper) Provision(_ context.Context, setup driver.Setup, places []driver.Place) ([]driver.Node, error) {
	java, jars, err := findInstallation(setup)
	if err != nil {
		return nil, err
	}
	certificates, err := clustertls.Files(setup, places)
	if err != nil {
		return nil, err
	}
	var nodes []driver.Node
	for i, place := range places {
		client := place.Address(0)
		serves := driver.Probe{Address: client, Send: "srvr", Expect: "Mode: "}
		if clustertls.Enabled(setup) {
			serves.Address, serves.TLS = "tls://"+client, clustertls.Probe
		}
		leads := serves
		leads.Expect = "Mode: leader"
		if len(places) == 1 {
			leads.Expect = "Mode: standalone"
		}
		nodes = append(nodes, driver.Node{
			Name:     driver.NodeName(i),
			Endpoint: client,
			Command:  append([]string{java}, slices.Concat(heapFlags(setup, places, i), arguments(setup, jars, places))...),
			Files: map[string]string{
				"zoo.cfg":          configuration(setup, places, i),
				"data/myid":        strconv.Itoa(i+1) + "\n",
				"logback.xml":      logback,
				"log4j.properties": log4j,
			},
			Ready: serves,
			Leads: leads,
			Data:  "data",
		})
		maps.Copy(nodes[i].Files, certificates)
		nodes[i].Profile.FlightRecorder = len(setup.Profile) > 0
	}
	return nodes, nil
}

// onThisMachine reports whether all nodes are local. The emulated hosts of a network are, although
// they have different addresses.
func onThisMachine(setup driver.Setup) bool {
	return len(setup.NodeHosts) == 0 || setup.NodeHosts[0] == "network" || setup.Distance != ""
}

// initLimit returns the number of ticks in which a follower must connect and copy the leader's
// data. With the usual 10 ticks, a follower of a large store would start over for ever.
func initLimit(setup driver.Setup) int {
	if setup.Bulk {
		return 300
	}
	return 10
}

// arguments returns the JVM's other arguments. They refer to the node's directory as ".", so
// that special characters in its name never reach a class path or a configuration file.
func arguments(setup driver.Setup, jars string, places []driver.Place) []string {
	forceSync := "yes"
	if !synced(setup) { // the command line overrides JAVA_TOOL_OPTIONS, so it repeats that setting
		forceSync = "no"
	}
	args := []string{
		"-cp", "." + string(os.PathListSeparator) + jars,
		"-Dzookeeper.forceSync=" + forceSync,
		"-Dzookeeper.snapCount=" + setup.Option("snap-count"),
		"-Dzookeeper.flushDelay=" + strconv.FormatInt(setup.Duration("flush-delay").Milliseconds(), 10),
		"-Dzookeeper.admin.enableServer=false",
		"-Dzookeeper.jmx.log4j.disable=true",
		"-Dorg.slf4j.simpleLogger.defaultLogLevel=warn",
		"-XX:+ExitOnOutOfMemoryError",
		"-XX:-UsePerfData", // avoids a file outside the node's directory
	}
	if !slices.ContainsFunc(places, mayBeIPv6) {
		args = append(args, "-Djava.net.preferIPv4Stack=true") // disables IPv6
	}
	if len(setup.Profile) > 0 {
		args = append(args, profileFlags...)
	}
	args = append(args, strings.Fields(scriptFlags(setup)+" "+setup.Option("jvm-flags"))...)
	return append(args, mainClass, "zoo.cfg")
}

// mayBeIPv6 reports whether a node's host is an IPv6 address or a name.
func mayBeIPv6(place driver.Place) bool {
	return place.Host != "" && net.ParseIP(place.Host).To4() == nil
}

// longestTicks is ZooKeeper's default for maxSessionTimeout, in ticks.
const longestTicks = 20

// longestSession returns the maxSessionTimeout of deployed servers. It admits the session timeout, which the
// servers would otherwise shorten.
func longestSession(setup driver.Setup) time.Duration {
	return max(longestTicks*setup.Duration("tick-time"), setup.Duration(driver.OptionSessionTimeout))
}

// configuration returns the zoo.cfg of the node at index. All other settings keep
// ZooKeeper's defaults.
func configuration(setup driver.Setup, places []driver.Place, index int) string {
	var b strings.Builder
	set := func(key string, value any) { fmt.Fprintf(&b, "%s=%v\n", key, value) }
	set("tickTime", setup.Duration("tick-time").Milliseconds())
	set("initLimit", initLimit(setup))
	set("syncLimit", syncLimit)
	if longestSession(setup) > longestTicks*setup.Duration("tick-time") {
		set("maxSessionTimeout", longestSession(setup).Milliseconds())
	}
	set("dataDir", "./data") // relative, because Java could misread special characters in the full path
	if dir := places[index].LogDir; dir != "" {
		set("dataLogDir", escapeProperty(dir))
	}
	port := "clientPort"
	if clustertls.Enabled(setup) {
		port = "secureClientPort"
		set("serverCnxnFactory", "org.apache.zookeeper.server.NettyServerCnxnFactory") // the default has no TLS
		set("sslQuorum", true)
		for _, side := range []string{"ssl.", "ssl.quorum."} {
			set(side+"keyStore.location", clustertls.Pair)
			set(side+"trustStore.location", clustertls.CA)
		}
	}
	set(port+"Address", places[index].Host)
	set(port, places[index].Ports[0])
	set("maxClientCnxns", 0) // all threads come from one address
	set("4lw.commands.whitelist", "srvr,ruok,mntr,conf,envi")
	if len(places) > 1 {
		for i, place := range places {
			set(fmt.Sprintf("server.%d", i+1), fmt.Sprintf("%s:%d", place.Address(1), place.Ports[2]))
		}
	}
	for _, key := range serverConfig.Keys(setup) { // the last line for a key wins
		set(key, strings.ReplaceAll(serverConfig.Value(setup, key), `\`, `\\`))
	}
	return b.String()
}

// escapeProperty escapes a value for a Java properties file, which is read as Latin-1.
func escapeProperty(value string) string {
	var b strings.Builder
	for _, unit := range utf16.Encode([]rune(value)) {
		if unit == '\\' || unit > unicode.MaxASCII {
			fmt.Fprintf(&b, `\u%04x`, unit)
		} else {
			b.WriteByte(byte(unit))
		}
	}
	return b.String()
}

// These files configure the logging libraries of different ZooKeeper releases. Each makes
// the server print only warnings and errors, to standard output.
const (
	logback = `<configuration>
  <appender name="out" class="ch.qos.logback.core.ConsoleAppender">
    <encoder><pattern>%d{ISO8601} %-5p %c{1} - %m%n</pattern></encoder>
  </appender>
  <root level="WARN"><appender-ref ref="out"/></root>
</configuration>
`
	log4j = `log4j.rootLogger=WARN, out
log4j.appender.out=org.apache.log4j.ConsoleAppender
log4j.appender.out.layout=org.apache.log4j.PatternLayout
log4j.appender.out.layout.ConversionPattern=%d{ISO8601} %-5p %c{1} - %m%n
`
)
