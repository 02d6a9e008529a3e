package plot

import (
	"slices"
	"testing"
	"time"

	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/testing/comparisontest"
)

func TestTheChartFollowsTheDeclaration(t *testing.T) {
	const question = "What is asked?"
	fault := func(r *testRecord) {
		end := time.Second
		r.Faults = []record.Fault{{Phase: "load", Action: "kill", Target: "leader", Recovery: &record.Recovery{Outage: end, FirstAck: &end}}}
	}
	addedFault := func(r *testRecord) {
		fault(r)
		r.Params = map[string]string{"n": "7", "faults": "kill:leader@1s"}
	}
	otherN := func(r *testRecord) { r.Params = map[string]string{"n": "8"} }
	otherThreads := func(r *testRecord) { r.Threads = 4 }
	for name, c := range map[string]struct {
		chart         string
		each, further func(*testRecord) // changes all runs, and adds changed runs
		fitting, own  string            // own is the form of the kind "answers"
		over          string
		asks          bool
	}{
		"bars":                   {", chart: bars", nil, nil, "answers", "answers", "", true},
		"bars despite a fault":   {", chart: bars", fault, nil, "answers", "answers", "", true},
		"a fault by default":     {"", fault, nil, "failover", "failover", "", true},
		"an added fault":         {", chart: bars", addedFault, nil, "failover", "failover", "", false},
		"a sweep":                {", chart: sweep, over: n", nil, otherN, "sweep", "sweep", "param.n", true},
		"a sweep of the threads": {", chart: sweep, over: threads", nil, otherThreads, "sweep", "sweep", "threads", true},
		"a sweep with one point": {", chart: sweep, over: n", nil, nil, "answers", "answers", "", true},
		"the user's own sweep":   {", chart: sweep, over: threads", nil, otherN, "sweep", "answers", "param.n", false},
		"targets without any":    {", chart: targets", nil, nil, "answers", "answers", "", true},
	} {
		records := ownRuns("mix: {set: 1}", ", answers: {question: '"+question+"', figures: [p99]"+c.chart+"}", "set")
		for i, r := range slices.Clone(records) {
			if c.each != nil {
				c.each(&records[i])
			}
			if c.further != nil {
				r.Run += 10
				c.further(&r)
				records = append(records, r)
			}
		}
		w := comparisontest.Workload(t, records)
		kind, options := Fitting(w)
		answers, _ := Find("answers")
		own := Chosen{Kind: answers}.For(w)
		if kind.Name != c.fitting || options.Over != c.over || own.Name != c.own {
			t.Errorf("%s: got %s over %q, and answers as %s", name, kind.Name, options.Over, own.Name)
		}
		f, err := kind.Make(w, options)
		if err != nil || (f.Title == question) != c.asks {
			t.Errorf("%s: got the title %q and %v", name, f.Title, err)
		}
		withMetric := Chosen{Kind: answers, Options: Options{Metric: "throughput"}}.For(w)
		f, err = withMetric.Make(w, withMetric.Options)
		if err != nil || withMetric.Name != "answers" || f.Title == question {
			t.Errorf("%s: another metric has %s, the title %q and %v", name, withMetric.Name, f.Title, err)
		}
	}
}

func TestTheFirstFreeFigureLeads(t *testing.T) {
	for answers, want := range map[string]string{
		"question: q, figures: [p99, outage]":                 "p99",
		"question: q, figures: [offered, throughput, p99]":    "p99",
		"question: q, figures: [throughput, error-rate, p99]": "error-rate",
		"figures: [throughput, error-rate, p99]":              "p99",
		"question: q, figures: [throughput, outage, p99]":     "outage",
	} {
		records := ownRuns("mix: {set: 1}, rate: 100, faults: [{do: kill, to: leader, at: 1s}]", ", answers: {"+answers+"}", "set")
		for i := range records {
			end := time.Second
			records[i].Offered.Rate = 100
			records[i].Faults = []record.Fault{{Phase: "load", Action: "kill", Target: "leader", Recovery: &record.Recovery{Outage: end, FirstAck: &end}}}
		}
		summary := comparisontest.Workload(t, records).Summarize()
		drawn := briefAnswers(t, records).Panels[0].Set
		if summary.Metric.Name != want || drawn != want || (summary.Findings.Impact != nil) != (want == "outage") {
			t.Errorf("%s: the verdict is on %s, the chart of %s, and the impact is %v", answers, summary.Metric.Name, drawn, summary.Findings.Impact)
		}
	}
}
