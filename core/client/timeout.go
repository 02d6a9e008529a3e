package client

import (
	"fmt"
	"slices"
	"time"

	"github.com/benchctl/benchctl/core/load"
	"github.com/benchctl/benchctl/core/protocol"
)

// Grace is the time that a plugin has for each answer, and in a run beyond what
// was planned.
const Grace = 30 * time.Second

// checking is planned for what the store is asked between two phases.
var checking = 30 * time.Second // tests make it less

const (
	// requests are those of the longest operation that is no recipe: one that
	// reads, modifies and writes may begin again for as long as one request takes.
	requests = 3
	// gaps are how many times longer than on average nothing arrives at most.
	gaps = 30
)

// patience is how long nothing may come of the run now.
func (i *inspector) patience() time.Duration {
	planned := i.timeout + i.client.grace
	switch {
	case !i.started:
		planned += i.opening
	case !i.on && !i.finished:
		planned += checking
	}
	return planned
}

// when says what the run was at.
func (i *inspector) when() string {
	switch {
	case !i.started:
		return "while it was to open the store and its sessions"
	case i.finished:
		return "after the run had finished"
	case i.on:
		return "in phase " + i.stages[i.next].Name
	case i.next == 0:
		return "before the first phase"
	}
	return "after phase " + i.stages[i.next-1].Name
}

// overdue says of a phase that it should have ended, or of one that no time ends
// that nothing goes on in it; empty: all is well. waited is how long its latest
// event was waited for: while benchctl is busy no time passes for the plugin.
func (i *inspector) overdue(waited time.Duration) string {
	if !i.on {
		return ""
	}
	p, stage := &i.phase, i.stages[i.next]
	p.waited += waited
	late := longest(stage.Phase, i.timeout) + i.client.grace
	// Every slice lasts until its operations have ended, so slices add up to more than was planned.
	if sliced := i.paired && !stage.Warmup; stage.For > 0 && !sliced {
		if p.waited > stage.For+late {
			return fmt.Sprintf("phase %s was to last %v and has not ended %v later", stage.Name, stage.For, late)
		}
		return ""
	}
	if done := max(p.samples, p.told); done > p.done {
		p.done, p.waited = done, 0
	}
	late += stage.Think
	if stage.Rate > 0 {
		late += time.Duration(min(gaps/stage.Rate, 1e6) * float64(time.Second))
	}
	if p.waited > late {
		return fmt.Sprintf("no operation of phase %s has ended for %v", stage.Name, late)
	}
	return ""
}

// longest is how long an operation of a phase may take, if each of its requests
// ends in time.
func longest(p load.Phase, timeout time.Duration) time.Duration {
	if slices.ContainsFunc(p.Mix, func(s load.Share) bool { return s.Op.Recipe() }) {
		return 2 * protocol.RecipeTimeouts * timeout // at a barrier, another round may follow
	}
	return requests * timeout
}
