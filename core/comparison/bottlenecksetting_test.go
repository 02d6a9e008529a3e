package comparison

import (
	"testing"
	"time"

	"github.com/benchctl/benchctl/core/record"
	"github.com/benchctl/benchctl/internal/analysis/gate"
	"github.com/benchctl/benchctl/internal/values/warning"
)

func TestOwnSettingsDoNotFailAStep(t *testing.T) {
	const fullHeap = "java.lang.OutOfMemoryError: Java heap space"
	const fullQuota = "out of space: database space exceeded"
	unchanged := func(*targetRun) {}
	for name, c := range map[string]struct {
		message string
		change  func(*targetRun)
		want    StepResult
	}{
		"a crash":             {"signal: segmentation fault", unchanged, StepFail},
		"a full heap":         {fullHeap, unchanged, StepNotJudged},
		"a nearly full heap":  {"java.lang.OutOfMemoryError: GC overhead limit exceeded", unchanged, StepNotJudged},
		"open files":          {"java.io.IOException: Too many open files", unchanged, StepNotJudged},
		"a full quota":        {fullQuota, unchanged, StepNotJudged},
		"an existing cluster": {fullQuota, func(r *targetRun) { r.Setup.External = true }, StepFail},
		"a bulk fill":         {fullHeap, func(r *targetRun) { r.Setup.Bulk = true }, StepFail},
		"lost data":           {fullHeap, func(r *targetRun) { r.Verified = record.Violated }, StepFail},
	} {
		for _, state := range []record.State{record.Complete, record.Failed} {
			r := runAtRate(4, 0.1, time.Millisecond, time.Millisecond)
			r.Setup.Options = map[string]string{"heap": "512m"}
			r.State = state
			r.LostNodes = 1
			if state == record.Failed {
				r.account.Error = c.message
			} else {
				r.WarningDetails = []record.Warning{warning.NodeExited.New(warning.Node("node-1"), warning.Detail(c.message))}
			}
			c.change(r)
			got, cause := r.stepResult(nil, nil, 1)
			if got != c.want || cause == "" {
				t.Errorf("%s in a %s run: %s (%q), want %s", name, state, got, cause, c.want)
			}
		}
	}
}

func TestReservedMemoryDoesNotMissATarget(t *testing.T) {
	limit := mustParseTarget("memory<1GiB")
	for _, c := range []struct {
		heap  string
		bytes float64
		want  gate.Status
	}{
		{"", 2 << 30, gate.TargetMissed},
		{"512m", 2 << 30, gate.TargetNotJudged},
		{"64m", 1 << 29, gate.Passed},
	} {
		r := runAtRate(4, 0.1, time.Millisecond, time.Millisecond)
		r.Setup.Options = map[string]string{"heap": c.heap}
		if got := gate.Judge(r.evidence(limit, targetValue{phase: "p", value: c.bytes})); got.Status != c.want {
			t.Errorf("%+v: got %+v", c, got)
		}
	}
}
