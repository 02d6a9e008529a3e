package failover

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/benchctl/benchctl/core/driver"
)

// reportOn returns a report from 3 s before the fault until 10 s after it.
func reportOn(name string, fails func(due time.Duration, write bool) bool) LibraryReport {
	r := LibraryReport{Name: name, AtLeast: true, BackIsDue: true, First: -3 * time.Second, Every: requestEvery}
	for n := 0; r.Due(n) < 10*time.Second; n++ {
		latency := int64(1000)
		if fails(r.Due(n), n%writeEvery == 0) {
			latency = NotServed
		}
		r.Latencies = append(r.Latencies, latency)
	}
	return r
}

func TestOnlyClientsThatWorkedBeforeTheFaultAreMeasured(t *testing.T) {
	const s, ms = time.Second, time.Millisecond
	const nats = "nats.go 1.56.0"
	between := func(from, to time.Duration) func(time.Duration, bool) bool {
		return func(due time.Duration, _ bool) bool { return due >= from && due < to }
	}
	readsFrom := func(from time.Duration) func(time.Duration, bool) bool {
		return func(due time.Duration, write bool) bool { return !write && due >= from || due >= 0 && due < 5*s }
	}
	everyThird := func(due time.Duration, _ bool) bool { return due >= -40*ms && due/requestEvery%3 == 0 }
	for name, c := range map[string]struct {
		library              string
		fails                func(due time.Duration, write bool) bool
		hasBaseline          bool
		unmeasured, lostGets bool
	}{
		"an outage":                        {library: "lib", fails: between(0, 5*s)},
		"requests in flight, never back":   {library: "lib", fails: between(-400*ms, time.Hour)},
		"trouble before they settled":      {library: "lib", fails: between(-3*s, -2*s)},
		"failing since the probe opened":   {library: "lib", fails: readsFrom(-Baseline), unmeasured: true},
		"one client fails before":          {library: "lib", fails: between(-s, -s+requestEvery), unmeasured: true},
		"another library loses its reads":  {library: "lib", fails: readsFrom(-40 * ms)},
		"direct gets turned off":           {library: nats, fails: readsFrom(-40 * ms), unmeasured: true, lostGets: true},
		"turned off at the last moment":    {library: nats, fails: readsFrom(0), unmeasured: true, lostGets: true},
		"turned off, and no new leader":    {library: nats, fails: between(-40*ms, time.Hour), unmeasured: true, lostGets: true},
		"stuck on a silent NATS server":    {library: nats, fails: everyThird},
		"NATS serves nothing afterwards":   {library: nats, fails: between(0, time.Hour)},
		"NATS loses reads after baselines": {library: nats, fails: readsFrom(0), hasBaseline: true},
	} {
		r := reportOn(c.library, c.fails)
		r.HasBaseline = c.hasBaseline
		if (r.Unmeasured() != "") != c.unmeasured || r.LostDirectGets() != c.lostGets {
			t.Errorf("%s: the cause is %q, and direct gets were lost: %v", name, r.Unmeasured(), r.LostDirectGets())
		}
	}
}

// breakingLibrary has clients whose reads fail from some time on.
type breakingLibrary struct {
	plantedLibrary
	breaks time.Time
}

func (b *breakingLibrary) OpenLibraryClient(context.Context, driver.Setup) (driver.LibraryClient, error) {
	return breakingClient{plantedClient{plantedLibrary: &b.plantedLibrary}, b.breaks}, nil
}

type breakingClient struct {
	plantedClient
	breaks time.Time
}

var errBroken = errors.New("no responders")

func (c breakingClient) Get(context.Context, string) error {
	if time.Now().Before(c.breaks) {
		return nil
	}
	return errBroken
}

func TestTheCauseHasTheErrorOfTheClients(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const after = 10 * time.Second
		own := &breakingLibrary{breaks: time.Now().Add(after - Baseline)}
		report, _ := failWithAdapters(t, own, after, plantedAdapter{at: time.Hour}, plantedAdapter{at: time.Hour, early: Baseline})
		if !strings.Contains(report.Unmeasured(), errBroken.Error()) {
			t.Errorf("the cause is %q", report.Unmeasured())
		}
		healthy, broken := report.Adapters[0], report.Adapters[1]
		if healthy.Report == nil || healthy.Report.Unmeasured() != "" {
			t.Errorf("the healthy adapter was not measured: %s", healthy.Error)
		}
		if broken.Report != nil || !strings.Contains(broken.Error, "before the fault") {
			t.Errorf("the adapter that failed early has the error %q", broken.Error)
		}
	})
}

func TestALongErrorIsReducedToItsCause(t *testing.T) {
	refused := fmt.Errorf("connect: %w", errors.New("connection refused"))
	long := fmt.Errorf("%s: %w", strings.Repeat("127.0.0.1:26011 ", 5), refused)
	for name, c := range map[string]struct {
		err  error
		want string
	}{
		"short":             {fmt.Errorf("get: %w", errBroken), "get: no responders"},
		"long":              {long, refused.Error()},
		"one for each node": {fmt.Errorf("no node:\n%w", errors.Join(long, errBroken)), refused.Error()},
		"only text":         {errors.New("no leader\n\tat Client.get"), "no leader"},
	} {
		got := briefCause(c.err)
		if got != c.want {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}

func TestALateRequestDoesNotMoveTheFailure(t *testing.T) {
	const opened, after, outage = time.Minute, 5 * time.Second, 2 * time.Second
	for name, c := range map[string]struct{ opening, observing time.Duration }{
		"both on time":   {},
		"late opening":   {opening: time.Second},
		"late observing": {observing: time.Second},
	} {
		synctest.Test(t, func(t *testing.T) {
			failed := time.Now().Add(after)
			time.Sleep(c.opening)
			began := time.Now()
			all, err := OpenLibraries(t.Context(), nil, &breakingLibrary{breaks: failed}, driver.Setup{Timeout: time.Second}, LibraryRequest{RunTime: opened})
			if err != nil {
				t.Fatal(err)
			}
			defer all.Close()
			time.Sleep(time.Until(failed.Add(outage + c.observing)))
			report, err := all.Observe(t.Context(), LibraryRequest{RunTime: opened + after + outage, Since: outage, Outage: outage}, nil)
			if err != nil || report.Unmeasured() != "" || report.First != began.Add(openingTime).Sub(failed) {
				t.Errorf("%s: the first request was due at %v; not measured: %q, %v", name, report.First, report.Unmeasured(), err)
			}
		})
	}
}
