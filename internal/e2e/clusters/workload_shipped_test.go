package clusters_test

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/driver/drivertest"
	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/execute/executor"
	"github.com/benchctl/benchctl/internal/loadgen/protocol"
	"github.com/benchctl/benchctl/internal/model/load"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/plan/experiment"
	"github.com/benchctl/benchctl/internal/testing/clitest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
	"github.com/benchctl/benchctl/internal/workload"
	"github.com/benchctl/benchctl/plugins/consul"
	"github.com/benchctl/benchctl/plugins/etcd"
	"github.com/benchctl/benchctl/plugins/kine"
	"github.com/benchctl/benchctl/plugins/postgres"
	"github.com/benchctl/benchctl/plugins/raftembed"
	"github.com/benchctl/benchctl/plugins/redis"
	"github.com/benchctl/benchctl/plugins/zookeeper"
	"github.com/benchctl/benchctl/workloads"
)

// TestShippedDefinitionsRunOnEveryStore briefly runs each built-in workload, with
// verification, on three nodes of each store. Workloads with faults take longer, so each
// runs on one store. It omits the runs that TestBystanderNoticesNothing verifies.
func TestShippedDefinitionsRunOnEveryStore(t *testing.T) {
	t.Parallel()
	definitions, err := workloads.All()
	if err != nil {
		t.Fatal(err)
	}
	stores := []struct {
		driver.Driver
		options string
	}{
		{etcd.Driver(), "{etcd.session-timeout: 6s}"},
		{raftembed.Driver(), "{raftembed.session-timeout: 6s, raftembed.placement: processes}"},
		{zookeeper.Driver(), "{zookeeper.session-timeout: 6s, zookeeper.tick-time: 500ms, zookeeper.heap: 128m, zookeeper.jvm-flags: '" + clitest.ForSeconds + "'}"},
	}
	turn := 0
	runs := make([][]*workload.Definition, len(stores))
	for _, d := range definitions {
		l, _, err := d.Bind(nil)
		if err == nil && slices.ContainsFunc(l.Phases, func(p load.Phase) bool { return p.Optional }) {
			runs[0] = append(runs[0], d) // etcd omits no phase
			continue
		}
		if err == nil && slices.ContainsFunc(l.Phases, func(p load.Phase) bool { return len(p.Faults) > 0 }) {
			for range stores {
				if len(executor.LackingFaults(l, protocol.Describe(stores[turn%len(stores)].Driver))) == 0 {
					break
				}
				turn++
			}
			runs[turn%len(stores)] = append(runs[turn%len(stores)], d)
			turn++
			continue
		}
		supported := false
		for i, store := range stores {
			// Only some stores support the requests that imitate production clients.
			if err == nil && len(l.Features()) > 0 && len(experiment.Lacking(l, protocol.Describe(store.Driver), driver.Guarantees{})) > 0 {
				continue
			}
			supported = true
			// A cluster with a bystander is never compacted.
			if err == nil && !l.Compacts() && verifiedWithBystander(store.Driver) && runsOnSharedCluster(l, store.Driver) {
				continue
			}
			runs[i] = append(runs[i], d)
		}
		if !supported {
			t.Errorf("no store runs %s", d.Ref())
		}
	}
	for i, store := range stores {
		for name, isolated := range map[string]bool{"local": false, "in namespaces": true} {
			group := moreslices.Filter(runs[i], func(d *workload.Definition) bool { return needsIsolation(d) == isolated })
			if len(group) == 0 {
				continue
			}
			t.Run(store.Info().Name+" "+name, func(t *testing.T) {
				t.Parallel()
				drivertest.Needs(t, store.Driver)
				testenv.Slow(t)
				if isolated {
					clitest.NeedNamespaces(t)
					testenv.NeedFUSE(t)
				}
				shippedDefinitionsRun(t, group, store.Info().Name, store.options)
			})
		}
	}
}

// needsIsolation reports whether a workload runs its nodes in network namespaces or on FUSE disks.
func needsIsolation(d *workload.Definition) bool {
	l, _, err := d.Bind(nil)
	return err == nil && (l.NeedsNetwork() || slices.ContainsFunc(l.Phases[len(l.Phases)-1].Faults, load.PlannedFault.NeedsDisk))
}

func shippedDefinitionsRun(t *testing.T, definitions []*workload.Definition, store, options string) {
	plan := &strings.Builder{}
	fmt.Fprintf(plan, "name: all\nstores: [%s]\nthreads: 3\nsetups: [{nodes: 3, options: %s}]\nworkloads:\n", store, options)
	for _, d := range definitions {
		var params []string
		duration := "100ms"
		if l, _, err := d.Bind(nil); err == nil && slices.ContainsFunc(l.Phases, func(p load.Phase) bool { return p.Faulty }) {
			duration = "1600ms" // the first fault comes after a quarter of this duration
		}
		for _, p := range d.Params {
			switch p.Name {
			case "duration":
				params = append(params, "duration: "+duration)
			case "warmup":
				params = append(params, "warmup: 30ms")
			case "keys":
				params = append(params, "keys: 100") // keys created before the measured phase
			case "clients":
				params = append(params, "clients: 30")
			case "holders":
				params = append(params, "holders: 2")
			case "tries":
				params = append(params, "tries: 3")
			}
		}
		if d.Takes("warmup") && !slices.Contains(params, "warmup: 30ms") { // otherwise a JVM's cluster would be warmed up
			params = append(params, "warmup: 0s")
		}
		fmt.Fprintf(plan, "  - {workload: %s, params: {%s}}\n", d.Ref(), strings.Join(params, ", "))
	}
	file := filepath.Join(t.TempDir(), "all.yaml")
	if err := os.WriteFile(file, []byte(plan.String()), 0o600); err != nil {
		t.Fatal(err)
	}
	s := clitest.Start(t, filepath.Join(t.TempDir(), "a.db"), "run", file, "--reuse-clusters")
	// Such short runs on a busy machine may miss the targets of a workload.
	if code := s.WaitWithin(20 * time.Minute); code != cmdenv.ExitDone && code != cmdenv.ExitThreshold {
		t.Fatalf("exit code %d:\n%s", code, s.Stderr.String())
	}
	s.Expect("select count(*), count(distinct workload) from runs where state = 'complete'", fmt.Sprintf("%d,%[1]d", len(definitions)))
	expectVerified(s)
}

// TestDocumentedWorkloadsRun briefly runs every example in the workload docs, on a store
// that supports all features.
func TestDocumentedWorkloadsRun(t *testing.T) {
	t.Parallel()
	testenv.Slow(t)
	blocks := regexp.MustCompile("(?s)```yaml\n(.*?)```").FindAllStringSubmatch(clitest.DocPage(t, "guides/writing-workloads.md"), -1)
	if len(blocks) < 6 {
		t.Fatalf("the page has only %d examples", len(blocks))
	}
	times := regexp.MustCompile(`(for: |duration: \{default: )[0-9]+[sm]`)
	counts := regexp.MustCompile(`ops: [0-9]+`)
	for _, block := range blocks {
		text := counts.ReplaceAllString(times.ReplaceAllString(block[1], "${1}150ms"), "ops: 5")
		_, name, _ := strings.Cut(text, "name: ")
		name, _, _ = strings.Cut(name, "\n")
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			file := filepath.Join(t.TempDir(), name+".yaml")
			if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
				t.Fatal(err)
			}
			args := []string{"run", file, "--store", "raftembed", "--option", "raftembed.session-timeout=1s"}
			if strings.Contains(text, "groups:") { // groups set their own threads, and may need followers
				args = append(args, "--nodes", "3")
			} else {
				args = append(args, "--nodes", "1", "--threads", "3")
			}
			s := clitest.Start(t, filepath.Join(t.TempDir(), "a.db"), args...)
			if code := s.Wait(); code != cmdenv.ExitDone {
				t.Errorf("exit code %d:\n%s\n%s", code, s.Stderr.String(), text)
			}
			s.ExpectSums()
			s.NoneLeft()
		})
	}
}

// TestDocumentedWorkloadTable compares the table in the docs with the output of `workload list`
// for each store. What a store supports can depend on its installed server.
func TestDocumentedWorkloadTable(t *testing.T) {
	testenv.Slow(t)
	t.Parallel()
	stores, lacking := exceptions(t, "reference/workloads.md", "workloads")
	installable := map[string]driver.Driver{
		"zookeeper": zookeeper.Driver(), "redis": redis.Driver(), "consul": consul.Driver(), "kine": kine.Driver(), "postgres": postgres.Driver(),
	}
	for _, store := range stores {
		t.Run(store, func(t *testing.T) {
			if _, ok := testenv.Server(store); ok {
				drivertest.Needs(t, installable[store])
			}
			out, err := exec.Command(filepath.Join(clitest.Installed(t), "benchctl"), "workload", "list", "--store", store, "--format", "markdown").Output()
			if err != nil {
				t.Fatal(err)
			}
			rows := strings.Split(strings.TrimSpace(string(out)), "\n")[2:]
			if len(rows) != len(lacking) {
				t.Errorf("the page has %d workloads, and the command prints %d", len(lacking), len(rows))
			}
			for _, row := range rows {
				name, support, _ := strings.Cut(strings.Trim(row, "| "), " | ")
				if without := lacking[name]; without == nil || slices.Contains(without, store) == (support == "runs") {
					t.Errorf("the page says that %s cannot run on %v, and the command prints %q", name, without, support)
				}
			}
		})
	}
}
