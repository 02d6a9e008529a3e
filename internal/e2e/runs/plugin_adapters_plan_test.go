package runs_test

import (
	"context"
	"encoding/json"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/cli"
	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/execute/executor"
	"github.com/benchctl/benchctl/internal/execute/launcher"
	"github.com/benchctl/benchctl/internal/loadgen/protocol"
	"github.com/benchctl/benchctl/internal/plan/experiment"
	"github.com/benchctl/benchctl/internal/plan/nextcommand"
	"github.com/benchctl/benchctl/internal/testing/clitest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
)

// libraryMachine has plugins that claim library clients. It serves only plans.
type libraryMachine struct{ *clitest.ModelledMachine }

func (m libraryMachine) Launch(store string) executor.Plugin {
	plugin := m.ModelledMachine.Launch(store)
	plugin.Setups = libraryPreparer{plugin.Setups}
	return plugin
}

type libraryPreparer struct{ executor.Preparer }

func (p libraryPreparer) Describe(ctx context.Context) (protocol.Description, error) {
	d, err := p.Preparer.Describe(ctx)
	d.Capabilities = append(d.Capabilities, driver.CapabilityLibraryClients)
	if d.Name == "own" {
		d.Options = append(d.Options, driver.Option{Name: "libraries", Type: driver.String})
	}
	return d, err
}

func (p libraryPreparer) Prepare(ctx context.Context, setup driver.Setup) (driver.Guarantees, int, error) {
	setup.Options = nil
	return p.Preparer.Prepare(ctx, setup)
}

func TestLibrariesInThePlan(t *testing.T) {
	dir := t.TempDir()
	t.Chdir(dir)
	stores := map[string]clitest.StoreModel{}
	for _, name := range []string{"new", "old", "own"} {
		stores[name] = clitest.StoreModel{Workers: 1, Write: map[int]time.Duration{3: time.Millisecond}}
		testenv.Must(t, os.WriteFile(protocol.BinaryPrefix+name, nil, 0o700))
	}
	for _, name := range []string{"a", "b"} {
		testenv.Must(t, os.WriteFile(name, []byte("#!/bin/sh\necho benchctl-adapter 1 "+name+" 1.0\n"), 0o700))
	}
	type printedPlan struct {
		Runs            []experiment.PlannedRun
		ExpectedSeconds float64 `json:"expected_seconds"`
	}
	dryRun := func(t *testing.T, want int, command string) (plan printedPlan, stderr string) {
		t.Helper()
		var s clitest.Process
		machine := libraryMachine{&clitest.ModelledMachine{T: t, Stores: stores}}
		code := cli.Run(launcher.WithModel(t.Context(), machine), cmdenv.Environment{
			Args:   strings.Fields(command + " --nodes 3 --seed 1 --dry-run --json"),
			Stdout: &s.Stdout,
			Stderr: &s.Stderr,
			Getenv: func(name string) string { return map[string]string{"BENCHCTL_PLUGIN_PATH": dir}[name] },
		})
		if code != want {
			t.Fatalf("exit code %d, want %d:\n%s", code, want, &s.Stderr)
		}
		if code == cmdenv.ExitDone {
			testenv.Must(t, json.Unmarshal(s.Stdout.Bytes(), &plan))
		}
		return plan, s.Stderr.String()
	}
	const sizing = "suite run sizing latency-at-rate --require p99<1s "

	t.Run("only the libraries and the estimate change", func(t *testing.T) {
		const plain = sizing + "--store new"
		const extended = plain + " --option new.libraries=./b,./a"
		without, _ := dryRun(t, cmdenv.ExitDone, plain)
		with, _ := dryRun(t, cmdenv.ExitDone, extended)
		for i, run := range with.Runs {
			if !slices.Equal(run.Libraries, []string{filepath.Join(dir, "b"), filepath.Join(dir, "a")}) {
				t.Errorf("run %d has the libraries %q", i, run.Libraries)
			}
			with.Runs[i].Libraries = nil
		}
		if len(with.Runs) == 0 || !reflect.DeepEqual(with.Runs, without.Runs) {
			t.Errorf("got the runs %#v, want %#v", with.Runs, without.Runs)
		}
		if with.ExpectedSeconds <= without.ExpectedSeconds {
			t.Errorf("expected %v s with libraries, and %v s without", with.ExpectedSeconds, without.ExpectedSeconds)
		}
		if nextcommand.Fingerprint("benchctl "+plain) != nextcommand.Fingerprint("benchctl "+extended) {
			t.Error("the option starts a new history")
		}
	})
	t.Run("a driver keeps its own option", func(t *testing.T) {
		plan, _ := dryRun(t, cmdenv.ExitDone, "run latency-at-rate --store own --option own.libraries=x,y --repeat 1")
		var values []string
		for _, run := range plan.Runs {
			values = append(values, run.Options["libraries"])
		}
		slices.Sort(values)
		if !slices.Equal(values, []string{"x", "y"}) {
			t.Errorf("the runs have the values %q", values)
		}
	})
}

func TestOnlyShippedAdaptersNeedNoTrust(t *testing.T) {
	for _, c := range []struct {
		store, list string
		outside     int
	}{
		{"zookeeper", "java,kazoo", 0},
		{"zookeeper/tuned", "kazoo", 0},
		{"etcd", "etcd3", 0},
		{"etcd", "java", 1},
		{"zookeeper", "java,mine,kazoo", 1},
		{"zookeeper", "./kazoo,java,/bin/java", 2},
	} {
		plan := experiment.Plan{Runs: []experiment.PlannedRun{{Store: c.store, Libraries: strings.Split(c.list, ",")}}}
		outside := plan.Outside()
		if len(outside) != c.outside {
			t.Errorf("%s with %s uses %q, want %d programs", c.store, c.list, outside, c.outside)
		}
	}
}
