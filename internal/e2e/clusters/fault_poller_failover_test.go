//go:build endure

package clusters_test

import (
	"context"
	"fmt"
	"strconv"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.uber.org/zap"

	"github.com/benchctl/benchctl/core/driver/drivertest"
	"github.com/benchctl/benchctl/internal/testing/clitest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
)

// These tests print times, which are meaningful only on an idle machine.

// TestFailoversAgainstAnIndependentClient prints the store's outage after each failure of a sizing run, and
// the outage that a poller sees in the same run.
func TestFailoversAgainstAnIndependentClient(t *testing.T) {
	for _, p := range pollers {
		t.Run(p.store.Name(), func(t *testing.T) {
			drivertest.Needs(t, p.store.Driver)
			flags := "--require outage<1m --store " + p.store.Name() + clitest.FewClients
			for _, flag := range p.flags {
				flags += " " + flag
			}
			s := clitest.StartFailovers(t, flags)
			s.Measuring()
			addresses := p.addresses(t, s, 3)
			ctx, stop := context.WithCancel(t.Context())
			defer stop()
			polled := make(chan []int64, 1)
			go func() { polled <- p.poll(ctx, addresses, time.Hour) }()
			c := clitest.FailoversOf(t, s, 2)
			stop()
			acks := <-polled
			for i, o := range c.Outages {
				var injected, lifted int64
				times := s.Ask("select zero_unix_ns + injected_ns, zero_unix_ns + lifted_ns from faults, runs where fault = " + strconv.Itoa(i))
				_, err := fmt.Sscanf(times, "%d,%d", &injected, &lifted)
				testenv.Must(t, err)
				gap := longestGap(t, acks, injected, lifted)
				t.Logf("%s, %s: benchctl %d ms, poller %d ms, difference %+d ms", c.Store, o.Failure, o.Duration.Milliseconds(), gap.Milliseconds(), (o.Duration - gap).Milliseconds())
			}
		})
	}
}

// TestFailoversOfPlantedLengths prints the outages that sizing reports for a store that answers no write
// that it received during the outage.
func TestFailoversOfPlantedLengths(t *testing.T) {
	for _, outage := range []time.Duration{12 * time.Second, 2 * time.Second, 300 * time.Millisecond} {
		for _, rate := range []int{1, 1000} {
			for _, timeout := range []string{"500ms", "5s"} {
				t.Run(fmt.Sprintf("%v,%d,%s", outage, rate, timeout), func(t *testing.T) {
					t.Parallel()
					flags := fmt.Sprintf("--store small --option small.outage=%v --option small.drops=true --param writes=%d --timeout %s", outage, rate, timeout)
					o := clitest.FailoversOf(t, clitest.StartFailovers(t, flags+" --param reads=100 --require outage<1m"), 1).Outages[0]
					t.Logf("planted %v, %d writes a second, timeout %s: store %d ms, clients %d ms", outage, rate, timeout, o.Duration.Milliseconds(), o.Clients.Back.Milliseconds())
					if o.AtLeast || o.Duration < outage {
						t.Errorf("got %+v", o)
					}
				})
			}
		}
	}
}

// TestFailoversHangPlainEtcdClients checks that writes hang until their timeout without benchctl's driver too.
func TestFailoversHangPlainEtcdClients(t *testing.T) {
	const writers, every, timeout = 50, 500 * time.Millisecond, 5 * time.Second
	s := clitest.StartFailovers(t, "--store etcd --require outage<1m --param reads=100")
	s.Measuring()
	addresses := pollers[0].addresses(t, s, 3)
	ctx, stop := context.WithCancel(t.Context())
	defer stop()
	var hung atomic.Int64
	var writing sync.WaitGroup
	for range writers {
		client, err := clientv3.New(clientv3.Config{Endpoints: addresses, Logger: zap.NewNop()})
		testenv.Must(t, err)
		writing.Go(func() {
			defer client.Close()
			for ctx.Err() == nil {
				attempt, cancel := context.WithTimeout(ctx, timeout)
				began := time.Now()
				_, err := client.Put(attempt, "/plain", "1")
				cancel()
				if err != nil && time.Since(began) > timeout*9/10 {
					hung.Add(1)
					return
				}
				time.Sleep(every)
			}
		})
		time.Sleep(every / writers)
	}
	clitest.Eventually(t, "the end of the crash", func() bool { return s.Is("exists (select 1 from faults where lifted_ns > 0)") })
	stop()
	writing.Wait()
	crash := clitest.FailoversOf(t, s, 2).Outages[0]
	t.Logf("etcd was back after %d ms; %d of %d plain clients hung until their timeout, and %d of benchctl's requests", crash.Duration.Milliseconds(), hung.Load(), writers, crash.Clients.Hung)
	if hung.Load() == 0 && crash.Clients.Hung > 0 {
		t.Error("only benchctl's writers hung")
	}
}
