package published_test

import (
	"os"
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/driver/drivertest"
	"github.com/benchctl/benchctl/internal/archive/published"
	"github.com/benchctl/benchctl/plugins/consul"
	"github.com/benchctl/benchctl/plugins/etcd"
	"github.com/benchctl/benchctl/plugins/kine"
	"github.com/benchctl/benchctl/plugins/nats"
	"github.com/benchctl/benchctl/plugins/postgres"
	"github.com/benchctl/benchctl/plugins/redis"
	"github.com/benchctl/benchctl/plugins/zookeeper"
)

var (
	// A setting is a line of a file in any of the servers' formats, a flag, or a parameter of kine's endpoint.
	settingInFile    = regexp.MustCompile(`(?m)^\s*"?([\w.-]+)"?(?: = |=|: | )([^{\n]*?),?$`)
	settingInCommand = regexp.MustCompile(`(?: --| -Dzookeeper\.|&_)([\w.-]+)(?:[= ]([^ &-][^ &]*))?`)
	heapInCommand    = regexp.MustCompile(` -Xmx(\S+)`)
	wrappedByPlugin  = regexp.MustCompile(`const memoryInData = "(\w+)=(\w+)"`)

	// noTuning matches the addresses, names, directories, logs and monitoring, which the method omits.
	noTuning = regexp.MustCompile(`(?i)^(log|initial-|server\.|server$|primary_|replicaof|bootstrap|retry_join|routes|4lw|jmx|disable_|enable_debug|prometheus|` +
		`dns|grpc|http$|serf_|endpoint|config)|(addr|address|urls|port|dir|name|bind|listen)$`)
)

// serverDefaults holds the settings that a driver repeats although they are the server's own.
var serverDefaults = []string{
	"heartbeat-interval=100", "election-timeout=1000",
	"tickTime=2000", "initLimit=10", "syncLimit=5", "forceSync=yes", "snapCount=100000", "flushDelay=0",
	"fsync=on", "synchronous_commit=on", "full_page_writes=on", "wal_writer_delay=200ms", "shared_buffers=131072kB", "max_wal_senders=10",
	"synchronous_standby_names=", "session_ttl_min=10s", "busy_timeout=30000", "txlock=immediate", "stmt_cache_size=20",
}

// provisionedSettings returns the settings of a cluster's last node.
func provisionedSettings(t *testing.T, d driver.Driver, setup driver.Setup) map[string]string {
	t.Helper()
	var places []driver.Place
	for i := range setup.Nodes {
		places = append(places, driver.Place{Host: "127.0.0.1", Dir: t.TempDir(), Ports: []int{1000 + i, 2000 + i, 3000 + i}})
	}
	nodes, err := d.(driver.Provisioner).Provision(t.Context(), setup, places)
	if err != nil {
		t.Fatal(err)
	}
	node := nodes[len(nodes)-1]
	command := strings.Join(node.Command, " ")
	found := settingInCommand.FindAllStringSubmatch(command, -1)
	for name, text := range node.Files {
		if slices.Contains([]string{".cfg", ".conf", ".json"}, path.Ext(name)) {
			found = append(found, settingInFile.FindAllStringSubmatch(text, -1)...)
		}
	}
	if d.Info().Name == "postgres" { // the plugin's own subcommand adds a setting when it starts the server
		source, err := os.ReadFile("../../../plugins/internal/pgserver/shared_memory.go")
		if err != nil {
			t.Fatal(err)
		}
		found = append(found, wrappedByPlugin.FindAllStringSubmatch(string(source), -1)...)
	}
	settings := map[string]string{}
	for _, match := range found {
		settings[match[1]] = strings.Trim(match[2], `"'`)
	}
	for _, match := range heapInCommand.FindAllStringSubmatch(command, -1) {
		settings["heap"] = match[1]
	}
	return settings
}

// inServerUnits returns the value of a departure as its server gets it, or false if it only describes that value.
func inServerUnits(d published.Departure) (string, bool) {
	value, _, _ := strings.Cut(d.Value, " (")
	switch {
	case strings.HasPrefix(value, "("):
		return "", false
	case d.Key == "maxSessionTimeout":
		setup := driver.Setup{Options: map[string]string{d.Key: value}}
		return strconv.FormatInt(setup.Duration(d.Key).Milliseconds(), 10), true
	case strings.HasSuffix(value, " GiB"):
		setup := driver.Setup{Options: map[string]string{d.Key: strings.TrimSuffix(value, " GiB")}}
		return strconv.Itoa(setup.Int(d.Key) << 30), true
	}
	return strings.Trim(value, `"`), true
}

func TestTheDeparturesAreWhatThePluginsSet(t *testing.T) {
	for name, c := range map[string]struct {
		driver driver.Driver
		setup  driver.Setup
	}{
		"etcd":                     {etcd.Driver(), driver.Setup{Nodes: 3}},
		"zookeeper":                {zookeeper.Driver(), driver.Setup{Nodes: 3}},
		"zookeeper, long sessions": {zookeeper.Driver(), driver.Setup{Nodes: 3, Bulk: true, Options: map[string]string{driver.OptionSessionTimeout: "60s"}}},
		"postgres":                 {postgres.Driver(), driver.Setup{Nodes: 1}},
		"postgres, small nodes":    {postgres.Driver(), driver.Setup{Nodes: 7, NodeMemory: "256MiB"}},
		"consul":                   {consul.Driver(), driver.Setup{Nodes: 3}},
		"consul, short sessions":   {consul.Driver(), driver.Setup{Nodes: 3, Options: map[string]string{driver.OptionSessionTimeout: "4s"}}},
		"redis":                    {redis.Driver(), driver.Setup{Nodes: 3}},
		"nats":                     {nats.Driver(), driver.Setup{Nodes: 3}},
		"kine":                     {kine.Driver(), driver.Setup{Nodes: 1}},
	} {
		t.Run(name, func(t *testing.T) {
			drivertest.Needs(t, c.driver)
			info := c.driver.Info()
			options, err := driver.FillOptions(info.Name, driver.OptionsOn(c.setup.Nodes, info.Options), c.setup.Options)
			if err != nil {
				t.Fatal(err)
			}
			c.setup.Options = options
			settings := provisionedSettings(t, c.driver, c.setup)
			departures, known := published.Departures(info.Name, &c.setup)
			if !known {
				t.Fatal("the settings are unknown")
			}
			for _, d := range departures {
				key := d.Key
				_, isSet := settings[key]
				if !isSet { // the file nests its keys
					key = strings.TrimPrefix(path.Ext(key), ".")
					_, isSet = settings[key]
				}
				want, isExact := inServerUnits(d)
				if !isSet || isExact && settings[key] != want {
					t.Errorf("the method says %s=%s, but the plugin sets %q", d.Key, d.Value, settings[key])
				}
				delete(settings, key)
			}
			for key, value := range settings {
				if !noTuning.MatchString(key) && !slices.Contains(serverDefaults, key+"="+value) {
					t.Errorf("the plugin sets %s=%s, which the method omits", key, value)
				}
			}
		})
	}
}
