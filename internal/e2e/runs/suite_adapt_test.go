package runs_test

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/model/storename"
	"github.com/benchctl/benchctl/internal/plan/experiment"
	"github.com/benchctl/benchctl/internal/testing/clitest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
	"github.com/benchctl/benchctl/workloads"
)

func TestComparisonPlansEveryWorkload(t *testing.T) {
	testenv.Slow(t)
	t.Parallel()
	all, err := workloads.All()
	testenv.Must(t, err)
	for _, d := range all {
		for _, flags := range []string{"--store a,b", "--store a --thorough"} {
			got, err := clitest.TryComparison(d.Name + " --repeat 1 " + flags)
			if err != nil {
				t.Errorf("%s %s: %v", d.Name, flags, err)
				continue
			}
			said := got.Plan.Adapted
			if got.Plan.Paired == strings.Contains(fmt.Sprint(said), "unpaired") {
				t.Errorf("%s %s: paired is %t, but the suite says %q", d.Name, flags, got.Plan.Paired, said)
			}
			if again := got.Spec.Adapt(); !slices.Equal(again.Adapted, said) || !slices.Equal(again.Threads, got.Spec.Threads) {
				t.Errorf("%s %s: adapting twice gives %q, and once %q", d.Name, flags, again.Adapted, said)
			}
		}
	}
}

func TestComparisonAdaptsOnlyItsDefaults(t *testing.T) {
	testenv.Slow(t)
	t.Parallel()
	for args, want := range map[string]string{
		"":                                    "paired [1 4 16 64]",
		"--store a":                           "paired [1 4 16 64]",
		"--store a --nodes 3 --threads 8":     "unpaired [8]",
		"--store a,b,c,d,e,f,g,h,i":           "unpaired [64]",
		"--hosts local,local":                 "unpaired [64]",
		"--paired=false":                      "unpaired [64]",
		"watch-fanout":                        "unpaired [64]",
		"watch-fanout --store a":              "unpaired [16 64]",
		"watch-fanout --threads 2,8":          "unpaired [2 8]",
		"--endpoints a=x:1,b=y:1":             "paired [1 4 16 64]",
		"--endpoints a=x:1,x:2,x:3,b=y:1":     "paired [1 4 16 64]",
		"--store a,b --endpoints a=x:1":       "paired [64]",
		"watch-fanout --paired":               "cannot run paired",
		"kubernetes --threads 3":              "from its groups",
		"--store a,b --endpoints x:1":         "STORE=URL",
		"--store a,b --endpoints c=x:1":       "names the store c",
		"--endpoints a=,b=y:1":                "an endpoint of a is empty",
		"--endpoints a=x:1,b=http://x:1":      "the same address",
		"--endpoints a=http://me:hunter2@x:1": "contains a user name or password",
		"--endpoints a/p=x:1,a/q=y:1":         "paired [1 4 16 64]",
		"--endpoints a/p=x:1,a/q=http://x:1":  "the same address",
		"--store a,a/p":                       "a/p has no endpoints",
		"--store b --endpoints a/p=x:1":       "names the store a/p",
	} {
		tried, err := clitest.TryComparison(args)
		if err != nil {
			if !strings.Contains(err.Error(), want) {
				t.Errorf("%s: %v, want %s", args, err, want)
			}
			continue
		}
		got := fmt.Sprint("paired ", tried.Spec.Threads)
		if !tried.Plan.Paired {
			got = "un" + got
		}
		if got != want {
			t.Errorf("%s: %s, want %s", args, got, want)
		}
	}
}

func TestComparisonOfRunningServers(t *testing.T) {
	t.Parallel()
	zooKeeper := clitest.DefaultZooKeeper.Start(t)
	zooKeeper.Share()
	etcd := clitest.StartUsersEtcd(t, 3, 2<<30)
	dir := t.TempDir()
	compare := func(want int, flags string) string {
		args := fmt.Sprintf("suite run compare-stores --endpoints etcd=%s --endpoints zookeeper=%s %s", etcd.Members[0], zooKeeper.Address, flags)
		s := clitest.Start(t, filepath.Join(dir, "a.db"), strings.Fields(args)...)
		if code := s.Wait(); code != want {
			t.Fatalf("%s: exit code %d, want %d:\n%s%s", flags, code, want, &s.Stderr, &s.Stdout)
		}
		return s.Stderr.String()
	}
	clitest.ExpectMentions(t, compare(cmdenv.ExitUsage, "--threads 64"), "to leave room for other clients")

	const lowered, cause = "at most 32 threads", "connection limit of zookeeper"
	clitest.ExpectMentions(t, compare(cmdenv.ExitDone, "--repeat 1 --param keys=10 --warmup 50ms --duration 100ms --timeout 1m"), lowered, cause)
	report, err := os.ReadFile(filepath.Join(dir, "a-compare-stores", "index.html"))
	testenv.Must(t, err)
	clitest.ExpectMentions(t, string(report), lowered, storename.Names{}.InArchivedText(cause), "etcd on 3 nodes and ZooKeeper on 1 node", "slides/stores", "slides/threads")
}

func TestRepeatedStoreInEndpointsIsOneCluster(t *testing.T) {
	tried, err := clitest.TryComparison("--endpoints a=x:1,a=y:1")
	testenv.Must(t, err)
	clitest.ExpectMentions(t, fmt.Sprint(tried.Plan.Adapted), "one cluster", "--endpoints a/old=URL")
	if got := tried.Plan.Runs[0].Endpoints; len(got) != 2 {
		t.Errorf("the cluster has the endpoints %q", got)
	}
}

func TestRunningClusterGetsOnlyARequestedWarmUp(t *testing.T) {
	for flags, want := range map[string]bool{
		"":                                      true,
		"--endpoints a=x:1,b=y:1":               false,
		"--store a,b --endpoints a=x:1":         false,
		"--endpoints a=x:1,b=y:1 --warmup auto": true,
	} {
		tried, err := clitest.TryComparison("dbtester " + flags)
		testenv.Must(t, err)
		if got := tried.Plan.Runs[0].Load.WarmsUpUntilSteady(); got != want {
			t.Errorf("%q: warm-up is %t, want %t", flags, got, want)
		}
	}
}

func TestSingleNodeKeepsChosenThreads(t *testing.T) {
	tried, err := clitest.TryComparison("create-set-delete --threads 10,40")
	testenv.Must(t, err)
	if !slices.ContainsFunc(tried.Plan.Runs, func(r experiment.PlannedRun) bool { return r.Nodes == 1 && r.Threads == 10 }) {
		t.Error("one node does not run with 10 threads")
	}
}
