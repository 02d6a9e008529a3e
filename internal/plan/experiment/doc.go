// Package experiment turns the description of an experiment into its runs. It parses experiment files,
// expands their lists into combinations, rejects what cannot be executed, and orders the runs so that
// performance drift favours no store. Package executor executes them.
//
// Start at [NewPlan], which makes a [Plan] of [PlannedRun] values from a [Spec]. A spec comes from [ParseFile], or
// from [Defaults] and flags, and [Spec.Adapt] gives it the defaults of a comparison.
// [Plan.Document] and [ParsePlan] write and read the archived form of a plan,
// and [Earlier] and [Plan.Extend] continue an archived experiment. If the results decide which runs are
// executed, [WithinBudget], [HeadlineRuns] and [NeededByPairs] choose those that are still needed.
package experiment
