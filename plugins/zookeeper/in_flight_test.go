package zookeeper

import (
	"fmt"
	"sync"
	"testing"
	"time"

	"github.com/go-zookeeper/zk"

	"github.com/benchctl/benchctl/core/driver"
)

// BenchmarkInFlight compares the driver with a bare go-zookeeper loop, each with 100
// requests of 1 KiB in flight on one session. The driver and the loop take turns, so that
// performance drift affects both equally. The metric driver/bare is the ratio of their
// throughputs.
func BenchmarkInFlight(b *testing.B) {
	const inFlight, perTurn = 100, 50
	deployed := deploy(b, Driver(), driver.Setup{Nodes: 1, Reads: driver.Sequential, Options: quick("session-timeout", "10s")})
	owner := open(b, deployed.Setup).must(b, 0)
	bare, _, err := zk.Connect(deployed.Setup.Endpoints, 10*time.Second, zk.WithLogger(silent))
	if err != nil {
		b.Fatal(err)
	}
	defer bare.Close()
	ctx, value := b.Context(), make([]byte, 1<<10)
	var handles [inFlight]*session
	var keys [inFlight][]byte
	var paths [inFlight]string
	for i := range inFlight {
		paths[i] = fmt.Sprintf("/in-flight/%03d", i)
		handles[i], keys[i] = owner.newHandle(), []byte(paths[i])
		defer handles[i].Close()
		if err := owner.Create(ctx, keys[i], value); err != nil {
			b.Fatal(err)
		}
	}
	turn := func(b *testing.B, request func(int) error) time.Duration {
		var group sync.WaitGroup
		began := time.Now()
		for i := range inFlight {
			group.Go(func() {
				for range perTurn {
					if err := request(i); err != nil {
						b.Error(err)
						return
					}
				}
			})
		}
		group.Wait()
		return time.Since(began)
	}
	for name, requests := range map[string][2]func(int) error{
		"get": {
			func(i int) error { _, err := handles[i].Get(ctx, keys[i]); return err },
			func(i int) error { _, _, err := bare.Get(paths[i]); return err },
		},
		"set": {
			func(i int) error { return handles[i].Set(ctx, keys[i], value) },
			func(i int) error { _, err := bare.Set(paths[i], value, -1); return err },
		},
	} {
		b.Run(name, func(b *testing.B) {
			for range 5 { // warms up the server's JIT compiler
				turn(b, requests[0])
				turn(b, requests[1])
			}
			var took [2]time.Duration
			for b.Loop() {
				for _, side := range [...]int{0, 1, 1, 0} {
					took[side] += turn(b, requests[side])
				}
			}
			ops := float64(b.N * 2 * inFlight * perTurn)
			b.ReportMetric(ops/took[0].Seconds(), "driver-ops/s")
			b.ReportMetric(ops/took[1].Seconds(), "bare-ops/s")
			b.ReportMetric(took[1].Seconds()/took[0].Seconds(), "driver/bare")
		})
	}
}
