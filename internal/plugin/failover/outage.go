package failover

import (
	"context"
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
func TimeOutage(ctx context.Context, failed time.Time, limit, transit time.Duration, await func(context.Context) error) (outage time.Duration, ended bool, err error) {
	since := failed
	for range 1 + confirmations {
		// A deadline would travel to the plugin, whose copy could expire first.
		waiting, cancel := context.WithCancel(ctx)
		timer := time.AfterFunc(time.Until(since.Add(limit+attemptEvery+transit)), cancel)
		err = await(waiting)
		waited := time.Since(since) - transit
		gaveUp := waiting.Err() != nil
		timer.Stop()
		cancel()
		switch {
		case err != nil && gaveUp:
			return max(outage, min(waited, limit+attemptEvery)), false, nil
		case err != nil:
			return 0, false, err
		}
		outage = max(outage, waited)
		time.Sleep(confirmEvery)
		since = time.Now().Add(transit)
	}
	return outage, true, nil
}
