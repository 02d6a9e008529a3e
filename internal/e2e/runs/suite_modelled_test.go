package runs_test

import (
	"fmt"
	"image/png"
	"maps"
	"math"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/benchctl/benchctl/internal/analysis/judging/sizing"
	"github.com/benchctl/benchctl/internal/analysis/judging/targetcheck"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/testing/clitest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
	"github.com/benchctl/benchctl/internal/view/jsondoc"
)

func TestSizingOnModelledStores(t *testing.T) {
	testenv.Slow(t)
	t.Parallel()
	const ms = time.Millisecond
	stores := map[string]clitest.StoreModel{
		// Five nodes are too slow at any load.
		"alpha": {Workers: 100, Read: ms, Write: map[int]time.Duration{3: 5 * ms, 5: 150 * ms}, Crash: time.Second, Silence: 2 * time.Second},
		// Twice the load keeps the workers busy for 60 % of the time, and four times the load for 120 %.
		"beta": {Workers: 3, Read: ms, Write: map[int]time.Duration{3: 17 * ms, 5: 17 * ms}, Crash: 3 * time.Second, Silence: 8 * time.Second},
	}
	answer := clitest.RunModelledSuite(t, "sizing", stores, "--param", "writes=50", "--param", "reads=50", "--param", "keys=50", "--require", "p99<100.01ms")
	got := map[string]string{}
	for _, c := range answer.Verdict.Sizing.Candidates {
		name := c.Store + " (" + c.Setup + ")"
		got[name] = string(c.Result) + " " + headroomOf(c)
		outages := map[targetcheck.LeaderFailure]time.Duration{sizing.LeaderCrash: stores[c.Store].Crash, sizing.LeaderSilence: stores[c.Store].Silence}
		for failure, want := range outages {
			outage := clitest.WorstOutage(c, failure)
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
	clitest.ExpectMentions(t, answer.Verdict.Sizing.Recommendation, "alpha on 3 nodes", "beta on 3 nodes")
	expectSlides(t, answer, "slides/target", "slides/headroom", "slides/failover")

	verdicts := clitest.PlainRows(t, answer.Archive, "select verdict from sizings order by candidate")
	if !slices.Equal(verdicts, []string{"pass", "fail", "pass", "pass"}) {
		t.Errorf("the table sizings has the verdicts %q", verdicts)
	}

	// Each run gets its evidence when it ends, and the evidence serves a limit with many digits.
	if lacking := clitest.QueryRows(t, answer.Archive, "select id from runs where id not in (select run_id from evidence)"); len(lacking) > 0 {
		t.Errorf("runs %v have no evidence", lacking)
	}
	before := clitest.VerdictOf(t, answer.Archive)
	clitest.ArchiveOutput(t, answer.Archive, "archive", "prune", "experiment:1")
	if after := clitest.VerdictOf(t, answer.Archive); after != before {
		t.Errorf("the prune changed the verdict from\n%s\nto\n%s", before, after)
	}
}

func TestCompareStoresOnModelledStores(t *testing.T) {
	testenv.Slow(t)
	t.Parallel()
	const ms = time.Millisecond
	answer := clitest.RunModelledSuite(t, "compare-stores", map[string]clitest.StoreModel{
		"alpha": {Workers: 6, Read: 6 * ms, Write: map[int]time.Duration{1: 2 * ms, 3: 3 * ms}},
		"beta":  {Workers: 6, Read: 2 * ms, Write: map[int]time.Duration{1: 4 * ms, 3: 6 * ms}},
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
	clitest.ExpectMentions(t, s.Headline, "alpha", "beta", "writes", "reads")
	leads := clitest.PlainRows(t, answer.Archive, "select format('%s %s %s %.0f', op, op_name, ahead, ratio) from leads where main_setup order by op")
	if !slices.Equal(leads, []string{"get reads beta 3", "put writes alpha 2"}) {
		t.Errorf("the table leads has %q", leads)
	}
	// Clear data stop the suite at once. Each phase has its rise.
	const facts = `select max(repeat) + 1, count(*), (select count(*) from phase_values where name = 'throughput-rise') from runs`
	if got := fmt.Sprint(clitest.QueryRows(t, answer.Archive, facts)); got != "[[3 28 56]]" {
		t.Errorf("the rounds, runs and rises are %s", got)
	}
	expectSlides(t, answer, "slides/stores", "slides/replication", "slides/threads", "slides/latency")
}

func TestCompareStoresWithSharedConnections(t *testing.T) {
	testenv.Slow(t)
	t.Parallel()
	const ms = time.Millisecond
	answer := clitest.RunModelledSuite(t, "compare-stores", map[string]clitest.StoreModel{
		"alpha": {Workers: 6, Read: 12 * ms, Write: map[int]time.Duration{1: 8 * ms, 3: 12 * ms}, Shared: 0.75},
		"beta":  {Workers: 6, Read: 4 * ms, Write: map[int]time.Duration{1: 4 * ms, 3: 6 * ms}, Shared: 1},
	}, "--threads", "8,64")
	leads := clitest.PlainRows(t, answer.Archive, `select format('%d×%d %s %s %.1f %d', nodes, threads, op, outcome, ratio, main_setup) from leads
		where op = 'put' and ahead = 'beta' order by settings, nodes, threads`)
	want := []string{"1×8 put different 2.0 0", "1×64 put different 2.0 0", "3×8 put different 2.0 0", "3×64 put different 2.0 1", "3×64 put different 1.5 0"}
	if !slices.Equal(leads, want) {
		t.Errorf("the table leads has %q, want %q", leads, want)
	}
	series := clitest.PlainRows(t, answer.Archive, `select format('%d×%d %d %.0f', nodes, threads, count(*), avg(seconds)) from results
		where store = 'beta' and op = 'put' group by series order by 1`)
	want = []string{"1×64 1 3", "1×8 1 1", "3×64 3 6", "3×64 3 6", "3×8 3 1"}
	if !slices.Equal(series, want) {
		t.Errorf("the series have the runs and seconds %q, want %q", series, want)
	}
	clitest.ExpectMentions(t, strings.Join(answer.Summary[0].Sentences[:3], " "), "With separate connections, beta", "64 connections", "3 shared")
	clitest.ExpectMentions(t, answer.Read(t, "slides/stores.svg"), "separate connections", "3 shared connections", "go-alpha 1.0", "go-beta 1.0")
	clitest.ExpectMentions(t, string(clitest.ArchiveOutput(t, answer.Archive, "report", "1")), "go-alpha 1.0", "go-beta 1.0")
	expectSlides(t, answer, "slides/stores", "slides/replication", "slides/threads", "slides/latency")
}

func TestConnectionsAreSharedOnlyIfThatCanBeCompared(t *testing.T) {
	testenv.Slow(t)
	t.Parallel()
	stores := map[string]clitest.StoreModel{"alpha": storeWithLatency(20 * time.Millisecond), "beta": storeWithLatency(80 * time.Millisecond)}
	sharing := stores["alpha"]
	sharing.Shared = 1
	stores["alpha"] = sharing
	answer := clitest.RunModelledSuite(t, "compare-stores", stores, "--nodes", "3", "--threads", "8", "--repeat", "1")
	runs := clitest.PlainRows(t, answer.Archive, "select store from runs order by 1")
	if !slices.Equal(runs, []string{"alpha", "beta"}) {
		t.Errorf("the runs are those of %q, want one for each store", runs)
	}
}

// expectSlides checks that the slides were written, and that the page opens with them.
func expectSlides(t *testing.T, a clitest.ModelledAnswer, stems ...string) {
	t.Helper()
	for _, stem := range stems {
		_, err := png.DecodeConfig(strings.NewReader(a.Read(t, stem+".png")))
		testenv.Must(t, err)
		clitest.ExpectMentions(t, a.Read(t, stem+".svg"), "alpha", "beta")
	}
	opening, _, _ := strings.Cut(a.Read(t, "index.html"), `<details id="appendix">`)
	if shown := strings.Count(opening, "<figure>"); shown != len(stems) {
		t.Errorf("the page opens with %d charts, want only the %d slides", shown, len(stems))
	}
}
