package client

import (
	"fmt"
	"slices"
	"time"

	"github.com/benchctl/benchctl/internal/loadgen/protocol"
	"github.com/benchctl/benchctl/internal/model/load"
)

// Grace is the timeout of each call to a plugin, and the time by which a run may exceed
// its plan.
const Grace = 30 * time.Second

// checking is the time allowed for verification between two phases.
var checking = 30 * time.Second // tests shorten it

const (
	// maxTimeoutsPerOp is the time allowed for an operation that is not a recipe, as a multiple of
	// the request timeout. The slowest such operation is read-modify-write, which retries
	// until one timeout has elapsed and may then make two more requests.
	maxTimeoutsPerOp = 3
	// maxArrivalGap is the longest expected gap between two arrivals, as a multiple of the mean.
	maxArrivalGap = 30
)

// timeLimit returns how long the plugin may stay silent in the run's current state.
func (i *inspector) timeLimit() time.Duration {
	planned := i.timeout + i.client.grace
	switch {
	case !i.started:
		planned += i.opening
	case !i.on && !i.finished:
		planned += checking
	}
	if !i.on {
		planned += i.liveClientsTime()
	}
	return planned
}

// when describes the run's current state, for error messages.
func (i *inspector) when() string {
	switch {
	case !i.started:
		return "while opening the store and its sessions"
	case i.finished:
		return "after the run had finished"
	case i.on:
		return "in phase " + i.stages[i.next].Name
	case i.next == 0:
		return "before the first phase"
	}
	return "after phase " + i.stages[i.next-1].Name
}

// overdue returns a message if a timed phase should have ended, or if any other phase has
// stopped making progress. Otherwise it returns "". The argument `waited` is the time
// spent waiting for the latest event. Only waiting time counts, so that the plugin is not
// blamed when benchctl itself is busy.
func (i *inspector) overdue(waited time.Duration) string {
	if !i.on {
		return ""
	}
	inspected, stage := &i.phase, i.stages[i.next]
	inspected.waited += waited
	allowed := longest(stage.Phase, i.timeout) + i.load.QueuedHolds(stage.Phase, i.threads) + i.client.grace
	if stage.TakesOver() {
		allowed += load.LatestDeath(i.sessionTimeout) + load.TakeoverLimit(i.sessionTimeout, i.lockDelay)
	}
	// Every slice lasts until its operations have ended, so the slices add up to more than
	// the planned duration.
	sliced := i.paired && !stage.Warmup
	if stage.For > 0 && !sliced {
		if inspected.waited > stage.Longest()+allowed {
			return fmt.Sprintf("phase %s should last %v but is still running %v after that", stage.Name, stage.Longest(), allowed)
		}
		return ""
	}
	if done := max(inspected.samples, inspected.told); done > inspected.done {
		inspected.done, inspected.waited = done, 0
	}
	for _, own := range stage.Each() {
		allowed += own.Think
		if own.Rate > 0 {
			gapSeconds := min(maxArrivalGap/own.Rate, 1e6) // the cap prevents an overflow
			allowed += time.Duration(gapSeconds * float64(time.Second))
		}
	}
	if inspected.waited > allowed {
		return fmt.Sprintf("no operation of phase %s has ended for %v", stage.Name, allowed)
	}
	return ""
}

// longest returns the maximum duration of an operation in a phase, if each of its requests
// ends within the timeout. It excludes the holds of locks.
func longest(p load.Phase, timeout time.Duration) time.Duration {
	if slices.ContainsFunc(p.Mix, func(s load.Share) bool { return s.Op.Recipe() }) {
		return 2 * protocol.RecipeTimeouts * timeout // at a barrier, another round may follow
	}
	return maxTimeoutsPerOp * timeout
}
