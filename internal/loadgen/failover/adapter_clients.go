package failover

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/loadgen/adapter"
	"github.com/benchctl/benchctl/internal/model/load"
)

const (
	longestLag = time.Second // of a read behind an acknowledged write

	// A pause of longestPause always spoils a result. Shorter ones may account for backTolerance of the time until
	// the clients are back, or for stuckTolerance of the time for which they were not.
	longestPause   = 2 * time.Second
	backTolerance  = time.Second
	stuckTolerance = 5 * time.Second
)

// adapterGroup is the group of clients that one adapter supplies.
type adapterGroup struct {
	program adapter.Program
	number  int
	adapter *adapter.Adapter
	clients *Library
	err     error // why it is not measured
}

// try executes a step, unless an earlier one has failed. A failure ends the adapter and its requests.
func (g *adapterGroup) try(ctx context.Context, step func(context.Context) error) {
	if g.err != nil {
		return
	}
	ctx, cancel := g.adapter.While(ctx)
	defer cancel()
	err := step(ctx)
	if err != nil {
		g.err = g.adapter.Fail(err)
		g.clients.Close()
	}
}

func (g *adapterGroup) connect(ctx context.Context, o opening) {
	if g.program.Error != "" {
		g.err = errors.New(g.program.Error)
		return
	}
	ctx, cancel := context.WithTimeout(ctx, adapter.LongestStart)
	defer cancel()
	own := o.driver.Library(o.setup)
	g.adapter, g.err = o.start(ctx, g.program.Command, o.setup, own.SessionTimeout)
	g.try(ctx, func(ctx context.Context) error {
		go g.adapter.Watch()
		about := g.adapter.Library(o.setup)
		about.SessionTimeout = own.SessionTimeout
		about.RenewalInterval = own.RenewalInterval
		g.clients = newGroup(about, o.setup, o.request, fmt.Sprintf("adapter%d", g.number))
		g.clients.value = bytes.Repeat([]byte("x"), valueSize)
		return g.clients.begin(ctx, g.adapter, o.setup)
	})
}

// join creates the ephemeral keys, and finds all keys in the store. One that never existed would count as lost.
func (g *adapterGroup) join(ctx context.Context, o opening) error {
	ctx, cancel := context.WithTimeout(ctx, 2*LongestJoin)
	defer cancel()
	err := findKey(ctx, o.present, "put", g.clients.key)
	if err == nil && g.clients.about.SessionTimeout > 0 {
		err = g.clients.join(ctx, o.request)
	}
	for number := 0; err == nil && number < len(g.clients.members); number++ {
		err = findKey(ctx, o.present, "join", g.clients.memberKey(number))
	}
	return err
}

func findKey(ctx context.Context, present presence, operation, key string) error {
	began := time.Now()
	for {
		last := time.Since(began) >= longestLag
		found, err := present(ctx, key)
		switch {
		case found:
			return nil
		case last && err != nil:
			return fmt.Errorf("check the adapter's %s in the store: %w", operation, err)
		case last:
			return fmt.Errorf("the adapter acknowledged a %s, but the key is not in the store", operation)
		}
		time.Sleep(driver.RecoveryPoll)
	}
}

func (g *adapterGroup) settle(ctx context.Context, opened time.Time) error {
	err := g.clients.settle(ctx, opened)
	if err == nil {
		return nil
	}
	pauses, _ := g.adapter.Pauses() // try reports the adapter's own failure
	longest := longestSince(pauses, opened)
	if longest > 0 {
		return starvation(longest)
	}
	return err
}

func (g *adapterGroup) observe(ctx context.Context, r LibraryRequest, failed time.Time, present presence) (LibraryReport, error) {
	report, err := g.clients.awaitRecovery(ctx, r, failed, 0)
	if err == nil && report.Unmeasured() != "" {
		return report, errors.New(report.Unmeasured())
	}
	if err == nil {
		err = g.checkTiming(report, r.Outage, failed)
	}
	if err != nil || report.Members == 0 || !r.StoreBack {
		return report, err
	}
	// An adapter does not report an abandoned session, so its key must get the time to expire. A shipped adapter
	// keeps its sessions, and if every request renews them, served requests prove that none is about to expire.
	renewed := g.program.Shipped && report.RenewalInterval == 0 && !report.AtLeast
	if !renewed {
		expiry := report.SessionTimeout + expirySlack
		if expiry > LongestObservation {
			return report, nil
		}
		select {
		case <-ctx.Done():
			return report, ctx.Err()
		case <-time.After(time.Until(failed.Add(r.Outage + expiry))):
		}
	}
	report.MembersLost = g.clients.lostMembers(ctx, present)
	pauses, err := g.adapter.Pauses()
	longest := longestSince(pauses, g.clients.began)
	lostSome := report.MembersLost != nil && *report.MembersLost > 0
	if lostSome && longest >= min(longestPause, report.SessionTimeout/3) {
		return report, starvation(longest)
	}
	return report, err
}

// checkTiming rejects a recovery time that may be the adapter's doing, and not the library's.
func (g *adapterGroup) checkTiming(report LibraryReport, outage time.Duration, failed time.Time) error {
	pauses, err := g.adapter.Pauses()
	if err != nil {
		return err
	}
	_, disrupted := g.clients.lastDisruption(failed)
	if disrupted == 0 && outage >= load.FailoverCalm {
		return errors.New("the adapter acknowledged every put while the store accepted none")
	}
	unexplained, _ := g.clients.lastDisruptionExcept(failed, func(due time.Time) bool {
		return slices.ContainsFunc(pauses, func(p adapter.Pause) bool {
			// A pause delays the requests in flight, and its backlog may take as long again.
			return due.After(p.Began.Add(-load.FailoverStall)) && due.Before(p.Began.Add(2*p.Length))
		})
	})
	tolerance := backTolerance
	if report.AtLeast {
		tolerance = stuckTolerance
	}
	longest := longestSince(pauses, failed)
	if longest >= longestPause || report.Back > max(unexplained, outage)+tolerance {
		return starvation(longest)
	}
	return nil
}

func longestSince(pauses []adapter.Pause, since time.Time) (longest time.Duration) {
	for _, p := range pauses {
		if p.Began.Add(p.Length).After(since) {
			longest = max(longest, p.Length)
		}
	}
	return longest
}

func starvation(longest time.Duration) error {
	return fmt.Errorf("the adapter was blocked or lacked CPU time: a ping took %.1f s", longest.Seconds())
}

func (g *adapterGroup) close() {
	if g.err == nil {
		g.clients.Close()
		g.adapter.Close()
	}
}
