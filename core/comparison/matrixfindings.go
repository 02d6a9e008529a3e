package comparison

import (
	"cmp"
	"math"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/core/record"
	"github.com/benchctl/benchctl/core/selection"
	"github.com/benchctl/benchctl/core/workload"
	"github.com/benchctl/benchctl/internal/analysis/finding"
	"github.com/benchctl/benchctl/internal/analysis/matrix"
	"github.com/benchctl/benchctl/internal/values/metric"
)

// HasFindings reports whether a matrix has its averages. The matrix may be nil.
func (m *Matrix) HasFindings() bool { return m != nil && len(m.Findings) > 0 }

func positionOf(r *Run) (p finding.Position) {
	for i, key := range finding.MatrixKeys {
		p[i] = r.Value(key)
	}
	return p
}

// matrixInput returns the runs of a matrix by round. It reports false if tests over rounds would be
// invalid.
func (l *Workload) matrixInput(m metric.Metric, margin float64) (matrix.Input, bool) {
	// Reused clusters make rounds dependent, and a sequential test only allows for its own results.
	if slices.ContainsFunc(l.Runs, func(r *Run) bool { return r.cluster != 0 || r.planned != nil || r.adaptive > 0 }) {
		return matrix.Input{}, false
	}
	in := matrix.Input{HigherIsBetter: m.Better == metric.Higher, Margin: margin, Looks: valuesAtLooks(l.Rows)}
	rounds, cells := map[block]int{}, map[finding.Position]*conditions{}
	premises := map[finding.Position]premise{}
	ranked := l.rankedParts()
	for _, s := range l.Series {
		runs, values := l.overOperations(s, workload.Figure(m.Name))
		if len(runs) == 0 || m.Group == metric.Throughput && slices.ContainsFunc(s.Rows, func(r *Row) bool { return r.fixedRate(r.Phase, r.Group) > 0 }) {
			return matrix.Input{}, false
		}
		at, under := positionOf(runs[0]), &conditions{}
		cells[at] = under
		premises[at] = runs[0].premise(metricOf(workload.Figure(m.Name)), ranked...)
		for i, r := range runs {
			if _, known := rounds[r.block()]; !known {
				rounds[r.block()] = len(rounds)
			}
			in.Runs = append(in.Runs, matrix.Run{At: at, Round: rounds[r.block()], Value: values[i]})
			under.add(r)
		}
	}
	for i, key := range finding.MatrixKeys {
		in.Values[i] = selection.ValuesOf(l.Runs, key)
	}
	in.Incomparable = func(a, b []finding.Position) string {
		var guarantees, transports bool
		var setBy string
		for i := range a {
			unequal, other := cells[a[i]].differ(*cells[b[i]])
			guarantees, transports = guarantees || unequal, transports || other
			setBy = cmp.Or(setBy, premises[a[i]].against(premises[b[i]]))
		}
		return cmp.Or(incomparable(guarantees, transports), setBy)
	}
	return in, true
}

// averageMatrix fills in the averages of the summary's matrix, if it has one.
func (s *Summary) averageMatrix(l *Workload, found *finding.Summary) {
	m := s.Matrix
	if m == nil {
		return
	}
	parts := l.byCondition()
	results := make([]matrix.Result, len(parts))
	under := make([]string, len(parts))
	for i, part := range parts {
		in, valid := part.matrixInput(found.Metric, s.Margin)
		if valid {
			results[i], valid = matrix.Analyze(in)
		}
		switch {
		case len(parts) == 1 && !valid:
			return
		case len(parts) == 1:
		case !valid || len(results[i].Groups) == 0 || !results[i].SameCells(results[0]):
			s.Matrix = nil // the conditions cannot be compared, and cells would mix them
			return
		default:
			under[i] = axesOf(l.emulatedKeys(), part.Runs[0]).Name(part.Runs[0].latencies())
		}
	}
	m.Rounds = results[0].Rounds
	for _, e := range results[0].Effects {
		m.Findings = append(m.Findings, publicEffect(found, e, under[0]))
	}
	if len(results[0].Groups) > 0 {
		m.Stores = s.Differences.rankStores(results[0])
	}
	if len(parts) > 1 {
		m.Findings = append(m.Findings, publicHardware(found, results[1:], under[1:]))
	}
	for i, f := range m.Findings {
		m.Findings[i].Headline = cmp.Or(found.TitleOf(f.Key), s.Headline)
	}
	if claim, is := found.Claim.(finding.Setups); is {
		m.Omissions = claim.Omissions()
	}
}

// sharedCores returns the cores of the machine on which benchctl started all nodes of all runs. It
// returns 0 if some nodes ran elsewhere or on cores of their own, if all had quotas that fit, or if the machine is unknown.
func sharedCores(runs []*Run) int {
	elsewhere := func(r *Run) bool {
		return !r.deployedHere() || r.Setup.NodeCores > 0 || r.cores != runs[0].cores
	}
	shares := func(r *Run) bool { return !r.hasOwnCPU() }
	if !slices.ContainsFunc(runs, shares) || slices.ContainsFunc(runs, elsewhere) {
		return 0
	}
	return runs[0].cores
}

// usableCores returns a machine's cores, or fewer if benchctl had a CPU limit.
func usableCores(e record.Environment) int {
	if e.CPULimit > 0 {
		return min(e.Cores, int(math.Ceil(e.CPULimit)))
	}
	return e.Cores
}

func publicEffect(found *finding.Summary, e matrix.Effect, under string) MatrixFinding {
	convert := func(p finding.Pair) MatrixRatio {
		return MatrixRatio{Ahead: e.Dimension.Name(p.Ahead), Behind: e.Dimension.Name(p.Behind), Ratio: publicRatio(p.Ratio),
			Incomparable: p.Incomparable, Where: p.At.String()}
	}
	f := MatrixFinding{Key: finding.MatrixKeys[e.Dimension], Scope: strings.TrimSpace(under + " " + e.Scope())}
	for _, p := range e.Pairs {
		r := convert(p)
		r.Text = found.StateMeasured(e.Dimension, p)
		f.Ratios = append(f.Ratios, r)
	}
	for _, p := range e.Departures {
		r := convert(p.Pair)
		r.Reversed = p.Reversed
		f.Departures = append(f.Departures, r)
	}
	if e.PerThread != nil {
		f.PerThread = new(convert(*e.PerThread))
	}
	return f
}

// rankStores ranks the sides, which are the stores of a matrix.
func (d *Differences) rankStores(result matrix.Result) *Ranking {
	effect := result.Effects[0]
	r := &Ranking{Case: cmp.Or(effect.Scope(), "overall"), Name: "overall", Values: []string{}, row: &Cells{}}
	sideOf := func(store string) int {
		return slices.IndexFunc(d.Sides, func(s *Side) bool { return s.runs[0].Store == store })
	}
	for group, stores := range result.Groups {
		for _, store := range stores {
			if side := sideOf(store.Name); side >= 0 {
				r.Entries = append(r.Entries, Entry{Side: d.Label(side), Group: group, Estimate: store.Estimate, side: side})
			}
		}
	}
	ratios := map[pairing]Ratio{}
	for _, p := range effect.Pairs {
		ahead, behind := sideOf(p.Ahead), sideOf(p.Behind)
		ratios[pairing{r.row, ahead, behind}] = publicRatio(p.Ratio)
		ratios[pairing{r.row, behind, ahead}] = publicRatio(p.Ratio.Inverse())
	}
	r.promoteContenders(ratios)
	r.assignRanks(ratios)
	return r
}
