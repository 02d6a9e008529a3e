package zookeeper

import (
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/model/storeoption"
)

// setupWith returns a setup with options and variables that are written as NAME=VALUE.
func setupWith(t *testing.T, options ...string) driver.Setup {
	t.Helper()
	given := map[string]string{}
	for _, option := range options {
		key, value, _ := strings.Cut(option, "=")
		given[key] = value
	}
	own, env := storeoption.SplitEnv(nil, given)
	filled, err := driver.FillOptions(name, Driver().Info().Options, own)
	if err != nil {
		t.Fatal(err)
	}
	return driver.Setup{Nodes: 1, Options: filled, Env: env}
}

func TestOnlyPublicListenersAreRefused(t *testing.T) {
	const (
		admin = "-Dzookeeper.admin.enableServer"
		jmx   = " -Dcom.sun.management.jmxremote."
		jdwp  = "jvm-flags=-agentlib:jdwp=transport=dt_socket,"
	)
	for refused, cases := range map[bool][]string{
		true: {
			"jvm-flags=" + admin + "=true", "env.JVMFLAGS=" + admin, `env._JAVA_OPTIONS="` + admin + `=1"`,
			"jvm-flags=" + admin + "=true -Dzookeeper.admin.serverAddress=0.0.0.0",
			"env.JAVA_TOOL_OPTIONS=" + jmx + "port=9010", "jvm-flags=" + jmx + "local.only=false",
			jdwp + "server=y,address=*:5005", jdwp + "address=0.0.0.0:5005,server=y",
			"config.metricsProvider.className=org.apache.zookeeper.metrics.prometheus.PrometheusMetricsProvider",
			"config.metricsProvider.httpPort=7000;jvm-flags=-Dzookeeper.metricsProvider.httpHost=127.0.0.1",
		},
		false: {
			"jvm-flags=" + admin + "=false", "env.JAVA_TOOL_OPTIONS=" + admin + "=true",
			"jvm-flags=" + admin + "=true;env.JVMFLAGS=-Dzookeeper.admin.serverAddress=::1",
			"jvm-flags=" + jmx + "port=9010" + jmx + "host=localhost",
			jdwp + "server=y,address=127.0.0.1:5005", jdwp + "server=y,address=5005",
			"config.metricsProvider.httpPort=7000;config.metricsProvider.httpHost=127.0.0.1",
		},
	} {
		for _, options := range cases {
			if err := declareSettings(&driver.Guarantees{}, setupWith(t, strings.Split(options, ";")...)); (err != nil) != refused {
				t.Errorf("%s: %v", options, err)
			}
		}
	}
}

func TestSettingsThatAreOverriddenOrReachOutside(t *testing.T) {
	for options, want := range map[string]string{ // ineffective | outside
		"jvm-flags=-XX:+UseZGC -Xlog:gc:gc.log":                 "|",
		"config.snapCount=5000":                                 "snap-count|",
		"config.snapCount=100000":                               "|",
		"jvm-flags=-Dzookeeper.flushDelay=5":                    "flush-delay|",
		"env.JAVA_TOOL_OPTIONS=-Dzookeeper.forceSync=no":        "sync|",
		"env.JAVA_TOOL_OPTIONS=-Xmx1g":                          "env.JAVA_TOOL_OPTIONS|",
		"env.ZK_SERVER_HEAP=96":                                 "heap|",
		"env.ZOO_TICK_TIME=100":                                 "env.ZOO_TICK_TIME|",
		"env.JVMFLAGS=--add-opens=a;jvm-flags=--add-opens=b":    "|",
		"env.JVMFLAGS=-Xlog:gc:/var/log/gc.log;jvm-flags=@/etc": "|env.JVMFLAGS jvm-flags",
	} {
		var g driver.Guarantees
		err := declareSettings(&g, setupWith(t, strings.Split(options, ";")...))
		got := strings.Join(slices.Sorted(maps.Keys(g.Ineffective)), " ") + "|" + strings.Join(slices.Sorted(maps.Keys(g.Outside)), " ")
		if err != nil || got != want {
			t.Errorf("%s: %q, %v, want %q", options, got, err, want)
		}
	}
}

func TestStartScriptVariablesReachTheJVM(t *testing.T) {
	home := t.TempDir()
	java := filepath.Join(home, "bin", "java")
	for _, file := range []string{java, filepath.Join(home, "lib", "zookeeper-3.9.3.jar")} {
		if err := os.MkdirAll(filepath.Dir(file), 0o700); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(file, nil, 0o700); err != nil {
			t.Fatal(err)
		}
	}
	t.Setenv("JAVA_HOME", "")
	for _, runtime := range []string{"env.JAVA_HOME=" + home, "env.PATH=" + filepath.Dir(java)} {
		setup := setupWith(t, runtime, "env.ZOOKEEPER_HOME="+home, "env.ZK_SERVER_HEAP=96", "env.SERVER_JVMFLAGS=-Da", "env.JVMFLAGS=-Db", "jvm-flags=-Dc")
		nodes, err := zookeeper{}.Provision(t.Context(), setup, []driver.Place{{Host: "127.0.0.1", Ports: []int{1}}})
		if err != nil {
			t.Fatal(err)
		}
		command := strings.Join(nodes[0].Command, " ")
		if !strings.HasPrefix(command, java+" -Xms96m -cp .:"+home) || !strings.Contains(command, " -Xmx96m -Da -Db -Dc ") || deployedHeap(setup) != nil {
			t.Errorf("%s: %s", runtime, command)
		}
	}
}

func TestLogDirIsEscapedInTheConfiguration(t *testing.T) {
	t.Parallel()
	for dir, want := range map[string]string{
		"":             "",
		"/a b:c/n":     "dataLogDir=/a b:c/n",
		`/a\b/Müll😀/n`: `dataLogDir=/a\u005cb/M\u00fcll\ud83d\ude00/n`,
	} {
		got := ""
		for line := range strings.Lines(configuration(setupWith(t), []driver.Place{{Ports: []int{1}, LogDir: dir}}, 0)) {
			if strings.HasPrefix(line, "dataLogDir") {
				got = strings.TrimSpace(line)
			}
		}
		if got != want {
			t.Errorf("%s: got %q, want %q", dir, got, want)
		}
	}
}
