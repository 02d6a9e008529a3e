package main

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/benchctl/benchctl/core/comparison"
	"github.com/benchctl/benchctl/internal/testing/testenv"
)

// expectBaselines checks the baseline of each workload in the output of `compare --json`.
func expectBaselines(t *testing.T, output string, want ...string) {
	t.Helper()
	var document struct {
		Differences []struct{ Sides []comparison.Side }
	}
	orFatal(t, json.NewDecoder(strings.NewReader(output[max(0, strings.Index(output, "{")):])).Decode(&document))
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
	b.measure(b.archive, healthyRate, 6, columns{"store": "zookeeper"})
	b.measure(b.archive, slowRate, 6, columns{"store": "etcd"})
	b.measure(b.archive, healthyRate, 6, columns{"store": "nats"})
	compare := func(names string) string {
		return expectExit(t, exitDone, b.archive, strings.Fields("compare --json "+names)...)
	}
	for _, c := range []struct {
		names, baseline string
		code            int
	}{
		{"zookeeper etcd nats", "zookeeper", exitThreshold},
		{"etcd zookeeper nats", "etcd", exitDone},
		{"nats,etcd nodes:3", "nats", exitThreshold},
		{"nodes:3 zookeeper etcd", "zookeeper", exitThreshold},
		{"2 3 1", "2", exitDone},
		{"last previous 1", "3", exitThreshold},
		{"--by store zookeeper etcd nats", "etcd", exitDone},
	} {
		expectBaselines(t, b.expectGate("--json "+c.names, c.code), c.baseline)
		expectBaselines(t, compare(c.names), c.baseline)
	}
	const withoutFirst = "zookeeper nats etcd experiment:2,3"
	b.expectGate(withoutFirst, exitFailed)
	expectBaselines(t, compare(withoutFirst), "nats")

	b.measure(b.archive, healthyRate, 6, columns{"store": "etcd", "workload": "queue"}, columns{"store": "nats", "workload": "queue"})
	expectBaselines(t, compare("zookeeper nats etcd"), "zookeeper", "nats")
}

func TestAGateDoesNotJudgeFromAGuessedBaseline(t *testing.T) {
	testenv.Slow(t)
	t.Parallel()
	// The exit codes if the side that is measured later is slower, equal and faster.
	judged := []int{exitThreshold, exitDone, exitDone}
	rejected := []int{exitFailed, exitDone, exitFailed}
	reversed := []int{exitDone, exitDone, exitThreshold}
	for _, c := range []struct {
		by, column, pairs string
		want              []int
	}{
		{"label.build", "label.build", "before:after old:new main:feature master:fix-42 release:new release:nightly stable:canary", rejected},
		{"label.build", "label.build", "1.9:1.10 2.0.0-rc1:2.0.0 e41c9f2:7b03d5a 1024:256", rejected},
		{"label.build", "label.build", "main:pr-123 base:head baseline:candidate control:treatment current:next a:b 9:10 v9:v10 v1.9.0:v1.10.0 :tuned", judged},
		{"label.build", "label.build", "head:base candidate:baseline tuned:before treatment:control patched:old v10:v9", reversed},
		{"store-version", "store_version", "1.0:1.1 3.5.9:3.5.10", judged},
		{"store-version", "store_version", "3.9:3.10 2.0.0-rc1:2.0.0 e41c9f2:7b03d5a", rejected},
		{"store-version", "store_version", "3.6.0:3.5.21", reversed},
		{"store", "store", "etcd:zookeeper", judged},
		{"store", "store", "zookeeper:etcd etcd:consul", reversed},
		{"store", "store", "etcd/release:etcd/new", rejected},
		{"experiment", "label.build", "before:after", judged},
		{"label.build,store", "label.build", "before:after", rejected},
		{"param.size", "param.size", "old:new", rejected},
	} {
		for pair := range strings.FieldsSeq(c.pairs) {
			t.Run(c.by+" "+pair, func(t *testing.T) {
				earlier, later, _ := strings.Cut(pair, ":")
				b := newGatedBuilds(t)
				b.measure(b.archive, healthyRate, 6, columns{c.column: earlier})
				for i, rate := range []int{slowRate, healthyRate, 5 * healthyRate} {
					b.measure(b.archive, rate, 6, columns{c.column: later})
					b.expectGate("experiment:1,last --by "+c.by, c.want[i])
				}
			})
		}
	}
}

func TestAGuessedBaselineOffersBothCommands(t *testing.T) {
	t.Parallel()
	b := newGatedBuilds(t)
	b.measure(b.archive, 2*healthyRate, 6, columns{"label.build": "main"})
	b.measure(b.archive, slowRate, 6, columns{"label.build": "feature"})
	b.measure(b.archive, healthyRate, 6, columns{"label.build": "main"}) // supersedes the runs that came first
	for _, format := range []string{"", "--json", "--format markdown"} {
		expectMentions(t, b.expectGate("--by label.build "+format, exitFailed), "--vs main", "--vs feature")
	}
	b.expectGate("--by label.build --vs main", exitThreshold)
	b.expectGate("--by label.build --vs feature", exitDone)
}

func TestADoubtfulGatePrintsADocumentWithoutAVerdict(t *testing.T) {
	t.Parallel()
	for _, rate := range []int{slowRate, 5 * healthyRate} { // from 256, a pass and a regression
		b := newGatedBuilds(t)
		b.measure(b.archive, healthyRate, 6, columns{"label.build": "1024"})
		b.measure(b.archive, rate, 6, columns{"label.build": "256"})
		output := b.expectGate("--by label.build --json", exitFailed)
		expectBaselines(t, output, "256")
		var document struct {
			Verdict  comparison.FinalVerdict
			Compared struct{ Verdict comparison.FinalVerdict }
		}
		orFatal(t, json.NewDecoder(strings.NewReader(output)).Decode(&document))
		for _, v := range []comparison.FinalVerdict{document.Verdict, document.Compared.Verdict} {
			if v.Status != comparison.StatusNotJudged || len(v.Obstacles) != 1 || len(v.Regressions) > 0 {
				t.Errorf("rate %d: got the verdict %+v", rate, v)
			}
		}
		expectMentions(t, b.expectGate("--by label.build --format markdown", exitFailed), document.Verdict.Headline, "cannot be judged")
	}
}

func TestDatesSayWhichRowsOfATableCameFirst(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		earlier, later string
		want           int
	}{{"release", "new", exitFailed}, {"main", "patched", exitThreshold}} {
		rows := "store,op,ops,throughput,label.build,started_at\n"
		for i := range 6 { // the newest rows are at the top
			rows += fmt.Sprintf("a,put,1000,%d,%s,2026-03-02\na,put,1000,%d,%s,2026-03-01\n", slowRate+i, c.later, healthyRate+i, c.earlier)
		}
		b := newGatedBuilds(t)
		orFatal(t, os.WriteFile(b.archive+".csv", []byte(rows), 0o600))
		expectExit(t, exitDone, b.archive, "import", b.archive+".csv")
		b.expectGate("--by label.build", c.want)
	}
}

func TestNoGatePassesOnlyBecauseItsBaselineWasMeasuredAgain(t *testing.T) {
	t.Parallel()
	for rate, want := range map[int]int{slowRate: exitFailed, healthyRate: exitDone} {
		rows := "store,op,ops,throughput,label.branch,started_at\n"
		for i := range 6 {
			rows += fmt.Sprintf("a,put,1000,%d,main,2026-03-02\na,put,1000,%d,feature,2026-03-01\n", healthyRate+i, rate+i)
		}
		b := newGatedBuilds(t)
		orFatal(t, os.WriteFile(b.archive+".csv", []byte(rows), 0o600))
		expectExit(t, exitDone, b.archive, "import", b.archive+".csv")
		b.expectGate("--by label.branch", want)
	}
}

func TestAGateNamesTheBaselineThatItTook(t *testing.T) {
	t.Parallel()
	b := newGatedBuilds(t)
	b.measure(b.archive, healthyRate, 6, columns{"label.build": "v10"})
	b.measure(b.archive, slowRate, 6, columns{"label.build": "v9"})
	for flags, want := range map[string]bool{"": true, "--vs v9": false} {
		log, _, _ := strings.Cut(b.expectGate("--by label.build --json "+flags, exitDone), "{")
		if named := strings.Contains(log, "v9") && strings.Contains(log, "--vs"); named != want {
			t.Errorf("with %q, the log is %q", flags, log)
		}
	}
}

func TestTheBaselineOfDifferentDriversGetsAWarning(t *testing.T) {
	t.Parallel()
	b := newGatedBuilds(t)
	b.measure(b.archive, healthyRate, 6, columns{"store": "zookeeper"})
	b.measure(b.archive, slowRate, 6, columns{"store": "etcd"})
	expectMentions(t, strings.Join(strings.Fields(b.expectGate("--by store", exitDone)), " "), "--vs zookeeper")
}

func TestTheSetupThatIsListedFirstIsTheBaseline(t *testing.T) {
	testenv.Slow(t)
	t.Parallel()
	const text = `{name: builds, seed: %d, repeat: 6, stores: alpha, threads: 1, setups: [{name: %s, nodes: 1}, {name: %s, nodes: 3}],
  workloads: [{workload: put-get-mix, params: {duration: 5s, warmup: 1s, keys: 10}}]}`
	for seed := 1; seed <= 4; seed++ { // the seed decides which setup is measured first
		for _, c := range []struct {
			first, slower string
			want          int
		}{{"release", "new", exitFailed}, {"main", "patched", exitThreshold}} {
			j := newGatedJob(t)
			j.stores["alpha"].write[3] = 100 * time.Millisecond
			file := filepath.Join(j.dir, "builds.yaml")
			orFatal(t, os.WriteFile(file, fmt.Appendf(nil, text, seed, c.first, c.slower), 0o600))
			j.mustExecute("run " + file + " --data-dir " + j.dir)
			b := &gatedBuilds{t: t, archive: filepath.Join(j.dir, "a.db")}
			b.expectGate("--by label.setup", c.want)
			b.expectGate("--by label.setup --vs "+c.first, exitThreshold)
			compare := func(flags string) string {
				return expectExit(t, exitDone, b.archive, strings.Fields("compare --by label.setup --notes "+flags)...)
			}
			expectBaselines(t, compare("--json"), min(c.first, c.slower))
			if got, want := compare(""), compare("--vs "+c.first); got != want {
				t.Errorf("seed %d: without --vs:\n%s\nfrom %s:\n%s", seed, got, c.first, want)
			}
		}
	}
}

func TestComparingByAnOptionNeedsNoRunWithItsDefault(t *testing.T) {
	t.Parallel()
	b := newGatedBuilds(t)
	b.measure(b.archive, healthyRate, 6, columns{})
	b.measure(b.archive, slowRate, 6, columns{})
	changeArchive(t, b.archive, "update runs set setup = json_set(setup, '$.options.connections', format('%d', 2 * experiment))")
	compare := func(flags string, code int) string {
		return expectExit(t, code, b.archive, strings.Fields("compare --by option.connections "+flags)...)
	}
	expectMentions(t, compare("", exitDone), "connections", "change")
	expectBaselines(t, compare("--json", exitDone), "2")
	expectBaselines(t, compare("--json --vs 4", exitDone), "4")
	b.expectGate("--by option.connections", exitThreshold)
	expectMentions(t, compare("--vs 0", exitFailed), "available values: 2, 4")
}
