package answers_test

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/testing/clitest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
	"github.com/benchctl/benchctl/internal/view/jsondoc"
)

// expectBaselines checks the baseline of each workload in the output of `compare --json`.
func expectBaselines(t *testing.T, output string, want ...string) {
	t.Helper()
	var document struct {
		Differences []struct{ Sides []jsondoc.Side }
	}
	testenv.Must(t, json.NewDecoder(strings.NewReader(output[max(0, strings.Index(output, "{")):])).Decode(&document))
	var got []string
	for _, d := range document.Differences {
		got = append(got, d.Sides[0].Name)
	}
	if !slices.Equal(got, want) {
		t.Errorf("the baselines are %q, want %q", got, want)
	}
}

func TestTheFirstNameIsTheBaseline(t *testing.T) {
	t.Parallel()
	b := newGatedBuilds(t)
	b.measure(b.Archive, healthyRate, 6, buildColumns{"store": "zookeeper"})
	b.measure(b.Archive, slowRate, 6, buildColumns{"store": "etcd"})
	b.measure(b.Archive, healthyRate, 6, buildColumns{"store": "nats"})
	compare := func(names string) string {
		return clitest.ExpectExit(t, cmdenv.ExitDone, b.Archive, strings.Fields("compare --json "+names)...)
	}
	for _, c := range []struct {
		names, baseline string
		code            int
	}{
		{"zookeeper etcd nats", "zookeeper", cmdenv.ExitThreshold},
		{"etcd zookeeper nats", "etcd", cmdenv.ExitDone},
		{"nats,etcd nodes:3", "nats", cmdenv.ExitThreshold},
		{"nodes:3 zookeeper etcd", "zookeeper", cmdenv.ExitThreshold},
		{"2 3 1", "2", cmdenv.ExitDone},
		{"last previous 1", "3", cmdenv.ExitThreshold},
		{"--by store --vs etcd zookeeper etcd nats", "etcd", cmdenv.ExitDone},
	} {
		expectBaselines(t, b.expectGate("--json "+c.names, c.code), c.baseline)
		expectBaselines(t, compare(c.names), c.baseline)
	}
	const withoutFirst = "zookeeper nats etcd experiment:2,3"
	b.expectGate(withoutFirst, cmdenv.ExitFailed)
	expectBaselines(t, compare(withoutFirst), "nats")

	b.measure(b.Archive, healthyRate, 6, buildColumns{"store": "etcd", "workload": "queue"}, buildColumns{"store": "nats", "workload": "queue"})
	expectBaselines(t, compare("zookeeper nats etcd"), "zookeeper", "nats")
}

func TestAGateByAKeyNeedsItsBaseline(t *testing.T) {
	t.Parallel()
	b := newGatedBuilds(t)
	b.measure(b.Archive, slowRate, 6, buildColumns{"label.build": "feature"})
	b.measure(b.Archive, healthyRate, 6, buildColumns{"label.build": "main"})
	for _, flags := range []string{"", "--json", "--format markdown", "label.build:main,feature"} {
		clitest.ExpectMentions(t, b.expectGate("--by label.build "+flags, cmdenv.ExitUsage), "--vs", "label.build")
	}
	b.expectGate("--by label.build --vs main", cmdenv.ExitThreshold)
	b.expectGate("--by label.build --vs feature", cmdenv.ExitDone)
}

func TestTheSetupThatIsListedFirstIsTheBaseline(t *testing.T) {
	testenv.Slow(t)
	t.Parallel()
	const text = `{name: builds, seed: %d, repeat: 6, stores: alpha, threads: 1, setups: [{name: %s, nodes: 1}, {name: %s, nodes: 3}],
  workloads: [{workload: put-get-mix, params: {duration: 5s, warmup: 1s, keys: 10}}]}`
	for seed := 1; seed <= 4; seed++ { // the seed decides which setup is measured first
		for _, c := range []struct{ first, slower string }{{"release", "new"}, {"main", "patched"}} {
			j := newGatedJob(t)
			j.stores["alpha"].Write[3] = 100 * time.Millisecond
			file := filepath.Join(j.dir, "builds.yaml")
			testenv.Must(t, os.WriteFile(file, fmt.Appendf(nil, text, seed, c.first, c.slower), 0o600))
			j.mustExecute("run " + file + " --data-dir " + j.dir)
			b := &gatedBuilds{T: t, Archive: filepath.Join(j.dir, "a.db")}
			b.expectGate("--by label.setup --vs "+c.first, cmdenv.ExitThreshold)
			compare := func(flags string) string {
				return clitest.ExpectExit(t, cmdenv.ExitDone, b.Archive, strings.Fields("compare --by label.setup --notes "+flags)...)
			}
			expectBaselines(t, compare("--json"), c.first)
			if got, want := compare(""), compare("--vs "+c.first); got != want {
				t.Errorf("seed %d: without --vs:\n%s\nfrom %s:\n%s", seed, got, c.first, want)
			}
		}
	}
}

func TestComparingByAnOptionNeedsNoRunWithItsDefault(t *testing.T) {
	t.Parallel()
	b := newGatedBuilds(t)
	b.measure(b.Archive, healthyRate, 6, buildColumns{})
	b.measure(b.Archive, slowRate, 6, buildColumns{})
	changeArchive(t, b.Archive, "update runs set setup = json_set(setup, '$.options.connections', format('%d', 2 * experiment))")
	compare := func(flags string, code int) string {
		return clitest.ExpectExit(t, code, b.Archive, strings.Fields("compare --by option.connections "+flags)...)
	}
	clitest.ExpectMentions(t, compare("", cmdenv.ExitDone), "connections", "change")
	expectBaselines(t, compare("--json", cmdenv.ExitDone), "2")
	expectBaselines(t, compare("--json --vs 4", cmdenv.ExitDone), "4")
	b.expectGate("--by option.connections --vs 2", cmdenv.ExitThreshold)
	clitest.ExpectMentions(t, compare("--vs 0", cmdenv.ExitFailed), "available values: 2, 4")
}
