package targetcheck_test

import (
	"testing"
	"time"

	"github.com/benchctl/benchctl/internal/analysis/judging/judge"
	"github.com/benchctl/benchctl/internal/analysis/judging/targetcheck"
	"github.com/benchctl/benchctl/internal/testing/targettest"
)

func TestReservedMemoryDoesNotMissATarget(t *testing.T) {
	limit := parseTarget(t, "memory<1GiB")
	for _, c := range []struct {
		heap  string
		bytes float64
		want  judge.Status
	}{
		{"", 2 << 30, judge.TargetMissed},
		{"512m", 2 << 30, judge.TargetNotJudged},
		{"64m", 1 << 29, judge.Passed},
	} {
		r := targettest.RunAtRate(4, 0.1, time.Millisecond, time.Millisecond)
		r.Setup.Options = map[string]string{"heap": c.heap}
		if got := judge.Judge(r.Evidence(limit, targetcheck.Value{Phase: "p", Value: c.bytes})); got.Status != c.want {
			t.Errorf("%+v: got %+v", c, got)
		}
	}
}
