package engine_test

import (
	"context"
	"sync/atomic"
	"testing"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/model/load"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/plugins/memory"
)

func TestWarmUpSendsTheReadsOfVerification(t *testing.T) {
	const measuredKeys = 10
	for _, c := range []struct {
		name   string
		auto   *load.Auto
		verify load.Verify
		primes bool
	}{
		{"automatic warm-up", &load.Auto{Min: 100 * time.Millisecond}, load.VerifyReadBack, true},
		{"short fixed warm-up", nil, load.VerifyReadBack, false},
		{"no verification", &load.Auto{Min: 100 * time.Millisecond}, load.VerifyNone, false},
	} {
		t.Run(c.name, func(t *testing.T) {
			l := inOrder(measuredKeys, sample.OpCreate)
			warmUp := load.Phase{Name: "warm-up", Warmup: true, For: 100 * time.Millisecond, Auto: c.auto, Mix: l.Phases[0].Mix}
			l.Phases = append([]load.Phase{warmUp}, l.Phases...)
			r := verifiedRun(t, l, 1)
			r.Verify = c.verify
			var gets atomic.Int64
			verdicts := readBacks(t, hooked{memory.Driver(), func(context.Context, driver.Session, []byte) error {
				gets.Add(1)
				return nil
			}}, r)
			extra := gets.Load()
			for _, v := range verdicts {
				if v.Result != record.Held {
					t.Errorf("verification: %+v", v)
				}
				extra -= v.Checked
			}
			if (extra > 0) != c.primes {
				t.Errorf("%d reads in addition to those of verification, want some: %v", extra, c.primes)
			}
		})
	}
}
