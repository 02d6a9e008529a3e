package postgres

import (
	"context"
	"errors"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	"golang.org/x/sys/unix"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/driver/drivertest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
	"github.com/benchctl/benchctl/plugins/internal/pgserver"
)

func TestWritesNeedAMajority(t *testing.T) {
	drivertest.Needs(t, Driver())
	deployed := drivertest.Deploy(t, Driver(), driver.Setup{Nodes: 4})
	setup := deployed.Setup
	check := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	write := func(within time.Duration) error {
		ctx, cancel := context.WithTimeout(t.Context(), within)
		defer cancel()
		return postgres{}.AwaitWrite(ctx, setup, setup.Endpoints[0])
	}
	check(deployed.KillNode(t.Context(), "node-4"))
	check(write(time.Minute))
	check(deployed.PauseNode("node-3"))
	if leader, err := deployed.Leader(t.Context()); leader != "node-1" {
		t.Errorf("the leader is %q (%v)", leader, err)
	}
	if write(500*time.Millisecond) == nil {
		t.Error("two of four nodes acknowledged a write")
	}
	check(deployed.StartNode(t.Context(), "node-4"))
	check(write(time.Minute))
	check(deployed.LoseNode(t.Context(), "node-2"))
	check(deployed.StartNode(t.Context(), "node-2"))
	check(write(time.Minute))
	check(postgres{}.AwaitCatchUp(t.Context(), setup, setup.Endpoints[1]))
	check(deployed.StopNode(t.Context(), "node-1"))
	check(deployed.StartNode(t.Context(), "node-1"))
	check(write(time.Minute))
}

func TestKilledServerLeavesNothing(t *testing.T) {
	drivertest.Needs(t, Driver())
	deployed := drivertest.Deploy(t, Driver(), driver.Setup{})
	lock, err := os.ReadFile(filepath.Join(deployed.Places()[0].Dir, pgserver.Data, "postmaster.pid"))
	if err != nil {
		t.Fatal(err)
	}
	segment, _ := strconv.Atoi(strings.Fields(strings.Split(string(lock), "\n")[6])[1])
	exists := func() bool {
		_, err := unix.SysvShmCtl(segment, unix.IPC_STAT, new(unix.SysvShmDesc))
		return err == nil
	}
	existed := exists()
	err = visitPrimary(t.Context(), deployed.Setup, func(conn *pgx.Conn) error {
		err := deployed.KillNode(t.Context(), "node-1")
		if alive := unix.Kill(int(conn.PgConn().PID()), 0); !errors.Is(alive, unix.ESRCH) {
			t.Errorf("the process of a connection has survived (%v)", alive)
		}
		return err
	})
	if err != nil || !existed || exists() {
		t.Errorf("shared memory before: %t, after: %t (%v)", existed, exists(), err)
	}
}

func TestServersRunBeneathAPrivateDirectory(t *testing.T) {
	drivertest.Needs(t, Driver())
	deployed := drivertest.Deploy(t, Driver(), driver.Setup{})
	clusterDir := filepath.Dir(deployed.Places()[0].Dir)
	err := errors.Join(
		deployed.KillNode(t.Context(), "node-1"),
		os.RemoveAll(filepath.Join(deployed.Places()[0].Dir, pgserver.Data)),
		os.Chmod(filepath.Dir(clusterDir), 0o700),
		deployed.StartNode(t.Context(), "node-1"),
	)
	if err != nil {
		t.Error(err)
	}
}

func TestSettingsAreReadBack(t *testing.T) {
	drivertest.Needs(t, Driver())
	setup := drivertest.Deploy(t, Driver(), driver.Setup{Options: configOptions(
		"synchronous_commit=No", "wal_writer_delay=1s", "jit=false", "shared_buffers=4096", "work_mem=1024kB", "wal_buffers=1",
	)}).Setup
	g, err := postgres{}.InspectDurability(t.Context(), setup)
	if err != nil || g.Durability != driver.DurableInterval || g.Window != 3*time.Second {
		t.Errorf("got %+v, %v", g, err)
	}
	ignored := postgres{}.InspectServers(t.Context(), setup).Ignored
	if want := map[string]string{"config.wal_buffers": "4"}; !maps.Equal(ignored, want) {
		t.Errorf("ignored: %v, want %v", ignored, want)
	}
}

// The guide for plugin authors prepares PostgreSQL with a shell command, which must also work under root.
func TestCommandOfThePluginGuide(t *testing.T) {
	drivertest.Needs(t, Driver())
	guide, err := os.ReadFile(testenv.Path("docs/reference/plugins.md"))
	if err != nil {
		t.Fatal(err)
	}
	script := regexp.MustCompile("`sh -c '(.*initdb.*)'`").FindSubmatch(guide)
	if script == nil {
		t.Fatal("the guide has no such command")
	}
	provision := func(_ context.Context, _ driver.Provisioner, setup driver.Setup, places []driver.Place) ([]driver.Node, error) {
		binary, err := findServer(setup)
		return []driver.Node{{
			Name:     "node-1",
			Endpoint: places[0].Address(0),
			Command:  []string{"sh", "-c", string(script[1])},
			Env:      []string{"PATH=" + filepath.Dir(binary) + ":" + os.Getenv("PATH"), "PGPORT=" + strconv.Itoa(places[0].Ports[0])},
			User:     "postgres",
			Ready:    driver.Probe{Address: places[0].Address(0)},
		}}, err
	}
	type plain interface { // without Initiate
		driver.Driver
		driver.Provisioner
	}
	deployed := drivertest.Deploy(t, drivertest.Provisioned{Driver: struct{ plain }{postgres{}}, By: provision}, driver.Setup{})
	err = errors.Join(deployed.StopNode(t.Context(), "node-1"), deployed.StartNode(t.Context(), "node-1"), deployed.StopNode(t.Context(), "node-1"))
	if err != nil {
		t.Error(err)
	}
}
