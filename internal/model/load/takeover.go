package load

import (
	"math"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/benchctl/benchctl/core/sample"
)

// HasLocks reports whether the phase takes locks or elects leaders.
func (p Phase) HasLocks() bool {
	return slices.ContainsFunc(p.Mix, func(s Share) bool { return s.Op.Locks() })
}

// TakesOver reports whether the phase waits for locks whose holders have died.
func (p Phase) TakesOver() bool {
	return slices.ContainsFunc(p.Mix, func(s Share) bool { return s.Op.TakesOver() })
}

// OnlyTakesOver reports whether the load has no other operations. They mostly wait for a timeout,
// which no warm-up changes.
func (l *Load) OnlyTakesOver() bool {
	return !slices.ContainsFunc(l.Ops(), func(op sample.Op) bool { return !op.TakesOver() })
}

// TakeoverLimit returns how long a thread waits for the lock of a dead holder.
func TakeoverLimit(sessionTimeout, lockDelay time.Duration) time.Duration {
	const pollInterval = 5 * time.Second // nothing notifies a waiter of the end of a lock delay
	limit := 3 * sessionTimeout
	if lockDelay > 0 {
		limit += lockDelay + pollInterval
	}
	return limit
}

// HolderLife is the schedule of a lock's holder.
type HolderLife struct {
	Delay    time.Duration // before it opens its session
	Lifetime time.Duration // from getting the lock until its death
}

// holderLife takes two fractions from 0 to 1.
//
// Clients send a whole number of keep-alives in a session timeout, so the deaths meet every point between
// two of them equally often. The shortest lifetime lets the waiter join the queue. Without the delay, the
// keep-alives of all holders would be in the same step with a server that expires sessions on a tick.
func holderLife(sessionTimeout time.Duration, delay, lifetime float64) HolderLife {
	timeout := float64(sessionTimeout)
	return HolderLife{Delay: time.Duration(delay * timeout / 3), Lifetime: time.Duration((0.1 + lifetime) * timeout)}
}

// LatestDeath returns the longest time from the start of a takeover until its holder dies, apart from its requests.
func LatestDeath(sessionTimeout time.Duration) time.Duration {
	life := holderLife(sessionTimeout, 1, 1)
	return life.Delay + life.Lifetime
}

// HolderLife returns the schedule for the takeover that Next chose. It is random, but irrational steps
// from thread to thread spread the schedules of a few threads more evenly than chance would.
func (g *Generator) HolderLife(sessionTimeout time.Duration) HolderLife {
	random := rand.New(rand.NewPCG(g.seed, uint64(g.expires)))
	fraction := func(step float64) float64 { return math.Mod(random.Float64()+float64(g.thread)*step, 1) }
	return holderLife(sessionTimeout, fraction(math.Sqrt2), fraction(math.Phi))
}
