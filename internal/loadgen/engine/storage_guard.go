package engine

import (
	"context"
	"errors"
	"fmt"
	"math"
	"sync"
	"sync/atomic"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/loadgen/protocol"
	"github.com/benchctl/benchctl/internal/loadgen/quota"
	"github.com/benchctl/benchctl/internal/model/warning"
	"github.com/benchctl/benchctl/internal/text/format"
)

const (
	spaceTimeout = 2 * time.Second // timeout of one poll

	// Polls add to the measured load, so the more space is free, the less often the guard
	// polls.
	spacePollShortest = 25 * time.Millisecond
	spacePollLongest  = time.Second
	spacePollStep     = 2e9 // the polling interval is the free space divided by this many bytes, in seconds
)

var errNoSpaceReporter = errors.New("the driver cannot ask for it")

// spaceGuard keeps a run from filling an existing cluster. It sets the ceiling of the meter
// from the budget and from the latest reading of the cluster's usage. Only a successful poll
// can raise the ceiling, so the guard fails closed.
//
// Each load generator has its own guard, which allows it a share of the free space in
// proportion to its threads.
type spaceGuard struct {
	*meter
	reporter driver.SpaceReporter // nil if the store is none
	terms    protocol.StorageTerms
	stated   quota.Policy // at the start of the run
	share    float64
	threads  int64 // of this load generator
	cancel   context.CancelCauseFunc
	stopped  atomic.Bool
	live     atomic.Int64 // open live clients of this load generator
	allowance

	mu        sync.Mutex // threads take it only to stop the run
	headroom  headroom
	last      *driver.Space // the latest reading; nil if there is none
	policy    quota.Policy  // for the latest reading that had a limit
	failing   error         // of the latest poll
	failures  int           // failed polls
	firstFail error
	atBudget  bool
	reason    error // why the guard stopped the run
}

// guardSpace rejects a run if the existing cluster is nearly full. Otherwise it gives the
// threads a guard, and polls the cluster's usage. The returned function ends the polling and
// reports the space that the run used.
func (e *engine) guardSpace(ctx context.Context, store driver.Store) (end func(), err error) {
	if !e.Setup.External {
		return func() {}, nil
	}
	g := &spaceGuard{share: float64(e.own.Threads) / float64(e.Threads), threads: int64(e.own.Threads), cancel: e.cancel}
	g.meter = newMeter(driver.WriteCostOf(store), g.share)
	g.reporter, _ = store.(driver.SpaceReporter)
	before, err := g.begin(ctx, e.Storage)
	if err != nil {
		return nil, err
	}
	for _, w := range e.workers {
		w.guard, w.writes = g, make([]write, 0, max(cap(w.steps), maxRecipeWrites))
	}
	polling, stop := context.WithCancel(ctx)
	var watching sync.WaitGroup
	if g.terms.Heartbeat && e.own.First == 0 {
		watching.Go(e.startHeartbeat(ctx, polling.Done(), store))
	}
	if g.reporter != nil {
		watching.Go(func() { g.watch(polling) })
	}
	if g.cost.LeasePerSecond > 0 {
		threads := g.share * float64(quota.ThreadLeases(e.Load, e.Threads))
		watching.Go(func() { g.chargeRenewals(polling, threads) })
	}
	return func() {
		stop()
		watching.Wait()
		if !e.zero.IsZero() { // otherwise the run never started
			e.reportSpace(context.WithoutCancel(ctx), g, before)
		}
	}, nil
}

// begin takes the first reading, which it returns, and sets the first ceiling. `terms` is nil
// if benchctl has not inspected the cluster.
func (g *spaceGuard) begin(ctx context.Context, terms *protocol.StorageTerms) (*driver.Space, error) {
	space, err := g.poll(ctx)
	g.terms.Space = space
	if terms != nil {
		g.terms = *terms
	}
	g.stated = quota.Decide(g.terms.Space, g.terms.Limit)
	g.policy = g.stated
	g.ceiling.Store(g.budget())
	if space == nil {
		space = g.terms.Space
	}
	if space != nil {
		g.add(*space, time.Now(), 0)
		if limit := g.policy.Limit; g.policy.Full(space) {
			return nil, fmt.Errorf("the cluster is nearly full, so the run was not started: %s%s", g.policy.Usage(*space), g.advice(space.Used >= limit))
		}
	}
	if err != nil {
		g.fail(err)
	}
	return space, nil
}

// budget returns this load generator's part of the remaining budget.
func (g *spaceGuard) budget() int64 {
	if g.stated.Budget == 0 {
		return math.MaxInt64
	}
	return int64(g.share * float64(g.stated.Budget-g.terms.Spent))
}

func (g *spaceGuard) poll(ctx context.Context) (*driver.Space, error) {
	if g.reporter == nil {
		return nil, errNoSpaceReporter
	}
	ctx, cancel := context.WithTimeout(ctx, spaceTimeout)
	defer cancel()
	space, err := g.reporter.Space(ctx)
	switch {
	case err != nil:
		return nil, err
	case space.Used < 0:
		return nil, fmt.Errorf("the driver reported a usage of %d bytes", space.Used)
	}
	return &space, nil
}

// watch polls until ctx ends. It stops the run if the cluster is filling up.
func (g *spaceGuard) watch(ctx context.Context) {
	for {
		select {
		case <-ctx.Done():
			return
		case <-time.After(g.interval()):
		}
		began, held := time.Now(), g.held.Load()
		switch space, err := g.poll(ctx); {
		case ctx.Err() != nil:
			return
		case err != nil:
			g.fail(err)
		case g.add(*space, began, held):
			g.stop(func() error { return g.atLimit("") })
		}
	}
}

// chargeRenewals counts the renewals of the live clients' leases and of those of some threads, until ctx ends.
// The driver sends them by itself, so no thread reserves their space.
func (g *spaceGuard) chargeRenewals(ctx context.Context, threads float64) {
	const interval = 100 * time.Millisecond
	tick := time.NewTicker(interval)
	defer tick.Stop()
	for last := time.Now(); ; {
		select {
		case <-ctx.Done():
			return
		case now := <-tick.C:
			amount := int64(math.Ceil((threads + float64(g.live.Load())) * g.cost.LeasePerSecond * now.Sub(last).Seconds()))
			last = now
			if amount > 0 && !g.reserve(amount) {
				g.refuse(amount)
				return
			}
			g.held.Add(amount)
		}
	}
}

// noteLiveClients tells the guard, if there is one, how many live clients now renew their leases.
func (e *engine) noteLiveClients(n int) {
	if g := e.workers[0].guard; g != nil {
		g.live.Store(int64(n))
	}
}

func (g *spaceGuard) fail(err error) {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.failing, g.failures = err, g.failures+1
	if g.firstFail == nil {
		g.firstFail = err
	}
}

// interval returns the time until the next poll. Only the polling goroutine may call it.
func (g *spaceGuard) interval() time.Duration {
	if g.policy.Limit == 0 {
		return spacePollLongest
	}
	seconds := min(float64(g.policy.Limit-g.last.Used)/spacePollStep, spacePollLongest.Seconds())
	return max(time.Duration(seconds*float64(time.Second)), spacePollShortest)
}

// add records the result of a poll that began at the given time and held space, and moves the
// ceiling. It reports whether the cluster is too full for the run to go on.
func (g *spaceGuard) add(space driver.Space, began time.Time, held int64) (full bool) {
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.last != nil && space.Limit > 0 && space.Limit != g.last.Limit {
		// The reading is from another node, so the difference in usage is not growth.
		for i := range g.headroom.readings {
			g.headroom.readings[i].used += float64(space.Used - g.last.Used)
		}
	}
	if space.Limit <= 0 && g.last != nil { // a limit stays in force when it can no longer be read
		space.Limit, space.Setting = g.last.Limit, g.last.Setting
	}
	g.last, g.failing = &space, nil
	given := g.terms.Limit
	if g.stated.Budget > 0 {
		given = 0 // it is a budget
	}
	if policy := quota.Decide(&space, given); policy.Limit > 0 {
		g.policy = policy
	}
	reserve := g.headroom.add(spaceReading{
		at: began, used: float64(space.Used), held: float64(held) / g.share, open: float64(max(g.lasting()-held, 0)) / g.share,
	})
	if g.policy.Limit == 0 {
		return false
	}
	stop := quota.StopAt*float64(g.policy.Limit) - reserve
	g.ceiling.Store(min(g.budget(), int64(g.share*g.headroom.ceiling(stop))))
	return float64(space.Used) >= stop
}

// admit reserves the space of an operation. If there is none, it stops the run.
func (g *spaceGuard) admit(amount int64) bool {
	if g.stopped.Load() {
		return false
	}
	if g.reserve(amount) {
		if g.leftInPhase() <= 0 && g.usedUp.CompareAndSwap(false, true) {
			g.endPhase()
		}
		return true
	}
	g.refuse(amount)
	return false
}

// admitAhead reserves the space of one more operation for a batch that has already reserved
// `batch` bytes. It leaves enough space for the other threads, and never stops the run.
func (g *spaceGuard) admitAhead(batch, amount int64) bool {
	free := min(g.ceiling.Load()-g.charged.Load(), g.leftInPhase())
	return !g.stopped.Load() && batch+amount <= free/(2*g.threads) && g.reserve(amount)
}

// refuse stops the run because the next write does not fit.
func (g *spaceGuard) refuse(amount int64) {
	g.stop(func() error {
		if g.ceiling.Load() < g.budget() {
			pending := float64(g.charged.Load()+amount)/g.share - g.headroom.ceiling(float64(g.last.Used))
			return g.atLimit(fmt.Sprintf(", and the run's latest writes need up to %s more", format.Size(int64(max(pending, float64(amount))))))
		}
		g.atBudget = true
		earlier := ""
		if g.terms.Spent > 0 {
			earlier = ", of which " + format.Size(min(g.terms.Spent, g.stated.Budget)) + " went to other runs"
		}
		return fmt.Errorf("stopped the run before it exceeded %s%s", g.stated.DescribeBudget(), earlier)
	})
}

// atLimit returns the error of a run that came too close to the limit.
func (g *spaceGuard) atLimit(pending string) error {
	g.atBudget = g.policy.Given
	if g.failing != nil {
		pending += " (the usage can no longer be read: " + protocol.Line(g.failing.Error()) + ")"
	}
	return fmt.Errorf("stopped the run before it could fill the cluster: %s%s%s", g.policy.Usage(*g.last), pending, g.advice(false))
}

// check stops the run if an operation failed because the store is out of space.
func (g *spaceGuard) check(err error) {
	if errors.Is(err, driver.ErrNoSpace) {
		g.stop(func() error {
			advice := g.advice(true)
			if advice == "" {
				advice = "; free some space or raise the store's limit"
			}
			return fmt.Errorf("stopped the run because the cluster rejected a write: %s%s", protocol.Line(saying(err)), advice)
		})
	}
}

// stop ends the run for the first reason that arises. It calls `why` with the lock held.
func (g *spaceGuard) stop(why func() error) {
	if g.stopped.CompareAndSwap(false, true) {
		g.mu.Lock()
		defer g.mu.Unlock()
		g.reason = why()
		g.cancel(g.reason)
	}
}

// advice returns the driver's instructions for freeing space, each after a semicolon. `full`
// means that the store has run out of space.
func (g *spaceGuard) advice(full bool) (text string) {
	if g.last != nil && g.last.Reclaim != "" {
		text += "; " + g.last.Reclaim
	}
	if g.last != nil && g.last.Recover != "" && full {
		text += "; " + g.last.Recover
	}
	return text
}

// reportSpace sends the space that the run used, and describes the space that will stay in use
// after the run's keys are removed. If an event cannot be sent, the run's final event fails
// too, and that error is reported.
func (e *engine) reportSpace(ctx context.Context, g *spaceGuard, before *driver.Space) {
	g.mu.Lock() // a hung thread may still stop the run
	use, policy := protocol.StorageUse{Bytes: g.lasting(), AtBudget: g.atBudget}, g.policy
	reason := g.reason
	if g.failures > 0 && policy.Limit > 0 {
		e.warn(warning.StoragePollsFailed.New(warning.Count("times", g.failures, "time"), warning.Detail(protocol.Line(g.firstFail.Error()))))
	}
	g.mu.Unlock()
	if e.Storage != nil {
		_ = e.outbox.Put(protocol.StorageUsed(use))
	}
	if reason != nil && e.Storage != nil {
		_ = e.outbox.Put(protocol.Incident(time.Since(e.zero), driver.Incident{Kind: protocol.SpaceStop, Detail: protocol.Line(reason.Error())}))
	}
	if before == nil || before.Reclaim == "" || e.own.First != 0 {
		return
	}
	var left string
	switch after, err := g.poll(ctx); {
	case err != nil && use.Bytes > 0:
		left = "the cluster's storage usage could not be read after the run, and removing the keys does not free their space: " + before.Reclaim
	case err == nil && after.Used > before.Used:
		left = fmt.Sprintf("the cluster's storage grew by %s during the run, and removing the keys does not free that space: %s; %s",
			format.Size(after.Used-before.Used), policy.Usage(*after), before.Reclaim)
	default:
		return
	}
	_ = e.outbox.Put(protocol.Incident(time.Since(e.zero), driver.Incident{Kind: protocol.SpaceLeft, Detail: left}))
}
