package verdict

import (
	"testing"
	"time"

	"github.com/benchctl/benchctl/internal/analysis/judge"
	"github.com/benchctl/benchctl/internal/analysis/sizing"
	"github.com/benchctl/benchctl/internal/analysis/targetcheck"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/warning"
)

func TestOwnSettingsDoNotFailAStep(t *testing.T) {
	const fullHeap = "java.lang.OutOfMemoryError: Java heap space"
	const fullQuota = "out of space: database space exceeded"
	unchanged := func(*targetcheck.Run) {}
	for name, c := range map[string]struct {
		message string
		change  func(*targetcheck.Run)
		want    sizing.StepResult
	}{
		"a crash":             {"signal: segmentation fault", unchanged, sizing.StepFail},
		"a full heap":         {fullHeap, unchanged, sizing.StepNotJudged},
		"a nearly full heap":  {"java.lang.OutOfMemoryError: GC overhead limit exceeded", unchanged, sizing.StepNotJudged},
		"open files":          {"java.io.IOException: Too many open files", unchanged, sizing.StepNotJudged},
		"a full quota":        {fullQuota, unchanged, sizing.StepNotJudged},
		"an existing cluster": {fullQuota, func(r *targetcheck.Run) { r.Setup.External = true }, sizing.StepFail},
		"a bulk fill":         {fullHeap, func(r *targetcheck.Run) { r.Setup.Bulk = true }, sizing.StepFail},
		"lost data":           {fullHeap, func(r *targetcheck.Run) { r.Verified = record.Violated }, sizing.StepFail},
	} {
		for _, state := range []record.State{record.Complete, record.Failed} {
			r := runAtRate(4, 0.1, time.Millisecond, time.Millisecond)
			r.Setup.Options = map[string]string{"heap": "512m"}
			r.State = state
			r.LostNodes = 1
			if state == record.Failed {
				r.Account.Error = c.message
			} else {
				r.WarningDetails = []record.Warning{warning.NodeExited.New(warning.Node("node-1"), warning.Detail(c.message))}
			}
			c.change(r)
			got, cause := sizing.JudgeStep(r, nil, nil, 1)
			if got != c.want || cause == "" {
				t.Errorf("%s in a %s run: %s (%q), want %s", name, state, got, cause, c.want)
			}
		}
	}
}

func TestReservedMemoryDoesNotMissATarget(t *testing.T) {
	limit := sizing.MustParseTarget("memory<1GiB")
	for _, c := range []struct {
		heap  string
		bytes float64
		want  judge.Status
	}{
		{"", 2 << 30, judge.TargetMissed},
		{"512m", 2 << 30, judge.TargetNotJudged},
		{"64m", 1 << 29, judge.Passed},
	} {
		r := runAtRate(4, 0.1, time.Millisecond, time.Millisecond)
		r.Setup.Options = map[string]string{"heap": c.heap}
		if got := judge.Judge(r.Evidence(limit, targetcheck.Value{Phase: "p", Value: c.bytes})); got.Status != c.want {
			t.Errorf("%+v: got %+v", c, got)
		}
	}
}
