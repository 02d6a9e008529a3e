package redis

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/redis/rueidis"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/driver/drivertest"
	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/loadgen/protocol"
	"github.com/benchctl/benchctl/internal/model/load"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/workloads"
)

// testRoot is the key prefix of the external setups.
const testRoot = "/team/bench"

// admin connects to a server as its default user.
func admin(t *testing.T, endpoint string) rueidis.Client {
	t.Helper()
	client, err := (&store{setup: driver.Setup{Timeout: time.Minute}}).connect(t.Context(), endpoint, smallBuffers, nil)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(client.Close)
	return client
}

// call executes a command whose arguments are separated by spaces.
func call(t *testing.T, client rueidis.Client, command string) *rueidis.RedisMessage {
	t.Helper()
	words := strings.Fields(command)
	reply, err := client.Do(background, client.B().Arbitrary(words[0]).Args(words[1:]...).Build()).ToMessage()
	if err != nil {
		t.Fatalf("%s: %v", command, err)
	}
	return &reply
}

// external returns a setup for servers that are already running. If a user is given, the
// password is "pw".
func external(t *testing.T, user string, endpoints ...string) driver.Setup {
	t.Helper()
	given := map[string]string{}
	if user != "" {
		given["credentials"] = filepath.Join(t.TempDir(), "credentials")
		if err := os.WriteFile(given["credentials"], []byte(user+":pw"), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	options, err := driver.FillOptions(name, Driver().Info().Options, given)
	if err != nil {
		t.Fatal(err)
	}
	return driver.Setup{
		Nodes: len(endpoints), Endpoints: endpoints, External: true, KeyPrefix: testRoot,
		Options: options, Reads: driver.Linearizable, Timeout: 10 * time.Second,
	}
}

// deploy starts a primary with replicas, and appends config to each node's configuration.
func deploy(t *testing.T, nodes int, config string) *drivertest.Deployment {
	t.Helper()
	deployed := start(t, nodes, config)
	open(t, deployed.Setup) // waits until all replicas are online
	return deployed
}

// start is like deploy, but does not connect.
func start(t *testing.T, nodes int, config string) *drivertest.Deployment {
	t.Helper()
	drivertest.Needs(t, Driver())
	configured := drivertest.Provisioned{Driver: Driver(), By: func(ctx context.Context, own driver.Provisioner, setup driver.Setup, places []driver.Place) ([]driver.Node, error) {
		nodes, err := own.Provision(ctx, setup, places)
		for i := range nodes {
			nodes[i].Files["redis.conf"] += config + "\n"
		}
		return nodes, err
	}}
	return drivertest.Deploy(t, configured, driver.Setup{Nodes: nodes, Options: map[string]string{"appendfsync": everysec, "wait": all}})
}

// outcome collects the results of a run.
type outcome struct {
	protocol.Finished
	version  string
	problems []string // failed operations and violated properties
}

// sink is a separate type because its Finished method would clash with outcome's embedded
// field.
type sink struct{ *outcome }

func (s sink) Started(_ time.Time, version string) error { s.version = version; return nil }
func (s sink) Finished(f protocol.Finished) error        { s.outcome.Finished = f; return nil }

func (s sink) Failure(_ int, f record.Failure) error {
	s.problems = append(s.problems, fmt.Sprintf("%+v", f))
	return nil
}

func (s sink) Verdict(_ int, v record.Verdict) error {
	if v.Result == record.Violated {
		s.problems = append(s.problems, v.Detail)
	}
	return nil
}

func (sink) PhaseStarted(int, time.Duration) error             { return nil }
func (sink) Offered(int, record.Offered) error                 { return nil }
func (sink) Chunk(sample.Header, []byte) error                 { return nil }
func (sink) PhaseEnded(int, time.Duration, int64, int64) error { return nil }
func (sink) Progress(int, time.Duration, int64, int64)         {}
func (sink) Incident(time.Duration, driver.Incident) error     { return nil }

// run executes a short version of a shipped workload through the engine and removes its
// keys. It fails the test if an operation fails.
func run(t *testing.T, setup driver.Setup, workload string) outcome {
	t.Helper()
	definition, err := workloads.Find(workload)
	if err != nil {
		t.Fatal(err)
	}
	params := map[string]string{"duration": "100ms", "warmup": "20ms"}
	if definition.Takes("keys") {
		params["keys"] = "5"
	}
	bound, _, err := definition.Bind(params)
	if err != nil {
		t.Fatal(err)
	}
	var o outcome
	plugin, prefix := drivertest.Serve(t, Driver()), setup.Root()+"/1"
	err = plugin.Run(t.Context(), protocol.RunRequest{
		Setup: setup, Load: bound, Threads: 3, Seed: 1, KeyPrefix: prefix, StartTimeout: time.Minute, Verify: load.VerifyReadBack,
	}, sink{&o})
	if err != nil || len(o.problems) > 0 || o.Samples == 0 {
		t.Fatalf("%s: %d samples, error %v, problems %q", workload, o.Samples, err, o.problems)
	}
	if err := plugin.Clean(t.Context(), setup, prefix+"/"); err != nil {
		t.Fatalf("clean after %s: %v", workload, err)
	}
	return o
}
