package verdict

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/analysis/comparison"
	"github.com/benchctl/benchctl/internal/analysis/sizing"
	"github.com/benchctl/benchctl/internal/analysis/targetcheck"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/workload"
)

// plantedSearch returns a search over 100, 200, 400 and so on, with two planned runs for each
// step. Each word gives the runs of a step: p passed, f failed, u was not judged, g was limited
// by the load generator, and - is no run.
func plantedSearch(steps string) *sizing.Capacity {
	c := &sizing.Capacity{Store: "etcd", Setup: "1 node", Param: "n", Noun: "nodes", Where: "Here"}
	for i, runs := range strings.Fields(steps) {
		s := sizing.CapacityStep{Size: float64(int(100) << i), Positions: []int{2 * i, 2*i + 1}}
		for repeat, letter := range strings.Trim(runs, "-") {
			result := map[rune]sizing.StepResult{'p': sizing.StepPass, 'f': sizing.StepFail, 'u': sizing.StepNotJudged, 'g': sizing.StepNotJudged}[letter]
			s.Runs = append(s.Runs, sizing.CapacityRun{Result: result, Cause: "CAUSE", Values: map[string]float64{}, Position: 2*i + repeat, GeneratorLimited: letter == 'g'})
		}
		s.Result = s.Outcome()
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
		{"- - -", []int{0, 2, 4}, 0, NotJudged, "100 was not measured"},
		{"p - -", []int{2, 4, 1}, 100, NotJudged, "not confirmed"},
		{"p f -", []int{3, 4, 1}, 100, NotJudged, "at 200 in one run, not confirmed, CAUSE"},
		{"p ff -", []int{1}, 100, NotJudged, "at 200, CAUSE"},
		{"pp ff -", nil, 100, Pass, "at least 100 nodes; at 200, CAUSE"},
		{"p p p", []int{5}, 400, NotJudged, "the largest step"},
		{"p p pp", nil, 400, Pass, "at least 400 nodes, the largest step"},
		{"p fp pp", nil, 400, Pass, "At 200 in 1 of 2 runs, CAUSE"},
		{"p pf ff", []int{1}, 100, NotJudged, "at 200 in 1 of 2 runs, CAUSE"},
		{"pp fp ff", nil, 100, Pass, "At 400, CAUSE"},
		{"pp uu -", nil, 100, Pass, "200 could not be judged: CAUSE"},
		{"p g -", []int{1}, 100, NotJudged, "200 could not be judged"},
		{"ff - -", nil, 0, TargetMissed, "passed no step"},
		{"uu - -", nil, 0, NotJudged, "is unknown"},
		{"pp pu ff", nil, 100, Pass, "200 could not be judged in 1 of 2 runs"},
	} {
		search := plantedSearch(c.steps)
		search.Describe(nil)
		if got := search.Needed(); !slices.Equal(got, c.needed) {
			t.Errorf("%s: needs positions %v, want %v", c.steps, got, c.needed)
		}
		if got := search.Carries; got == nil != (c.carries == 0) || got != nil && *got != c.carries {
			t.Errorf("%s: %s, want %v", c.steps, search.Sentence, c.carries)
		}
		if got := OfCapacities("", []*sizing.Capacity{search}, 0).Status; got != c.status {
			t.Errorf("%s: status %q, want %q", c.steps, got, c.status)
		}
		if text := search.Sentence + strings.Join(search.Details, " "); !strings.Contains(text, c.says) {
			t.Errorf("%s: %q lacks %q", c.steps, text, c.says)
		}
	}
	if got := OfCapacities("", []*sizing.Capacity{plantedSearch("p fp pp")}, 1).Status; got != Violated {
		t.Errorf("after a failed verification, the status is %q", got)
	}
}

func TestGrowthIsStatedOnlyIfItIsClear(t *testing.T) {
	m := sizing.CapacityMeasure{Name: "restart time", Metric: "restart", Unit: "ns"}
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
		text := search.DescribeGrowth(m)[0]
		if strings.Contains(text, "grows") != (c.growth != "") || !strings.Contains(text, c.growth) {
			t.Errorf("%v: %q, want the growth %q", c.seconds, text, c.growth)
		}
	}
}

func TestFailedRunFailsItsStepOnlyWithEvidence(t *testing.T) {
	failed := []record.Failure{{Phase: "p", Count: 1}}
	for name, c := range map[string]struct {
		account record.Account
		want    sizing.StepResult
	}{
		"port in use":           {record.Account{}, sizing.StepNotJudged},
		"failures from a fault": {record.Account{Failures: failed, Faults: []record.Fault{{Phase: "p"}}}, sizing.StepNotJudged},
		"failed operations":     {record.Account{Failures: failed}, sizing.StepFail},
		"node exited":           {record.Account{Run: record.Run{LostNodes: 1}}, sizing.StepFail},
		"no restart":            {record.Account{Faults: []record.Fault{{Phase: "p", Unended: true}}}, sizing.StepFail},
	} {
		c.account.State, c.account.Error = record.Failed, "cause\nlog"
		compared := c.account.Run
		compared.Error = "" // as in an archive
		r := targetcheck.Run{Run: &comparison.Run{Run: &compared, Setup: &driver.Setup{}}, Account: &c.account}
		if got, cause := sizing.JudgeStep(&r, nil, nil, 1); got != c.want || cause != "cause" {
			t.Errorf("%s: %s (%s), want %s", name, got, cause, c.want)
		}
	}
}

func TestSentenceQuotesTheWorstRun(t *testing.T) {
	search := plantedSearch("pp ff")
	search.Measures = []sizing.CapacityMeasure{{Name: "p99", Metric: "p99"}}
	for i, cause := range []string{"BAD", "WORSE"} {
		r := &search.Steps[1].Runs[i]
		r.Cause, r.Missed, r.Values["p99"] = cause, []string{"p99"}, float64(i+1)
	}
	if search.Describe(nil); !strings.Contains(search.Sentence, "WORSE") {
		t.Error(search.Sentence)
	}
}
