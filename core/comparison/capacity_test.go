package comparison

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/record"
	"github.com/benchctl/benchctl/core/workload"
)

// plantedSearch returns a search over 100, 200, 400 and so on, with two planned runs for each
// step. Each word gives the runs of a step: p passed, f failed, u was not judged, g was limited
// by the load generator, and - is no run.
func plantedSearch(steps string) *Capacity {
	c := &Capacity{Store: "etcd", Setup: "1 node", Param: "n", Noun: "nodes", Where: "Here"}
	for i, runs := range strings.Fields(steps) {
		s := CapacityStep{Size: float64(int(100) << i), Positions: []int{2 * i, 2*i + 1}}
		for repeat, letter := range strings.Trim(runs, "-") {
			result := map[rune]StepResult{'p': StepPass, 'f': StepFail, 'u': StepNotJudged, 'g': StepNotJudged}[letter]
			s.Runs = append(s.Runs, CapacityRun{Result: result, Cause: "CAUSE", Values: map[string]float64{}, position: 2*i + repeat, generatorLimited: letter == 'g'})
		}
		s.Result = s.result()
		c.Steps = append(c.Steps, s)
	}
	return c
}

func TestCapacitySearch(t *testing.T) {
	for _, c := range []struct {
		steps   string
		needed  []int
		carries float64
		status  Status
		says    string
	}{
		{"- - -", []int{0, 2, 4}, 0, StatusNotJudged, "100 was not measured"},
		{"p - -", []int{2, 4, 1}, 100, StatusNotJudged, "not confirmed"},
		{"p f -", []int{3, 4, 1}, 100, StatusNotJudged, "at 200 in one run, not confirmed, CAUSE"},
		{"p ff -", []int{1}, 100, StatusNotJudged, "at 200, CAUSE"},
		{"pp ff -", nil, 100, StatusPass, "at least 100 nodes; at 200, CAUSE"},
		{"p p p", []int{5}, 400, StatusNotJudged, "the largest step"},
		{"p p pp", nil, 400, StatusPass, "at least 400 nodes, the largest step"},
		{"p fp pp", nil, 400, StatusPass, "At 200 in 1 of 2 runs, CAUSE"},
		{"p pf ff", []int{1}, 100, StatusNotJudged, "at 200 in 1 of 2 runs, CAUSE"},
		{"pp fp ff", nil, 100, StatusPass, "At 400, CAUSE"},
		{"pp uu -", nil, 100, StatusPass, "200 could not be judged: CAUSE"},
		{"p g -", []int{1}, 100, StatusNotJudged, "200 could not be judged"},
		{"ff - -", nil, 0, StatusTargetMissed, "passed no step"},
		{"uu - -", nil, 0, StatusNotJudged, "is unknown"},
		{"pp pu ff", nil, 100, StatusPass, "200 could not be judged in 1 of 2 runs"},
	} {
		search := plantedSearch(c.steps)
		search.describe(nil)
		if got := search.Needed(); !slices.Equal(got, c.needed) {
			t.Errorf("%s: needs positions %v, want %v", c.steps, got, c.needed)
		}
		if got := search.Carries; got == nil != (c.carries == 0) || got != nil && *got != c.carries {
			t.Errorf("%s: %s, want %v", c.steps, search.Sentence, c.carries)
		}
		if got := CapacityVerdict("", []*Capacity{search}, 0).Status; got != c.status {
			t.Errorf("%s: status %q, want %q", c.steps, got, c.status)
		}
		if text := search.Sentence + strings.Join(search.Details, " "); !strings.Contains(text, c.says) {
			t.Errorf("%s: %q lacks %q", c.steps, text, c.says)
		}
	}
	if got := CapacityVerdict("", []*Capacity{plantedSearch("p fp pp")}, 1).Status; got != StatusViolated {
		t.Errorf("after a failed verification, the status is %q", got)
	}
}

func TestGrowthIsStatedOnlyIfItIsClear(t *testing.T) {
	m := CapacityMeasure{Name: "restart time", Metric: "restart", Unit: "ns"}
	for _, c := range []struct {
		seconds []float64
		growth  string
	}{
		{[]float64{1.5, 2, 3, 5}, "4.00 s per GiB"},
		{[]float64{5, 5.1, 5.2, 5.4}, ""},
		{[]float64{1, 6, 2, 5}, ""},
		{[]float64{1, 2}, ""},
	} {
		search := plantedSearch(strings.Repeat("p ", len(c.seconds)))
		search.Unit = workload.UnitBytes
		for i, s := range c.seconds {
			search.Steps[i].Size, search.Steps[i].Runs[0].Values[m.Name] = float64(int(128<<20)<<i), s*float64(time.Second)
		}
		text := search.describeGrowth(m)[0]
		if strings.Contains(text, "grows") != (c.growth != "") || !strings.Contains(text, c.growth) {
			t.Errorf("%v: %q, want the growth %q", c.seconds, text, c.growth)
		}
	}
}

func TestFailedRunFailsItsStepOnlyWithEvidence(t *testing.T) {
	failed := []record.Failure{{Phase: "p", Count: 1}}
	for name, c := range map[string]struct {
		account record.Account
		want    StepResult
	}{
		"port in use":           {record.Account{}, StepNotJudged},
		"failures from a fault": {record.Account{Failures: failed, Faults: []record.Fault{{Phase: "p"}}}, StepNotJudged},
		"failed operations":     {record.Account{Failures: failed}, StepFail},
		"node exited":           {record.Account{Run: record.Run{LostNodes: 1}}, StepFail},
		"no restart":            {record.Account{Faults: []record.Fault{{Phase: "p", Unended: true}}}, StepFail},
	} {
		c.account.State, c.account.Error = record.Failed, "cause\nlog"
		compared := c.account.Run
		compared.Error = "" // as in an archive
		r := targetRun{Run: &Run{Run: &compared, Setup: &driver.Setup{}}, account: &c.account}
		if got, cause := r.stepResult(nil, nil, 1); got != c.want || cause != "cause" {
			t.Errorf("%s: %s (%s), want %s", name, got, cause, c.want)
		}
	}
}

func TestSentenceQuotesTheWorstRun(t *testing.T) {
	search := plantedSearch("pp ff")
	search.Measures = []CapacityMeasure{{Name: "p99", Metric: "p99"}}
	for i, cause := range []string{"BAD", "WORSE"} {
		r := &search.Steps[1].Runs[i]
		r.Cause, r.Missed, r.Values["p99"] = cause, []string{"p99"}, float64(i+1)
	}
	if search.describe(nil); !strings.Contains(search.Sentence, "WORSE") {
		t.Error(search.Sentence)
	}
}
