package failover

import (
	"context"
	"errors"
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/sample"
)

const ms = time.Millisecond

// planted is a store whose first node fails. Like etcd, it never answers a write that arrives during the
// outage, unless it `refuses` them.
type planted struct {
	driver.Driver
	from, to time.Time
	latency  time.Duration
	refuses  bool
}

func (*planted) Guarantees(context.Context, driver.Setup) (driver.Guarantees, error) {
	return driver.Guarantees{}, nil
}

func (p *planted) Open(_ context.Context, setup driver.Setup) (driver.Store, error) {
	return plantedStore{p, setup.Timeout}, nil
}

type plantedStore struct {
	*planted
	timeout time.Duration
}

func (plantedStore) Close() error { return nil }

func (s plantedStore) Session(_ context.Context, number int) (driver.Session, error) {
	return plantedSession{store: s, node: number % 3}, nil
}

type plantedSession struct {
	driver.Session
	store plantedStore
	node  int
}

func (plantedSession) Close() error { return nil }

func (s plantedSession) Set(ctx context.Context, _, _ []byte) (err error) {
	wait := s.store.latency
	down := !time.Now().Before(s.store.from) && (time.Now().Before(s.store.to) || s.node == 0)
	if down && s.store.refuses {
		return driver.ErrUnavailable
	}
	if down {
		wait = s.store.timeout
		err = driver.ErrTimeout
	}
	select {
	case <-time.After(wait):
		return err
	case <-ctx.Done():
		return ctx.Err()
	}
}

var threeNodes = driver.Setup{Nodes: 3, Endpoints: []string{"a", "b", "c"}}

// measure plants an outage that begins `delay` after the failure.
func (p planted) measure(t *testing.T, delay, outage, timeout, limit time.Duration) (got time.Duration, ended bool) {
	synctest.Test(t, func(t *testing.T) {
		failed := time.Now().Add(2 * time.Second)
		p.from = failed.Add(delay)
		p.to = p.from.Add(outage)
		setup := threeNodes
		setup.Timeout = timeout
		probe, err := Open(t.Context(), &p, setup, "a")
		if err != nil {
			t.Fatal(err)
		}
		defer probe.Close()
		time.Sleep(time.Until(failed))
		got, ended, err = TimeOutage(t.Context(), failed, limit, 0, probe.AwaitWrite)
		if err != nil {
			t.Fatal(err)
		}
	})
	return got, ended
}

func TestPlantedOutagesAreFoundWhateverTheTimeout(t *testing.T) {
	for _, outage := range []time.Duration{300 * ms, 301 * ms, 2000 * ms, 12_000 * ms} {
		for _, timeout := range []time.Duration{500 * ms, 5000 * ms} {
			for _, refuses := range []bool{false, true} {
				got, ended := planted{latency: 5 * ms, refuses: refuses}.measure(t, 0, outage, timeout, time.Minute)
				if !ended || got < outage || got > outage+25*ms {
					t.Errorf("outage %v, timeout %v, refusals %v: got %v, ended %v", outage, timeout, refuses, got, ended)
				}
			}
		}
	}
}

func TestUnusualOutages(t *testing.T) {
	for name, c := range map[string]struct {
		latency, delay, outage time.Duration
		min, max               time.Duration
		ended                  bool
	}{
		"none":        {5 * ms, 0, 0, 5 * ms, 5 * ms, true},
		"slow writes": {300 * ms, 0, 2000 * ms, 2300 * ms, 2500 * ms, true},
		"a late one":  {5 * ms, 50 * ms, 2000 * ms, 1900 * ms, 2000 * ms, true},
		"no failover": {5 * ms, 0, time.Hour, 10_001 * ms, 10_050 * ms, false},
	} {
		got, ended := planted{latency: c.latency}.measure(t, c.delay, c.outage, time.Second, 10*time.Second)
		if ended != c.ended || got < c.min || got > c.max {
			t.Errorf("%s: got %v, ended %v", name, got, ended)
		}
	}
}

func TestABrokenProbeMeasuresNothing(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		broken := errors.New("the plugin exited")
		_, _, err := TimeOutage(t.Context(), time.Now(), time.Second, 0, func(context.Context) error { return broken })
		if !errors.Is(err, broken) {
			t.Errorf("a plugin that exits: %v", err)
		}
		ctx, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		existing := threeNodes
		existing.External = true
		_, err = Open(ctx, &planted{}, existing, "a")
		if err == nil {
			t.Error("the probe wrote to an existing cluster")
		}
		_, err = Open(ctx, &planted{to: time.Now().Add(time.Hour), refuses: true}, threeNodes, "a")
		if !errors.Is(err, driver.ErrUnavailable) {
			t.Errorf("a store that refuses all writes: %v", err)
		}
	})
}

func TestWhatClientsGoThrough(t *testing.T) {
	const failed, outage, ended = 2000 * ms, 1000 * ms, 10_000 * ms
	for name, c := range map[string]struct {
		op      sample.Op // of the requests that the outage affects
		status  sample.Status
		latency time.Duration
		want    string
	}{
		"nothing":          {sample.OpSet, sample.OK, ms, "0s, 0 failed, 0 hung, 0s without reads"},
		"a slow tail":      {sample.OpSet, sample.OK, 90 * ms, "0s, 0 failed, 0 hung, 0s without reads"},
		"hanging writes":   {sample.OpSet, sample.Timeout, 5000 * ms, "5.9s, 10 failed, 10 hung, 0s without reads"},
		"a short timeout":  {sample.OpSet, sample.Timeout, 200 * ms, "1.1s, 10 failed, 0 hung, 0s without reads"},
		"refused reads":    {sample.OpGet, sample.Unavailable, ms, "901ms, 10 failed, 0 hung, 1s without reads"},
		"reads that stall": {sample.OpGet, sample.OK, 2000 * ms, "2.9s, 0 failed, 0 hung, 1s without reads"},
	} {
		clients := NewClients(failed, ended, outage, 5000*ms)
		for at := time.Duration(0); at < ended; at += 100 * ms {
			for _, op := range []sample.Op{sample.OpSet, sample.OpGet} {
				s := sample.Sample{Op: op, Intended: int64(at), Start: int64(at), Latency: int64(ms)}
				if op == c.op && at >= failed && at < failed+outage {
					s.Status = c.status
					s.Latency = int64(c.latency)
				}
				clients.Add([]sample.Sample{s})
			}
		}
		gap, _ := clients.WithoutReads()
		got := fmt.Sprintf("%v, %d failed, %d hung, %v without reads", clients.Disrupted, clients.Failed, clients.Hung, gap)
		if got != c.want {
			t.Errorf("%s: got %s, want %s", name, got, c.want)
		}
	}
}

// A request that queues for a thread until the store is back has failed as much as one that was sent.
func TestFailedRequestsDoNotDependOnTheThreads(t *testing.T) {
	const outage = 12 * time.Second
	const timeout = 5 * time.Second
	for _, threads := range []int{1, 10, 1000} {
		clients := NewClients(0, 2*outage, outage, timeout)
		free := make([]time.Duration, threads)
		for i := range 120 {
			due := time.Duration(i) * 100 * time.Millisecond
			start := max(due, free[i%threads])
			end := min(start+timeout, outage)
			s := sample.Sample{Op: sample.OpSet, Intended: int64(due), Start: int64(start), Latency: int64(end - start)}
			if end < outage {
				s.Status = sample.Timeout
			}
			free[i%threads] = end
			clients.Add([]sample.Sample{s})
		}
		if clients.Failed != 70 {
			t.Errorf("%d threads: %d requests failed, want the 70 of the first 7 s", threads, clients.Failed)
		}
	}
}

func TestTransitIsNotPartOfAnOutage(t *testing.T) {
	const outage = 700 * ms
	for _, transit := range []time.Duration{0, 40 * ms, 300 * ms} {
		synctest.Test(t, func(t *testing.T) {
			failed := time.Now()
			got, ended, err := TimeOutage(t.Context(), failed, time.Second, transit, func(context.Context) error {
				time.Sleep(transit)
				time.Sleep(time.Until(failed.Add(outage)))
				time.Sleep(transit)
				return nil
			})
			if got != outage || !ended || err != nil {
				t.Errorf("transit %v: got %v, ended %v, %v", transit, got, ended, err)
			}
		})
	}
}

// sharing records the number of shared connections with which it is opened.
type sharing struct {
	planted
	connections int
}

func (*sharing) SharesConnections() {}

func (s *sharing) Open(ctx context.Context, setup driver.Setup) (driver.Store, error) {
	s.connections = setup.Int(driver.OptionConnections)
	return s.planted.Open(ctx, setup)
}

func TestProbeSharesNoConnections(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := &sharing{from: time.Now().Add(time.Hour), connections: -1}
		setup := threeNodes
		setup.Options = map[string]string{driver.OptionConnections: "3"}
		probe, err := Open(t.Context(), s, setup, "a")
		if err != nil {
			t.Fatal(err)
		}
		defer probe.Close()
		if s.connections != 0 || setup.Int(driver.OptionConnections) != 3 {
			t.Errorf("the probe shares %d connections, and the run's options are %v", s.connections, setup.Options)
		}
	})
}
