//go:build !short

package runner

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/analysis/comparing/difference"
	"github.com/benchctl/benchctl/internal/execute/executor"
	"github.com/benchctl/benchctl/internal/execute/launcher"
	"github.com/benchctl/benchctl/internal/loadgen/protocol"
	"github.com/benchctl/benchctl/internal/plan/experiment"
	"github.com/benchctl/benchctl/plugins/consul"
	"github.com/benchctl/benchctl/plugins/doozer"
	"github.com/benchctl/benchctl/plugins/etcd"
	"github.com/benchctl/benchctl/plugins/kine"
	"github.com/benchctl/benchctl/plugins/nats"
	"github.com/benchctl/benchctl/plugins/postgres"
	"github.com/benchctl/benchctl/plugins/raftembed"
	"github.com/benchctl/benchctl/plugins/redis"
	"github.com/benchctl/benchctl/plugins/zookeeper"
	"github.com/benchctl/benchctl/workloads"
)

// declaringDriver answers the questions of a plan in the test's process, and needs no installed server.
type declaringDriver struct {
	driver.Driver
	description protocol.Description
	answers     map[string]func() (driver.Guarantees, int, error) // by setup
}

func (d declaringDriver) Describe(context.Context) (protocol.Description, error) {
	return d.description, nil
}

func (d declaringDriver) Prepare(ctx context.Context, setup driver.Setup) (driver.Guarantees, int, error) {
	document, err := json.Marshal(setup)
	if err != nil {
		return driver.Guarantees{}, 0, err
	}
	if d.answers[string(document)] == nil {
		setup.Servers = []driver.InstalledServer{{Version: "3.6.0"}} // as if a node host had found the server
		guarantees, err := d.Guarantees(ctx, setup)
		d.answers[string(document)] = func() (driver.Guarantees, int, error) { return guarantees, 0, err }
	}
	return d.answers[string(document)]()
}

// declaringDrivers is a [launcher.Model] that can plan, but not execute.
type declaringDrivers map[string]declaringDriver

func (d declaringDrivers) Launch(store string) executor.Plugin {
	return executor.Plugin{Setups: d[store], Close: func() error { return nil }}
}

func (declaringDrivers) Install(*executor.Executor) {}

// declareSpec returns the runs of a spec with their guarantees, or nil if a store cannot run one of them.
func declareSpec(ctx context.Context, t *testing.T, spec experiment.Spec) (plan *experiment.Plan, planned []difference.PlannedRun) {
	t.Helper()
	plan, err := experiment.NewPlan(spec)
	if err != nil {
		return nil, nil
	}
	job, err := Runner{}.newJob(plan, plan.Runs)
	if err != nil {
		t.Fatal(err)
	}
	search := newFairSearch(job, plan.Runs)
	for _, run := range combinationsOf(plan) {
		description := search.plugin(ctx, run).description
		_, unsupported := plan.DriverSetup(description, run)
		d, rejected := search.ask(ctx, run)
		if unsupported != nil || rejected != nil || run.CheckGuarantees(description, d.guarantees) != nil {
			return nil, nil
		}
		planned = append(planned, plannedRun(run, d))
	}
	return plan, planned
}

// shareGuarantee reports whether all runs of each cluster size have the same, known value of a guarantee.
func shareGuarantee(planned []difference.PlannedRun, guarantee func(driver.Guarantees) string) bool {
	for _, a := range planned {
		own := guarantee(a.Guarantees.Of(a.Setup))
		differs := func(b difference.PlannedRun) bool {
			return b.Setup.Nodes == a.Setup.Nodes && guarantee(b.Guarantees.Of(b.Setup)) != own
		}
		if !a.Guarantees.Known() || slices.ContainsFunc(planned, differs) {
			return false
		}
	}
	return true
}

func writesOf(g driver.Guarantees) string {
	writes, _ := g.PromiseParts()
	return writes
}

func readsOf(g driver.Guarantees) string { return string(g.Reads) }

// hasCommonSetting tries each read mode that the spec may get. Durability is never chosen, so it must be equal already.
func hasCommonSetting(ctx context.Context, t *testing.T, spec experiment.Spec) bool {
	t.Helper()
	modes := driver.ReadConsistencies
	if spec.Workloads[0].Definition.HasTargets() {
		modes = []driver.Consistency{driver.Linearizable}
	}
	return slices.ContainsFunc(modes, func(mode driver.Consistency) bool {
		spec.Setups = []experiment.Setup{{Nodes: spec.Setups[0].Nodes, Reads: []driver.Consistency{mode}}}
		_, planned := declareSpec(ctx, t, spec)
		return planned != nil && shareGuarantee(planned, writesOf) && shareGuarantee(planned, readsOf)
	})
}

// checkDefaultPlan checks the law for one spec with default settings, and reports whether the stores can run it.
func checkDefaultPlan(ctx context.Context, t *testing.T, spec experiment.Spec) (runnable bool) {
	t.Helper()
	name := spec.Workloads[0].Definition.Ref() + " on " + strings.Join(spec.Stores, " and ")
	plan, plain := declareSpec(ctx, t, spec)
	if plain == nil {
		return false
	}
	fair, _, err := Runner{}.withChosenSettings(ctx, spec, plan)
	if err != nil {
		t.Fatalf("%s: %v", name, err)
	}
	_, planned := declareSpec(ctx, t, fair)
	if len(planned) != len(plain) {
		t.Errorf("%s: the stores cannot run the fair settings %+v", name, fair.FairChoice)
		return true
	}
	if changesWrites(plain, planned) {
		t.Errorf("%s: %+v changes durability", name, fair.FairChoice)
	}
	if spec.Workloads[0].Definition.HasTargets() && planned[0].Setup.Reads != driver.Linearizable {
		t.Errorf("%s: the target is judged with %s reads", name, planned[0].Setup.Reads)
	}
	foreseen := foresee(planned)
	if len(foreseen.unlike) == 0 {
		return true
	}
	if foreseen.premiseOutsiders > 0 || hasCommonSetting(ctx, t, spec) {
		t.Errorf("%s, with %+v: %s", name, fair.FairChoice, foreseen.obstacle)
	}
	namesGuarantee := func(p difference.PlannedRun) bool {
		writes, reads := p.Guarantees.Of(p.Setup).PromiseParts()
		return strings.Contains(foreseen.obstacle, writes) || strings.Contains(foreseen.obstacle, reads)
	}
	if !slices.ContainsFunc(planned, namesGuarantee) {
		t.Errorf("%s: the plan names no guarantee: %s", name, foreseen.obstacle)
	}
	return true
}

// withBundledDrivers returns a context whose plans ask the bundled drivers, and the names of their stores.
func withBundledDrivers(ctx context.Context) (_ context.Context, stores []string) {
	model := declaringDrivers{}
	for _, d := range []driver.Driver{
		consul.Driver(), doozer.Driver(), etcd.Driver(), kine.Driver(), nats.Driver(),
		postgres.Driver(), raftembed.Driver(), redis.Driver(), zookeeper.Driver(),
	} {
		stores = append(stores, d.Info().Name)
		model[d.Info().Name] = declaringDriver{d, protocol.Describe(d), map[string]func() (driver.Guarantees, int, error){}}
	}
	return launcher.WithModel(ctx, model), stores
}

func TestLawADefaultPlanIsLikeForLikeIfTheStoresHaveACommonSetting(t *testing.T) {
	ctx, stores := withBundledDrivers(t.Context())
	definitions, err := workloads.All()
	if err != nil {
		t.Fatal(err)
	}
	for i, first := range stores {
		for _, second := range stores[i+1:] {
			checked := 0
			for _, definition := range definitions {
				spec := experiment.Defaults()
				spec.Stores = []string{first, second}
				spec.Workloads = []experiment.Workload{{Definition: definition}}
				spec.Repeat = 1
				for _, sizes := range [][]int{{1, 3}, {3}, {1}} { // as the default sizes adapt to the stores
					spec.Setups = []experiment.Setup{{Nodes: sizes}}
					if checkDefaultPlan(ctx, t, spec) {
						checked++
						break
					}
				}
			}
			if checked == 0 {
				t.Errorf("%s and %s can run no workload", first, second)
			}
		}
	}
}

func TestChosenOptions(t *testing.T) {
	ctx, _ := withBundledDrivers(t.Context())
	for name, c := range map[string]struct {
		stores, workload, setups string
		want                     string
	}{
		"the longest timeout":          {"etcd, zookeeper, consul", "session-expiry@1", "{}", "etcd.session-timeout=20s zookeeper.session-timeout=20s"},
		"the user's timeout":           {"etcd, zookeeper", "session-expiry@1", "{options: {etcd.session-timeout: 6s}}", "zookeeper.session-timeout=6s"},
		"a refused timeout":            {"etcd, zookeeper", "session-expiry@1", "{options: {etcd.session-timeout: 2s}}", ""},
		"the granted timeout":          {"etcd, zookeeper", "session-expiry@1", "{options: {etcd.election: 10s}}", "zookeeper.session-timeout=15s"},
		"a rounded timeout":            {"etcd, redis", "session-expiry@1", "{options: {etcd.session-timeout: 2500ms}}", "redis.session-timeout=3s"},
		"no result of a timeout":       {"etcd, zookeeper", "lock@2", "{}", ""},
		"stored locks":                 {"etcd, postgres", "lock@2", "{}", "postgres.locks=stored"},
		"the user's locks":             {"etcd, postgres", "lock@2", "{options: {postgres.locks: advisory}}", ""},
		"the locks of a pool":          {"etcd, postgres", "lock@2", "{options: {postgres.connections: 3}}", ""},
		"no native locks":              {"etcd, postgres", "lock@1", "{}", ""},
		"the locks of a single store":  {"postgres", "lock@2", "{}", ""},
		"the user's transport":         {"etcd, raftembed", "read-write@2", "{options: {raftembed.placement: embedded}}", ""},
		"TLS":                          {"etcd, zookeeper", "read-write@2", "{options: {etcd.tls: true}}", "zookeeper.tls=true"},
		"weaker durability":            {"etcd, zookeeper", "read-write@2", "{options: {etcd.sync: false}}", ""},
		"a memory limit":               {"zookeeper", "read-write@2", "{node_memory: 1GiB}", "zookeeper.heap=auto"},
		"a memory limit without a JVM": {"etcd", "read-write@2", "{node_memory: 1GiB}", ""},
		"the user's heap":              {"zookeeper", "read-write@2", "{node_memory: 1GiB, options: {zookeeper.heap: 512m}}", ""},
	} {
		source := fmt.Sprintf("{name: x, repeat: 1, stores: [%s], workloads: [%s], setups: [%s]}", c.stores, c.workload, c.setups)
		spec, err := experiment.ParseFile("x.yaml", []byte(source), workloads.Find)
		if err != nil {
			t.Fatalf("%s: %v", name, err)
		}
		plan, _ := declareSpec(ctx, t, spec)
		if plan == nil {
			t.Fatalf("%s: the stores cannot run it", name)
		}
		chosen, _, err := Runner{}.withChosenSettings(ctx, spec, plan)
		if err != nil {
			t.Fatalf("%s: %v", name, err)
		}
		var changes []string
		for store, options := range chosen.Setups[0].Options {
			for option, values := range options {
				if !slices.Equal(values, spec.Setups[0].Options[store][option]) {
					changes = append(changes, store+"."+option+"="+strings.Join(values, ","))
				}
			}
		}
		slices.Sort(changes)
		if got := strings.Join(changes, " "); got != c.want {
			t.Errorf("%s: chose %q, want %q", name, got, c.want)
		}
	}
}

func TestAGrantedTimeoutThatAnotherStoreLacksIsRejected(t *testing.T) {
	ctx, _ := withBundledDrivers(t.Context())
	for name, c := range map[string]struct {
		fields, options string
		rejected        bool
	}{
		"equal as asked":         {"workloads: [session-expiry@1]", "redis.session-timeout: 5s", true},
		"equal as granted":       {"workloads: [session-expiry@1]", "redis.session-timeout: 15s", false},
		"one value of a sweep":   {"workloads: [session-expiry@1]", "redis.session-timeout: [5s, 15s]", false},
		"the workload's timeout": {"workloads: [lock-takeover@1]", "", true},
		"no result of a timeout": {"workloads: [read-write@2]", "", false},
		"a target":               {"workloads: [session-expiry@1], require: [p99<60s]", "", false},
	} {
		source := fmt.Sprintf("{name: x, repeat: 1, stores: [etcd, redis], %s, setups: [{nodes: 1, options: {etcd.election: 10s, %s}}]}", c.fields, c.options)
		spec, err := experiment.ParseFile("x.yaml", []byte(source), workloads.Find)
		if err != nil {
			t.Fatalf("%s: %v", name, err)
		}
		plan, planned := declareSpec(ctx, t, spec)
		if plan == nil {
			t.Fatalf("%s: the stores cannot run it", name)
		}
		job, err := Runner{}.newJob(plan, plan.Runs)
		if err != nil {
			t.Fatal(err)
		}
		job.declared = map[string]declaration{}
		for i, run := range combinationsOf(plan) {
			job.declared[run.Deployment()] = declaration{setup: planned[i].Setup, guarantees: planned[i].Guarantees}
		}
		err = job.checkGrantedTimeouts(ctx)
		if errors.Is(err, ErrRejected) != c.rejected {
			t.Errorf("%s: got %v, want rejected=%t", name, err, c.rejected)
		}
	}
}

func TestAnExistingClusterKeepsItsOptions(t *testing.T) {
	ctx, stores := withBundledDrivers(t.Context())
	for _, store := range stores {
		run := readWriteRun(t, nil)
		run.Store = store
		run.Endpoints = []string{"existing"} // the search asks only for the driver's description
		search := newFairSearch(&Job{Plan: &experiment.Plan{}}, []experiment.PlannedRun{run})
		sets := search.optionSets(ctx, search.runs, []time.Duration{time.Minute})
		if len(sets) != 1 || len(sets[0]) > 0 {
			t.Errorf("%s: the search may try %v", store, sets)
		}
	}
}

func TestAllStoresRunOneVersionOfSessionChurn(t *testing.T) {
	ctx, stores := withBundledDrivers(t.Context())
	installed := t.TempDir() // the files are found, but the model answers for them
	for _, store := range stores {
		if err := os.WriteFile(filepath.Join(installed, "benchctl-plugin-"+store), nil, 0o700); err != nil {
			t.Fatal(err)
		}
	}
	t.Setenv("BENCHCTL_PLUGIN_PATH", installed)
	for name, c := range map[string]struct{ stores, workload, want string }{
		"all have ephemeral keys": {"etcd, zookeeper", "session-churn", "session-churn@3"},
		"one has none":            {"etcd, nats", "session-churn", "session-churn@2"},
		"a named version":         {"etcd, nats", "session-churn@3", "session-churn@3"},
	} {
		source := fmt.Sprintf("{name: x, repeat: 1, stores: [%s], workloads: [read-write, %s]}", c.stores, c.workload)
		spec, err := experiment.ParseFile("x.yaml", []byte(source), workloads.Find)
		if err != nil {
			t.Fatalf("%s: %v", name, err)
		}
		plan, err := experiment.NewPlan(spec)
		if err != nil {
			t.Fatalf("%s: %v", name, err)
		}
		spec, _, err = Runner{}.withFallbacks(ctx, spec, plan)
		if got := spec.Workloads[1].Definition.Ref(); got != c.want || err != nil {
			t.Errorf("%s: got %s, want %s: %v", name, got, c.want, err)
		}
	}
}
