package design

import (
	"slices"

	"github.com/benchctl/benchctl/internal/model/record"
)

// Len returns the number of planned runs, without those after the end of an extension.
func (p *Plan) Len() int { return endOr(p.End, len(p.Runs)) }

// Len is like [Plan.Len], for the plan that the extension continues.
func (e Extension) Len() int { return endOr(e.End, e.First+len(e.Runs)) }

func endOr(end, all int) int {
	if end > 0 {
		return min(end, all)
	}
	return all
}

// EndAfter returns the value of End that ends the plan's extension after a number of repeats. It
// reports false unless an extension added the next repeat: the original plan cannot be shortened.
func (p *Plan) EndAfter(repeats int) (end int, ok bool) {
	end = len(p.Runs)
	for end > 0 && len(p.Runs[end-1].EarlierLooks) > 0 && p.Runs[end-1].Repeat >= repeats {
		end--
	}
	if end == 0 || end == len(p.Runs) || p.Runs[end].Repeat != repeats {
		return 0, false
	}
	// All series of a workload must keep the same repeats.
	if slices.ContainsFunc(p.Runs[:end], func(r RunTerms) bool { return r.Repeat >= repeats && r.Workload == p.Runs[end].Workload }) {
		return 0, false
	}
	return end, true
}

// EarliestEnd returns the fewest repeats after which an unfinished extension can end without
// dropping a run that has completed or failed, or 0 if there is nothing to end.
func (p *Plan) EarliestEnd(archived []record.Run) (repeats int) {
	first := 0
	for _, r := range archived {
		if HasResult(r.State) {
			first = max(first, r.Position+1)
		}
	}
	for position := max(first, 1); position < p.Len(); position++ {
		run, previous := p.Runs[position], p.Runs[position-1]
		isAdded := len(run.EarlierLooks) > 0 // by an extension
		continuesRepeat := len(previous.EarlierLooks) > 0 && previous.Repeat == run.Repeat
		if !isAdded || continuesRepeat {
			continue
		}
		if end, _ := p.EndAfter(run.Repeat); end == position {
			return run.Repeat
		}
	}
	return 0
}

// HasResult reports whether a run in this state is evidence about its store.
func HasResult(s record.State) bool { return s == record.Complete || s == record.Failed }

// UnreachedRepeats returns, by position, the repeats that a run's extension planned for its series
// if the series has not reached them. `reached` is the last position that has a result.
func (p *Plan) UnreachedRepeats(reached int) map[int]int {
	type stage struct {
		series string
		looks  int
	}
	planned, unreached := map[stage]int{}, map[int]int{}
	for position, run := range slices.Backward(p.Runs) {
		if len(run.EarlierLooks) == 0 {
			continue
		}
		s := stage{p.SeriesKey(position), len(run.EarlierLooks)}
		if position > reached {
			planned[s] = max(planned[s], run.Repeat+1)
		} else if planned[s] > 0 {
			unreached[position] = planned[s]
		}
	}
	return unreached
}
