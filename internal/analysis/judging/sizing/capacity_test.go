package sizing

import (
	"strings"
	"testing"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/judging/targetcheck"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/warning"
	"github.com/benchctl/benchctl/internal/testing/targettest"
	"github.com/benchctl/benchctl/internal/workload"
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
		"node exited":           {record.Account{LostNodes: 1}, StepFail},
		"no restart":            {record.Account{Faults: []record.Fault{{Phase: "p", Unended: true}}}, StepFail},
	} {
		c.account.State, c.account.Error = record.Failed, "cause\nlog"
		compared := c.account.Run
		compared.Error = "" // as in an archive
		r := targetcheck.CheckedRun{ComparedRun: &comparison.ComparedRun{Run: &compared, Setup: &driver.Setup{}}, Account: &c.account}
		if got, cause := stepResult(&r, nil, nil, 1); got != c.want || cause != "cause" {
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

func TestOwnSettingsDoNotFailAStep(t *testing.T) {
	const fullHeap = "java.lang.OutOfMemoryError: Java heap space"
	const fullQuota = "out of space: database space exceeded"
	unchanged := func(*targetcheck.CheckedRun) {}
	for name, c := range map[string]struct {
		message string
		change  func(*targetcheck.CheckedRun)
		want    StepResult
	}{
		"a crash":             {"signal: segmentation fault", unchanged, StepFail},
		"a full heap":         {fullHeap, unchanged, StepNotJudged},
		"a nearly full heap":  {"java.lang.OutOfMemoryError: GC overhead limit exceeded", unchanged, StepNotJudged},
		"open files":          {"java.io.IOException: Too many open files", unchanged, StepNotJudged},
		"a full quota":        {fullQuota, unchanged, StepNotJudged},
		"an existing cluster": {fullQuota, func(r *targetcheck.CheckedRun) { r.Setup.External = true }, StepFail},
		"a bulk fill":         {fullHeap, func(r *targetcheck.CheckedRun) { r.Setup.Bulk = true }, StepFail},
		"lost data":           {fullHeap, func(r *targetcheck.CheckedRun) { r.Verified = record.Violated }, StepFail},
	} {
		for _, state := range []record.State{record.Complete, record.Failed} {
			r := targettest.RunAtRate(4, 0.1, time.Millisecond, time.Millisecond)
			r.Setup.Options = map[string]string{"heap": "512m"}
			r.State = state
			r.LostNodes = 1
			if state == record.Failed {
				r.Account.Error = c.message
			} else {
				r.WarningDetails = []record.Warning{warning.NodeExited.New(warning.Node("node-1"), warning.Detail(c.message))}
			}
			c.change(r)
			got, cause := stepResult(r, nil, nil, 1)
			if got != c.want || cause == "" {
				t.Errorf("%s in a %s run: %s (%q), want %s", name, state, got, cause, c.want)
			}
		}
	}
}

func TestAFullDataDirectoryIsNotTheStoresFailure(t *testing.T) {
	for _, full := range []bool{false, true} {
		archived := &record.Run{State: record.Failed, LostNodes: 1}
		warning.Add(archived, warning.NodeExited.New(warning.Node("node-1"), warning.Phase("load")))
		if full {
			warning.Add(archived, warning.DataDirFull.New(warning.String("part", "data"), warning.Detail("/data had 0 B left")))
		}
		r := &targetcheck.CheckedRun{ComparedRun: &comparison.ComparedRun{Run: archived, Setup: &driver.Setup{}, Guarantees: &driver.Guarantees{}}, Account: &record.Account{}}
		if _, blamed := fatalPhase(r, []record.Phase{{Name: "load"}}); blamed == full {
			t.Errorf("full %t: a sizing blames the store: %t", full, blamed)
		}
		if result, cause := stepResult(r, nil, nil, 1); (result == StepNotJudged) != full {
			t.Errorf("full %t: a step's result is %s: %s", full, result, cause)
		}
	}
}
