package results

import (
	"cmp"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/internal/analysis/choosing/question"
	"github.com/benchctl/benchctl/internal/analysis/choosing/runchoice"
	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/judging/sizing"
	"github.com/benchctl/benchctl/internal/analysis/judging/targetcheck"
	"github.com/benchctl/benchctl/internal/analysis/tracking/history"
	"github.com/benchctl/benchctl/internal/analysis/wording/finding"
	"github.com/benchctl/benchctl/internal/model/dimension"
	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/storename"
	"github.com/benchctl/benchctl/internal/plan/design"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// This file copies a judged sizing into a plain value. It judges nothing itself.

// resultOfSizing returns the candidates of a judged sizing that have one of some runs.
func resultOfSizing(judged *Result, selected []int64, environments []record.Environment) *history.Measurement {
	w := judged.Workloads[0]
	s := judged.Verdict.Sizing
	result := newResult(w)
	result.Experiment = judged.Experiment
	result.Started = slices.MinFunc(judged.runs, func(a, b record.Run) int { return a.StartedAt.Compare(b.StartedAt) }).StartedAt
	result.Incomplete = judged.Remaining > 0
	result.Question = question.Of(judged.SelectedRuns, nil)
	result.Load = describeSizedQuestion(s)
	result.Violated = s.Violated > 0
	isWhole := len(selected) >= len(design.DeleteRepeatedVoids(slices.Clone(judged.runs)))
	var shown []*comparison.ComparedRun
	for _, c := range s.Candidates {
		i := slices.IndexFunc(w.Runs, func(r *comparison.ComparedRun) bool {
			return slices.Contains(c.Positions, r.Position) && slices.Contains(selected, r.ID)
		})
		if i < 0 && !isWhole {
			continue
		}
		candidate := candidateOf(s, c)
		candidate.Targets = strings.Join(judged.Verdict.Required, ", ")
		if i >= 0 {
			candidate.Subject = subjectOf(c.Names, c.Name(), w.Runs[i], environments)
			addChoices(candidate.Conditions, w.Runs[i])
			candidate.Conditions[history.TargetKey] = strings.Join(judged.Plan.Require, ", ")
			candidate.Run = w.Runs[i].InHistory()
			shown = append(shown, w.Runs[i])
		}
		result.Candidates = append(result.Candidates, candidate)
	}
	result.Doubts = judged.Verdict.WithCandidatesOf(shown).Sizing.Details
	return result
}

// addChoices adds a run's load, hardware and read mode to its conditions, because any two sizings can be compared.
func addChoices(conditions map[string]string, r *comparison.ComparedRun) {
	for _, name := range selection.KeysOf([]*comparison.ComparedRun{r}) {
		isParam := strings.HasPrefix(name, selection.ParamPrefix)
		if isParam && !runchoice.IsMethod(name) || dimension.Find(name) != nil {
			conditions[name] = r.Value(name)
		}
	}
}

// noteUnlike says so if the candidates of a table differ in their guarantees, transports or clients.
func noteUnlike(t *history.ResultTable) {
	var runs []*comparison.ComparedRun
	for _, row := range t.Rows {
		for _, c := range row.Candidates {
			if c.RunID != 0 {
				runs = append(runs, c.Run.Row.(*comparison.ComparedRun))
			}
		}
	}
	if !slices.ContainsFunc(runs, func(r *comparison.ComparedRun) bool { return !question.Comparable(r, runs[0]) }) {
		return
	}
	var promises []string
	for _, g := range selection.GroupBy(runs, "promise") {
		stores := storename.Of(runs).Each(selection.ValuesOf(g.Rows, "store"))
		promises = append(promises, cmp.Or(g.Values[0], "unknown guarantees")+" for "+finding.List(stores))
	}
	if len(promises) == 1 {
		promises = []string{"the clients or their transports differ"}
	}
	t.Unlike = "This is not like for like: " + strings.Join(promises, "; ") + "."
}

func describeSizedQuestion(s *sizing.Sizing) string {
	var targets []string
	for _, m := range s.Measures {
		targets = append(targets, s.Target(m))
	}
	text := "The load is " + finding.StateLoad(s.Writes, s.Reads)
	text += format.If(targets != nil, ", and a candidate must meet "+finding.List(targets)) + ". " + s.BriefLoad() + "."
	return text + format.If(s.RaisedWrites+s.RaisedReads > 0, " "+finding.StateRaised(s.RaisedWrites, s.RaisedReads))
}

func candidateOf(s *sizing.Sizing, c *sizing.Candidate) history.Candidate {
	candidate := history.Candidate{
		Side: c.Name(), Store: c.Store, Names: c.Names,
		Nodes:         c.Nodes,
		Setup:         c.Setup,
		Result:        string(c.Result),
		Headroom:      c.Headroom,
		MissedAt:      c.MissedAt,
		Crash:         outageOf(c.WorstOutage(sizing.LeaderCrash)),
		Silence:       outageOf(c.WorstOutage(sizing.LeaderSilence)),
		Failures:      finding.FailuresOf([]*sizing.Candidate{c}).Stores[0],
		Metrics:       slices.Concat(targetMetrics(s, c), failoverMetrics(c), usageMetrics(c)),
		Judged:        c.Valid(),
		TellsHeadroom: finding.TellsHeadroom(c.Headroom, c.MissedAt, c.MachineLimited),
		Cells: history.CandidateCells{
			Meets:    c.Meets(),
			Headroom: c.FormatHeadroom(),
			Failover: c.FormatOutages(),
			Cores:    sizing.NodeCPU.Format(c),
			Memory:   sizing.NodeMemory.Format(c),
		},
	}
	candidate.Clients = libraryOutageOf(candidate.Failures)
	i := slices.IndexFunc(s.Measures, isAtStatedLoad)
	if i >= 0 {
		candidate.Measure = s.Measures[i].Name
		_, candidate.Value = s.Measures[i].AtStatedLoad(c)
	}
	return candidate
}

func isAtStatedLoad(m sizing.CapacityMeasure) bool { return metric.Of(m.Metric).Scope != metric.Fault }

func targetMetrics(s *sizing.Sizing, c *sizing.Candidate) (all []history.CandidateMetric) {
	first := slices.IndexFunc(s.Measures, isAtStatedLoad)
	for i, m := range s.Measures {
		value, known := c.Stated().Worst(m)
		if known && isAtStatedLoad(m) {
			all = append(all, history.CandidateMetric{
				Name:   m.Name,
				Metric: m.Metric,
				Unit:   m.Unit,
				Value:  value,
				Text:   m.Format(value),
				Limit:  m.Limit,
				Main:   i == first || c.Stated().Misses(m),
			})
		}
	}
	return all
}

// failoverMetrics returns the store's outages, and then the waits of the clients of its library.
func failoverMetrics(c *sizing.Candidate) []history.CandidateMetric {
	ofWait := func(name string, w finding.Wait) history.CandidateMetric {
		return history.CandidateMetric{Name: name, Unit: metric.Nanoseconds, Value: float64(w.Time), AtLeast: w.AtLeast, Text: w.String()}
	}
	var outages, waits []history.CandidateMetric
	failures := finding.FailuresOf([]*sizing.Candidate{c})
	for _, failure := range []targetcheck.LeaderFailure{sizing.LeaderCrash, sizing.LeaderSilence} {
		o := c.WorstOutage(failure)
		r := failures.Stores[0].After(failure == sizing.LeaderSilence)
		if o == nil || r != nil && r.Store.NoFailover {
			continue
		}
		outage := ofWait("outage after a "+string(failure), finding.Wait{Time: o.Duration, AtLeast: o.AtLeast})
		outage.Main = true
		outages = append(outages, outage)
		if r != nil && r.Library != nil && !o.AtLeast {
			wait := ofWait("client wait after a "+string(failure), r.Library.Back)
			wait.Remark = format.If(failure == sizing.LeaderSilence, failures.WithLoopback(""))
			waits = append(waits, wait)
		}
	}
	return append(outages, waits...)
}

func usageMetrics(c *sizing.Candidate) (all []history.CandidateMetric) {
	for _, resource := range sizing.NodeResources {
		peak := resource.Peak(c)
		if peak != nil {
			all = append(all, history.CandidateMetric{Name: resource.Name, Unit: resource.Unit, Value: *peak, Text: resource.Format(c), Main: true})
		}
	}
	return all
}

func libraryOutageOf(failures finding.FailingStore) *history.Outage {
	back, known := failures.LibraryBack()
	if !known {
		return nil
	}
	return &history.Outage{Duration: back.Time, AtLeast: back.AtLeast}
}

func outageOf(o *targetcheck.Outage) *history.Outage {
	if o == nil {
		return nil
	}
	return &history.Outage{Duration: o.Duration, AtLeast: o.AtLeast}
}
