package runcmd

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/judging/schedule"
	"github.com/benchctl/benchctl/internal/analysis/results"
	"github.com/benchctl/benchctl/internal/app/runner"
	"github.com/benchctl/benchctl/internal/archive/recovery"
	"github.com/benchctl/benchctl/internal/model/load"
	"github.com/benchctl/benchctl/internal/model/warning"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/plan/design"
	"github.com/benchctl/benchctl/internal/plan/experiment"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/view/compose"
	"github.com/benchctl/benchctl/internal/view/jsondoc"
	"github.com/benchctl/benchctl/internal/view/tables"
	"github.com/benchctl/benchctl/internal/workload"
)

// dryRun checks what it can without executing a job, and prints the job's plan.
func (e *execution) dryRun(ctx context.Context, job *runner.Job) error {
	a, f := e.App, e.flags
	plan := job.Plan
	runs := experiment.Masked(job.Runs)
	resumed := job.Earlier.Experiment
	reviews, err := job.Check(ctx)
	if err != nil {
		return err
	}
	decisions, err := decisionsSoFar(ctx, job)
	if err != nil {
		return err
	}
	repeats := repeatsOf(plan)
	foreseen, known := estimatePower(ctx, a, plan, repeats)
	if phases := crowdedPhases(runs); len(phases) > 0 && plan.Suite == nil { // a suite does not report recovery time
		tables.WriteNotes(a.Stderr, "!", []string{fmt.Sprintf(
			"recovery time cannot be measured for some faults in %s: "+
				"each fault needs %s of load before it, and %s between the end of its outage and the next fault or the end of the phase",
			strings.Join(phases, ", "), format.ExactDuration(recovery.Before), format.ExactDuration(recovery.After))})
	}
	tables.WriteNotes(a.Stderr, "!", omittedPhases(runs))
	expected := expectedRuns(plan, job.Runs)
	total := totalEstimate(plan, expected)
	if f.asJSON {
		document := jsondoc.Plan{
			Version: jsondoc.Version, Name: plan.Name, Experiment: resumed, Workload: strings.Join(plan.Workloads(), ", "),
			Seed: plan.Seed, ExpectedSeconds: total.Typical.Round(time.Second).Seconds(), Runs: runs, Faults: faultsOf(runs),
			Decisions: decisions.Document(), DurationUnknown: !total.Known(),
			Clusters: moreslices.Map(reviews, jsondoc.NewExistingCluster), MayAddThreads: e.continuable != nil,
		}
		if slices.ContainsFunc(runs, func(r experiment.PlannedRun) bool { return r.Load.WarmsUpUntilSteady() }) {
			document.LongestSeconds = longestDuration(plan, expected).Round(time.Second).Seconds()
		}
		if known {
			document.Foresight = new(jsondoc.NewForesight(foreseen))
		}
		return jsondoc.Write(a.JSON, document)
	}
	listed := job.Runs
	if plan.Kind().Grows {
		listed = expected
	}
	runs = experiment.Masked(listed)
	if a.Verbose {
		err = planTable(withClusterSizes(runs, reviews)).Write(a.Stdout)
	} else {
		err = printCombinations(a.Stdout, withClusterSizes(runs, reviews), plan.Estimates(listed))
	}
	if err != nil {
		return err
	}
	for i, faults := range faultsOf(runs) {
		if i == 0 {
			fmt.Fprintln(a.Stdout)
		}
		fmt.Fprintln(a.Stdout, "faults in", faults)
	}
	fmt.Fprintf(a.Stdout, "\n%s: %s\n", plan.Title(), describePlannedRuns(plan, job.Runs))
	if warmUps := describeWarmUps(plan, job.Runs); warmUps != "" {
		fmt.Fprintln(a.Stdout, warmUps)
	}
	if rule := describeStoppingRule(plan); rule != "" {
		fmt.Fprintln(a.Stdout, rule)
	}
	if least := describeLeastTime(plan, job.Runs); least != "" {
		fmt.Fprintln(a.Stdout, least)
	}
	if e.continuable != nil {
		fmt.Fprintln(a.Stdout, "if throughput still rises at the most threads, it goes on with more, within the same budget")
	}
	if slices.ContainsFunc(runs, func(r experiment.PlannedRun) bool { return !r.Here() }) {
		fmt.Fprintln(a.Stdout, "the hosts have passed their check")
	}
	if writesSlides(plan.Terms, f) {
		fmt.Fprintf(a.Stdout, "the report and the slides will be written to %s\n", reportDirectory(a, plan, f))
	}
	if len(plan.Require) > 0 {
		fmt.Fprintln(a.Stdout, "required:", strings.Join(plan.Require, ", "))
	}
	if !total.Known() {
		fmt.Fprintln(a.Stdout, "a phase ends after a number of operations, and no similar archived run shows how long they take")
	} else if total.Archived {
		fmt.Fprintf(a.Stdout, "the estimate uses the durations of similar runs in %s\n", a.ArchivePath)
	}
	if paired := moreslices.Filter(runs, func(r experiment.PlannedRun) bool { return plan.IsPaired(r) }); len(paired) > 0 {
		fmt.Fprintf(a.Stdout, "paired: %s; the runs of a round are deployed together and measured in alternating slices\n", describeRounds(plan, paired))
		if guests := len(slices.DeleteFunc(paired, func(r experiment.PlannedRun) bool { return !r.Guest })); guests > 0 {
			fmt.Fprintf(a.Stdout, "shared clusters: %s will use the cluster that a run with more threads has warmed up\n", format.Count(guests, "run"))
		}
	}
	if decisions != nil {
		decisions.Foretell(a.Stdout)
	}
	if known {
		fmt.Fprintf(a.Stdout, "%s can detect a throughput difference of %s (80 %% power, single comparison), or %s in the noisiest case (%s); "+
			"%s would detect %s. Estimated from the variance of %s in %s.\n",
			format.Count(repeats, "repeat"), format.Share(foreseen.Share), format.Share(foreseen.Worst), foreseen.Of,
			format.Integer(2*repeats), format.Share(foreseen.Double), format.Count(foreseen.Runs, "similar run"), a.ArchivePath)
	}
	if !a.Verbose && len(runs) > maxCombinationRows {
		fmt.Fprintln(a.Stdout, "add -v to list every run in order")
	}
	printSafetyReviews(a.Stdout, reviews)
	return nil
}

// describeRounds counts the rounds of the listed paired runs. A plan that grows lists only the expected ones.
func describeRounds(plan *experiment.Plan, listed []experiment.PlannedRun) string {
	rounds := len(plan.Rounds(listed))
	if !plan.Kind().Grows {
		return atMost(plan) + format.Count(rounds, "round")
	}
	all := moreslices.Filter(plan.Runs, func(r experiment.PlannedRun) bool { return plan.IsPaired(r) })
	return fmt.Sprintf("probably %d of at most %s", rounds, format.Count(len(plan.Rounds(all)), "round"))
}

// decisionsSoFar returns the state of a job's sequential tests, or nil if it has none.
func decisionsSoFar(ctx context.Context, job *runner.Job) (*compose.Decisions, error) {
	deciding, err := schedule.Deciding(job.Plan)
	if deciding == nil {
		return nil, err
	}
	if job.Earlier.Experiment == 0 {
		return compose.NewDecisions(*deciding, deciding.Of(&comparison.Comparison{})), nil
	}
	r, err := results.OfExperiment(ctx, job.Archive(), job.Earlier.Experiment)
	if err != nil {
		return nil, err
	}
	return compose.NewDecisions(*deciding, r.Decided), nil
}

// faultsOf returns one line for each phase with faults, without duplicates.
func faultsOf(runs []experiment.PlannedRun) (lines []string) {
	seen := map[string]bool{}
	for _, run := range runs {
		for _, line := range run.Load.DescribeFaults() {
			if !seen[line] {
				seen[line] = true
				lines = append(lines, line)
			}
		}
	}
	return lines
}

// omittedPhases returns one line for each optional phase that a combination omits.
func omittedPhases(runs []experiment.PlannedRun) (lines []string) {
	for _, run := range runs {
		for _, w := range run.Omitted {
			name := run.String()
			if run.Axis != "" { // the same for all steps
				name = run.Store + ", axis " + run.Axis
			}
			if line := warning.Line(warning.Named(name, w)); !slices.Contains(lines, line) {
				lines = append(lines, line)
			}
		}
	}
	return lines
}

// crowdedPhases returns the phases in which recovery time cannot be measured, because the
// faults are too close to each other or to the start or end of the phase.
func crowdedPhases(runs []experiment.PlannedRun) (phases []string) {
	for _, run := range runs {
		answers := run.Definition.Answers()
		if answers.Question != "" && !answers.Has(workload.FigureRecovery) && run.Params[workload.ParamFaults] == "" {
			continue // it asks about something else
		}
		for _, phase := range run.Load.Phases {
			crowded := len(phase.Faults) > 0 && phase.UntilRecovered == 0 && !faultsAreSpaced(phase)
			early := phase.HoldsFault() && phase.Faults[0].At < recovery.Before // the phase leaves time after it
			if (crowded || early) && !slices.Contains(phases, phase.Name) {
				phases = append(phases, phase.Name)
			}
		}
	}
	return phases
}

// faultsAreSpaced reports whether a phase's faults are far enough apart to measure the recovery
// time.
func faultsAreSpaced(p load.Phase) bool {
	var moments []time.Duration
	for _, f := range p.Faults {
		if f.Every > 0 && f.Every <= recovery.After {
			return false
		}
		moments = append(moments, max(f.At, f.Every))
		for at := 2 * f.Every; f.Every > 0 && at < p.For; at += f.Every {
			moments = append(moments, at)
		}
	}
	if p.For > 0 {
		moments = append(moments, p.For)
	}
	slices.Sort(moments)
	for i := range moments[1:] {
		if moments[i+1]-moments[i] <= recovery.After { // the outage takes some time too
			return false
		}
	}
	return moments[0] >= recovery.Before
}

// repeatsOf returns the number of times that a plan runs each combination of settings.
func repeatsOf(plan *experiment.Plan) int {
	repeats := 0
	for _, run := range plan.Runs {
		repeats = max(repeats, run.Repeat+1)
	}
	return repeats
}

// formatRunCount formats the number of runs to execute, out of the plan's total.
func formatRunCount(runs, of int) string {
	if runs == of {
		return format.Count(runs, "run")
	}
	return fmt.Sprintf("%d of %s", runs, format.Count(of, "run"))
}

// describeStoppingRule says when an experiment stops, or returns "".
func describeStoppingRule(plan *experiment.Plan) string {
	rule := plan.Kind().Rule
	repeats := repeatsOf(plan)
	fewest := plan.FirstStop()
	if strings.Contains(rule, "REPEATS") && repeats <= fewest {
		rule = "it stops after " + format.Count(repeats, "repeat") + ", or when its budget of BUDGET ends"
	}
	focused := slices.ContainsFunc(plan.Runs, experiment.PlannedRun.IsFocused)
	if focused && plan.Precision > 0 && strings.Contains(rule, "GOAL") {
		rule = strings.ReplaceAll(rule, "GOAL", design.DescribeGoal(0)) + "\n" + design.DescribeRefinement(plan.Precision, plan.Budget)
	}
	rule = strings.ReplaceAll(rule, "REPEATS", fmt.Sprintf("%d to %d", fewest, repeats))
	rule = strings.ReplaceAll(rule, "GOAL", design.DescribeGoal(plan.Precision))
	return strings.ReplaceAll(rule, "BUDGET", format.ExactDuration(budgetOf(plan)))
}
