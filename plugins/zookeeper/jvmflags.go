package zookeeper

import (
	"fmt"
	"os"
	"regexp"
	"strings"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/plugins/internal/serverconfig"
)

var (
	// scriptVariable matches the variables of the start scripts and of the container image that hold no JVM flags.
	scriptVariable = regexp.MustCompile(`^(ZOO_.*|ZOO(CFG|CFGDIR|MAIN|PIDFILE)|JMX[A-Z4]+|JAVA)$`)
	// debugger matches a debugger that listens on a named host, and captures the host.
	debugger = regexp.MustCompile(`^-\S*jdwp.*(?:server=y.*address=([^,]*):\d|address=([^,]*):\d.*server=y)`)
)

// scriptFlags returns the JVM flags that ZooKeeper's start scripts would take from variables.
func scriptFlags(setup driver.Setup) string {
	return strings.Join([]string{scriptHeap(setup), setup.Env["JAVA_OPTS"], setup.Env["SERVER_JVMFLAGS"], setup.Env["JVMFLAGS"]}, " ")
}

func scriptHeap(setup driver.Setup) string {
	if setup.Env["ZK_SERVER_HEAP"] == "" {
		return ""
	}
	return "-Xmx" + setup.Env["ZK_SERVER_HEAP"] + "m"
}

// jvmSettings returns the JVM flags and the lines of zoo.cfg in the order in which a server applies them.
func jvmSettings(setup driver.Setup) (settings []serverconfig.Setting) {
	normalize := strings.NewReplacer(`"`, "", "'", "", "-Xmx", "-Xmx=", "-XX:MaxHeapSize", "-Xmx")
	add := func(option, flags string) {
		for flag := range strings.FieldsSeq(normalize.Replace(flags)) {
			key, value, _ := strings.Cut(strings.TrimPrefix(flag, "-D"), "=")
			if strings.HasPrefix(flag, "--") { // such as --add-opens, which overrides no earlier one
				key = flag
			}
			settings = append(settings, serverconfig.Setting{Option: option, Key: key, Value: value})
		}
	}
	forceSync := "no"
	if setup.Bool("sync") {
		forceSync = "yes"
	}
	add("sync", "-Dzookeeper.forceSync="+forceSync)
	add("env.JAVA_TOOL_OPTIONS", setup.Env["JAVA_TOOL_OPTIONS"])
	add("env.JDK_JAVA_OPTIONS", setup.Env["JDK_JAVA_OPTIONS"])
	if setup.Option("heap") != heapAuto {
		add("heap", "-Xmx"+setup.Option("heap"))
	}
	add("snap-count", "-Dzookeeper.snapCount="+setup.Option("snap-count"))
	add("flush-delay", fmt.Sprint("-Dzookeeper.flushDelay=", setup.Duration("flush-delay").Milliseconds()))
	add("", "-Dzookeeper.admin.enableServer=false")
	add("env.ZK_SERVER_HEAP", scriptHeap(setup))
	for _, variable := range []string{"JAVA_OPTS", "SERVER_JVMFLAGS", "JVMFLAGS"} {
		add("env."+variable, setup.Env[variable])
	}
	add("jvm-flags", setup.Option("jvm-flags"))
	add("env._JAVA_OPTIONS", setup.Env["_JAVA_OPTIONS"])
	for _, key := range serverConfig.Keys(setup) {
		value := strings.TrimSpace(serverConfig.Value(setup, key))
		settings = append(settings, serverconfig.Setting{Option: "config." + key, Key: "zookeeper." + key, Value: value})
	}
	return settings
}

// declareSettings records the settings that do not take effect, and rejects those that listen beyond loopback.
func declareSettings(g *driver.Guarantees, setup driver.Setup) error {
	const jmx = "com.sun.management.jmxremote."
	settings := jvmSettings(setup)
	effective := serverConfig.Declare(g, settings)
	for variable, value := range setup.Env {
		switch option := "env." + variable; {
		case scriptVariable.MatchString(variable):
			g.Ineffective[option] = "only a start script reads it; set zookeeper.jvm-flags or zookeeper.config.KEY instead"
		case variable == "ZOOKEEPER_HOME" && setup.Option(optionBinary) != "":
			g.Ineffective[option] = "zookeeper.binary overrides it"
		case value == os.Getenv(variable): // with --env, the next two may be meant for the plugin
		case variable == "CLASSPATH", variable == "PATH" && getenv(setup, "JAVA_HOME") != "":
			g.Ineffective[option] = "JAVA_HOME chooses the runtime, and zookeeper.binary its class path"
		}
	}
	for _, s := range settings {
		var host, remedy string
		switch agent := debugger.FindStringSubmatch(s.Key + "=" + s.Value); {
		case agent != nil:
			host, remedy = agent[1]+agent[2], "write address=127.0.0.1:PORT"
		case effective[s.Key] != s:
		case s.Key == "zookeeper.admin.enableServer" && s.Value != "false":
			host, remedy = effective["zookeeper.admin.serverAddress"].Value, "add the flag -Dzookeeper.admin.serverAddress=127.0.0.1"
		case s.Key == jmx+"port":
			host, remedy = effective[jmx+"host"].Value, "add the flag -D"+jmx+"host=127.0.0.1"
		case s.Key == jmx+"local.only" && !strings.EqualFold(s.Value, "true"): // that connector ignores the host
			remedy = "omit -D" + s.Key
		case strings.HasPrefix(s.Option, "config.metricsProvider.") && (strings.HasSuffix(s.Key, "Port") || strings.Contains(s.Value, "Prometheus")):
			host, remedy = serverConfig.Value(setup, "metricsProvider.httpHost"), "set zookeeper.config.metricsProvider.httpHost=127.0.0.1"
		}
		if remedy != "" && !serverconfig.IsLoopback(host) {
			return fmt.Errorf("zookeeper.%s would make the servers listen beyond loopback: %s", s.Option, remedy)
		}
	}
	return nil
}
