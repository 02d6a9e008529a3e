package failover

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/loadgen/adapter"
)

const (
	plantedOutage = 2 * time.Second
	plantedExpiry = 6 * time.Second
)

// plantedAdapter speaks the protocol in virtual time. Its times are relative to the failure.
type plantedAdapter struct {
	back     time.Duration // until which its library loses requests, if that is after the outage
	early    time.Duration // by which it begins to lose requests before the failure
	abandons bool          // its keys expire
	shipped  bool
	mute     bool   // it never greets
	hasty    bool   // it does not wait for the store
	fakes    string // an operation that it only acknowledges
	ignores  string
	rejects  string
	repeats  string

	at, every     time.Duration // when it has the following trouble
	pauses        time.Duration
	dies, babbles bool
}

type plantedCluster struct {
	failed time.Time
	keys   sync.Map // true if the key expires
}

func (c *plantedCluster) present(_ context.Context, key string) (bool, error) {
	expires, found := c.keys.Load(key)
	expired := expires == true && time.Since(c.failed) > plantedOutage+plantedExpiry
	return found && !expired || strings.Contains(key, "library"), nil
}

func (p plantedAdapter) serve(ctx context.Context, c *plantedCluster, stdin io.Reader, stdout *io.PipeWriter) {
	if !p.mute {
		fmt.Fprintln(stdout, "benchctl-adapter 1 lib 2.0")
	}
	for lines := bufio.NewScanner(stdin); lines.Scan(); {
		if time.Since(c.failed) >= p.at {
			p.misbehave(ctx, stdout)
		}
		words := strings.Fields(lines.Text())
		id, operation := words[0], words[1]
		since := time.Since(c.failed)
		down := !p.hasty && since >= -p.early && since < max(p.back, plantedOutage)
		if operation == p.ignores || down && operation != "ping" {
			continue
		}
		if operation != p.fakes && (operation == "put" || operation == "join") {
			c.keys.Store(words[3], p.abandons)
		}
		switch operation {
		case p.rejects:
			fmt.Fprintln(stdout, id, "error no\x1b way")
		case p.repeats:
			fmt.Fprintf(stdout, "%s ok\n%[1]s ok\n", id)
		default:
			fmt.Fprintln(stdout, id, "ok")
		}
	}
}

func (p *plantedAdapter) misbehave(ctx context.Context, stdout *io.PipeWriter) {
	if p.dies {
		stdout.CloseWithError(errors.New("died"))
	}
	if p.babbles {
		fmt.Fprintln(stdout, "Reconnecting...")
	}
	select {
	case <-time.After(p.pauses):
	case <-ctx.Done():
	}
	p.at += p.every
	if p.every == 0 {
		p.at = time.Hour
	}
}

// failWithAdapters lets the leader fail after some time, and returns the report and the time of its arrival.
func failWithAdapters(t *testing.T, own driver.LibraryOpener, after time.Duration, planted ...plantedAdapter) (LibraryReport, time.Duration) {
	t.Helper()
	c := &plantedCluster{failed: time.Now().Add(after)}
	o := opening{driver: own, setup: driver.Setup{Timeout: time.Second}, present: c.present}
	o.request.Members = 5
	byName := map[string]plantedAdapter{}
	for i, p := range planted {
		name := fmt.Sprint(i)
		byName[name] = p
		o.request.Adapters = append(o.request.Adapters, adapter.Program{Name: name, Command: []string{name}, Shipped: p.shipped})
	}
	o.start = func(ctx context.Context, command []string, _ driver.Setup, _ time.Duration) (*adapter.Adapter, error) {
		stdin, requests := io.Pipe()
		replies, stdout := io.Pipe()
		t.Cleanup(func() {
			stdin.Close()
			stdout.Close()
		})
		go byName[command[0]].serve(t.Context(), c, stdin, stdout)
		return adapter.Attach(ctx, requests, replies)
	}
	all, err := o.open(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	defer all.Close()
	if time.Now().After(c.failed) {
		t.Fatalf("the clients were ready %v too late", time.Since(c.failed))
	}
	time.Sleep(time.Until(c.failed.Add(plantedOutage)))
	report, err := all.Observe(t.Context(), LibraryRequest{Since: plantedOutage, Outage: plantedOutage, StoreBack: true}, c.present)
	if err != nil {
		t.Fatal(err)
	}
	return report, time.Since(c.failed)
}

func describeResult(a AdapterReport) string {
	switch {
	case a.Report == nil:
		return a.Error
	case a.Report.MembersLost == nil:
		return "unknown keys"
	case a.Report.AtLeast:
		return fmt.Sprintf("not back, %d lost", *a.Report.MembersLost)
	}
	return fmt.Sprintf("back in %v, %d lost", a.Report.Back.Round(time.Second), *a.Report.MembersLost)
}

func TestAnAdaptersTroubleIsNeverTheStores(t *testing.T) {
	const s, ms, never = time.Second, time.Millisecond, time.Hour
	const healthy, starved = "back in 2s, 0 lost", "blocked or lacked CPU time"
	for name, c := range map[string]struct {
		adapter plantedAdapter
		delay   time.Duration // of the failure
		want    string
	}{
		"late":                    {plantedAdapter{back: 5 * s}, 0, "back in 5s, 0 lost"},
		"stuck":                   {plantedAdapter{back: never, abandons: true}, 0, "not back, 5 lost"},
		"stuck, with hiccups":     {plantedAdapter{back: never, abandons: true, pauses: 600 * ms, every: 2 * s}, 0, "not back, 5 lost"},
		"abandons its leases":     {plantedAdapter{abandons: true, shipped: true}, 0, "back in 2s, 5 lost"},
		"a hiccup in the outage":  {plantedAdapter{pauses: s}, 0, healthy},
		"never closes":            {plantedAdapter{ignores: "close"}, 0, healthy},
		"never greets":            {plantedAdapter{mute: true}, 30 * s, "no greeting"},
		"never opens":             {plantedAdapter{ignores: "open"}, 30 * s, "open a client: the adapter did not reply"},
		"never joins":             {plantedAdapter{ignores: "join"}, 17 * s, "ephemeral key: the adapter did not reply"},
		"cannot open":             {plantedAdapter{rejects: "open"}, 0, "open a client: no way"},
		"rejects pings":           {plantedAdapter{rejects: "ping"}, 0, "rejected a ping"},
		"replies twice":           {plantedAdapter{repeats: "get"}, 0, "replied twice"},
		"fakes puts":              {plantedAdapter{fakes: "put"}, 0, "a put, but the key is not"},
		"fakes joins":             {plantedAdapter{fakes: "join"}, 0, "a join, but the key is not"},
		"does not wait":           {plantedAdapter{hasty: true}, 0, "the store accepted none"},
		"dies before":             {plantedAdapter{dies: true, at: -2 * s}, 0, "died"},
		"dies during":             {plantedAdapter{dies: true, at: s, abandons: true}, 0, "died"},
		"dies after":              {plantedAdapter{dies: true, at: 10 * s, abandons: true}, 0, "died"},
		"prints rubbish":          {plantedAdapter{babbles: true}, 0, "instead of a reply"},
		"stops reading":           {plantedAdapter{pauses: never}, 0, "answered no ping"},
		"hangs at the end":        {plantedAdapter{pauses: never, at: 10 * s}, 0, "answered no ping"},
		"suspended":               {plantedAdapter{pauses: 3 * s}, 0, starved},
		"suspended when back":     {plantedAdapter{pauses: s, at: 4 * s}, 0, starved},
		"misses a renewal":        {plantedAdapter{pauses: 3 * s, at: 6 * s, abandons: true}, 0, starved},
		"starved":                 {plantedAdapter{pauses: 700 * ms, every: s}, 0, starved},
		"starved while it starts": {plantedAdapter{pauses: 700 * ms, every: s, at: -13 * s}, 10 * s, starved},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				report, took := failWithAdapters(t, &plantedLibrary{session: plantedExpiry}, 4*s+c.delay, c.adapter, plantedAdapter{})
				got := describeResult(report.Adapters[0])
				if !strings.Contains(got, c.want) || took > 16*s {
					t.Errorf("got %q after %v, want %q", got, took, c.want)
				}
				own := describeResult(AdapterReport{Report: &report})
				other := describeResult(report.Adapters[1])
				if own != healthy || other != healthy {
					t.Errorf("the driver's clients: %s; the other adapter: %s", own, other)
				}
			})
		})
	}
}

// sessionLibrary has sessions that every request renews.
type sessionLibrary struct{ *plantedLibrary }

func (sessionLibrary) Library(driver.Setup) driver.Library {
	return driver.Library{SessionTimeout: plantedExpiry}
}

func TestOnlySessionsThatMayBeAbandonedAreAwaited(t *testing.T) {
	for _, shipped := range []bool{false, true} {
		synctest.Test(t, func(t *testing.T) {
			report, took := failWithAdapters(t, sessionLibrary{&plantedLibrary{}}, 4*time.Second, plantedAdapter{shipped: shipped})
			got := describeResult(report.Adapters[0])
			if got != "back in 2s, 0 lost" || (took < plantedOutage+plantedExpiry) != shipped {
				t.Errorf("shipped: %v; got %q after %v", shipped, got, took)
			}
		})
	}
}

func TestAdaptersGiveWayToTheDriversClients(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		own := &plantedLibrary{session: plantedExpiry, failed: time.Now().Add(2 * time.Second), hangs: 9 * time.Second}
		report, _ := failWithAdapters(t, own, 16*time.Second, plantedAdapter{})
		if report.Back != plantedOutage || !strings.Contains(report.Adapters[0].Error, "while the adapters ran") {
			t.Errorf("back in %v; the adapter: %s", report.Back, describeResult(report.Adapters[0]))
		}
	})
}
