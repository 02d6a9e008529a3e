package failover

import (
	"context"
	"testing"
	"testing/synctest"
	"time"
)

func TestASlowInjectionIsNoOutage(t *testing.T) {
	const limit = 5 * time.Second
	for name, c := range map[string]struct {
		signal, injection, outage time.Duration
		min, max                  time.Duration
	}{
		"a quick kill":                  {injection: 5 * ms, outage: 30 * ms, min: 30 * ms, max: 30 * ms},
		"processes that exit slowly":    {injection: 2000 * ms, outage: 300 * ms, min: 300 * ms, max: 300 * ms},
		"an outage that lasts longer":   {injection: 2000 * ms, outage: 3000 * ms, min: 3000 * ms, max: 3000 * ms},
		"a signal that arrives late":    {signal: 1950 * ms, injection: 2000 * ms, outage: 1000 * ms, min: 1000*ms - confirmEvery, max: 1000 * ms},
		"a store that never comes back": {injection: 2000 * ms, outage: time.Hour, min: limit, max: limit + attemptEvery},
	} {
		synctest.Test(t, func(t *testing.T) {
			failed := time.Now()
			timer := StartOutageTimer(t.Context(), failed, limit, 0, func(ctx context.Context) error {
				if time.Since(failed) < c.signal {
					return nil
				}
				select {
				case <-time.After(time.Until(failed.Add(c.signal + c.outage))):
					return nil
				case <-ctx.Done():
					return ctx.Err()
				}
			})
			defer timer.Stop()
			time.Sleep(c.injection)
			got, ended, err := timer.Wait()
			if got < c.min || got > c.max || ended != (c.outage < limit) || err != nil {
				t.Errorf("%s: got %v, ended %v, %v", name, got, ended, err)
			}
		})
	}
}

func TestAFailedInjectionStopsTheProbe(t *testing.T) {
	for _, injection := range []time.Duration{0, time.Second} {
		synctest.Test(t, func(t *testing.T) {
			failed := time.Now()
			timer := StartOutageTimer(t.Context(), failed, time.Minute, 0, func(ctx context.Context) error {
				<-ctx.Done()
				return ctx.Err()
			})
			time.Sleep(injection)
			timer.Stop()
			if time.Since(failed) != injection {
				t.Errorf("after an injection of %v, the probe stopped at %v", injection, time.Since(failed))
			}
		})
	}
}
