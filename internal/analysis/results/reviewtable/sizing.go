package reviewtable

import (
	"cmp"
	"maps"
	"slices"

	"github.com/benchctl/benchctl/internal/analysis/choosing/question"
	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/judging/judge"
	"github.com/benchctl/benchctl/internal/analysis/judging/sizing"
	"github.com/benchctl/benchctl/internal/analysis/judging/verdict"
	"github.com/benchctl/benchctl/internal/analysis/results/concluded"
	"github.com/benchctl/benchctl/internal/analysis/wording/condition"
	"github.com/benchctl/benchctl/internal/analysis/wording/finding"
	"github.com/benchctl/benchctl/internal/analysis/wording/scorecard"
	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/storename"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// This file adds the rows of a sizing to a review.

// runsOfCandidate returns the selected runs of a candidate that are complete.
func runsOfCandidate(w *concluded.Workload, c *sizing.Candidate) []*comparison.ComparedRun {
	return moreslices.Filter(w.Selected().Runs, func(r *comparison.ComparedRun) bool { return c.Owns(r.Run) })
}

func (b *reviewBuilder) addSizedColumns(p *reviewPart) {
	for _, sizes := range selection.Partition(p.Workload.ShownSizing().Verdict.Sizing.Candidates, (*sizing.Candidate).Variant) {
		var runs []*comparison.ComparedRun
		for _, c := range sizes {
			runs = append(runs, runsOfCandidate(p.Workload, c)...)
		}
		if len(runs) > 0 {
			p.columns[sizes[0].Variant()] = b.addColumn(sizes[0].NameWithoutSize(), runs)
			p.runs = append(p.runs, runs...)
		}
	}
}

// selectedVerdict returns the verdict on the candidates that have a selected run, with the review's names.
func (p *reviewPart) selectedVerdict(names storename.Names) *verdict.Verdict {
	narrowed := *p.Workload.ShownSizing().Verdict.Sizing
	if len(p.of.selected) < len(p.of.runs) {
		narrowed.Candidates = moreslices.Filter(narrowed.Candidates, func(c *sizing.Candidate) bool {
			return slices.ContainsFunc(p.of.selected, func(r record.Run) bool { return c.Owns(&r) })
		})
	}
	narrowed.Candidates = slices.Clone(narrowed.Candidates)
	for i, c := range narrowed.Candidates {
		narrowed.Candidates[i] = new(*c)
		narrowed.Candidates[i].Names = names
	}
	return verdict.OfSizing(&narrowed, len(p.of.violated))
}

func (b *reviewBuilder) addSizing(p *reviewPart) {
	v := p.selectedVerdict(condition.ReviewNames(b.Review))
	s := v.Sizing
	p.Status = v.Status
	p.finding = v.Headline
	if p.Workload.ShownSizing().Verdict.Sizing.Recommendation != "" && s.Recommendation != "" { // a selection may have withdrawn it
		p.recommending = s
	}
	candidates := map[int][]*sizing.Candidate{}
	for _, c := range s.Candidates {
		if len(runsOfCandidate(p.Workload, c)) > 0 {
			column := p.columns[c.Variant()]
			candidates[column] = append(candidates[column], c)
		}
	}
	if len(candidates) == 0 {
		return
	}
	stated := verdict.Attempts{Violated: len(p.of.violated)}.Obstacles()
	for _, doubt := range sizing.StateDoubts(slices.Concat(v.Doubts(), s.OutageDoubts())) {
		if !slices.Contains(stated, doubt) {
			p.doubts = append(p.doubts, "In "+p.name+", "+doubt+".")
		}
	}
	var unjudged []int
	var inCells, others []*sizing.Candidate
	p.meets = map[int]sizing.StepResult{}
	for _, column := range slices.Sorted(maps.Keys(candidates)) {
		shown := slices.MinFunc(candidates[column], compareCandidates)
		inCells = append(inCells, shown)
		others = append(others, moreslices.Filter(candidates[column], func(c *sizing.Candidate) bool { return c != shown })...)
		p.meets[column] = resultOfStore(candidates[column])
		if shown.Stated().Result == sizing.StepNotJudged {
			unjudged = append(unjudged, column)
		}
	}
	p.invalid = append(p.invalid, p.describeUnjudged(inCells)...)
	for _, c := range inCells {
		if len(c.Results()) > 1 && c.Valid() { // its cells keep the invalid results apart
			others = append(others, c.Results()...)
		}
	}
	p.doubts = append(p.doubts, p.describeUnjudged(others)...)
	first := len(b.Rows)
	b.addLoad(p.Workload, s, candidates)
	for _, row := range b.Rows[first:] {
		markInvalid(row.Cells, unjudged)
	}
	p.failures = b.addFailures(s, p.columns)
	for _, row := range b.Rows[first:] {
		for column := range candidates {
			cell := &row.Cells[column]
			if cell.State != scorecard.Measured {
				continue
			}
			if len(candidates) > 1 && slices.ContainsFunc(candidates[column], func(c *sizing.Candidate) bool { return c.Unlike }) {
				*cell = cell.With(comparison.Unlike)
			}
		}
	}
}

// describeUnjudged names the candidates whose results were invalid at the stated load. Those with the same remedy
// share a sentence, which has the cause of the first.
func (p *reviewPart) describeUnjudged(candidates []*sizing.Candidate) (texts []string) {
	unjudged := moreslices.Filter(candidates, func(c *sizing.Candidate) bool { return c.Stated().Result == sizing.StepNotJudged })
	kindOf := func(c *sizing.Candidate) string { return cmp.Or(obstacleOf(c).Remedy, obstacleOf(c).Reason) }
	for _, alike := range selection.Partition(unjudged, kindOf) {
		var labels []string
		for _, c := range alike {
			labels = append(labels, c.Label())
		}
		text := "In " + p.name + ", " + finding.List(labels) + " could not be judged, because the results are invalid"
		cause := obstacleOf(alike[0]).Reason
		if slices.ContainsFunc(alike, func(c *sizing.Candidate) bool { return obstacleOf(c).Reason != cause }) {
			text += ". For " + labels[0]
		}
		texts = append(texts, text+format.If(cause != "", ": "+cause)+".")
	}
	return texts
}

// obstacleOf says why a candidate was not judged at the stated load.
func obstacleOf(c *sizing.Candidate) judge.Obstacle {
	for _, run := range c.Stated().Deciding() {
		if run.Result == sizing.StepNotJudged {
			return judge.Obstacle{Reason: cmp.Or(c.Stated().Cause, run.Cause), Remedy: run.Advice}
		}
	}
	return judge.Obstacle{Reason: c.Stated().Cause}
}

func failuresOf(c *sizing.Candidate) finding.FailingStore {
	return finding.FailuresOf([]*sizing.Candidate{c}).Stores[0]
}

// compareCandidates puts the recommended cluster of a store first, or else the smallest that came closest to it.
func compareCandidates(a, b *sizing.Candidate) int {
	rank := func(c *sizing.Candidate) int {
		switch {
		case c.Result == sizing.StepPass && failuresOf(c).Survives:
			return 0
		case c.Result == sizing.StepPass:
			return 1
		case c.Result == sizing.StepTooClose:
			return 2
		case c.Result == sizing.StepFail || c.Result == sizing.StepMixed:
			return 3
		}
		return 4 // a size that was not judged must not hide a miss
	}
	return cmp.Or(cmp.Compare(rank(a), rank(b)), cmp.Compare(a.Nodes, b.Nodes))
}

// addLoad names each store's best cluster. The other rows compare clusters of one size, which is the largest of
// those, unless a store lacks that size or has another result there.
func (b *reviewBuilder) addLoad(w *concluded.Workload, s *sizing.Sizing, candidates map[int][]*sizing.Candidate) {
	b.group = questionOfLoad
	b.note(format.If(s.RaisedWrites+s.RaisedReads > 0, finding.StateRaised(s.RaisedWrites, s.RaisedReads)))
	shown := map[int]*sizing.Candidate{}
	nodes := 0
	for column, own := range candidates {
		shown[column] = slices.MinFunc(own, compareCandidates)
		nodes = max(nodes, shown[column].Nodes)
	}
	var targets []string
	for _, m := range s.Measures {
		targets = append(targets, s.Target(m))
	}
	add := func(detail int, name string, of sizing.Figure) {
		cells := map[int]scorecard.Cell{}
		for column, c := range shown {
			cells[column] = candidateCell(c, of)
		}
		b.addRow(detail, name, cells)
	}
	verdicts := map[int]scorecard.Cell{}
	for column, c := range shown {
		cell := candidateCell(c, func(own *sizing.Candidate) (string, *float64) { return own.Meets(), nil })
		cell.Text = c.Meets() + ", on " + format.Count(c.Nodes, "node")
		verdicts[column] = cell
	}
	b.addRow(essential, "meets "+finding.List(targets), verdicts)
	size := ""
	alike := map[int]*sizing.Candidate{}
	for column, own := range candidates {
		i := slices.IndexFunc(own, func(c *sizing.Candidate) bool { return c.Nodes == nodes && c.Result == shown[column].Result })
		if i >= 0 {
			alike[column] = own[i]
		}
	}
	if len(alike) == len(shown) && !maps.Equal(alike, shown) {
		shown = alike
		size = " on " + format.Count(nodes, "node")
	}
	first := slices.IndexFunc(s.Measures, func(m sizing.CapacityMeasure) bool { return metric.Of(m.Metric).Scope != metric.Fault })
	if first >= 0 {
		add(decisive, s.Measures[first].Name+size, s.Measures[first].AtStatedLoad)
	}
	afterAck := format.If(w.Selected().WatchStart == comparison.FromAcknowledgement, ", after the ack")
	delays := map[int]scorecard.Cell{}
	for column, c := range shown {
		cell := candidateCell(c, func(own *sizing.Candidate) (string, *float64) { return watchDelay(w, own) })
		cell.Caution = unlikeWatches(w, c.Store)
		delays[column] = cell
	}
	b.addRow(secondary, watchDelayRow+size+afterAck, delays)
	addUnprinted := func(name string, of sizing.Figure) {
		first := len(b.Rows)
		add(minor, name, of)
		for i := first; i < len(b.Rows); i++ {
			b.Rows[i].Omitted = true
		}
	}
	tells := func(c *sizing.Candidate) bool {
		return finding.TellsHeadroom(c.Headroom, c.MissedAt, c.MachineLimited)
	}
	if slices.ContainsFunc(slices.Collect(maps.Values(shown)), tells) {
		add(secondary, "headroom"+size, sizing.HeadroomBounds)
	} else {
		addUnprinted("headroom"+size, sizing.HeadroomBounds)
	}
	ofCores, ofMemory := secondary, useful
	if s.HasNodeLimits() { // the user asks whether the nodes fit them
		ofCores, ofMemory = decisive, decisive
	}
	add(ofCores, "busiest node's cores"+size, sizing.NodeCPU.Usage)
	memory := map[int]scorecard.Cell{}
	for column, c := range shown {
		memory[column] = nodeMemory(w, c)
	}
	b.addRow(ofMemory, "busiest node's memory"+size, memory)
	addUnprinted("memory"+cmp.Or(size, " of all nodes"), func(c *sizing.Candidate) (string, *float64) { return finding.FormatMemory(c.Memory), c.Memory })
}

// candidateCell returns a figure of a candidate, which is a range if several experiments have measured it.
func candidateCell(c *sizing.Candidate, of sizing.Figure) scorecard.Cell {
	results := c.Each(of)
	cell := measured(question.Range(results))
	if len(results) > 1 {
		cell.Results = &results
	}
	return cell
}

// nodeMemory also names the setting that reserves the memory, because the value mostly reflects it.
func nodeMemory(w *concluded.Workload, c *sizing.Candidate) scorecard.Cell {
	setting := runsOfCandidate(w, c)[0].ReservedMemory()
	cell := candidateCell(c, sizing.NodeMemory.Usage)
	if cell.Text != "" && setting != "" {
		cell.Text += " (" + setting + ")"
	}
	return cell
}
