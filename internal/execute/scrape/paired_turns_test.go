package scrape

import (
	"context"
	"errors"
	"fmt"
	"testing"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/model/record"
)

// server is a node that several runs share.
type server struct {
	calls, fetches int
	down           bool
}

func (s *server) Fetch(context.Context, int64) ([]byte, error) {
	if s.fetches++; s.down {
		return nil, errRefused
	}
	return fmt.Appendf(nil, "calls %d\n", s.calls), nil
}

func (*server) Close() {}

// tenant is one run on a server.
type tenant struct {
	discard
	*Collector
	now            time.Duration
	calls, seconds float64 // in the per-second rows
}

func (t *tenant) ServerSeconds(rows []record.ServerSecond) error {
	for _, row := range rows {
		t.calls, t.seconds = t.calls+row.Value, t.seconds+row.Seconds
	}
	return nil
}

func newTenant(t *testing.T, s *server) *tenant {
	t.Helper()
	r := &tenant{}
	calls := driver.ServerMetric{Name: "calls", Kind: "counter", Topic: "disk", Label: "calls", From: []string{"calls"}}
	var err error
	if r.Collector, err = New(t.Context(), []driver.ServerMetric{calls}, []Source{{"n", driver.MetricsPrometheus, s}}, func() time.Duration { return r.now }, r); err != nil {
		t.Fatal(err)
	}
	return r
}

func TestRunsOnOneClusterCountOnlyTheirOwnTurns(t *testing.T) {
	const never = -1
	for name, test := range map[string]struct {
		downAt   int  // the handover at which the node does not answer
		stranger bool // a run without a collector has a turn before each handover
		lost     []bool
		fetches  int
	}{
		"healthy":               {never, false, []bool{false, false, false}, 17},
		"another run":           {never, true, []bool{false, false, false}, 24},
		"before a run's phase":  {1, false, []bool{true, false, false}, 0},
		"between open phases":   {4, false, []bool{true, true, false}, 0},
		"after a run's phase":   {11, false, []bool{false, false, true}, 0},
		"down before any phase": {0, false, []bool{false, false, false}, 0},
	} {
		t.Run(name, func(t *testing.T) {
			s := &server{calls: 1000}
			runs := []*tenant{newTenant(t, s), newTenant(t, s), newTenant(t, s)}
			each := []int{1, 10, 100}
			var previous *Collector
			for turn := range 12 {
				tenant := runs[turn%3]
				if test.stranger {
					(*Collector)(nil).TakeOver(previous)
					s.calls, previous = s.calls+7000, nil
				}
				s.down = turn == test.downAt
				tenant.TakeOver(previous)
				s.down, previous = false, tenant.Collector
				if turn < 3 {
					tenant.BeginPhase()
				}
				s.calls, tenant.now = s.calls+each[turn%3], tenant.now+250*time.Millisecond
				if turn >= 9 {
					tenant.EndPhase("load", false)
				}
			}
			for i, tenant := range runs {
				var reasons []error
				tenant.Close(func(_ string, err error) { reasons = append(reasons, err) })
				readings, want := tenant.Complete("load")["n"], float64(4*each[i])
				switch {
				case test.lost[i]:
					if readings != nil || !errors.Is(errors.Join(reasons...), errRefused) || tenant.calls != want*tenant.seconds {
						t.Errorf("run %d: readings %v, reasons %v, %v calls in %v s", i, readings, reasons, tenant.calls, tenant.seconds)
					}
				case readings["calls"].Value != want || tenant.calls != want || tenant.seconds != 1 || reasons != nil:
					t.Errorf("run %d: readings %v, reasons %v, %v calls in %v s, want %v in 1 s", i, readings, reasons, tenant.calls, tenant.seconds, want)
				}
			}
			if test.fetches > 0 && s.fetches != test.fetches {
				t.Errorf("%d scrapes, want %d", s.fetches, test.fetches)
			}
		})
	}
}
