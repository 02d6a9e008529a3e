package clusters_test

import (
	"encoding/json"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/cli/runcmd"
	"github.com/benchctl/benchctl/internal/deploy/conformance"
	"github.com/benchctl/benchctl/internal/model/load"
	"github.com/benchctl/benchctl/internal/testing/clitest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
	"github.com/benchctl/benchctl/internal/view/jsondoc"
	"github.com/benchctl/benchctl/workloads"
)

// consentCluster runs commands on a cluster that the test has started.
type consentCluster struct {
	t         *testing.T
	store     string
	endpoints []string
	archive   string
	client    *clientv3.Client
}

func newConsentCluster(t *testing.T, store clitest.SharedStore) *consentCluster {
	endpoints := deployShared(t, store).Endpoints()
	return &consentCluster{t, store.Info().Name, endpoints, filepath.Join(t.TempDir(), "a.db"), clitest.BystanderEtcdClient(t, endpoints)}
}

// exits runs benchctl and checks its exit code.
func (c *consentCluster) exits(want int, args ...string) *clitest.Process {
	c.t.Helper()
	s := clitest.Start(c.t, c.archive, args...)
	if code := s.Wait(); code != want {
		c.t.Fatalf("%v: exit code %d, want %d:\n%s%s", args, code, want, &s.Stdout, &s.Stderr)
	}
	return s
}

// run runs a workload through the first endpoint only.
func (c *consentCluster) run(want int, args ...string) *clitest.Process {
	c.t.Helper()
	return c.exits(want, append([]string{"run", "--store", c.store, "--endpoints", c.endpoints[0], "--storage-limit", ampleStorage, "--warmup", "30ms"}, args...)...)
}

func (c *consentCluster) runKubernetes(args ...string) *clitest.Process {
	c.t.Helper()
	return c.run(cmdenv.ExitDone, append([]string{"kubernetes@1", "--param", "compaction=50ms", "--duration", "1s"}, args...)...)
}

// compacts reports whether the current revision is compacted while `act` runs.
func (c *consentCluster) compacts(act func()) bool {
	c.t.Helper()
	now, err := c.client.Get(c.t.Context(), clitest.WatchedKey)
	testenv.Must(c.t, err)
	act()
	_, err = c.client.Get(c.t.Context(), clitest.WatchedKey, clientv3.WithRev(now.Header.Revision))
	if !errors.Is(err, rpctypes.ErrCompacted) {
		testenv.Must(c.t, err)
	}
	return err != nil
}

// checkCompaction returns the verdict of the conformance case that compacts.
func (c *consentCluster) checkCompaction(args ...string) conformance.Verdict {
	c.t.Helper()
	s := c.exits(cmdenv.ExitDone, append([]string{"plugin", "check", c.store, "--endpoints", c.endpoints[0], "--case", "compact-history", "--json"}, args...)...)
	var all []runcmd.CheckDocument
	testenv.Must(c.t, json.Unmarshal(s.Stdout.Bytes(), &all))
	return all[0].Results[0].Verdict
}

func TestKubernetesCompactsOnlyWithConsent(t *testing.T) {
	t.Parallel()
	for store, members := range map[*clitest.SharedStore]string{&sharedEtcd: "3", &sharedKine: "1"} {
		t.Run(store.Info().Name, func(t *testing.T) {
			t.Parallel()
			c := newConsentCluster(t, *store)
			if !c.compacts(func() { c.runKubernetes() }) {
				t.Error("a cluster without other data was not compacted")
			}

			other := store.Enter(t, c.endpoints)
			review := strings.Join(strings.Fields(c.runKubernetes("--dry-run").Stdout.String()), " ")
			clitest.ExpectMentions(t, review, " "+c.store+" "+members+" ", "/benchctl/", "without compaction", "--allow compaction")
			var plan struct {
				Clusters []jsondoc.ExistingCluster `json:"existing_clusters"`
			}
			testenv.Must(t, json.Unmarshal(c.runKubernetes("--dry-run", "--json", "--allow", "compaction").Stdout.Bytes(), &plan))
			if len(plan.Clusters) != 1 {
				t.Fatalf("reviews: %+v", plan.Clusters)
			}
			clitest.ExpectMentions(t, strings.Join(plan.Clusters[0].Effects, "\n"), load.EffectCompaction.Consequence())
			clitest.ExpectMentions(t, c.runKubernetes("-v").Stderr.String(), "without compaction", "--allow compaction", c.store+", "+members+" node")
			if got := c.checkCompaction(); got != conformance.Skipped {
				t.Errorf("the conformance case without consent: %s", got)
			}
			other.ExpectUndisturbed(t)

			if !c.compacts(func() { c.runKubernetes("--allow", "compaction") }) {
				t.Error("the cluster was not compacted despite consent")
			}
			if got := c.checkCompaction("--allow", "compaction"); got != conformance.Passed {
				t.Errorf("the conformance case with consent: %s", got)
			}

			selected := c.exits(cmdenv.ExitDone, "runs", "without:compaction", "--json")
			var list struct{ Runs []struct{ ID int } }
			if err := json.Unmarshal(selected.Stdout.Bytes(), &list); err != nil || len(list.Runs) != 1 || list.Runs[0].ID != 2 {
				t.Errorf("runs without compaction (%v):\n%s", err, &selected.Stdout)
			}
			selected.Expect("select group_concat(nodes, ' ') from runs where state = 'complete'", strings.TrimSpace(strings.Repeat(members+" ", 3)))
			for _, command := range [][]string{{"report", "workload:kubernetes"}, {"compare", "experiment:1", "experiment:2"}} {
				clitest.ExpectMentions(t, c.exits(cmdenv.ExitDone, append(command, "--json")...).Stdout.String(), `"unequal-effects"`, `"effect-omitted"`)
			}
		})
	}
}

func TestMaintenanceIsRefusedWithoutConsent(t *testing.T) {
	t.Parallel()
	c := newConsentCluster(t, sharedEtcd)
	compactUnderLoad := []string{"compact-under-load", "--threads", "1", "--param", "keys=100", "--param", "size=10", "--param", "history=1", "--duration", "2s"}
	if !c.compacts(func() { c.run(cmdenv.ExitDone, compactUnderLoad...) }) {
		t.Error("a cluster without other data was not compacted")
	}

	other := sharedEtcd.Enter(t, c.endpoints)
	c.archive = filepath.Join(t.TempDir(), "a.db")
	file := filepath.Join(t.TempDir(), "experiment.yaml")
	text := "name: e\nstores: [etcd]\nsetups: [{endpoints: {etcd: ['" + c.endpoints[0] + "']}}]\nworkloads: [compact-under-load]\n"
	testenv.Must(t, os.WriteFile(file, []byte(text), 0o600))
	for _, refused := range []*clitest.Process{
		c.run(cmdenv.ExitUsage, compactUnderLoad...),
		c.run(cmdenv.ExitUsage, append(compactUnderLoad, "--dry-run")...),
		c.run(cmdenv.ExitUsage, append(compactUnderLoad, "--allow", "snapshot")...),
		c.exits(cmdenv.ExitUsage, "run", file),
	} {
		clitest.ExpectMentions(t, refused.Stderr.String(), "--allow compaction")
		expectNoRun(refused)
	}
	// Consent to the compaction also lets the run write its history.
	clitest.ExpectMentions(t, c.run(cmdenv.ExitUsage, "compact-under-load", "--threads", "64").Stderr.String(), "--allow compaction", "MiB of values")
	closedLoop := filepath.Join(t.TempDir(), "closed.yaml")
	testenv.Must(t, os.WriteFile(closedLoop, []byte("name: closed\nversion: 1\nsummary: s\nsource: s\nkeys: {space: thread}\nvalues: {size: 300}\n"+
		"params: {warmup: {default: 1s, help: h}}\nphases: [{name: w, warmup: true, mix: {create: 1}, for: $warmup}, {name: p, mix: {create: 1}, for: 1s, faults: [{do: compact, at: 10%}]}]\n"), 0o600))
	clitest.ExpectMentions(t, c.run(cmdenv.ExitUsage, closedLoop).Stderr.String(), "--allow compaction", "as many values of up to 300 B")
	testenv.Must(t, os.WriteFile(file, []byte(text+"allow: [compaction]\n"), 0o600))
	expectNoRun(c.exits(cmdenv.ExitWorkload, "run", file))
	expectNoRun(c.run(cmdenv.ExitUsage, append(compactUnderLoad, "--allow", "everything")...))
	c.runKubernetes("--fault", "snapshot:any@100ms").Expect("select setup ->> '$.without[0]', (select count(*) from faults) from runs", "compaction,1")
	other.ExpectUndisturbed(t)

	if !c.compacts(func() {
		c.run(cmdenv.ExitDone, "read-write", "--threads", "1", "--param", "keys=10", "--duration", "2s", "--fault", "compact@100ms")
	}) {
		t.Error("a typed fault did not compact")
	}
}

// An experiment that began on a cluster of its own needs consent once the cluster has other data.
func TestResumeNeedsConsent(t *testing.T) {
	t.Parallel()
	c := newConsentCluster(t, sharedEtcd)
	s := clitest.Start(t, c.archive, "run", "compact-under-load", "--store", "etcd", "--endpoints", c.endpoints[0], "--repeat", "1000", "--threads", "1",
		"--param", "keys=100", "--param", "size=10", "--param", "history=1", "--duration", "300ms", "--warmup", "30ms")
	s.Measuring()
	_, err := c.client.Put(t.Context(), clitest.WatchedKey, "other data")
	testenv.Must(t, err)
	if code := s.Wait(); code != cmdenv.ExitUsage {
		t.Errorf("exit code %d after the cluster gained data:\n%s", code, &s.Stderr)
	}
	clitest.ExpectMentions(t, c.exits(cmdenv.ExitUsage, "run", "--resume", "1").Stderr.String(), "--allow compaction")

	complete := s.Ask("select count(*) from runs where state = 'complete'")
	resumed := clitest.Start(t, c.archive, "run", "--resume", "1", "--allow", "compaction")
	clitest.Eventually(t, "a resumed run", func() bool { return resumed.Is("count(*) > " + complete + " from runs where state = 'complete'") })
	testenv.Must(t, resumed.Cmd.Process.Signal(os.Interrupt))
	if code := resumed.Wait(); code != cmdenv.ExitInterrupted {
		t.Errorf("exit code %d:\n%s", code, &resumed.Stderr)
	}
}

func TestArchivedWorkloadInheritsNoConsent(t *testing.T) {
	t.Parallel()
	c := newConsentCluster(t, sharedEtcd)
	shipped, err := workloads.Find("kubernetes@1")
	testenv.Must(t, err)
	file := filepath.Join(t.TempDir(), "theirs.yaml")
	testenv.Must(t, os.WriteFile(file, []byte(strings.Replace(string(shipped.Text()), "name: kubernetes", "name: theirs", 1)), 0o600))
	flags := []string{"--param", "compaction=50ms", "--duration", "1s"}
	c.run(cmdenv.ExitDone, append(flags, file, "--allow", "compaction")...)

	other := sharedEtcd.Enter(t, c.endpoints)
	clitest.ExpectMentions(t, c.run(cmdenv.ExitDone, append(flags, "theirs@1")...).Stderr.String(), "is from archive", "without compaction")
	other.ExpectUndisturbed(t)
}
