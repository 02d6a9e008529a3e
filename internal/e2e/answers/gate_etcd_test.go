package answers_test

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/driver/drivertest"
	"github.com/benchctl/benchctl/internal/analysis/judging/targetcheck"
	"github.com/benchctl/benchctl/internal/analysis/judging/verdict"
	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/testing/clitest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
	"github.com/benchctl/benchctl/internal/view/jsondoc"
	"github.com/benchctl/benchctl/plugins/etcd"
)

// etcdThreshold is too wide for any noise to exceed it.
const etcdThreshold = "p50>+5000%"

// etcdGate returns a gate between etcd and a script that wraps it. Its workload puts values of
// 100 to 3,500 bytes.
func etcdGate(t *testing.T, baseline, candidate string, puts int) clitest.GateDir {
	t.Helper()
	testenv.Slow(t)
	drivertest.Needs(t, etcd.Driver())
	return clitest.NewGateDir(t, map[string]string{
		"baseline": "#!/bin/sh\n" + baseline + "\n", "candidate": "#!/bin/sh\n" + candidate + "\n",
		"puts.yaml": fmt.Sprintf(`{name: puts, version: 1, summary: Puts of mixed sizes, source: test, keys: {space: shared, choose: uniform, count: 100},
values: {size: 100, size-to: 3500}, phases: [{name: load, mix: {put: 1}, ops: %d}]}`, puts),
		"gate.yaml": `name: gate
stores: etcd
repeat: 4
seed: 1
threads: 1
setups:
  - {name: baseline, nodes: 1, options: {etcd.binary: ./baseline}}
  - {name: candidate, nodes: 1, options: {etcd.binary: ./candidate}}
workloads:
  - {workload: puts.yaml, fail_on: ['` + etcdThreshold + `']}
`,
	})
}

const plainEtcd = `exec etcd "$@"`

func TestGateFailsEtcdThatRejectsLargeValues(t *testing.T) {
	t.Parallel()
	g := etcdGate(t, plainEtcd, plainEtcd+" --max-request-bytes 2600", 120)
	v := verdictIn(t, g.Benchctl(cmdenv.ExitThreshold, "run", "gate.yaml", "--json"))
	if v.Status != verdict.Regression || len(v.Regressions) != 1 || len(v.Failures) != 1 || !strings.Contains(v.Failures[0], "candidate") {
		t.Fatalf("verdict: %+v", v)
	}
	if comment := g.Read("a-gate.md"); saysPass.MatchString(comment) || !strings.Contains(headingOf(markdownHeading, comment), "failed") {
		t.Errorf("the comment:\n%s", comment)
	}
}

func TestTargetIsNotMetByEtcdThatRejectsMostValues(t *testing.T) {
	t.Parallel()
	g := etcdGate(t, "", "", 200)
	limited := drivertest.Provisioned{Driver: etcd.Driver(), By: func(ctx context.Context, own driver.Provisioner, setup driver.Setup, places []driver.Place) ([]driver.Node, error) {
		nodes, err := own.Provision(ctx, setup, places)
		for i := range nodes {
			nodes[i].Command = append(nodes[i].Command, "--max-request-bytes", "1000")
		}
		return nodes, err
	}}
	endpoints := strings.Join(drivertest.Deploy(t, limited, driver.Setup{}).Endpoints(), ",")
	for _, args := range [][]string{{"run", "puts.yaml", "--store", "etcd", "--threads", "1", "--endpoints", endpoints}, {"report"}} {
		document := g.Benchctl(cmdenv.ExitThreshold, append(args, "--require", "p50<5s", "--json")...)
		var d struct{ Targets []jsondoc.Target }
		if err := json.Unmarshal([]byte(document), &d); err != nil {
			t.Fatal(err)
		}
		if len(d.Targets) != 1 || d.Targets[0].Result != targetcheck.NotJudged || d.Targets[0].Worst == nil || *d.Targets[0].Worst >= d.Targets[0].Limit {
			t.Errorf("%s: want a value that meets the target but is not judged, got %+v", args[0], d.Targets)
		}
		if v := verdictIn(t, document); v.Status != verdict.NotJudged || len(v.Failures) != 1 {
			t.Errorf("%s: %+v", args[0], v)
		}
	}
}

// A single node of etcd before 3.4.21 may acknowledge a write before it is synced.
func TestGateAcrossAChangeOfGuarantees(t *testing.T) {
	t.Parallel()
	g := etcdGate(t, `[ "$1" = --version ] && exec echo 'etcd Version: 3.4.20'`+"\n"+plainEtcd, plainEtcd, 10)
	for _, flag := range []string{"--dry-run", "--json", "--accept=reads"} {
		s := g.Start("run", "gate.yaml", flag)
		if code := s.Wait(); code != cmdenv.ExitUsage || !strings.Contains(s.Stderr.String(), "--accept durability") {
			t.Errorf("%s: exit code %d:\n%s", flag, code, &s.Stderr)
		}
	}
	if _, err := os.Stat(g.Path("a.db")); !errors.Is(err, os.ErrNotExist) {
		t.Fatalf("a rejected gate has an archive: %v", err)
	}
	g.Benchctl(cmdenv.ExitDone, "run", "gate.yaml", "--accept", "durability", "--dry-run")

	accepted := func(args ...string) {
		t.Helper()
		v := verdictIn(t, g.Benchctl(cmdenv.ExitDone, append(args, "--json")...))
		if v.Status != verdict.Pass || !strings.Contains(v.Headline, "durability") {
			t.Errorf("%v: %+v", args, v)
		}
	}
	accepted("run", "gate.yaml", "--accept", "durability")
	accepted("run", "--resume", "1")
	accepted("report")
	compare := []string{"compare", "--by", "label.setup", "--vs", "baseline", "--fail-on", etcdThreshold}
	accepted(compare...) // the plan has the accepted difference

	// Exported and imported, the same runs have no plan.
	g.Benchctl(cmdenv.ExitDone, "export", "-o", "runs.csv")
	g = clitest.NewGateDir(t, map[string]string{"runs.csv": g.Read("runs.csv")})
	g.Benchctl(cmdenv.ExitDone, "import", "runs.csv")
	if v := verdictIn(t, g.Benchctl(cmdenv.ExitFailed, append(compare, "--json")...)); v.Status != verdict.NotJudged {
		t.Errorf("without --accept: %+v", v)
	}
	accepted(append(compare, "--accept", "durability")...)
}
