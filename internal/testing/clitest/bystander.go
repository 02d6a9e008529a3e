package clitest

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/driver/drivertest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
	"github.com/benchctl/benchctl/internal/workload"
)

// Bystander is another client of a cluster, which shares no code with benchctl's driver. It
// holds keys with history, a lease and a watch, as far as the store has them.
type Bystander struct {
	// state returns all that the client can see: every key of the cluster, its own old
	// revisions, all leases, the members and the leader.
	state func() map[string]string
	// Write changes the watched key.
	Write func(value string)
	// Next waits for the next event of the watch, and returns the key's value.
	Next func() string

	before map[string]string
}

// ExpectUndisturbed fails the test if anything has changed or was left behind.
func (b *Bystander) ExpectUndisturbed(t *testing.T) {
	t.Helper()
	if diff := cmp.Diff(b.before, b.state()); diff != "" {
		t.Errorf("the cluster has changed (-before +after):\n%.4000s", diff)
	}
	value := "written at " + time.Now().String()
	b.Write(value)
	if got := b.Next(); got != value {
		t.Errorf("the watch delivered %q, want %q", got, value)
	}
	b.before = b.state()
}

// SharedStore describes how to start a cluster that benchctl shares with a bystander.
type SharedStore struct {
	driver.Driver
	Setup   driver.Setup // of the deployment
	Session string       // the session timeout of benchctl's clients, if the store has one
	Join    func(t *testing.T, endpoints []string) *Bystander
	AtLeast int // the number of workloads that must run
}

// Deploy starts the cluster.
func (s SharedStore) Deploy(t *testing.T) *drivertest.Deployment {
	t.Helper()
	drivertest.Needs(t, s.Driver)
	testenv.Slow(t)
	testenv.WithoutRace(t)
	return drivertest.Deploy(t, s.Driver, s.Setup)
}

// Enter connects the bystander.
func (s SharedStore) Enter(t *testing.T, endpoints []string) *Bystander {
	t.Helper()
	b := s.Join(t, endpoints)
	b.before = b.state()
	b.ExpectUndisturbed(t) // proves that the checks work before benchctl runs
	return b
}

// briefParams holds the parameter values that shorten a workload. The compaction interval is short
// enough that a compaction would happen. With the short sessions of this test, the renewals of 1,000
// live clients would overload a busy machine.
var briefParams = map[string]string{
	"duration": "100ms", "warmup": "30ms", "keys": "100", "tries": "2", "compaction": "10ms",
	"instances": "20", "readers": "20", "clients": "30", "holders": "2",
}

// StartBriefly starts an experiment with short forms of the workloads.
func (s SharedStore) StartBriefly(t *testing.T, endpoints []string, definitions ...*workload.Definition) *Process {
	name, options := s.Info().Name, ""
	if s.Session != "" {
		options = name + ".session-timeout: " + s.Session
	}
	plan := &strings.Builder{}
	fmt.Fprintf(plan, "name: all\nstores: [%s]\nthreads: 3\nsetups: [{endpoints: {%[1]s: ['%s']}, options: {%s}}]\nworkloads:\n",
		name, strings.Join(endpoints, "', '"), options)
	for _, d := range definitions {
		var params []string
		for _, p := range d.Params {
			if value, ok := briefParams[p.Name]; ok {
				params = append(params, p.Name+": "+value)
			}
		}
		fmt.Fprintf(plan, "  - {workload: %s, params: {%s}}\n", d.Ref(), strings.Join(params, ", "))
	}
	dir := t.TempDir()
	testenv.Must(t, os.WriteFile(filepath.Join(dir, "all.yaml"), []byte(plan.String()), 0o600))
	return Start(t, filepath.Join(dir, "a.db"), "run", filepath.Join(dir, "all.yaml"), "--reuse-clusters", "--storage-limit", AmpleStorage)
}

// receive waits for the next event of a watch.
func receive[Event any](t *testing.T, events <-chan Event) (event Event) {
	t.Helper()
	select {
	case event, open := <-events:
		if !open {
			t.Fatal("the watch has ended")
		}
		return event
	case <-time.After(2 * time.Minute):
		t.Fatal("the watch delivers nothing")
		return event
	}
}
