package postgres

import (
	"os"
	"strings"
	"testing"
	"time"

	"github.com/benchctl/benchctl/core/driver"
)

// plannedSetup returns a setup with settings such as "fsync=off". It needs no installed server.
func plannedSetup(t *testing.T, nodes int, settings ...string) driver.Setup {
	t.Helper()
	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	given := configOptions(settings...)
	given[optionBinary] = self
	options, err := driver.FillOptions(name, Driver().Info().Options, given)
	if err != nil {
		t.Fatal(err)
	}
	return driver.Setup{Nodes: nodes, Reads: driver.Linearizable, Options: options, Secret: "secret"}
}

func configOptions(settings ...string) map[string]string {
	options := map[string]string{}
	for _, setting := range settings {
		key, value, _ := strings.Cut(setting, "=")
		options["config."+key] = value
	}
	return options
}

func TestDeployedGuarantees(t *testing.T) {
	const fsync, interval, memory = driver.DurableFsync, driver.DurableInterval, driver.DurableMemory
	for _, c := range []struct {
		nodes      int
		settings   string
		durability driver.Durability
		window     time.Duration
		heldBy     driver.Holders
		notes      int
	}{
		{1, "", fsync, 0, driver.Majority, 0},
		{2, "", fsync, 0, driver.Majority, 0},
		{4, "synchronous_commit=TRUE", fsync, 0, driver.Majority, 0},
		{3, "synchronous_commit=remote_apply", fsync, 0, driver.Majority, 0},
		{3, "synchronous_commit=remote_write", fsync, 0, driver.Primary, 1},
		{1, "synchronous_commit=remote_write", fsync, 0, driver.Majority, 0},
		{3, "synchronous_commit='Local'", fsync, 0, driver.Primary, 0},
		{3, "synchronous_commit=off", interval, 600 * time.Millisecond, driver.Primary, 0},
		{1, "synchronous_commit=0 wal_writer_delay=1s", interval, 3 * time.Second, driver.Majority, 0},
		{1, "synchronous_commit=no wal_writer_delay=10", interval, 30 * time.Millisecond, driver.Majority, 0},
		{3, "fsync=of", memory, 0, driver.Majority, 0},
		{3, "fsync=F synchronous_commit=remote_write", memory, 0, driver.Majority, 0},
		{3, "fsync=0 synchronous_commit=false", memory, 0, driver.Primary, 0},
		{3, "fsync=y full_page_writes=off", fsync, 0, driver.Majority, 1},
	} {
		setup := plannedSetup(t, c.nodes, strings.Fields(c.settings)...)
		g, err := Driver().Guarantees(t.Context(), setup)
		g = g.Of(setup)
		if err != nil || g.Check() != nil || g.Durability != c.durability || g.Window != c.window || g.HeldBy != c.heldBy ||
			len(g.Notes) != c.notes || g.NoFailover != (c.nodes > 1) {
			t.Errorf("%d nodes with %q: got %+v, %v", c.nodes, c.settings, g, err)
		}
	}
}

// A stronger declaration would keep PostgreSQL out of every ranking with ZooKeeper.
func TestReadsAreDeclaredAsRequested(t *testing.T) {
	for _, mode := range driver.ReadConsistencies {
		var g driver.Guarantees
		setup := driver.Setup{Nodes: 3, Reads: mode, Options: map[string]string{driver.OptionSessionTimeout: "5s"}}
		err := declareClient(&g, setup)
		if err != nil || g.Reads != mode {
			t.Errorf("%s: declared %s, %v", mode, g.Reads, err)
		}
	}
}

func TestHoldersFollowTheStandbyNames(t *testing.T) {
	for _, c := range []struct {
		names string
		nodes int
		want  driver.Holders
	}{
		{"", 3, driver.Primary},
		{"*", 3, driver.Majority},
		{"any, first", 3, driver.Majority},
		{"a, b, c", 4, driver.Primary},
		{"first 2(a, b, c)", 4, driver.Majority},
		{"2 (a, b)", 5, driver.Majority},
		{"ANY 2 (*)", 6, driver.Primary},
		{"ANY 1 (*)", 0, driver.NotKnown},
	} {
		if got := durabilityOf(map[string]string{"fsync": on, synchronousCommit: on, standbyNames: c.names}, c.nodes); got.HeldBy != c.want {
			t.Errorf("%q of %d nodes: held by %s, want %s", c.names, c.nodes, got.HeldBy, c.want)
		}
	}
	if got := durabilityOf(nil, 3); got.Durability != driver.NotKnown || got.HeldBy != driver.NotKnown {
		t.Errorf("without settings: %+v", got)
	}
}

func TestRefusedSettings(t *testing.T) {
	for _, setting := range []string{
		"port=1", "listen_addresses=*", "data_directory=x", "hba_file=x", "include=x", "archive_command=true", "shared_preload_libraries=x",
		"synchronous_standby_names=a", "primary_conninfo=x", "shared_memory_type=sysv", "Fsync=off", "synchronous-commit=off",
		"synchronous_commit=of", "fsync=o", "fsync=maybe", "wal_writer_delay=010", "wal_writer_delay=soon",
	} {
		key, _, _ := strings.Cut(setting, "=")
		_, err := Driver().Guarantees(t.Context(), plannedSetup(t, 1, setting))
		if err == nil || !strings.Contains(err.Error(), "postgres.config."+key) {
			t.Errorf("%s: got %v", setting, err)
		}
	}
}

func TestProvisionedSettings(t *testing.T) {
	for _, c := range []struct {
		nodes, peak  int
		memory, user string
		want         string
	}{
		{nodes: 1, want: "synchronous_standby_names = ''"},
		{nodes: 2, want: "synchronous_standby_names = 'ANY 1 (node_2)'"},
		{nodes: 3, want: "synchronous_standby_names = 'ANY 1 (node_2, node_3)'"},
		{nodes: 4, want: "synchronous_standby_names = 'ANY 2 (node_2, node_3, node_4)'"},
		{nodes: 3, peak: 1000, want: "max_connections = '2100'"},
		{nodes: 1, peak: 1000, user: "max_connections=50", want: "max_connections = '50'"},
		{nodes: 1, want: "shared_buffers = '131072kB'"},
		{nodes: 1, memory: "256MiB", want: "shared_buffers = '65536kB'"},
		{nodes: 1, memory: "2GiB", want: "shared_buffers = '131072kB'"},
		{nodes: 1, user: `cluster_name=it's\`, want: `cluster_name = 'it''s\\'`},
	} {
		setup := plannedSetup(t, c.nodes, strings.Fields(c.user)...)
		setup.PeakConnections, setup.NodeMemory = c.peak, c.memory
		places := make([]driver.Place, c.nodes)
		for i := range places {
			places[i].Ports = []int{i + 1}
		}
		nodes, err := postgres{}.Provision(t.Context(), setup, places)
		if err != nil {
			t.Fatal(err)
		}
		for _, n := range nodes {
			if !strings.Contains(n.Files[configFile], c.want+"\n") {
				t.Errorf("%s lacks %s:\n%s", n.Name, c.want, n.Files[configFile])
			}
		}
	}
}
