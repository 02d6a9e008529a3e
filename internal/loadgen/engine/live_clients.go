package engine

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"runtime"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/loadgen/protocol"
	"github.com/benchctl/benchctl/internal/model/load"
	"github.com/benchctl/benchctl/internal/text/format"
)

const (
	liveOpenAtOnce  = 64
	liveOpenEvery   = 500 * time.Microsecond // paces the opening, which also spreads the renewals
	liveCloseAtOnce = 256
	liveMemoryEvery = 256 // clients that are opened between two checks of the free memory

	// liveDirectory is the number of keys per directory. List has no paging, and stores limit
	// the size of a reply.
	liveDirectory = 1000
)

// liveClients are sessions that each hold one ephemeral key and execute no operations. Their
// client library renews the lease. They are opened before a phase, and are checked and closed
// after it. The clients of a warm-up carry over to a next phase that has the same number.
type liveClients struct {
	all      int              // of all load generators
	first    int              // number of this load generator's first client
	prefix   string           // of their keys, with a trailing slash
	sessions []driver.Session // by client; nil unless the client has its key
	opening  time.Duration
	monitor  *generatorMonitor

	threads  []*worker // set if the sessions are theirs: see markThreadLeases
	unmarked error     // why the threads' sessions have no keys
}

func (e *engine) newLiveClients(stage, first, n int) *liveClients {
	return &liveClients{first: first, prefix: fmt.Sprintf("%s/live%d/", e.KeyPrefix, stage), sessions: make([]driver.Session, n), monitor: startMonitor()}
}

// nodeOf returns the node to which a live client first connected.
func (e *engine) nodeOf(c *liveClients, number, nodes int) int {
	if c.threads != nil {
		return c.threads[number-c.first].opened % nodes
	}
	return e.sessionNumber(load.AimAny, number) % nodes
}

func (c *liveClients) directory(number int) string {
	return fmt.Sprintf("%s%d/", c.prefix, number/liveDirectory)
}

func (c *liveClients) key(number int) string { return fmt.Sprint(c.directory(number), number) }

// openLiveClients provides the live clients of a stage. It returns nil if the run is stopped.
func (e *engine) openLiveClients(ctx context.Context, index int, stage load.Stage) error {
	if e.live != nil && e.live.all == stage.LiveClients {
		return nil
	}
	e.closeLiveClients()
	if stage.LiveClients == 0 {
		if stage.HoldsLeases() && ctx.Err() == nil {
			e.markThreadLeases(ctx, index)
		}
		return nil
	}
	first, n := e.LiveClients(stage.LiveClients)
	e.live = e.newLiveClients(index, first, n)
	e.live.all = stage.LiveClients
	var err error
	if len(e.clients) > 0 {
		e.live.prefix = e.KeyPrefix + "/live/"
	} else {
		err = checkConnections(e.connectionsOf(n), len(e.Setup.Endpoints))
	}
	if err == nil {
		err = e.connectLiveClients(ctx)
		e.noteLiveClients(n)
	}
	if err == nil || ctx.Err() != nil {
		return nil
	}
	report := e.liveReport()
	opened, _ := report.Total()
	progress := fmt.Sprintf("%s of %s", format.Integer(opened), format.Count(n, "live client"))
	if limit := e.live.monitor.blame(err, e.Setup.Timeout); limit != nil {
		report.Limit, report.Error = limit.resource, limit.detail
		err = fmt.Errorf("the load generator, not the store, ran out of %s with %s open: %w", limit.resource, progress, limit)
	} else {
		report.Refused, report.Error = true, err.Error()
		err = fmt.Errorf("the store accepted only %s: %w", progress, err)
	}
	return cmp.Or(e.outbox.Put(protocol.LiveClients(index, report)), err)
}

// connectionsOf returns the connections that n sessions use, or -1 if that is unknown.
func (e *engine) connectionsOf(n int) int {
	switch g := e.guarantees; {
	case g.Connections < 0 || g.SharedConnections < 0:
		return -1
	case g.SharedConnections > 0:
		return min(n, g.SharedConnections)
	default:
		return n * g.Connections
	}
}

// connectLiveClients opens the sessions and creates their keys. It stops at the first error.
func (e *engine) connectLiveClients(run context.Context) error {
	c := e.live
	began := time.Now()
	busy := cpuTime()
	defer func() { c.opening = time.Since(began) }()
	limit := protocol.LiveClientsTimeout(len(c.sessions))
	group, ctx := errgroup.WithContext(run)
	pace := newOpener(liveOpenAtOnce, e.Setup.Timeout)
	gap := e.joinGap(len(c.sessions))
	e.joined = true
	var err error
	for i := 0; i < len(c.sessions) && ctx.Err() == nil; i++ {
		if i%liveMemoryEvery == liveMemoryEvery-1 {
			err = checkMemory()
		}
		if took := time.Since(began); took > limit {
			err = fmt.Errorf("opening them took more than %v", limit)
			saturated := (cpuTime() - busy).Seconds() > 0.9*took.Seconds()*float64(runtime.GOMAXPROCS(0))
			c.monitor.stop()
			if saturated || c.monitor.delayed() > took/4 {
				err = &limitError{protocol.ResourceCPU, err.Error()}
			}
		}
		if err != nil {
			break
		}
		time.Sleep(time.Until(began.Add(time.Duration(i) * gap)))
		leave := pace.enter()
		group.Go(func() (err error) {
			defer leave()
			c.sessions[i], err = e.connectLiveClient(run, ctx, c.first+i)
			return err
		})
	}
	return cmp.Or(group.Wait(), err)
}

// connectLiveClient opens one session within the context `opening`, and creates its key.
// Operations need the run's context, because a driver may bind a connection to it.
func (e *engine) connectLiveClient(run, opening context.Context, number int) (driver.Session, error) {
	if len(e.clients) > 0 {
		return e.joinClient(run, number)
	}
	opening, cancel := context.WithTimeout(opening, StopGrace+e.Setup.Timeout)
	defer cancel()
	session, err := e.store.Session(opening, e.sessionNumber(load.AimAny, number))
	if err != nil {
		e.live.monitor.probe()
		return nil, fmt.Errorf("open a session: %w", err)
	}
	if err := e.createLiveKey(run, session, []byte(e.live.key(number))); err != nil {
		e.live.monitor.probe()
		_ = session.Close() // the first error names the cause
		return nil, fmt.Errorf("create an ephemeral key: %w", err)
	}
	return session, nil
}

func (e *engine) createLiveKey(ctx context.Context, session driver.Session, key []byte) error {
	if !slices.Contains(e.offeredBy(session), driver.CapabilityCreateEphemeral) { // a native lock needs no ephemeral keys
		return fmt.Errorf("the driver's sessions do not support the operation %s", sample.OpCreateEphemeral)
	}
	guard := e.workers[0].guard
	if guard == nil {
		return session.(driver.EphemeralCreator).CreateEphemeral(ctx, key, nil)
	}
	writes := []write{{addsKey, key, int64(len(key))}, {addsKey, key, generatedName}} // the key and its lease
	if !guard.admit(guard.price(writes)) {
		<-ctx.Done() // the guard stops the run
		return ctx.Err()
	}
	err := session.(driver.EphemeralCreator).CreateEphemeral(ctx, key, nil)
	guard.settle(writes, driver.Classify(err))
	return err
}

// liveReport describes the live clients, without checking their keys.
func (e *engine) liveReport() protocol.LiveClientsReport {
	c := e.live
	r := protocol.LiveClientsReport{Opened: make([]int64, max(e.Setup.Nodes, 1)), Lease: e.Setup.Duration(driver.OptionSessionTimeout), Opening: c.opening}
	for i, session := range c.sessions {
		if session != nil {
			r.Opened[e.nodeOf(c, c.first+i, len(r.Opened))]++
		}
	}
	opened, _ := r.Total()
	r.Connections = int64(e.connectionsOf(int(opened)))
	return r
}

// checkLiveClients reports which live clients have lost their key by the end of a measured
// phase, and closes them. The phase's faults are over by then.
func (e *engine) checkLiveClients(ctx context.Context, index int, stage load.Stage, ended time.Duration, still *stallTracker) error {
	c := e.live
	if c == nil || stage.Warmup {
		return nil
	}
	report := e.liveReport()
	missing, err := e.missingLiveKeys(ctx)
	if ctx.Err() != nil {
		return nil
	}
	c.monitor.stop()
	report.Stalled = c.monitor.stalledWithin(report.Lease)
	switch {
	case c.monitor.exhausted.Load():
		report.Limit, report.Error = protocol.ResourceDescriptors, descriptorAdvice()
	case err != nil:
		report.Error = err.Error()
	default:
		report.Missing = make([]int64, len(report.Opened))
		for _, number := range missing {
			report.Missing[e.nodeOf(c, number, len(report.Missing))]++
		}
	}
	if !stage.Faulty { // otherwise the faults explain the tail latency
		e.warn(c.monitor.latencyWarnings(stage.Name, e.zero.Add(e.began), e.zero.Add(ended), still.tail())...)
	}
	if err := e.outbox.Put(protocol.LiveClients(index, report)); err != nil {
		return err
	}
	e.closeLiveClients()
	return nil
}

// missingLiveKeys returns the numbers of the clients whose key is gone. It asks the store through
// a new session, because a client library may replace a lost session without telling anyone.
// After a fault a node may not respond yet, so it tries the nodes in turn.
func (e *engine) missingLiveKeys(ctx context.Context) ([]int, error) {
	if e.live.unmarked != nil {
		return nil, e.live.unmarked
	}
	giveUp := time.Now().Add(readBackGiveUp)
	for node := 0; ; node++ {
		missing, err := e.listLiveKeys(ctx, node)
		if !unanswered(err) || ctx.Err() != nil || time.Now().After(giveUp) {
			return missing, err
		}
		time.Sleep(readBackPause)
	}
}

func (e *engine) listLiveKeys(ctx context.Context, node int) (missing []int, err error) {
	opening, cancel := context.WithTimeout(ctx, StopGrace+e.Setup.Timeout)
	defer cancel()
	session, err := e.store.Session(opening, node)
	if err != nil {
		return nil, driver.Classed(driver.Unavailable, fmt.Errorf("open a session: %w", err))
	}
	defer session.Close()
	if e.guarantees.Reads != driver.Linearizable && slices.Contains(driver.CapabilitiesOf(session), driver.CapabilitySync) {
		if err := session.(driver.Syncer).Sync(ctx); err != nil {
			return nil, fmt.Errorf("sync: %w", err)
		}
	}
	c, limit := e.live, time.Now().Add(protocol.LiveClientsTimeout(len(e.live.sessions)))
	var keys []string
	for number := c.first; number < c.first+len(c.sessions); number++ {
		if number == c.first || number%liveDirectory == 0 {
			if time.Now().After(limit) {
				return nil, errors.New("the store's reads are too slow")
			}
			if keys, err = session.List(ctx, []byte(c.directory(number))); err != nil {
				return nil, fmt.Errorf("list %s: %w", c.directory(number), err)
			}
		}
		if _, present := slices.BinarySearch(keys, c.key(number)); !present && c.sessions[number-c.first] != nil {
			missing = append(missing, number)
		}
	}
	return missing, nil
}

// closeLiveClients closes the live clients, which releases their leases and keys. If the store
// stops responding, the remaining sessions are all closed together, without waiting for them.
func (e *engine) closeLiveClients() {
	c := e.live
	e.live = nil
	if c == nil {
		return
	}
	c.monitor.stop()
	if c.threads != nil || len(e.clients) > 0 { // these sessions last for the whole run
		return
	}
	e.noteLiveClients(0)
	var next, closed atomic.Int64
	closeNext := func() (more bool) {
		i := int(next.Add(1)) - 1
		if i < len(c.sessions) && c.sessions[i] != nil && c.sessions[i].Close() == nil { // a lease that cannot be released expires
			closed.Add(1)
		}
		return i < len(c.sessions)
	}
	var closing sync.WaitGroup
	for range min(liveCloseAtOnce, len(c.sessions)) {
		closing.Go(func() {
			for more := true; more; {
				more = closeNext()
			}
		})
	}
	done := make(chan struct{})
	go func() { closing.Wait(); close(done) }()
	giveUp := time.Now().Add(protocol.LiveClientsTimeout(len(c.sessions)))
	for seen := int64(-1); closed.Load() > seen && time.Now().Before(giveUp); {
		seen = closed.Load()
		select {
		case <-done:
			return
		case <-time.After(StopGrace + e.Setup.Timeout):
		}
	}
	for range len(c.sessions) - int(next.Load()) {
		go closeNext()
	}
}
