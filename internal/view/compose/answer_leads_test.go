package compose

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/comparing/difference"
	"github.com/benchctl/benchctl/internal/analysis/results/concluded"
	"github.com/benchctl/benchctl/internal/analysis/wording/finding"
	"github.com/benchctl/benchctl/internal/analysis/wording/summary"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/warning"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/testing/comparisontest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
	"github.com/benchctl/benchctl/internal/view/answer"
	"github.com/benchctl/benchctl/internal/workload"
	"github.com/benchctl/benchctl/workloads"
)

// twoStores returns six repeats of a workload in which etcd is twice as good as ZooKeeper, after a change to each record.
func twoStores(t *testing.T, d *workload.Definition, change func(*comparisontest.Record)) *concluded.Comparison {
	records := comparisontest.ShippedRecords(t, d, comparisontest.Shape{Stores: []string{"etcd", "zookeeper"}, Repeats: 6}, 1)
	for i := range records {
		change(&records[i])
	}
	return comparisontest.Compare(t, records)
}

func shipped(t *testing.T, name string) *workload.Definition {
	d, err := workloads.Find(name)
	testenv.Must(t, err)
	return d
}

// leadsOf returns the words of each lead, by its row's operation and metric.
func leadsOf(s answer.Section) map[string]string {
	leads := map[string]string{}
	for _, table := range s.Tables {
		for _, row := range table.Rows {
			change := row.Cells[1].Change
			leads[row.Op+" "+row.Metric.Name] = strings.TrimSpace(change.Effect + " " + change.Verdict)
		}
	}
	return leads
}

func TestALeadNeedsTwoRealValuesThatDiffer(t *testing.T) {
	t.Parallel()
	of := func(store string, change func(*comparisontest.Record)) func(*comparisontest.Record) {
		return func(r *comparisontest.Record) {
			if r.Store == store {
				change(r)
			}
		}
	}
	timesOut := func(r *comparisontest.Record) {
		r.Timeout = r.Faults[0].Recovery.Outage
		r.Failures = []record.Failure{{Status: "timeout", Count: 1}}
	}
	staysDown := func(r *comparisontest.Record) { r.Faults[0].Recovery.FirstAck = nil }
	goesOn := func(r *comparisontest.Record) { r.Faults[0].Recovery.Outage /= 100 }
	failsMost := func(r *comparisontest.Record) { r.Errors = r.Ops }
	failsSome := func(r *comparisontest.Record) { r.Errors = r.Ops / 100 }
	failsOften := func(r *comparisontest.Record) { r.Errors = r.Ops / 10 }
	healthy := func(*comparisontest.Record) {}
	for _, c := range []struct {
		name, workload, row, want string
		change                    func(*comparisontest.Record)
	}{
		{"a real outage", "leader-kill", "kill:leader outage", "etcd ", healthy},
		{"to a timeout", "leader-kill", "kill:leader outage", "not judged (timeout)", of("etcd", timesOut)},
		{"against a timeout", "leader-kill", "kill:leader outage", "not judged (timeout)", of("zookeeper", timesOut)},
		{"without any outage", "leader-kill", "kill:leader outage", "not judged (no outage)", goesOn},
		{"to the only side without an outage", "leader-kill", "kill:leader outage", "ZooKeeper ", of("zookeeper", goesOn)},
		{"to a side that stays down", "leader-kill", "all throughput", "not judged (never came back)", of("etcd", staysDown)},
		{"against a side that stays down", "leader-kill", "all throughput", "etcd ", of("zookeeper", staysDown)},
		{"to a side that mostly fails", "create-latency", "create p50", "not judged (mostly failed)", of("etcd", failsMost)},
		{"against a side that mostly fails", "create-latency", "create p50", "etcd ", of("zookeeper", failsMost)},
		{"in throughput to a side that often fails", "sequence", "create-sequential throughput", "etcd ", of("etcd", failsOften)},
		{"to a side that rarely fails", "create-latency", "create p50", "etcd ", of("etcd", failsSome)},
		{"equal latencies", "create-latency", "create p50", "none", func(r *comparisontest.Record) { r.P50 = time.Millisecond }},
		{"no stale read on either side", "read-freshness", " stale-reads", "none", healthy},
		{"the total of a mix", "keeper-mix", "all throughput", "etcd ", healthy},
	} {
		t.Run(c.name, func(t *testing.T) {
			compared := twoStores(t, shipped(t, c.workload), c.change)
			section := Printer{More: "--notes"}.NewBuilder(compared, nil).build().Sections[0]
			leads := leadsOf(section)
			if !strings.HasPrefix(leads[c.row], c.want) {
				t.Errorf("got %q, want %q in %q", leads, c.want, c.row)
			}
			summary := compared.Workloads[0].Summarize()
			isPrimary := strings.HasSuffix(c.row, " "+summary.Metric.Name)
			if isPrimary && strings.HasPrefix(c.want, "not judged (") && (summary.Ranking[0].Entries[1].Ratio.Behind() || summary.RepeatsNeeded > 0) {
				t.Errorf("the summary names a leader, or asks for %d repeats: %s", summary.RepeatsNeeded, summary.Headline)
			}
		})
	}
}

func TestARepeatedFaultShowsItsLongestOutage(t *testing.T) {
	t.Parallel()
	for faults, want := range map[int]bool{1: false, 3: true} {
		compared := twoStores(t, shipped(t, "leader-kill"), func(r *comparisontest.Record) {
			r.Faults = slices.Repeat(r.Faults[:1], faults)
			longest := *r.Faults[0].Recovery
			longest.Outage = 42 * time.Second
			r.Faults[faults-1].Recovery = &longest
		})
		var got bool
		for _, row := range (Printer{}).NewBuilder(compared, nil).build().Sections[0].Tables[0].Rows {
			got = got || row.Metric.Name == longestOutage.Name && row.Cells[0].Value.Value == float64(42*time.Second)
		}
		if got != want {
			t.Errorf("with %d faults in a run, the longest outage has a row: %t", faults, got)
		}
	}
}

func TestAGateStillJudgesAnOutageThatIsATimeout(t *testing.T) {
	t.Parallel()
	compared := twoStores(t, shipped(t, "leader-kill"), func(r *comparisontest.Record) {
		r.Timeout = 2400 * time.Millisecond
		r.Failures = []record.Failure{{Status: "timeout", Count: 1}}
	})
	threshold, err := difference.ParseThreshold("outage>+20%")
	testenv.Must(t, err)
	sides, err := difference.Criteria{Thresholds: []comparison.Threshold{threshold}}.Split(compared.Comparison, []string{"store"}, "etcd")
	testenv.Must(t, err)
	var verdicts []difference.Verdict
	for _, c := range sides[0].Compared() {
		if c.Table.Name == string(workload.FigureOutage) {
			verdicts = append(verdicts, c.Verdict)
		}
	}
	if len(verdicts) != 1 || verdicts[0] != difference.Worse {
		t.Errorf("got %q, want one worse outage", verdicts)
	}
}

func TestOnlyTheTotalOfAMixGetsALeadInThroughput(t *testing.T) {
	t.Parallel()
	compared := twoStores(t, shipped(t, "service-discovery"), func(*comparisontest.Record) {})
	leads := leadsOf(Printer{More: "--notes"}.NewBuilder(compared, nil).build().Sections[0])
	for row, lead := range leads {
		if (lead != "") != (row == "all throughput") {
			t.Errorf("%s has the lead %q", row, lead)
		}
	}
	if len(leads) < 6 {
		t.Errorf("got %q, want a row for each operation", leads)
	}
}

func TestAWorkloadWithoutAnswersShowsEveryOperation(t *testing.T) {
	t.Parallel()
	const phases = "phases: [{name: fill, warmup: true, mix: {create: 1}, fill: true}, {name: busy, mix: {set: 1}, watchers: 10, for: 1s}]"
	for answers, want := range map[string]bool{"": true, "answers: {figures: [p99], ops: [watch]},": false} {
		d, err := workload.Parse("w", []byte("{name: w, version: 1, keys: {space: shared, count: 10}, values: {size: 10}, "+answers+phases+"}"))
		testenv.Must(t, err)
		tables := tablesAt80(t, Printer{More: "--notes"}, twoStores(t, d, func(*comparisontest.Record) {}))
		if strings.Contains(tables, "\nset ") != want || !strings.Contains(tables, "\nwatch ") {
			t.Errorf("%q:\n%s", answers, tables)
		}
	}
}

func TestUnlocksDoNotHideThatAStoreFellBehindItsRate(t *testing.T) {
	t.Parallel()
	const phases = "phases: [{name: contend, mix: {lock: 1}, rate: 200, for: 1s}]"
	d, err := workload.Parse("w", []byte("{name: w, version: 1, keys: {space: shared, count: 1}, values: {size: 8}, "+phases+"}"))
	testenv.Must(t, err)
	for locks, isShown := range map[float64]bool{200: false, 110: true} {
		tables := tablesAt80(t, Printer{More: "--notes"}, twoStores(t, d, func(r *comparisontest.Record) { r.Throughput = locks }))
		if perSecond.MatchString(tables) != isShown {
			t.Errorf("%v locks per second:\n%s", locks, tables)
		}
	}
}

func TestAMedianThatIncludesATimeoutIsMarked(t *testing.T) {
	t.Parallel()
	for timeouts, want := range map[int]int{2: 0, 3: 2, 4: 2} { // of six runs
		compared := twoStores(t, shipped(t, "leader-kill"), func(r *comparisontest.Record) {
			if r.Store == "etcd" && r.Repeat < timeouts {
				r.Timeout = time.Minute
				r.Faults[0].Recovery.Outage = time.Minute
				r.Faults[0].Recovery.ThreadOutage = time.Minute
				r.Failures = []record.Failure{{Status: "timeout", Count: 1}}
			}
		})
		cell := Printer{More: "--notes"}.NewBuilder(compared, nil).build().Sections[0].Tables[0].Rows[0].Cells[0]
		marked := moreslices.Filter(append(cell.Beside, cell.Value), func(v answer.Value) bool { return v.Remark != "" && v.Value >= float64(30*time.Second) })
		if len(marked) != want || (cell.Value.Remark == "") != (want == 0) {
			t.Errorf("%d timeouts: got %+v", timeouts, cell)
		}
	}
}

func TestAThroughputIsShownIfAWarningSaysThatItFellBehind(t *testing.T) {
	t.Parallel()
	const phases = "phases: [{name: busy, mix: {set: 1}, rate: 200, for: 1s}]"
	d, err := workload.Parse("w", []byte("{name: w, version: 1, keys: {space: shared, count: 1}, values: {size: 8}, "+phases+"}"))
	testenv.Must(t, err)
	for unstarted, isShown := range map[float64]bool{0.005: false, 0.04: true} {
		w := warning.RateNotReached.New(warning.Phase("busy"), warning.Fraction(unstarted))
		tables := tablesAt80(t, Printer{More: "--notes"}, twoStores(t, d, func(r *comparisontest.Record) {
			r.Throughput = 200 * (1 - unstarted)
			r.Warnings = []string{w.Text}
			r.WarningDetails = []record.Warning{w}
		}))
		if perSecond.MatchString(tables) != isShown {
			t.Errorf("%v of the operations did not start:\n%s", unstarted, tables)
		}
	}
}

func TestAVerdictNamesTheValuesAtWhichAnotherStoreIsAhead(t *testing.T) {
	t.Parallel()
	for factor, want := range map[float64]bool{1: false, 10: true} {
		d := shipped(t, "barrier")
		records := comparisontest.ShippedRecords(t, d, comparisontest.Shape{Stores: []string{"etcd", "zookeeper"}, Repeats: 1}, 1)
		for _, r := range slices.Clone(records) {
			r.Run += 1000
			r.Threads = 30
			if r.Store == "zookeeper" {
				r.Throughput *= factor
			}
			records = append(records, r)
		}
		w := comparisontest.Workload(t, records)
		for _, r := range w.Runs {
			r.ShowsTrend = r.Threads == 30
			r.Once = r.ShowsTrend
		}
		verdict := summary.Of(w.Workload).Text()
		got := strings.Contains(verdict, "ZooKeeper is ahead in single runs with 30 threads.")
		if got != want {
			t.Errorf("with ZooKeeper's throughput times %v: %s", factor, verdict)
		}
	}
}

func TestAVerdictSaysIfTheClustersDifferInSize(t *testing.T) {
	t.Parallel()
	for nodes, want := range map[int]bool{1: true, 3: false} {
		c := twoStores(t, shipped(t, "put-get-mix"), func(r *comparisontest.Record) {
			r.Nodes = 3
			if r.Store == "zookeeper" {
				r.Nodes = nodes
			}
		})
		sentences := Printer{}.NewBuilder(c, nil).build().Sections[0].Finding
		got := slices.Contains(sentences, "The numbers of nodes differ: 3 for etcd and 1 for ZooKeeper.")
		if got != want {
			t.Errorf("with %d nodes of ZooKeeper: %q", nodes, sentences)
		}
	}
}

func TestAStoreWithOutagesNeverResumesFasterThanOneWithout(t *testing.T) {
	t.Parallel()
	const ms = time.Millisecond
	for name, c := range map[string]struct {
		outages []time.Duration // of ZooKeeper; etcd always pauses for 300 ms, which is its usual gap
		want    finding.Flaw
		outage  string
	}{
		"behind a short median": {[]time.Duration{20 * ms, 25 * ms, 890 * ms}, finding.RareOutages, "890 ms"},
		"shorter than a pause":  {[]time.Duration{150 * ms}, finding.NoOutage, "150 ms"},
	} {
		compared := twoStores(t, shipped(t, "leader-kill"), func(r *comparisontest.Record) {
			fault := r.Faults[0]
			r.Faults = nil
			for _, outage := range c.outages {
				fault.Recovery = &record.Recovery{Outage: outage, FirstAck: &outage, RateBefore: 1000}
				if r.Store == "etcd" {
					fault.Recovery.Outage = 300 * ms
					fault.Recovery.OutageBefore = 300 * ms
				}
				fault.Restart = time.Second
				fault.Action = "stop"
				r.Faults = append(r.Faults, fault)
			}
		})
		s := compared.Workloads[0].Summarize()
		if got := s.Ranking[0].Entries[1].Ratio.Flaw; got != c.want {
			t.Errorf("%s: the flaw is %q, want %q", name, got, c.want)
		}
		text := s.Text()
		if c.want == finding.RareOutages {
			text = s.Headline
		}
		if !strings.Contains(text, c.outage) || strings.Contains(text, "300 ms") {
			t.Errorf("%s: want the outage of %s, and not the pause: %s", name, c.outage, text)
		}
	}
}
