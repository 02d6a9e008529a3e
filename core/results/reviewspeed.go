package results

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/benchctl/benchctl/core/comparison"
	"github.com/benchctl/benchctl/core/stats"
	"github.com/benchctl/benchctl/core/workload"
	"github.com/benchctl/benchctl/internal/analysis/finding"
	"github.com/benchctl/benchctl/internal/analysis/overtime"
	"github.com/benchctl/benchctl/internal/values/metric"
	"github.com/benchctl/benchctl/internal/values/phrase"
	"github.com/benchctl/benchctl/internal/values/sharing"
)

// speedRows adds the rows of a comparison to a review.
type speedRows struct {
	*reviewBuilder
	summary *comparison.Summary
	claim   finding.Setups
	series  map[string]*comparison.Series
	columns map[int]int // by the index of a store in the claim
}

func (b *reviewBuilder) addComparison(r *Result) {
	l := r.Workloads[0]
	s := speedRows{reviewBuilder: b, summary: l.Summarize(), series: map[string]*comparison.Series{}, columns: map[int]int{}}
	found := finding.Of(s.summary)
	s.claim = found.Claim.(finding.Setups)
	for _, one := range s.summary.Differences.Workload.Series {
		s.series[one.Name] = one
	}
	for _, name := range slices.Sorted(slices.Values(s.claim.Stores)) {
		i := slices.IndexFunc(l.Runs, func(run *comparison.Run) bool { return run.Store == name })
		s.columns[slices.Index(s.claim.Stores, name)] = b.column(name, l.Runs[i])
	}
	b.Experiments = append(b.Experiments, l.Runs[0].Experiment)
	b.Finding = s.summary.Brief
	b.group = strings.TrimSpace("Speed " + s.claim.MainSetup().String())
	s.addPrimary()
	s.addLatency()
	s.addReplication()
	s.addDoubts(l)
	b.Caveat = found.MainLimit
	if s.summary.Caveat != nil {
		b.Caveat = "Caution: " + s.summary.Caveat.Text + "."
	}
	b.note(describeMachines(r.Machines), found.StateMissedGoal())
	b.note(phrase.If(s.summary.Caveat != nil, found.MainLimit), phrase.If(s.summary.LikeForLike() && len(s.columns) > 1, s.summary.Guarantees))
}

// describeMachines keeps the processor, the cores and the memory of the first machine.
func describeMachines(machines []string) string {
	if len(machines) == 0 {
		return ""
	}
	text, _, _ := strings.Cut(machines[0], "; ")
	text, _, _ = strings.Cut(text, ", kernel ")
	return text
}

func (s speedRows) addDoubts(l *comparison.Workload) {
	found := finding.Of(s.summary)
	if len(s.summary.Invalid) > 0 {
		s.Doubts = append(s.Doubts, "The speeds are invalid: "+s.summary.Invalid[0].Text+".")
	}
	if l.Unfinished != nil {
		s.Unfinished = l.Unfinished
		s.Doubts = append(s.Doubts, fmt.Sprintf("The speeds are provisional, because experiment %d is unfinished.", l.Runs[0].Experiment))
	}
	if found.Concerns.Failures != nil {
		s.Doubts = append(s.Doubts, "In the comparison, "+found.Concerns.Failures.String()+".")
	}
	if !s.summary.LikeForLike() {
		s.Doubts = append(s.Doubts, s.summary.Guarantees)
	}
}

func (s speedRows) addPrimary() {
	m := metric.Of(s.summary.Metric.Name)
	add := func(setup finding.Setup, connections string) {
		for _, r := range setup.Results {
			name := overtime.ValueHeading(m, overtime.Operation{Name: cmp.Or(r.Name, phrase.If(len(r.Operations) == 1, r.Operations[0].Name), "ops")})
			cells := map[int]comparison.ScorecardCell{}
			for store, column := range s.columns {
				cells[column] = s.cell(m, r, store)
			}
			s.addRow(phrase.JoinNames(name, connections), cells)
		}
	}
	add(s.claim.MainSetup(), s.nameOwnConnections())
	if s.claim.Sharing != nil {
		add(s.claim.Sharing.Setup, sharing.Describe(strconv.Itoa(s.claim.Sharing.Connections)))
	}
}

// nameOwnConnections names the connections of the main setup, if other rows have shared ones.
func (s speedRows) nameOwnConnections() string {
	if s.claim.Sharing == nil {
		return ""
	}
	return s.claim.Sharing.NameOwnConnections()
}

// cell marks the value of a store that is clearly ahead of all others, and gives its lead over the next.
func (s speedRows) cell(m metric.Metric, r finding.SetupResult, store int) comparison.ScorecardCell {
	e := r.Estimates[store]
	if e.N == 0 {
		return comparison.ScorecardCell{}
	}
	cell := measured(m.Unit.Format(e.Value))
	cell.Estimate = e
	cell.Invalid = len(s.summary.Invalid) > 0
	c := r.Case
	if c != nil && !cell.Invalid && !c.Incomparable && !c.Incomplete && c.Leader == store && c.Outcome() == finding.Differs {
		cell.Best = true
		cell.Lead = phrase.If(c.Rivals[0].Ratio.Known(), c.Rivals[0].Ratio.Factor())
	}
	return cell
}

// addLatency adds the p99 of each operation in the main setup, with the marks of the latency's own ranking.
func (s speedRows) addLatency() {
	p99 := metric.Of(workload.FigureP99)
	main := s.claim.MainSetup()
	if s.summary.Metric.Name == p99.Name {
		return
	}
	for _, op := range operationsOf(main) {
		r := finding.SetupResult{}
		for _, series := range main.Series {
			r.Estimates = append(r.Estimates, answerOf(s.series[series], workload.FigureP99, op))
		}
		ranked := s.claim.Latency
		if ranked != nil && ranked.Metric.Name == p99.Name {
			for _, own := range ranked.Setup.Results {
				if len(own.Operations) == 1 && own.Operations[0].Phase == op.Phase && own.Operations[0].Op == op.Op {
					r.Case = own.Case
				}
			}
		}
		cells := map[int]comparison.ScorecardCell{}
		for store, column := range s.columns {
			cells[column] = s.cell(p99, r, store)
		}
		s.addRow(phrase.JoinNames("p99 of "+op.Name, s.nameOwnConnections()), cells)
	}
}

func operationsOf(setup finding.Setup) (all []finding.Operation) {
	const most = 3
	for _, r := range setup.Results {
		all = append(all, r.Operations...)
	}
	return all[:min(len(all), most)]
}

func answerOf(s *comparison.Series, f workload.Figure, op finding.Operation) stats.Estimate {
	if s == nil {
		return stats.Estimate{}
	}
	return s.Answer(f, comparison.Part{Phase: op.Phase, Op: op.Op})
}

// addReplication adds what the main setup keeps of a smaller cluster's result. Reads are not replicated.
func (s speedRows) addReplication() {
	for _, scaling := range s.claim.Scalings {
		if scaling.Dimension != finding.Nodes {
			continue
		}
		operation := scaling.Pairs[0].Operation
		if slices.ContainsFunc(scaling.Pairs, func(p finding.Pair) bool { return p.Operation == finding.Writes }) {
			operation = finding.Writes
		}
		cells := map[int]comparison.ScorecardCell{}
		for _, p := range scaling.Pairs {
			column, known := s.columns[slices.Index(s.claim.Stores, p.At[finding.Stores])]
			if known && p.Operation == operation && p.Ratio.Known() {
				cells[column] = measured(scaling.FormatGain(finding.Of(s.summary), p))
			}
		}
		s.addRow(phrase.JoinNames(operation, finding.Nodes.Name(scaling.More)+" against "+finding.Nodes.Name(scaling.Fewer)), cells)
	}
}
