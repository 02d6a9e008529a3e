package judge

import "strings"

// Decision is the judgement of one result.
type Decision struct {
	Status Status
	Rule   Rule // the rule that decided
	Obstacle

	Implied, EstimateBeyond bool // as in the evidence
}

// Rule names a rule.
type Rule string

// The names of the rules.
const (
	UnlikeSides     Rule = "unlike sides"
	Confounded      Rule = "confounded"
	BeyondLimit     Rule = "beyond the limit"
	MissingValue    Rule = "missing value"
	SkippedByImport Rule = "skipped by an import"
	UnusedOperation Rule = "unused operation"
	SearchCeiling   Rule = "search at its ceiling"
	Burst           Rule = "burst of rare events"
	TooFewRepeats   Rule = "too few repeats"
	InvalidRun      Rule = "invalid measurement"
	TooManyFailures Rule = "too many failures"
	ClearLoss       Rule = "clear loss"
	UnsettledAlarm  Rule = "unsettled regression"
	RisingLatency   Rule = "rising latency"
	AcrossLimit     Rule = "across the limit"
	WithinLimit     Rule = "within the limit"
)

// rule gives a result its status if the check applies.
type rule struct {
	name   Rule
	status Status
	check  func(Evidence) (_ Obstacle, applies bool)
}

// rules is the ordered list of rules. The first that applies decides. Only the first two can excuse
// an interval that is entirely beyond its limit, and every obstacle precedes the statuses that exit with 0.
var rules = []rule{
	{UnlikeSides, NotJudged, checkAlike},
	{Confounded, NotJudged, checkConfounder},
	{BeyondLimit, Regressed, checkPosition(Beyond)},
	{MissingValue, NotJudged, checkMissing},
	{SkippedByImport, NotJudged, checkImported},
	{SearchCeiling, NotJudged, checkCeiling},
	{Burst, NotJudged, checkPooled},
	{TooFewRepeats, NotJudged, checkRepeats},
	{InvalidRun, NotJudged, checkValidity},
	{TooManyFailures, NotJudged, checkFailures},
	{ClearLoss, Regressed, checkClearLoss},
	{UnsettledAlarm, NotJudged, checkSettled},
	{RisingLatency, NotJudged, checkSteady},
	{UnusedOperation, Skipped, checkUsed},
	{AcrossLimit, Inconclusive, checkPosition(Across)},
	{WithinLimit, Passed, checkPosition(Within)},
}

// Judge decides one result.
func Judge(e Evidence) Decision { return judgeBy(rules, e) }

func judgeBy(rules []rule, e Evidence) Decision {
	d := Decision{Status: NotJudged, Obstacle: Obstacle{"it has no value", remedyForMissing}}
	for _, r := range rules {
		if obstacle, applies := r.check(e); applies {
			d = Decision{Status: r.status, Rule: r.name, Obstacle: obstacle}
			break
		}
	}
	d.Implied, d.EstimateBeyond = e.Implied, e.EstimateBeyond
	switch {
	case e.Implied && (d.Rule == MissingValue || d.Rule == TooFewRepeats):
		d.Status, d.Obstacle = Skipped, Obstacle{}
	case d.Rule == UnusedOperation:
		d.Implied = true // so that it is no evidence for a pass
	case e.Absolute && d.Status == Regressed:
		d.Status = TargetMissed
	case e.Absolute && d.Status != Passed:
		d.Status = TargetNotJudged
	}
	return d
}

func checkPosition(p Position) func(Evidence) (Obstacle, bool) {
	return func(e Evidence) (Obstacle, bool) { return Obstacle{}, e.Position == p }
}

func checkClearLoss(e Evidence) (Obstacle, bool) { return Obstacle{}, e.ClearLoss }

func checkAlike(e Evidence) (Obstacle, bool) {
	aspects := strings.Join(e.Unlike, " and ")
	reason := "the sides differ in " + aspects + ", or that is not known"
	if e.OverTime {
		reason = "the results differ in " + aspects
	}
	return Obstacle{reason, "use setups with the same guarantees, or accept the difference"}, len(e.Unlike) > 0
}

func checkConfounder(e Evidence) (Obstacle, bool) {
	if e.Uncounted {
		return Obstacle{"the latency was imported without the number of requests", "remove the import, and repeat it with a value for ops"}, true
	}
	return e.Confounder, e.Confounder.Reason != ""
}

const remedyForMissing = "remove the cause of each missing value and repeat those runs, with longer phases if they had too few samples, " +
	"or narrow the threshold or target"

func checkMissing(e Evidence) (Obstacle, bool) {
	return Obstacle{e.Missing, remedyForMissing}, e.Missing != ""
}

func checkImported(e Evidence) (Obstacle, bool) {
	remedy := "import a newer result for each skipped row, or " + narrowSelection
	if e.Exclusion != "" {
		remedy = "import a newer result of the same setup and machine; if they are retired, add `" + e.Exclusion + "` to the selection"
	}
	return Obstacle{e.SkippedRow, remedy}, e.SkippedRow != ""
}

// checkUsed excuses the rows that tools print for the operations that their load does not use.
func checkUsed(e Evidence) (Obstacle, bool) {
	return Obstacle{Reason: "no selected run has a rate for " + e.UnusedOp}, e.UnusedOp != ""
}

func checkCeiling(e Evidence) (Obstacle, bool) {
	reason := "a rate search ended at its ceiling, so the rate is only a lower bound"
	if e.Absolute {
		reason = "the rate search ended at its ceiling, below the target"
	}
	return Obstacle{reason, "raise the highest rate of the search"}, e.AtCeiling
}

func checkSettled(e Evidence) (Obstacle, bool) {
	return Obstacle{e.Unsettled, collectMore(e)}, e.Unsettled != ""
}

func checkSteady(e Evidence) (Obstacle, bool) {
	const remedy = "raise the workload's duration to see whether the latency levels off, and if it does, raise its warmup to cover the rise"
	return Obstacle{e.Rising, remedy}, e.Rising != ""
}
