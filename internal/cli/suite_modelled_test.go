package cli

import (
	"bytes"
	"encoding/json"
	"fmt"
	"image/png"
	"maps"
	"math"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/benchctl/benchctl/internal/analysis/judging/sizing"
	"github.com/benchctl/benchctl/internal/analysis/judging/targetcheck"
	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/cli/runcmd"
	"github.com/benchctl/benchctl/internal/execute/launcher"
	"github.com/benchctl/benchctl/internal/loadgen/protocol"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/testing/testenv"
	"github.com/benchctl/benchctl/internal/view/jsondoc"
)

// modelledAnswer is the output of a suite.
type modelledAnswer struct {
	Verdict  jsondoc.Verdict
	Summary  []jsondoc.Summary
	OverTime []tableOverTime `json:"over_time"`

	archive string
	dir     string // of the report
}

// runModelledSuite runs the newest version of a suite in virtual time.
func runModelledSuite(t *testing.T, name string, stores map[string]storeModel, flags ...string) modelledAnswer {
	t.Helper()
	dir := t.ArtifactDir()
	names := slices.Sorted(maps.Keys(stores))
	for _, store := range names { // a suite skips stores that are not installed
		testenv.Must(t, os.WriteFile(filepath.Join(dir, protocol.BinaryPrefix+store), nil, 0o700))
	}
	archive := filepath.Join(dir, "a.db")
	if i := slices.Index(flags, "--archive"); i >= 0 {
		archive = flags[i+1]
	}
	variables := map[string]string{"BENCHCTL_PLUGIN_PATH": dir, "BENCHCTL_ARCHIVE": archive}
	var stdout, stderr bytes.Buffer
	synctest.Test(t, func(t *testing.T) {
		machine := &modelledMachine{t: t, stores: stores, clusters: map[string]*modelledCluster{}}
		code := run(launcher.WithModel(t.Context(), machine), cmdenv.Environment{
			Args:   append([]string{"suite", "run", name, "--store", strings.Join(names, ","), "--seed", "1", "--data-dir", dir, "--json"}, flags...),
			Stdout: &stdout,
			Stderr: &stderr,
			Getenv: func(name string) string { return variables[name] },
		})
		if code != cmdenv.ExitDone {
			t.Fatalf("exit code %d:\n%s", code, &stderr)
		}
	})
	newest, _, err := runcmd.FindSuite(name, false)
	testenv.Must(t, err)
	expectMentions(t, string(archiveOutput(t, archive, "sql", "select plan ->> '$.suite.ref' from experiments")), newest.Ref())
	if !slices.Contains(flags, "--archive") && !expectShortAnswer(t, archive, "1") {
		t.Error("the experiment has no answer")
	}
	answer := modelledAnswer{archive: archive, dir: filepath.Join(filepath.Dir(archive), "a-"+name)}
	testenv.Must(t, json.Unmarshal(stdout.Bytes(), &answer))
	return answer
}

func (a modelledAnswer) read(t *testing.T, file string) string {
	t.Helper()
	content, err := os.ReadFile(filepath.Join(a.dir, file))
	testenv.Must(t, err)
	return string(content)
}

// expectSlides checks that the slides were written, and that the page opens with them.
func (a modelledAnswer) expectSlides(t *testing.T, stems ...string) {
	t.Helper()
	for _, stem := range stems {
		_, err := png.DecodeConfig(strings.NewReader(a.read(t, stem+".png")))
		testenv.Must(t, err)
		expectMentions(t, a.read(t, stem+".svg"), "alpha", "beta")
	}
	opening, _, _ := strings.Cut(a.read(t, "index.html"), `<details id="appendix">`)
	if shown := strings.Count(opening, "<figure>"); shown != len(stems) {
		t.Errorf("the page opens with %d charts, want only the %d slides", shown, len(stems))
	}
}

func TestSizingOnModelledStores(t *testing.T) {
	testenv.Slow(t)
	t.Parallel()
	const ms = time.Millisecond
	stores := map[string]storeModel{
		// Five nodes are too slow at any load.
		"alpha": {workers: 100, read: ms, write: map[int]time.Duration{3: 5 * ms, 5: 150 * ms}, crash: time.Second, silence: 2 * time.Second},
		// Twice the load keeps the workers busy for 60 % of the time, and four times the load for 120 %.
		"beta": {workers: 3, read: ms, write: map[int]time.Duration{3: 17 * ms, 5: 17 * ms}, crash: 3 * time.Second, silence: 8 * time.Second},
	}
	answer := runModelledSuite(t, "sizing", stores, "--param", "writes=50", "--param", "reads=50", "--param", "keys=50", "--require", "p99<100.01ms")
	got := map[string]string{}
	for _, c := range answer.Verdict.Sizing.Candidates {
		name := c.Store + " (" + c.Setup + ")"
		got[name] = string(c.Result) + " " + headroomOf(c)
		outages := map[targetcheck.LeaderFailure]time.Duration{sizing.LeaderCrash: stores[c.Store].crash, sizing.LeaderSilence: stores[c.Store].silence}
		for failure, want := range outages {
			outage := worstOutage(c, failure)
			if c.Result == sizing.StepPass && (outage-want).Abs() > want/10 {
				t.Errorf("%s, when %s: the outage is %v, want %v", name, sizing.DescribeFailure(failure), outage, want)
			}
		}
	}
	want := map[string]string{
		"alpha (3 nodes)": "pass ≥ 4×",
		"alpha (5 nodes)": "fail < 0.25×",
		"beta (3 nodes)":  "pass 2–4×",
		"beta (5 nodes)":  "pass 2–4×",
	}
	if !maps.Equal(got, want) {
		t.Errorf("the results are %q, want %q", got, want)
	}
	expectMentions(t, answer.Verdict.Sizing.Recommendation, "alpha on 3 nodes", "beta on 3 nodes")
	answer.expectSlides(t, "slides/target", "slides/headroom", "slides/failover")

	verdicts := plainRows(t, answer.archive, "select verdict from sizings order by candidate")
	if !slices.Equal(verdicts, []string{"pass", "fail", "pass", "pass"}) {
		t.Errorf("the table sizings has the verdicts %q", verdicts)
	}

	// Each run gets its evidence when it ends, and the evidence serves a limit with many digits.
	if lacking := queryRows(t, answer.archive, "select id from runs where id not in (select run_id from evidence)"); len(lacking) > 0 {
		t.Errorf("runs %v have no evidence", lacking)
	}
	before := verdictOf(t, answer.archive)
	archiveOutput(t, answer.archive, "archive", "prune", "experiment:1")
	if after := verdictOf(t, answer.archive); after != before {
		t.Errorf("the prune changed the verdict from\n%s\nto\n%s", before, after)
	}
}

func TestCompareStoresOnModelledStores(t *testing.T) {
	testenv.Slow(t)
	t.Parallel()
	const ms = time.Millisecond
	answer := runModelledSuite(t, "compare-stores", map[string]storeModel{
		"alpha": {workers: 6, read: 6 * ms, write: map[int]time.Duration{1: 2 * ms, 3: 3 * ms}},
		"beta":  {workers: 6, read: 2 * ms, write: map[int]time.Duration{1: 4 * ms, 3: 6 * ms}},
	})
	s := answer.Summary[0]
	for phase, want := range map[string]struct {
		leader string
		ratio  float64
	}{"writes": {"alpha", 2}, "reads": {"beta", 3}} {
		rankings := moreslices.Filter(s.Ranking, func(r jsondoc.Ranking) bool { return r.Phase == phase })
		if len(rankings) < 4 {
			t.Errorf("%s are ranked in %d setups, want at least four thread counts", phase, len(rankings))
		}
		for _, r := range rankings {
			ratio := r.Entries[1].Ratio
			if r.Entries[0].Side != want.leader || ratio == nil || math.Abs(ratio.Value/want.ratio-1) > 0.05 {
				t.Errorf("%s: %s leads by %+v, want %+v", r.Case, r.Entries[0].Side, ratio, want)
			}
		}
	}
	expectMentions(t, s.Headline, "alpha", "beta", "writes", "reads")
	leads := plainRows(t, answer.archive, "select format('%s %s %s %.0f', op, op_name, ahead, ratio) from leads where main_setup order by op")
	if !slices.Equal(leads, []string{"get reads beta 3", "put writes alpha 2"}) {
		t.Errorf("the table leads has %q", leads)
	}
	// Clear data stop the suite at once. Each phase has its rise.
	const facts = `select max(repeat) + 1, count(*), (select count(*) from phase_values where name = 'throughput-rise') from runs`
	if got := fmt.Sprint(queryRows(t, answer.archive, facts)); got != "[[3 28 56]]" {
		t.Errorf("the rounds, runs and rises are %s", got)
	}
	answer.expectSlides(t, "slides/stores", "slides/replication", "slides/threads", "slides/latency")
}

func TestCompareStoresWithSharedConnections(t *testing.T) {
	testenv.Slow(t)
	t.Parallel()
	const ms = time.Millisecond
	answer := runModelledSuite(t, "compare-stores", map[string]storeModel{
		"alpha": {workers: 6, read: 12 * ms, write: map[int]time.Duration{1: 8 * ms, 3: 12 * ms}, shared: 0.75},
		"beta":  {workers: 6, read: 4 * ms, write: map[int]time.Duration{1: 4 * ms, 3: 6 * ms}, shared: 1},
	}, "--threads", "8,64")
	leads := plainRows(t, answer.archive, `select format('%d×%d %s %s %.1f %d', nodes, threads, op, outcome, ratio, main_setup) from leads
		where op = 'put' and ahead = 'beta' order by settings, nodes, threads`)
	want := []string{"1×8 put different 2.0 0", "1×64 put different 2.0 0", "3×8 put different 2.0 0", "3×64 put different 2.0 1", "3×64 put different 1.5 0"}
	if !slices.Equal(leads, want) {
		t.Errorf("the table leads has %q, want %q", leads, want)
	}
	series := plainRows(t, answer.archive, `select format('%d×%d %d %.0f', nodes, threads, count(*), avg(seconds)) from results
		where store = 'beta' and op = 'put' group by series order by 1`)
	want = []string{"1×64 1 3", "1×8 1 1", "3×64 3 6", "3×64 3 6", "3×8 3 1"}
	if !slices.Equal(series, want) {
		t.Errorf("the series have the runs and seconds %q, want %q", series, want)
	}
	expectMentions(t, strings.Join(answer.Summary[0].Sentences[:3], " "), "With separate connections, beta", "64 connections", "3 shared")
	expectMentions(t, answer.read(t, "slides/stores.svg"), "separate connections", "3 shared connections", "go-alpha 1.0", "go-beta 1.0")
	expectMentions(t, string(archiveOutput(t, answer.archive, "report", "1")), "go-alpha 1.0", "go-beta 1.0")
	answer.expectSlides(t, "slides/stores", "slides/replication", "slides/threads", "slides/latency")
}

func TestConnectionsAreSharedOnlyIfThatCanBeCompared(t *testing.T) {
	testenv.Slow(t)
	t.Parallel()
	stores := map[string]storeModel{"alpha": storeWithLatency(20 * time.Millisecond), "beta": storeWithLatency(80 * time.Millisecond)}
	sharing := stores["alpha"]
	sharing.shared = 1
	stores["alpha"] = sharing
	answer := runModelledSuite(t, "compare-stores", stores, "--nodes", "3", "--threads", "8", "--repeat", "1")
	runs := plainRows(t, answer.archive, "select store from runs order by 1")
	if !slices.Equal(runs, []string{"alpha", "beta"}) {
		t.Errorf("the runs are those of %q, want one for each store", runs)
	}
}
