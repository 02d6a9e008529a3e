package history

import (
	"maps"
	"slices"

	"github.com/benchctl/benchctl/internal/model/record"
)

// Jobs knows which experiments have the same command, including those that a selection omits.
type Jobs struct {
	all      []record.Invocation // the oldest first
	position map[int64]int       // in `all`, by experiment
}

// JobsOf takes the invocations of all experiments, the oldest first.
func JobsOf(all []record.Invocation) Jobs {
	j := Jobs{all: all, position: make(map[int64]int, len(all))}
	for i, invocation := range all {
		j.position[invocation.Experiment] = i
	}
	return j
}

// turnsToConfirm is how often another experiment must have come between two results of a series,
// before it is taken for another job. Once could be a night that went wrong.
const turnsToConfirm = 2

// Missed returns the newest experiment that has the command of a series' recent results, but came after
// the last of them. It returns nil if there is none. `counts` rules out experiments.
//
// Jobs with the same command can take turns, for example on two machines. So it tolerates as many
// experiments as have regularly come between the newest results.
func (j Jobs) Missed(s *Series, counts func(record.Invocation) bool) *record.Invocation {
	var commands []string
	var results []int // positions, the newest first
	for _, p := range slices.Backward(s.Points[max(0, len(s.Points)-lasting):]) {
		at, known := j.position[p.Runs[0].Experiment]
		if !known {
			return nil
		}
		results = append(results, at)
		commands = append(commands, j.all[at].Command)
	}
	between := func(after, before int) (others []record.Invocation) {
		for _, i := range j.all[min(after+1, before):before] {
			if i.Command != "" && slices.Contains(commands, i.Command) && counts(i) {
				others = append(others, i)
			}
		}
		return others
	}
	newer := between(results[0], len(j.all))
	for _, i := range slices.Backward(newer) {
		if len(results) <= turnsToConfirm {
			return &i
		}
		for turn := range turnsToConfirm {
			if countAlike(newer, i) > countAlike(between(results[turn+1], results[turn]), i) {
				return &i
			}
		}
	}
	return nil
}

// SameDefinition reports whether two commands had the same version of a suite and of named hardware, and the same defaults.
func SameDefinition(a, b record.Invocation) bool {
	return a.Suite == b.Suite && a.Hardware == b.Hardware && a.RepeatsByDefault == b.RepeatsByDefault && maps.Equal(a.FairChoice, b.FairChoice)
}

func countAlike(all []record.Invocation, model record.Invocation) (n int) {
	for _, i := range all {
		if SameDefinition(i, model) {
			n++
		}
	}
	return n
}
