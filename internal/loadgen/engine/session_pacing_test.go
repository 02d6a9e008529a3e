package engine

import (
	"sync"
	"testing"
	"testing/synctest"
	"time"
)

func TestOpenerFollowsTheServer(t *testing.T) {
	const timeout = 5 * time.Second
	for name, c := range map[string]struct {
		cores  int
		within time.Duration // for 200 sessions
	}{"one core for logins": {1, 61 * time.Second}, "a distant server": {200, 5 * time.Second}} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				o, cores, start := newOpener(64, timeout), make(chan struct{}, c.cores), time.Now()
				var opening sync.WaitGroup
				for range 200 {
					leave := o.enter()
					opening.Go(func() {
						defer leave()
						began := time.Now()
						cores <- struct{}{}
						time.Sleep(300 * time.Millisecond)
						<-cores
						if took := time.Since(began); took > timeout/2 {
							t.Errorf("a login took %v", took)
						}
					})
				}
				opening.Wait()
				if took := time.Since(start); took > c.within {
					t.Errorf("all logins took %v", took)
				}
			})
		})
	}
}
