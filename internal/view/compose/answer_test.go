package compose

import (
	"math/rand/v2"
	"regexp"
	"strings"
	"testing"
	"time"
	"unicode/utf8"

	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/warning"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/testing/comparisontest"
)

// plainPlan describes an experiment with a run for each combination.
type plainPlan struct {
	stores, nodes, threads, ops, repeats int // the number of values of each
	fault                                bool
}

func (p plainPlan) records() (all []comparisontest.Record) {
	outage := 1600 * time.Millisecond
	for run := range p.stores * p.nodes * p.threads * p.repeats {
		store := run % p.stores
		r := comparisontest.Record{
			Run: int64(run + 1), Experiment: 1, Store: plantedStores[store], Verified: record.Held, Ops: 10_000,
			Nodes:   1 + 2*(run/p.stores%p.nodes),
			Threads: 1 << (run / p.stores / p.nodes % p.threads),
			Repeat:  run / p.stores / p.nodes / p.threads,
			P50:     time.Millisecond, P99: 8 * time.Millisecond, Max: 14 * time.Millisecond,
		}
		r.Throughput = float64(1000*(1+store)*r.Threads + r.Repeat)
		if p.fault {
			recovery := &record.Recovery{Outage: outage, ThreadOutage: outage, FirstAck: &outage, Recovered: &outage}
			r.Faults = []record.Fault{{Phase: plantedOps[0], Action: "kill", Target: "leader", Recovery: recovery}}
		}
		for _, op := range plantedOps[:p.ops] {
			r.Phase, r.Op = op, op
			all = append(all, r)
		}
	}
	return all
}

// printPlain also checks the width.
func printPlain(t *testing.T, records []comparisontest.Record) string {
	t.Helper()
	return printPlanned(t, records, nil)
}

// printPlanned is like printPlain, for an experiment with a plan.
func printPlanned(t *testing.T, records []comparisontest.Record, plan []byte) string {
	t.Helper()
	c := comparisontest.Compare(t, records)
	c.Summarize(nil, []record.Experiment{{ID: 1, Command: "benchctl run --store etcd,zookeeper", Plan: plan}})
	out := &fixedWidth{columns: screenColumns}
	err := Printer{More: "--notes", Bars: true, Plot: "benchctl plot threads 1"}.PrintWithTargets(out, c)
	if err != nil {
		t.Fatal(err)
	}
	for line := range strings.SplitSeq(out.String(), "\n") {
		if utf8.RuneCountInString(line) > screenColumns {
			t.Fatalf("%q is too wide:\n%s", line, out)
		}
	}
	return out.String()
}

var (
	contest    = regexp.MustCompile(`(?i)inconclusive|runner-up|rank\b|as fast`)
	asMeasured = regexp.MustCompile(`(?s)As measured.*?\n\n`)
)

func TestAPlainRunGetsAShortAnswer(t *testing.T) {
	for name, c := range map[string]struct {
		plan  plainPlan
		lines int
		want  string
	}{
		"one setup":      {plainPlan{1, 1, 1, 3, 1, false}, 10, `(?s)^etcd on 1 node: .*\nset +1,000 +1,000 +1.00 ms +8.00 ms +14.0 ms\n`},
		"sweep":          {plainPlan{1, 1, 4, 2, 1, false}, 16, `\n +4 +4,000 +█{6} .* 8.00 ms\n`},
		"repeated sweep": {plainPlan{1, 1, 4, 2, 6, false}, 16, `\n +4 +4,00\d █{6} +± `},
		"two axes":       {plainPlan{1, 2, 4, 3, 1, false}, 34, `(?s)\n3 nodes:\n.* 8 +8,000 `},
		"two stores":     {plainPlan{2, 2, 1, 3, 1, false}, 19, `(?s)^The lead in throughput is not judged.*\ncreate +1 +1,000 [^\n]* 2,000 [^\n]* ZooKeeper 2.0×\n`},
		"fault":          {plainPlan{1, 1, 1, 2, 1, true}, 15, `outage.*\nkill:leader +1.60 s`},
	} {
		screen := printPlain(t, c.plan.records())
		if strings.Count(screen, "\n") > c.lines || contest.MatchString(asMeasured.ReplaceAllString(screen, "")) || !regexp.MustCompile(c.want).MatchString(screen) {
			t.Errorf("%s: want %s in at most %d lines, and no ranking:\n%s", name, c.want, c.lines, screen)
		}
	}
}

func TestLawAPlainAnswerHidesNoInvalidResultOrFailedRequest(t *testing.T) {
	forSeeds(3*lawSeeds, func(random *rand.Rand) {
		upTo := func(n int) int { return 1 + random.IntN(n) }
		records := plainPlan{upTo(4), upTo(2), upTo(3), upTo(3), upTo(4), upTo(3) == 1}.records()
		fails := upTo(2) == 1
		if fails {
			records[random.IntN(len(records))].Errors = 7
		}
		invalid := upTo(2) == 1
		disturbed := records[random.IntN(len(records))]
		w := warning.BackgroundLoad.New(warning.Phase(disturbed.Phase), warning.Float("used", 1.74), warning.Cores(2), warning.Fraction(0.87))
		for i, r := range records {
			if invalid && r.Store == disturbed.Store && r.Threads == disturbed.Threads {
				records[i].Warnings = []string{w.Text}
				records[i].WarningDetails = []record.Warning{w}
			}
		}
		screen := printPlain(t, records)
		text := strings.Join(strings.Fields(screen), " ")
		if strings.Contains(text, "7 failed requests") != fails || strings.Contains(text, "No measured request failed") == fails {
			t.Fatalf("failures: %v\n%s", fails, screen)
		}
		above, _, _ := strings.Cut(text, "/s ")
		if strings.Contains(above, "Invalid result, for reference only: other processes") != invalid {
			t.Fatalf("invalid: %v\n%s", invalid, screen)
		}
	})
}

func TestAMissingValueIsNoConfidenceInterval(t *testing.T) {
	for repeats, want := range map[int]bool{3: false, 6: true} {
		isMissing := func(r comparisontest.Record) bool { return r.Threads == 2 && r.Op == plantedOps[1] }
		plan := plainPlan{stores: 1, nodes: 1, threads: 2, ops: 2, repeats: repeats}
		screen := printPlain(t, moreslices.Filter(plan.records(), func(r comparisontest.Record) bool { return !isMissing(r) }))
		if strings.Contains(screen, "runs each with the") != want {
			t.Errorf("with %d repeats:\n%s", repeats, screen)
		}
	}
}
