package failover

import (
	"context"
	"sync"
	"time"
)

// Further writes confirm a recovery, because the first may precede the outage or a second election.
const (
	confirmations = 5
	confirmEvery  = 100 * time.Millisecond
)

// TimeOutage returns the longest wait for a write since the leader failed. It gives up just after a wait
// has exceeded the limit, and the outage is then a lower bound. `await` is [Probe.AwaitWrite], whose
// request and reply each take the time `transit`.
func TimeOutage(
	ctx context.Context,
	failed time.Time,
	limit, transit time.Duration,
	await func(context.Context) error,
) (outage time.Duration, ended bool, err error) {
	// A wait is timed as the plugin sees it, so neither the request's nor the reply's transit counts as outage.
	since := failed
	longestWait := limit + attemptEvery // one more attempt may begin at the limit
	for range 1 + confirmations {
		giveUpAt := since.Add(longestWait + transit) // leaves time for the reply
		// A deadline would travel to the plugin, whose copy could expire first.
		waiting, cancel := context.WithCancel(ctx)
		timer := time.AfterFunc(time.Until(giveUpAt), cancel)
		err = await(waiting)
		waited := time.Since(since) - transit // until the plugin sent its reply
		gaveUp := waiting.Err() != nil
		timer.Stop()
		cancel()
		switch {
		case err != nil && gaveUp:
			return max(outage, min(waited, longestWait)), false, nil
		case err != nil:
			return 0, false, err
		}
		outage = max(outage, waited)
		time.Sleep(confirmEvery)
		since = time.Now().Add(transit) // when the next request reaches the plugin
	}
	return outage, true, nil
}

// injectionGrace is the time after the failure at which the probe begins even if the fault is still being injected.
// The first signal has long been sent by then, but hundreds of processes take seconds to exit.
const injectionGrace = 100 * time.Millisecond

// An OutageTimer runs [TimeOutage] while the fault is being injected, so that a slow injection does not count as outage.
type OutageTimer struct {
	injected chan struct{}
	cancel   context.CancelFunc
	timing   sync.WaitGroup

	outage time.Duration
	ended  bool
	err    error
}

// StartOutageTimer must be called just before the fault is injected. Its arguments are those of [TimeOutage].
func StartOutageTimer(ctx context.Context, failed time.Time, limit, transit time.Duration, await func(context.Context) error) *OutageTimer {
	ctx, cancel := context.WithCancel(ctx)
	t := &OutageTimer{injected: make(chan struct{}), cancel: cancel}
	t.timing.Go(func() {
		select {
		case <-t.injected:
		case <-time.After(time.Until(failed.Add(injectionGrace))):
		case <-ctx.Done():
		}
		// The signal itself may be late, so only writes after the injection confirm the recovery.
		for since := failed; ; since = time.Now().Add(transit) {
			isLast := t.isInjected()
			var outage time.Duration
			outage, t.ended, t.err = TimeOutage(ctx, since, limit, transit, await)
			t.outage = max(t.outage, outage)
			if isLast || !t.ended || ctx.Err() != nil {
				return
			}
		}
	})
	return t
}

func (t *OutageTimer) isInjected() bool {
	select {
	case <-t.injected:
		return true
	default:
		return false
	}
}

// Wait returns the results of [TimeOutage]. Call it once, when the fault has been injected.
func (t *OutageTimer) Wait() (outage time.Duration, ended bool, err error) {
	close(t.injected)
	t.timing.Wait()
	return t.outage, t.ended, t.err
}

// Stop abandons the timing, if it has not ended.
func (t *OutageTimer) Stop() {
	t.cancel()
	t.timing.Wait()
}
