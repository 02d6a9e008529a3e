package compose

import (
	"cmp"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/analysis/choosing/runchoice"
	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/comparing/difference"
	"github.com/benchctl/benchctl/internal/analysis/results/concluded"
	"github.com/benchctl/benchctl/internal/analysis/wording/condition"
	"github.com/benchctl/benchctl/internal/analysis/wording/finding"
	"github.com/benchctl/benchctl/internal/model/hardware"
	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/model/stats"
	"github.com/benchctl/benchctl/internal/model/warning"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/view/answer"
	"github.com/benchctl/benchctl/internal/view/tables"
	"github.com/benchctl/benchctl/internal/workload"
)

// This file says what the values of a section are, and what was checked.

// shownValues collects what the footer must explain about the cells of a grid's tables.
type shownValues struct {
	marks            comparison.Marks
	levels           []float64 // of the changes' intervals
	tested, untested bool
	corrected        bool // only the correction for many tests withholds some verdict
	equivalent       bool
	unlike           bool
	widened          bool     // some interval is a gate's, and wider than its level
	unlikeValues     bool     // some change is not the ratio of the values in its row
	keptRate         bool     // the table omits throughput, because every run reached the offered rate
	alsoWorse        []string // the metrics that are worse in a result without a row
}

func (s *shownValues) addChange(c answer.Change, cell difference.Compared) {
	if c.Interval != "" && cell.Confidence > 0 {
		s.levels = append(s.levels, cell.Confidence)
		s.widened = s.widened || cell.Widened
	}
	s.tested = s.tested || c.Tested
	s.untested = s.untested || cell.Verdict == difference.TooFew && c.Limit == ""
	s.corrected = s.corrected || cell.Ratio().Unknown().Reason == finding.ManyTests
	s.equivalent = s.equivalent || cell.Outcome == finding.Equivalent && c.Limit == ""
	s.unlike = s.unlike || c.Unlike
}

// footer returns the paragraph below the tables of a section.
func (g *Grid) footer(all []answer.ValueTable, shown *concluded.Workload) string {
	found := g.Concluded.Findings
	var limits []hardware.Limit
	for _, s := range shown.Series {
		limits = append(limits, hardware.Limit(g.Concluded.Limits[s.Name]))
	}
	limit := finding.LimitedBy(limits, found.SharedCores)
	if limit == "" && found.SharedCores > 0 && g.Sides != nil {
		limit = "on " + format.Count(found.SharedCores, "shared core")
	}
	var conditions []string
	if g.statesFinding() && found.MainLimit != "" {
		limit = ""
		conditions = []string{g.Concluded.Findings.BySetup.Sharing.StateLibraries(), found.MainLimit}
	}
	if found.Stopping != nil && !g.statesVerdict() {
		conditions = append(conditions, found.Stopping.Sentence())
	}
	apart := g.Sides != nil && slices.ContainsFunc(g.Sides.Sides[1:], func(side *difference.Side) bool { return side.Blocks == 0 })
	runs := format.JoinNames(g.describeValues(all), format.If(apart && !condition.OfOneImport(g.Runs), "not interleaved"), limit)
	worse := finding.List(slices.Compact(slices.Sorted(slices.Values(g.shown.alsoWorse))))
	sentences := []string{format.If(g.gate != nil && worse != "", "also worse, without a threshold: "+worse), runs, g.unpooled.Describe()}
	sentences = slices.Concat(sentences, g.describeChanges(all), g.legends(all), conditions)
	sentences = append(sentences, g.describeChecks(), describeSource(shown))
	return Paragraph(sentences...)
}

// Paragraph makes a sentence of each text that is not empty.
func Paragraph(texts ...string) string {
	sentence := func(text string) string { return strings.TrimSuffix(tables.Sentence(text), ".") + "." }
	return strings.Join(moreslices.Map(moreslices.Filter(texts, isNotEmpty), sentence), " ")
}

// describeValues says how the values of some tables summarize their runs.
func (g *Grid) describeValues(tables []answer.ValueTable) string {
	var runs []int
	var kinds stats.AverageKinds
	intervals := false
	for _, t := range tables {
		for _, row := range t.Rows {
			for _, c := range row.Cells {
				if c.Value.N > 0 {
					runs = append(runs, c.Value.N)
					kinds.Add(c.Value.Estimate)
					intervals = intervals || c.Value.Known() && (t.Intervals || len(t.Sides) == 1)
				}
			}
		}
	}
	each := format.If(len(g.setups) > 1 || len(g.Names) > 1, " each")
	noun := "run"
	if slices.ContainsFunc(g.Caveats, func(c comparison.Caveat) bool { return c.Code == warning.ReusedClusters.Code }) {
		noun = "cluster" // all runs on one cluster count as one value
	}
	switch {
	case len(runs) == 0:
		return ""
	case slices.Max(runs) == 1:
		return "one " + noun + each
	}
	return kinds.Plural() + " of " + finding.CountRange(runs) + " " + noun + "s" + each + format.If(intervals, " with the "+g.Interval)
}

func (g *Grid) describeChanges(all []answer.ValueTable) (sentences []string) {
	s := g.shown
	hasInterval := anyCell(all, func(c answer.ValueCell) bool { return c.Change.Interval != "" })
	if len(s.levels) > 0 && hasInterval {
		levels := slices.Compact([]string{format.Confidence(slices.Min(s.levels)), format.Confidence(slices.Max(s.levels))})
		widened := format.If(s.widened, ", which the gate widens in the rows with a limit")
		corrected := format.If(s.corrected, "; the verdicts also allow for the number of tests")
		sentences = append(sentences, "parentheses hold "+strings.Join(levels, " to ")+" intervals"+widened+corrected)
	} else if s.corrected {
		sentences = append(sentences, "the verdicts allow for the number of tests")
	}
	if s.equivalent {
		sentences = append(sentences, "equivalent means within "+tables.Margin(g.Sides.Margin))
	}
	for _, m := range s.marks.List() {
		sentences = append(sentences, m.Legend())
	}
	inVerdict := g.printsVerdict && g.statesVerdict() && g.Concluded.Findings.LacksRepeats()
	switch {
	case !s.untested || inVerdict:
	case s.tested:
		sentences = append(sentences, "a change without an interval has "+finding.TooFewRuns+", and is "+finding.NotJudgedWord)
	default:
		sentences = append(sentences, "the changes have "+finding.TooFewRuns+", and are "+finding.NotJudgedWord)
	}
	if s.unlikeValues {
		sentences = append(sentences, finding.UnlikeValues)
	}
	return sentences
}

// legends explains the cells and headings that do not explain themselves.
func (g *Grid) legends(shown []answer.ValueTable) (legends []string) {
	var metrics []metric.Metric
	hasMean := false
	for _, t := range shown {
		for i, c := range t.Beside {
			if t.IsFilled(i) {
				metrics = append(metrics, c.Metric)
			}
		}
		for _, row := range t.Rows {
			hasMean = hasMean || row.Op == meanLine.Name
			if len(metrics) == 0 || metrics[len(metrics)-1].Name != row.Metric.Name {
				metrics = append(metrics, row.Metric)
			}
		}
	}
	watches := slices.ContainsFunc(g.Answering(), func(p comparison.Part) bool { return p.Op == sample.OpWatch.String() })
	for _, m := range metrics {
		legend := format.If(g.Answers.Has(workload.MetricName(m.Name)), m.Legend())
		switch f := workload.MetricName(m.Name); {
		case f == workload.FigureRate:
			legend = "the sustained rate is the highest that met " + cmp.Or(g.Bound, "the latency target")
		case f == workload.FigureOutage:
			legend = Paragraph(append([]string{"an outage is the longest time without an acknowledged write"}, g.FailureDetection()...)...)
		case m.Name == longestOutage.Name:
			legend = "a fault that repeats within a run counts with its median"
		case m.Name == threadOutage.Name && g.Sides != nil:
			legend = "the thread outage is that of the thread that waited longest"
		case f == workload.FigureRecovery && (g.detailed || anyFault(g.Workload, func(f *comparison.FaultImpact) bool { return f.NotBack > f.Silent })):
			legend = finding.RecoveryLegend
		case f == workload.FigureMax && g.Compared > len(g.Series):
			legend = "the max is the largest of all runs"
		case f.OfLatency() && watches && g.WatchStart == comparison.FromAcknowledgement:
			legend = "watch delay counts from " + string(g.WatchStart) + ", because runs and plugins before 0.15.0 measure only that"
		case f.OfLatency() && watches && !condition.HasImports(g.Runs):
			legend = "watch delay counts from " + string(comparison.FromIntendedStart)
		}
		if !slices.Contains(legends, legend) {
			legends = append(legends, legend)
		}
	}
	return append(legends,
		format.If(anyCell(shown, hasTimeout), "a time marked"+tables.TimeoutMark+" reflects benchctl's timeout, and not the store"),
		format.If(hasMean, "the mean stands for operations that agree"),
		format.If(anyCell(shown, hasTooFewSamples), "a latency of – had too few samples"),
		format.If(g.shown.keptRate, "throughput reached the offered rate"),
		DescribePipelining(g.Workload),
	)
}

func anyCell(tables []answer.ValueTable, holds func(answer.ValueCell) bool) bool {
	return slices.ContainsFunc(tables, func(t answer.ValueTable) bool {
		return slices.ContainsFunc(t.Rows, func(r answer.ValueRow) bool { return slices.ContainsFunc(r.Cells, holds) })
	})
}

func hasTimeout(c answer.ValueCell) bool {
	isMarked := func(v answer.Value) bool { return v.Instead == "" && v.Remark == tables.TimeoutMark[1:] }
	return isMarked(c.Value) || slices.ContainsFunc(c.Beside, isMarked)
}

func hasTooFewSamples(c answer.ValueCell) bool {
	return slices.ContainsFunc(append([]answer.Value{c.Value}, c.Beside...), func(v answer.Value) bool { return v.Instead == tables.UnknownCell })
}

// describeChecks states the failed requests and the result of the verification. It claims nothing about runs that
// were left out or imported.
func (g *Grid) describeChecks() string {
	complete := len(g.LeftOut) == 0
	checks := strings.Join(g.Verified, "; ")
	if checks == "" && !condition.HasImports(g.Runs) {
		checks = "nothing was verified"
	}
	if complete && g.Concluded.Findings.Verified == len(g.Runs) && g.Concluded.Findings.Runs == len(g.Runs) {
		checks = "verification passed"
	}
	if saidInVerdict := g.printsVerdict && g.statesVerdict(); g.LostNoWrite() && !saidInVerdict {
		checks = finding.NoLostWrite
	}
	switch {
	case g.failed() > 0 && condition.HasImports(g.Runs):
		return format.Count(int(g.failed()), "request") + " failed" + format.If(checks != "", "; "+checks)
	case g.failed() > 0:
		return "rates and latencies omit " + format.Count(int(g.failed()), "failed request") + "; " + checks
	case complete && !condition.HasImports(g.Runs):
		return "no measured request failed; " + checks
	}
	return checks
}

// describeSource names the experiments, unless the heading does or they are in two archives.
func describeSource(w *concluded.Workload) string {
	ids := comparison.ExperimentsOf(w.Runs)
	if !condition.NamesExperiments(w) && slices.Max(ids) < runchoice.BaselineOffset {
		return "archived as " + finding.NameExperiments(ids)
	}
	return ""
}

// DescribePipelining explains the thread count of a workload whose threads share sessions, or returns "".
func DescribePipelining(w *concluded.Workload) string {
	if w.Pipelining == "" {
		return ""
	}
	return "Threads share sessions: " + w.Pipelining + "."
}
