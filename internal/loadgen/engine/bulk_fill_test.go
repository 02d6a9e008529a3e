package engine_test

import (
	"fmt"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/driver/drivertest"
	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/loadgen/protocol"
	"github.com/benchctl/benchctl/internal/model/load"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/plugins/memory"
)

// runBulk runs a bulk fill of 100 keys and two phases that each set 5 keys, on one thread.
func runBulk(t *testing.T, timeout time.Duration, answer func(sample.Op, int64) error) (*sink, error) {
	t.Helper()
	l := mixed(100, 5, map[sample.Op]float64{sample.OpSet: 1})
	l.Keys.Choose, l.Phases[0].Bulk = load.ChooseSequential, true
	l.Phases = append(l.Phases, l.Phases[1])
	l.Phases[2].Name = "last"
	s := new(sink)
	return s, drivertest.Serve(t, unwilling{memory.Driver(), answer, true}).Run(t.Context(), protocol.RunRequest{
		Setup: driver.Setup{Nodes: 1, Timeout: timeout}, Load: l, Threads: 1, Seed: 1, Verify: load.VerifyReadBack,
		KeyPrefix: "/bench", SpillDir: t.TempDir(), StartTimeout: time.Minute,
	}, s)
}

// failing fails the calls of an operation whose numbers are in a range.
func failing(op sample.Op, from, to int64, err error) func(sample.Op, int64) error {
	return func(called sample.Op, number int64) error {
		if called == op && from <= number && number <= to {
			return err
		}
		return nil
	}
}

func TestBulkKeysAreAllReadOnlyOnce(t *testing.T) {
	var gets atomic.Int64
	s, err := runBulk(t, time.Minute, func(op sample.Op, number int64) error {
		if op == sample.OpGet {
			gets.Store(number)
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	for phase, want := range []int64{0, 5, 100} {
		if v := s.verdicts[phase]["read-back"]; v.Checked != want || want > 0 && v.Result != record.Held {
			t.Errorf("phase %d: %+v, want %d keys", phase, v, want)
		}
	}
	if gets.Load() != 105 {
		t.Errorf("%d reads, want 105", gets.Load())
	}
}

func TestTheLastReadBackFindsALostBulkKey(t *testing.T) {
	s, err := runBulk(t, time.Minute, failing(sample.OpGet, 80, 80, driver.ErrNotFound))
	if v := s.verdicts[2]["read-back"]; err != nil || v.Result != record.Violated {
		t.Errorf("%+v, %v", v, err)
	}
}

func TestABulkFillRepeatsUnansweredCreates(t *testing.T) {
	for name, number := range map[string]int64{"applied": 41, "not applied": 42} {
		s, err := runBulk(t, time.Minute, failing(sample.OpCreate, number, number, driver.ErrTimeout))
		if v := s.verdicts[2]["read-back"]; err != nil || len(s.failures) > 0 || v.Result != record.Held || v.Checked != 100 {
			t.Errorf("%s: %+v, failures %v, error %v", name, v, s.failures, err)
		}
	}
}

func TestABulkRunFailsIfItsDataDoesNotFit(t *testing.T) {
	full := fmt.Errorf("%w: planted", driver.ErrNoSpace)
	for name, c := range map[string]struct {
		answer func(sample.Op, int64) error
		want   []string
	}{
		"rejected":       {failing(sample.OpCreate, 42, 42, full), []string{"41 of 100", "planted"}},
		"never answered": {failing(sample.OpCreate, 42, 1<<60, driver.ErrUnavailable), []string{"41 of 100", "unavailable"}},
		"after the fill": {failing(sample.OpSet, 2, 2, full), []string{"mix", "planted"}},
	} {
		s, err := runBulk(t, 20*time.Millisecond, c.answer)
		for _, want := range c.want {
			if err == nil || !strings.Contains(err.Error(), want) || len(s.verdicts) > 0 {
				t.Errorf("%s: error %v and verdicts %v, want an error with %q", name, err, s.verdicts, want)
			}
		}
	}
}
