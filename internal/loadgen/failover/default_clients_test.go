package failover

import (
	"context"
	"errors"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/model/load"
)

// plantedLibrary has clients of which every fifth hangs for some time after the failure.
type plantedLibrary struct {
	hangs, session time.Duration
	givesUp        bool   // the hanging clients give up their sessions
	refuses        bool   // the seventh client cannot be opened
	remedy         string // the option with which clients hang only for that time
	loses          bool   // a request that hangs is never answered

	failed       time.Time
	opened, open atomic.Int64
}

func (p *plantedLibrary) Library(driver.Setup) driver.Library {
	return driver.Library{Name: "planted", SessionTimeout: p.session, RenewalInterval: p.session / 3, RemedyOption: p.remedy}
}

func (p *plantedLibrary) OpenLibraryClient(_ context.Context, setup driver.Setup) (driver.LibraryClient, error) {
	if setup.Options["hangs"] != "" {
		hangs, err := time.ParseDuration(setup.Options["hangs"])
		if err != nil {
			return nil, err
		}
		p.open.Add(1)
		return plantedClient{p, true, hangs}, nil
	}
	number := p.opened.Add(1) - 1
	if p.refuses && number == 6 {
		return nil, driver.ErrUnavailable
	}
	p.open.Add(1)
	return plantedClient{p, number%5 == 0, p.hangs}, nil
}

type plantedClient struct {
	*plantedLibrary
	stuck bool
	hangs time.Duration
}

func (c plantedClient) Get(ctx context.Context, _ string) error {
	if !c.stuck || time.Now().Before(c.failed) {
		return nil
	}
	if c.loses && time.Since(c.failed) < c.hangs {
		<-ctx.Done()
		return ctx.Err()
	}
	select {
	case <-time.After(time.Until(c.failed.Add(c.hangs))):
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}

func (c plantedClient) Put(ctx context.Context, key string, _ []byte) error { return c.Get(ctx, key) }
func (plantedClient) Join(context.Context, string) error                    { return nil }
func (c plantedClient) Expired() bool                                       { return c.stuck && c.givesUp }
func (c plantedClient) Close() error                                        { c.open.Add(-1); return nil }

func TestLibraryClientsAreObservedUntilTheirFateIsKnown(t *testing.T) {
	const s, never, outage, unknown = time.Second, time.Hour, time.Second, -1
	for name, c := range map[string]struct {
		hangs, session                 time.Duration
		givesUp, unreadable, storeDown bool

		back, observed time.Duration
		atLeast        bool
		failed         int64
		lost           int
	}{
		"healthy":                {session: 18 * s, back: outage, observed: 3 * s},
		"late":                   {hangs: 11 * s, session: 18 * s, back: 11 * s, observed: 13 * s, failed: 240},
		"late, without a lease":  {hangs: 11 * s, session: 5 * s, givesUp: true, back: 11 * s, observed: 13 * s, failed: 240, lost: 10},
		"never":                  {hangs: never, session: 18 * s, back: 22 * s, observed: 22 * s, atLeast: true, failed: 680, lost: 2},
		"a very long session":    {hangs: never, session: never, back: 121 * s, observed: 121 * s, atLeast: true, failed: 4640, lost: unknown},
		"the keys are not known": {session: 18 * s, unreadable: true, back: outage, observed: 3 * s, lost: unknown},
		"the store is down":      {session: 18 * s, storeDown: true, back: outage, observed: outage, atLeast: true, lost: unknown},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				p := &plantedLibrary{hangs: c.hangs, session: c.session, givesUp: c.givesUp, failed: time.Now().Add(4 * s)}
				l, err := OpenLibrary(t.Context(), p, driver.Setup{Timeout: 5 * s}, LibraryRequest{Members: 50})
				if err != nil {
					t.Fatal(err)
				}
				time.Sleep(time.Until(p.failed.Add(outage)))
				present := func(_ context.Context, key string) (bool, error) {
					if c.unreadable {
						return false, driver.ErrTimeout
					}
					stuck := strings.HasSuffix(key, "-0") || strings.HasSuffix(key, "-5")
					return !stuck || time.Since(p.failed) < outage+c.session, nil
				}
				all := &Libraries{Library: l}
				got, err := all.Observe(t.Context(), LibraryRequest{Since: outage, Outage: outage, StoreBack: !c.storeDown}, present)
				observed := time.Since(p.failed)
				l.Close()
				lost := unknown
				if got.MembersLost != nil {
					lost = *got.MembersLost
				}
				if err != nil || got.Back > c.back || got.Back < c.back-600*time.Millisecond || observed != c.observed || got.AtLeast != c.atLeast || lost != c.lost || got.Members != 50 {
					t.Errorf("after %v: back in %v (at least: %v), %d of %d lost: %v", observed, got.Back, got.AtLeast, lost, got.Members, err)
				}
				if got.Failed < c.failed || got.Failed > c.failed+1 || got.Requests <= got.Failed || p.open.Load() != 0 {
					t.Errorf("%d of %d requests failed, and %d clients are open", got.Failed, got.Requests, p.open.Load())
				}
			})
		})
	}
}

// observePlanted fails the leader of some clients, and reports on them.
func observePlanted(t *testing.T, p *plantedLibrary, timeout time.Duration) (report LibraryReport) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		const outage = time.Second
		p.failed = time.Now().Add(4 * time.Second)
		l, err := OpenLibrary(t.Context(), p, driver.Setup{Timeout: timeout}, LibraryRequest{})
		if err != nil {
			t.Fatal(err)
		}
		defer l.Close()
		time.Sleep(time.Until(p.failed.Add(outage)))
		all := &Libraries{Library: l}
		report, err = all.Observe(t.Context(), LibraryRequest{Since: outage, Outage: outage, StoreBack: true}, nil)
		if err != nil {
			t.Fatal(err)
		}
	})
	if p.open.Load() != 0 {
		t.Errorf("%d clients are left open", p.open.Load())
	}
	return report
}

func TestNoTimeoutIsAPartOfBack(t *testing.T) {
	for _, disrupted := range []time.Duration{1700 * time.Millisecond, 14 * time.Second} {
		for _, timeout := range []time.Duration{2 * time.Second, 5 * time.Second, 10 * time.Second} {
			got := observePlanted(t, &plantedLibrary{hangs: disrupted, loses: true, session: 18 * time.Second}, timeout)
			if got.AtLeast || (got.Back-disrupted).Abs() > 50*time.Millisecond {
				t.Errorf("with a timeout of %v, a disruption of %v ends after %v (at least: %v)", timeout, disrupted, got.Back, got.AtLeast)
			}
			earlier := got
			earlier.BackIsDue = false
			earlier.Back += timeout
			earlier.Correct(time.Second)
			settled := got.Due(len(got.Latencies)) > got.Back // only then did an earlier release know the end
			if settled && (earlier.Back != got.Back || earlier.Failed != got.Failed || earlier.Requests != got.Requests) {
				t.Errorf("an earlier report is corrected to %v and %d failed, want %v and %d", earlier.Back, earlier.Failed, got.Back, got.Failed)
			}
		}
	}
}

func TestTheRemedyIsMeasuredInTheSameFailover(t *testing.T) {
	got := observePlanted(t, &plantedLibrary{hangs: time.Hour, loses: true, remedy: "planted.hangs=30s"}, 5*time.Second)
	if !got.AtLeast || got.Remedied == nil || got.Remedied.AtLeast || got.Remedied.Back.Round(time.Second) != 30*time.Second {
		t.Errorf("the default clients are back: %v, and those with the remedy: %+v", !got.AtLeast, got.Remedied)
	}
	got = observePlanted(t, &plantedLibrary{remedy: "planted.hangs=nonsense"}, 5*time.Second)
	if got.AtLeast || got.Remedied != nil || got.RemedyError == "" {
		t.Errorf("a remedy that cannot be opened gives %+v and the error %q", got.Remedied, got.RemedyError)
	}
}

func TestLibraryClientsNeedAHealthyDeployedCluster(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := &plantedLibrary{refuses: true}
		_, err := OpenLibrary(t.Context(), p, driver.Setup{External: true}, LibraryRequest{})
		if err == nil || p.opened.Load() > 0 {
			t.Errorf("an existing cluster got %d clients: %v", p.opened.Load(), err)
		}
		_, err = OpenLibrary(t.Context(), p, driver.Setup{}, LibraryRequest{})
		if !errors.Is(err, driver.ErrUnavailable) || p.open.Load() != 0 {
			t.Errorf("%d clients are left open: %v", p.open.Load(), err)
		}
	})
}

func TestMembersJoinOverAWholeRenewalBeforeASilence(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		began := time.Now()
		p := &plantedLibrary{session: 18 * time.Second}
		l, err := OpenLibrary(t.Context(), p, driver.Setup{Timeout: time.Second}, LibraryRequest{Members: 6, Silent: true})
		if err != nil {
			t.Fatal(err)
		}
		defer l.Close()
		if took := time.Since(began); took != openingTime+6*time.Second+load.FailoverCalm || len(l.members) != 6 {
			t.Errorf("%d members joined within %v", len(l.members), took)
		}
	})
}
