package zookeeper

import (
	"strings"
	"testing"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/driver/drivertest"
)

func TestSettingsAreCheckedAndChangeGuarantees(t *testing.T) {
	drivertest.Needs(t, Driver())
	type pairs = map[string]string
	const off = "-Dzookeeper.forceSync=no"
	for _, test := range []struct {
		options, env pairs
		external     bool
		want         string // part of the guarantees or of the error
	}{
		{options: pairs{"config.forceSync": "no"}, want: "in memory"},
		{options: pairs{"config.forceSync": "yes", "jvm-flags": off}, want: "after fsync"},
		{env: pairs{"JAVA_TOOL_OPTIONS": off}, want: "in memory"},
		{env: pairs{"JDK_JAVA_OPTIONS": off}, want: "in memory"},
		{options: pairs{"jvm-flags": "@flags"}, want: "fsync not known"},
		{options: pairs{"config.syncLimit": "2"}, want: "sync limit 4s"},
		{options: pairs{"tls": "true"}, want: "over TLS"},
		{options: pairs{"config.maxSessionTimeout": "5000"}, want: "between 4s and 5s"},
		{options: pairs{"config.forceSync": "false"}, want: "would have no effect"},
		{options: pairs{"config.leaderServes": "no"}, want: "leaderServes=no"},
		{options: pairs{"jvm-flags": "-Dzookeeper.leaderServes=no"}, want: "leaderServes=no"},
		{options: pairs{"config.leaderServes": "yes", "jvm-flags": "-Dzookeeper.leaderServes=no"}, want: "after fsync"},
		{options: pairs{"config.server.4": "x"}, want: "zookeeper.config.server.4 cannot be set"},
		{options: pairs{"config.snapCount": "5\ndataDir=x"}, want: "want one line"},
		{options: pairs{"config.snapCount": "5"}, external: true, want: "only to clusters that benchctl deploys"},
	} {
		setup := driver.Setup{Nodes: 3, Reads: driver.Sequential, Env: test.env, External: test.external}
		var g driver.Guarantees
		var err error
		if setup.Options, err = driver.FillOptions(name, Driver().Info().Options, test.options); err == nil {
			g, err = Driver().Guarantees(t.Context(), setup)
		}
		got := g.String() + g.FailureDetection
		if err != nil {
			got = err.Error()
		}
		if !strings.Contains(got, test.want) {
			t.Errorf("%v %v: got %q, want %q", test.options, test.env, got, test.want)
		}
	}
}

func TestDeployWithTLSAndConfig(t *testing.T) {
	t.Parallel()
	ctx := t.Context()
	// With the limits of short ticks, a busy machine makes the leader drop a follower.
	options := quick("tls", "true", "config.maxClientCnxns", "77", "config.syncLimit", "120", "config.initLimit", "120")
	deployed := deploy(t, Driver(), driver.Setup{Nodes: 3, Timeout: hangThreshold, Options: options})
	if _, err := deployed.Leader(ctx); err != nil {
		t.Error(err)
	}
	s := open(t, deployed.Setup) // writes through the quorum
	if conf, err := s.ask(ctx, deployed.Endpoints()[0], "conf"); s.tls == nil || fields(conf)["maxClientCnxns"] != "77" {
		t.Errorf("conf over TLS: %q, %v", conf, err)
	}
	drivertest.CheckMetrics(t, Driver(), deployed)
}

func TestDeployedServersAdmitTheSessionTimeout(t *testing.T) {
	for timeout, want := range map[string]bool{"10s": false, "18s": true} {
		options, err := driver.FillOptions(name, Driver().Info().Options, map[string]string{"tick-time": "500ms", driver.OptionSessionTimeout: timeout})
		if err != nil {
			t.Fatal(err)
		}
		config := configuration(driver.Setup{Nodes: 1, Options: options}, []driver.Place{{Ports: []int{1, 2, 3}}}, 0)
		if strings.Contains(config, "maxSessionTimeout=18000\n") != want || !want && strings.Contains(config, "maxSessionTimeout") {
			t.Errorf("with a session timeout of %s, zoo.cfg is:\n%s", timeout, config)
		}
	}
}

func TestZooKeepersOwnNamesLeadToTheOptions(t *testing.T) {
	for given, want := range map[string]string{"syncLimit": "config.syncLimit", "sync-limit": "config.syncLimit", "forceSync": "sync", "snapCount": "snap-count"} {
		_, err := driver.FillOptions(name, Driver().Info().Options, map[string]string{given: "2"})
		if err == nil || !strings.Contains(err.Error(), "did you mean "+want+"?") {
			t.Errorf("%s: %v, want %s", given, err, want)
		}
	}
}

func TestOneErrorListsAllRejectedLines(t *testing.T) {
	lines := map[string]bool{"config.dataDir": true, "config.server.1": true, "config.server.2": true, "config.tickTime": true, "config.forceSync": true, "config.syncLimit": false}
	setup := driver.Setup{Options: map[string]string{}}
	for key := range lines {
		setup.Options[key] = "2"
	}
	err := checkConfig(setup)
	for key, rejected := range lines {
		if err == nil || strings.Contains(err.Error(), key) != rejected {
			t.Errorf("%s: %v", key, err)
		}
	}
}
