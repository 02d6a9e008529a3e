package page

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/results/concluded"
	"github.com/benchctl/benchctl/internal/analysis/wording/finding"
	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/model/stats"
	"github.com/benchctl/benchctl/internal/model/warning"
	"github.com/benchctl/benchctl/internal/plan/design"
	"github.com/benchctl/benchctl/internal/plan/nextcommand"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/view/compose"
	"github.com/benchctl/benchctl/internal/view/tables"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// method describes how the results were measured.
func (r Review) method() []string {
	var notes []string
	for _, w := range r.Workloads {
		of := ""
		if len(r.Workloads) > 1 {
			of = w.Ref() + ": "
		}
		notes = append(notes, tables.Sentence(of+repeated(w)))
		durations := describeDurations(w)
		if durations != "" {
			notes = append(notes, tables.Sentence(of+durations))
		}
		for _, note := range w.Summarize().Notes {
			notes = append(notes, tables.Sentence(of+note))
		}
		if requests := w.PutRequests(); requests != "" {
			notes = append(notes, tables.Sentence(of+"each put was sent as "+requests+"."))
		}
		if w.Pipelining != "" {
			notes = append(notes, tables.Sentence(of+compose.DescribePipelining(w)))
		}
	}
	if measured := r.measured(); len(measured) > 0 {
		notes = append(notes, r.order(measured), r.where())
		notes = append(notes, r.planNotes()...)
	} else {
		notes = append(notes, "None of these results was measured by benchctl.")
	}
	if len(r.Differences) > 0 {
		notes = append(notes, tables.Sentence(tables.DescribeTests(r.Differences))+". Intervals of the values are at 95 %.")
	}
	return notes
}

// repeated describes how often each series was run.
func repeated(w *concluded.Workload) string {
	minRuns, maxRuns := w.Series[0].Runs, w.Series[0].Runs
	for _, s := range w.Series {
		minRuns, maxRuns = min(minRuns, s.Runs), max(maxRuns, s.Runs)
	}
	if minRuns == maxRuns {
		return fmt.Sprintf("%s series, each run %s.", format.Integer(len(w.Series)), times(minRuns))
	}
	return fmt.Sprintf("%s series, each run %s to %s.", format.Integer(len(w.Series)), format.Integer(minRuns), times(maxRuns))
}

func times(n int) string {
	if n == 1 {
		return "once"
	}
	return format.Integer(n) + " times"
}

// describeDurations describes the actual and requested durations of the phases that benchctl measured, or returns "".
func describeDurations(w *concluded.Workload) string {
	var phases []string
	seconds := map[string][]float64{}
	for _, row := range w.Rows {
		if row.Origin == nil {
			seconds[row.Phase] = append(seconds[row.Phase], row.Seconds)
		}
	}
	for _, phase := range w.Phases {
		if seconds[phase] != nil {
			phases = append(phases, fmt.Sprintf("%s %s", phase, metric.Nanoseconds.Format(stats.Summarize(seconds[phase]).Value*1e9)))
		}
	}
	if phases == nil {
		return ""
	}
	text := "median duration of the measured phases: " + strings.Join(phases, ", ")
	var given []string
	for _, name := range []string{"duration", "warmup"} {
		if values := selection.ValuesOf(w.Runs, selection.ParamPrefix+name); len(values) > 1 || values[0] != "" {
			given = append(given, name+" "+strings.Join(values, ", "))
		}
	}
	if len(given) > 0 {
		text += "; requested: " + strings.Join(given, ", ")
	}
	return text + ". Warm-up is archived but excluded from the results."
}

// measured returns the experiments that have at least one measured (not imported) run.
func (r Review) measured() map[int64]bool {
	experiments := map[int64]bool{}
	for _, w := range r.Workloads {
		for _, run := range w.Runs {
			if run.Origin == nil {
				experiments[run.Experiment] = true
			}
		}
	}
	return experiments
}

// order describes the order in which the experiments' runs were executed.
func (r Review) order(of map[int64]bool) string {
	const drawn = "Each repeat executes every combination once, in a seeded random order, so that drift affects those of one experiment equally."
	var seeds []string
	for _, e := range r.Experiments {
		if !of[e.ID] {
			continue
		}
		seeds = append(seeds, fmt.Sprintf("%d (seed %d)", e.ID, e.Seed))
	}
	if len(seeds) > maxListed {
		seeds = append(seeds[:maxListed], fmt.Sprintf("and %d more", len(seeds)-maxListed))
	}
	name := "Experiment"
	if len(seeds) > 1 {
		name = "Experiments"
	}
	return fmt.Sprintf("%s %s. %s", name, strings.Join(seeds, ", "), drawn)
}

// maxListed is the length at which lists are truncated.
const maxListed = 8

// where describes where the load generator and the stores ran.
func (r Review) where() string {
	external, remoteHosts := map[string]bool{}, map[string]bool{}
	deployed := false
	for _, w := range r.Workloads {
		for _, run := range w.Runs {
			if run.Origin != nil {
				continue
			}
			switch {
			case run.Setup.External:
				external[strings.Join(run.Setup.Endpoints, ", ")] = true
			case len(run.Setup.NodeHosts) > 0 && run.Setup.NodeHosts[0] != selection.OnNetwork:
				remoteHosts[strings.Join(run.Setup.NodeHosts, ", ")] = true
			default:
				deployed = true
			}
		}
	}
	text := "The load generator ran in the store's plugin process"
	if !slices.ContainsFunc(r.Workloads, func(w *concluded.Workload) bool { return w.Pipelining != "" }) {
		text += ", with one session per thread unless a store's note says otherwise"
	}
	if deployed {
		text += ", on the same machine as the nodes, sharing its CPUs"
	}
	if len(remoteHosts) > 0 {
		text += "; against nodes on remote hosts: " + strings.Join(slices.Sorted(maps.Keys(remoteHosts)), "; ")
	}
	if len(external) > 0 {
		text += "; against an external cluster at " + strings.Join(slices.Sorted(maps.Keys(external)), "; ")
	}
	return text + "."
}

// limits returns the caveats, grouped into those of the comparison and those of individual runs.
func (r Review) limits() []tables.Group {
	compared, seen := slices.Clone(r.Absent), map[string]bool{}
	for _, w := range r.Workloads {
		of := ""
		if len(r.Workloads) > 1 {
			of = w.Ref() + ": "
		}
		caveats := w.Caveats
		if d := r.differences(w); d != nil {
			caveats = slices.Concat(d.Caveats, caveats) // the page also shows the setups that d does not compare
		}
		for _, c := range caveats {
			if c.Runs > 0 { // run warnings have their own group
				continue
			}
			if c.Code == warning.UnequalGuarantees.Code {
				c.Text = "unequal guarantees (listed above): no setup is called better than one with other guarantees"
			}
			if text := of + c.String(); !seen[text] {
				seen[text] = true
				compared = append(compared, text)
			}
		}
	}
	groups := []tables.Group{{Name: "Comparison warnings", Notes: compared}, {Name: "Run warnings", Notes: r.RunWarnings}}
	groups = slices.DeleteFunc(groups, func(g tables.Group) bool { return len(g.Notes) == 0 })
	if len(groups) == 0 {
		return []tables.Group{{Notes: []string{"There are no warnings about these results."}}}
	}
	return groups
}

// failures builds the section on failed operations and excluded runs.
func (r Review) failures() Section {
	t := tables.Table{Columns: []tables.Column{
		{Name: "series"},
		{Name: "op"},
		{Name: "failed", Right: true},
		{Name: "of", Right: true},
		{Name: "share", Right: true},
	}}
	all := int64(0)
	var counted []string
	for _, w := range r.Workloads {
		counted = append(counted, w.Ref())
		summed := map[comparison.Part]bool{}
		for _, part := range w.Counted() {
			summed[part] = true
		}
		for _, s := range w.Series {
			for _, part := range w.Parts {
				o := s.Operation(part)
				if o == nil {
					continue
				}
				of := o.Ops + o.Errors
				if summed[part] {
					all += of
				}
				if o.Errors > 0 {
					percent := 100 * float64(o.Errors) / float64(of)
					t.Rows = append(t.Rows, []string{s.Label, part.Name, format.Integer(o.Errors), format.Integer(of), format.Number(percent) + " %"})
				}
			}
		}
	}
	text := fmt.Sprintf("None of the %s measured operations of %s failed.", format.Integer(all), finding.List(counted))
	if len(t.Rows) > 0 {
		text = "Failed operations are excluded from throughput and latency. The warnings give the cause in the worst cases; " +
			"`benchctl show RUN` lists all failures of a run."
	}
	runs := fmt.Sprintf("All of %s are complete and compared.", format.Count(r.Selected, "selected run"))
	if out := r.Selected - r.Compared; out > 0 {
		runs = fmt.Sprintf("Of %s, %s not compared; see the warnings.", format.Count(r.Selected, "selected run"), isOrAre(out))
	}
	return Section{Title: "Failures", Text: []string{text, runs}, Tables: []tables.Named{{Table: t}}}
}

func isOrAre(n int) string {
	if n == 1 {
		return "1 is"
	}
	return format.Integer(n) + " are"
}

// reproduceSection builds the section with the commands that regenerate the page and repeat the
// measurements.
func (r Review) reproduceSection() Section {
	note := "The first command regenerates this page from the archive, which holds every operation. The other commands ran the experiments."
	s := Section{Title: "How to reproduce", Groups: []tables.Group{{Notes: []string{note}}}, Code: []string{r.Command}, Files: r.Files}
	listed := map[string]bool{"": true, r.Command: true}
	for _, e := range r.Experiments {
		if !listed[e.Command] {
			listed[e.Command] = true
			s.Code = append(s.Code, e.Command)
		}
	}
	if tables.UsedFormerHardware(r.Comparison, r.Experiments) {
		s.Groups[0].Notes = append(s.Groups[0].Notes, nextcommand.FormerHardwareNote)
	}
	if more := len(s.Code) - 1 - maxListed; more > 0 {
		s.Code = s.Code[:maxListed+1]
		rest := fmt.Sprintf("%s more are in the archive: `benchctl sql \"select command from experiments\"`.", format.Count(more, "command"))
		s.Groups[0].Notes = append(s.Groups[0].Notes, rest)
	}
	return s
}

// planNotes describes the parts of the method that only the plans record.
func (r Review) planNotes() (notes []string) {
	measured := r.measured()
	add := func(note string) {
		if !slices.Contains(notes, note) {
			notes = append(notes, note)
		}
	}
	for _, e := range r.Experiments {
		if !measured[e.ID] {
			continue
		}
		plan, err := design.Decode(e.Plan)
		if err != nil {
			continue
		}
		subject, adapted := "its defaults", plan.Adapted
		if plan.Suite != nil {
			subject = "the suite " + plan.Suite.Ref
			adapted = slices.Concat(plan.Suite.Adapted, adapted)
		}
		if len(adapted) > 0 {
			add(fmt.Sprintf("Experiment %d adapted %s: %s.", e.ID, subject, r.Names().InArchivedText(strings.Join(adapted, "; "))))
		}
		if plan.Kind() == design.HeadlineKind {
			goal := design.DescribeGoal(plan.Precision)
			if plan.Precision > 0 && slices.ContainsFunc(plan.Runs, design.RunTerms.IsFocused) {
				goal = design.DescribeGoal(0) + "; " + design.DescribeRefinement(plan.Precision, plan.Budget)
			}
			add(fmt.Sprintf("After %d repeats, an experiment with a budget may stop once its headline is %s. The rows share their estimate of the noise. "+
				"A leader is named only after a correction for the many rows and for stopping early, so a confidence interval alone does not name one.",
				plan.FirstStop(), goal))
		}
		for _, run := range plan.Runs {
			switch {
			case run.WarmsUpCluster():
				add("A JVM's cluster was first warmed up at full speed, with the workload's kinds of request on other keys.")
			case run.ShortWarmUp:
				add("For a store without a JVM, an automatic warm-up ended at its minimum, unless throughput was clearly still changing.")
			case run.IsFocused():
				add("An automatic warm-up ended at the store's minimum, which is long only for a JVM, unless throughput was clearly still changing.")
			case run.BriefWarmUp:
				add("An automatic warm-up of a single node ended at the store's minimum, unless throughput was clearly still changing.")
			}
			if run.MeasureFor > 0 {
				add("Outside the main setup, each phase was measured for at most " + describePhaseLimits(plan) + ".")
			}
			if run.ShortReads {
				add("In the main setup, a phase of reads after one of writes was measured for half of its duration.")
			}
			if run.Once && !run.ShowsTrend() {
				add("Single nodes ran in one round. Their ratios come from that round, and their confidence intervals from the noise of the other setups.")
			}
		}
	}
	return notes
}

// describePhaseLimits names the limits on the measured phases of a plan that has some.
func describePhaseLimits(plan *design.Plan) string {
	var limits []time.Duration
	for _, run := range plan.Runs {
		if run.MeasureFor > 0 {
			limits = append(limits, run.MeasureFor)
		}
	}
	shortest, longest := slices.Min(limits), slices.Max(limits)
	if shortest == longest {
		return format.ExactDuration(shortest)
	}
	return format.ExactDuration(shortest) + " or " + format.ExactDuration(longest) + ", depending on its threads"
}
