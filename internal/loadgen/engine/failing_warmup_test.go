package engine

import (
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/model/load"
)

func TestOnlyAnUntimedWarmUpEndsInAnOutage(t *testing.T) {
	fill := load.Phase{Warmup: true, Fill: true}
	timeout := sample.Sample{Op: sample.OpCreate, Status: sample.Timeout}
	for name, c := range map[string]struct {
		phases  []load.Phase // the last one is executed
		timeout time.Duration
		other   sample.Sample // another thread's result in each second
		want    int           // the second in which the phase ends, or 0
	}{
		"fill":               {[]load.Phase{fill}, time.Second, timeout, 11},
		"long timeout":       {[]load.Phase{fill}, 10 * time.Second, timeout, 31},
		"only reads succeed": {[]load.Phase{{Warmup: true, Ops: 100}}, time.Second, sample.Sample{Op: sample.OpGet}, 11},
		"a thread succeeds":  {[]load.Phase{fill}, time.Second, sample.Sample{Op: sample.OpCreate}, 0},
		"the keys exist":     {[]load.Phase{fill}, time.Second, sample.Sample{Op: sample.OpCreate, Status: sample.Exists}, 0},
		"measured":           {[]load.Phase{{Ops: 100}}, time.Second, timeout, 0},
		"timed":              {[]load.Phase{{Warmup: true, For: time.Minute}}, time.Second, timeout, 0},
		"after a fault":      {[]load.Phase{{Faulty: true}, fill}, time.Second, timeout, 0},
	} {
		e := new(engine)
		e.Load = &load.Load{Phases: c.phases}
		e.Setup.Timeout = c.timeout
		last := len(c.phases) - 1
		var encoder encoder
		var second, ended int
		o := e.watchOutage(load.Stage{Phase: c.phases[last], Of: last}, &encoder, func() { ended = second })
		for second = 1; second < 60 && encoder.observe != nil; second++ {
			for _, s := range []sample.Sample{timeout, c.other} {
				s.Start = int64(second) * int64(time.Second)
				encoder.observe([]sample.Sample{s})
			}
		}
		var failed failures
		failed.note(timeout.Op, timeout.Status, 0, errors.New("planted"))
		err := o.failure("fill", failed)
		if ended != c.want || (err != nil) != (c.want > 0) || err != nil && !strings.Contains(err.Error(), "planted") {
			t.Errorf("%s: ended in second %d with %v, want second %d", name, ended, err, c.want)
		}
	}
}
