package clusters_test

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/testing/clitest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
)

func TestNamedClustersAreStores(t *testing.T) {
	testenv.Slow(t)
	t.Parallel()
	for args, want := range map[string]string{
		"--endpoints a/p=x:1,x:2,a/q=y:1,y:2":                                   "a/p [x:1 x:2] map[]; a/q [y:1 y:2] map[]",
		"--endpoints a=x:1,a/q=y:1 --store a":                                   "a [x:1] map[]; a/q [y:1] map[]",
		"--endpoints a/p=x:1 --store a,b":                                       "a/p [x:1] map[]; b [] map[]",
		"--endpoints a/p=x:1 --store a,a/p":                                     "a [] map[]; a/p [x:1] map[]",
		"--endpoints a/p=x:1 --store a,a/p --option a.k=1":                      "a [] map[k:1]; a/p [x:1] map[]",
		"--endpoints a=x:1,a/q=y:1 --option a.k=1":                              "a [x:1] map[k:1]; a/q [y:1] map[k:1]",
		"--endpoints a/p=x:1,a/q=y:1 --option a/q.k=2":                          "a/p [x:1] map[]; a/q [y:1] map[k:2]",
		"--endpoints a/p=x:1,a/q=y:1 --option a/q.k=2 --option a.k=1":           "a/p [x:1] map[k:1]; a/q [y:1] map[k:2]",
		"--endpoints a/p=x:1,a/q=y:1 --option a/q.k=2 --option a.l=1 --store a": "a/p [x:1] map[l:1]; a/q [y:1] map[k:2 l:1]",
	} {
		tried, err := clitest.TryComparison(args)
		if err != nil {
			t.Errorf("%s: %v", args, err)
			continue
		}
		var stores []string
		for _, run := range tried.Plan.Runs {
			stores = append(stores, fmt.Sprint(run.Store, " ", run.Endpoints, " ", run.Options))
		}
		slices.Sort(stores)
		if got := strings.Join(slices.Compact(stores), "; "); got != want {
			t.Errorf("%s: %s, want %s", args, got, want)
		}
	}
}

func TestAnInvalidClusterNameIsNoEndpoint(t *testing.T) {
	t.Parallel()
	for _, name := range []string{"a/v3.6", "a/", "a/ä", "a/-x"} {
		_, err := clitest.TryComparison("--endpoints a/p=x:1," + name + "=y:1")
		if !strings.Contains(fmt.Sprint(err), fmt.Sprintf("invalid cluster name %q", name)) {
			t.Errorf("%s: %v", name, err)
		}
	}
}

func TestCredentialsAreNoClusterNames(t *testing.T) {
	t.Parallel()
	for _, endpoints := range []string{"hunter2=@x:1", "me/hunter2=@x:1", "a=me:x,a/hunter2=y@x:1", "a/me:hunter2@x=y:1"} {
		_, err := clitest.TryComparison("--endpoints a/p=y:1," + endpoints)
		if said := fmt.Sprint(err); !strings.Contains(said, "user name or password") || strings.Contains(said, "hunter2") {
			t.Errorf("%s: %s", endpoints, said)
		}
	}
}

func TestComparisonOfTwoClustersOfOneDriver(t *testing.T) {
	t.Parallel()
	old := clitest.StartUsersEtcd(t, 1, 2<<30)
	fresh := clitest.StartUsersEtcd(t, 1, 2<<30)
	small := clitest.StartUsersEtcd(t, 1, 1<<20)
	dir := t.TempDir()
	benchctl := func(want int, args string) string {
		t.Helper()
		s := clitest.Start(t, filepath.Join(dir, "a.db"), strings.Fields(args)...)
		if code := s.Wait(); code != want {
			t.Fatalf("%s: exit code %d, want %d:\n%s%s", args, code, want, &s.Stderr, &s.Stdout)
		}
		return s.Stderr.String() + s.Stdout.String()
	}
	against := func(other *clitest.UsersEtcd) string {
		return fmt.Sprintf("suite run compare-stores --endpoints etcd/old=%s --endpoints etcd/new=%s --threads 2 --repeat 1 --warmup 50ms --duration 100ms --timeout 1m",
			old.Members[0], other.Members[0])
	}
	clitest.ExpectMentions(t, benchctl(cmdenv.ExitDone, against(fresh)+" --param keys=10"), "the running etcd/old (1 node)", "the running etcd/new (1 node)")
	slide, err := os.ReadFile(filepath.Join(dir, "a-compare-stores", "slides", "stores.svg"))
	testenv.Must(t, err)
	clitest.ExpectMentions(t, string(slide), "etcd/old", "etcd/new")
	benchctl(cmdenv.ExitDone, "run --resume 1 --dry-run")
	benchctl(cmdenv.ExitDone, against(fresh)+" --param keys=10")
	for _, query := range []string{"report 1", "history"} {
		clitest.ExpectMentions(t, benchctl(cmdenv.ExitDone, query), "etcd/old", "etcd/new")
	}
	if listed := benchctl(cmdenv.ExitDone, "runs store:etcd/new"); !strings.Contains(listed, "etcd/new") || strings.Contains(listed, "etcd/old") {
		t.Errorf("the selection of one cluster lists:\n%s", listed)
	}
	clitest.ExpectMentions(t, benchctl(cmdenv.ExitUsage, against(small)+" --param size=10000"), "storage on etcd/new", "quota-backend-bytes")
}
