package judge

import "github.com/benchctl/benchctl/internal/model/record"

// Uncompared is what is known about a selected result that has no decision. The zero value is not excused.
// A benchmark is an operation of a workload, in any version of that workload.
type Uncompared struct {
	Invalid      []record.Warning // the warnings that invalidate its measurement
	NothingNew   bool             // the baseline's archive has every run of the candidate that the gate compared
	Vanished     bool             // a newer experiment under the same conditions lacks it
	PlannedOnce  bool             // its plan has only one run for a side, by design
	Unsupported  bool             // the candidate is another store, which cannot run the benchmark
	Copied       bool             // the candidate has only the baseline's own runs of it
	NewBenchmark bool             // the baseline has no result of its benchmark
	AddedValue   bool             // its experiment sweeps a setting, and also covers the baseline's values
	Older        bool             // its side has a newer result of the benchmark

	Differences string // names the conditions in which it differs from the baseline's most similar result
}

const (
	narrowSelection = "narrow the selection"
	measureBaseline = "measure both sides under the same conditions, or " + narrowSelection
)

// excuses lists the cases in which a gate accepts a result that it could not compare. The first that applies
// decides, and a result to which none applies fails the gate.
var excuses = []struct {
	applies func(Uncompared) bool
	excused bool
	Obstacle
}{
	{func(u Uncompared) bool { return u.NothingNew }, false,
		Obstacle{"nothing new was compared, because the baseline has the same runs", "save the baseline first, and then measure the candidate"}},
	{func(u Uncompared) bool { return u.Vanished }, false,
		Obstacle{"a newer experiment under the same conditions has no usable result", "measure it again, or " + narrowSelection}},
	{func(u Uncompared) bool { return u.PlannedOnce }, true,
		Obstacle{"the plan has only one run for each side", "start a new experiment with an explicit number of repeats, or " + narrowSelection}},
	{func(u Uncompared) bool { return u.Unsupported }, true,
		Obstacle{"the candidate cannot run the same benchmark", narrowSelection}},
	{func(u Uncompared) bool { return u.Copied }, true,
		Obstacle{"the candidate has only the baseline's own runs", measureBaseline}},
	{func(u Uncompared) bool { return u.NewBenchmark }, true,
		Obstacle{"the baseline has no result of this benchmark", measureBaseline}},
	{func(u Uncompared) bool { return u.AddedValue }, true,
		Obstacle{"the baseline has no result for this value of a sweep", measureBaseline}},
	{func(u Uncompared) bool { return u.Older }, true,
		Obstacle{"the baseline has no result under the same conditions, and the candidate has a newer one", measureBaseline}},
}

// Excuse returns why a result was not compared, and whether that spares the gate.
func Excuse(u Uncompared) (_ Obstacle, excused bool) {
	if len(u.Invalid) > 0 {
		return describeInvalid(u.Invalid[0]), false
	}
	for _, e := range excuses {
		if e.applies(u) {
			return e.Obstacle, e.excused
		}
	}
	reason := "the baseline has no result under the conditions of the candidate's newest"
	if u.Differences != "" {
		reason = "the candidate's newest result differs from the baseline in " + u.Differences
	}
	return Obstacle{reason, "measure both sides under the same conditions, or exclude a try-out by adding `NOT experiment:NUMBER` to the selection"}, false
}
