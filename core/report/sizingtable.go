package report

import (
	"cmp"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/core/comparison"
	"github.com/benchctl/benchctl/core/format"
	"github.com/benchctl/benchctl/internal/analysis/finding"
	"github.com/benchctl/benchctl/internal/values/metric"
	"github.com/benchctl/benchctl/internal/values/phrase"
	"github.com/benchctl/benchctl/internal/values/storename"
	"github.com/benchctl/benchctl/internal/views/document"
)

const (
	unknownCell   = "–"
	ofBusiestNode = "Cores and memory are those of the busiest node"
	toUseHosts    = "To measure on other hosts, with their real disks, replace the capitals and run:"
)

// describeSizingValues says how the runs of a step give its values.
func describeSizingValues(s *comparison.Sizing) string {
	if s.Pooled {
		return "A percentile covers all runs, for the slower of reads and writes"
	}
	return "Values are the worst of any operation in any run"
}

func describeSizingSteps(s *comparison.Sizing) string {
	return describeSizingValues(s) + ". ✗ marks a missed target."
}

// sizingDocument returns the table of candidates, and what the reader needs to know with it.
func sizingDocument(s *comparison.Sizing, notes []string) document.Block {
	return document.Document{
		document.Compact{candidatesTable(s).keyedBlock(2), document.Paragraph(describeCandidatesTable(s))},
		failoverBlock(s, s.FailoverExamples(), false),
		document.Compact{document.Notes(slices.Concat(sizingConditions(s), notes), shortList(s.Details))},
		remoteHostsAdvice(s),
		document.Paragraph(s.Recommendation),
	}
}

// briefSizing returns the answer of a sizing for one screen. `more` says how to see the rest.
func briefSizing(v *comparison.FinalVerdict, more string) document.Block {
	s := v.Sizing
	brief := *v
	belowTable := finding.FailuresOf(s.FailoverExamples()).Warnings()
	brief.Findings = without(v.Findings, func(text string) bool { return slices.Contains(belowTable, text) })
	lines := brief.Lines()
	if v.Status == comparison.StatusPass && len(v.Obstacles) == 0 && len(brief.Findings) > 0 { // the headline would repeat them
		lines = brief.Findings
	}
	panel := panelOf(v)
	panel.Lines = nil
	var conditions []string
	if s.RaisedWrites+s.RaisedReads > 0 {
		conditions = append(conditions, finding.StateRaised(s.RaisedWrites, s.RaisedReads))
	}
	if !s.LikeForLike() {
		conditions = append(conditions, s.Guarantees)
	}
	if s.Remote() {
		conditions = append(conditions, "Test bed: "+s.Machines+".")
	}
	var advice document.Block
	unjudged := func(c *comparison.Candidate) bool { return c.MachineLimited && c.Result != comparison.StepPass }
	if s.LoadTooFar() || slices.ContainsFunc(s.Candidates, unjudged) { // more headroom alone decides nothing
		advice = remoteHostsAdvice(s)
	}
	withFailover := slices.ContainsFunc(s.Measures, isOfFault) || len(s.FailoverExamples()) == 0 // otherwise the second table has it
	caption := "The load is " + finding.StateLoad(s.Writes, s.Reads) + ". " + ofBusiestNode + "." + phrase.If(withFailover, " "+describeFailoverColumn(s)+".")
	table := candidatesTableWith(s, withFailover)
	return document.Document{
		document.Sentences(lines),
		panel.document(),
		document.Compact{table.keyedBlock(2), document.Paragraph(caption)},
		failoverBlock(s, s.FailoverExamples(), false),
		document.Compact{
			document.Paragraph(s.Recommendation),
			document.Notes(slices.Concat(conditions, v.Notes), shortList(s.Details)),
			advice,
			document.Facts(more),
		},
	}
}

func sizingConditions(s *comparison.Sizing) []string {
	if !s.Remote() {
		return s.Conditions
	}
	return append(slices.Clip(s.Conditions), "Test bed: "+s.Machines+".")
}

func introduceCommand(s *comparison.Sizing) string {
	if s.LoadTooFar() {
		return "To generate the load near the nodes, replace the capitals and run:"
	}
	return toUseHosts
}

func remoteHostsAdvice(s *comparison.Sizing) document.Block {
	if s.Command == "" {
		return nil
	}
	return document.Compact{document.Paragraph(introduceCommand(s)), document.Command(s.Command)}
}

func describeCandidatesTable(s *comparison.Sizing) string {
	headroom := ". Headroom is the multiple of the load that passed" + phrase.If(slices.ContainsFunc(s.Candidates, isBracketed), ", up to one that failed")
	return strings.TrimSpace(s.Observed()+" "+describeSizingValues(s)) + phrase.If(slices.ContainsFunc(s.Candidates, tellsHeadroom), headroom) +
		". " + describeFailoverColumn(s) + ". Spare nodes may fail. " + ofBusiestNode +
		phrase.If(s.ReservedMemory() != "", ", with the memory that "+s.ReservedMemory()+" reserves") + "."
}

func isOfFault(m comparison.CapacityMeasure) bool { return metric.Of(m.Metric).Scope == metric.Fault }

func isBracketed(c *comparison.Candidate) bool { return c.Headroom != nil && c.MissedAt != nil }

func tellsHeadroom(c *comparison.Candidate) bool {
	return finding.TellsHeadroom(c.Headroom, c.MissedAt, c.MachineLimited)
}

// candidatesTable has a row for each candidate. Of several targets, it shows the values of the first
// and of those that some candidate missed.
func candidatesTable(s *comparison.Sizing) Table { return candidatesTableWith(s, true) }

func candidatesTableWith(s *comparison.Sizing, withFailover bool) Table {
	var shown []comparison.CapacityMeasure
	for _, m := range s.Measures {
		missed := slices.ContainsFunc(s.Candidates, func(c *comparison.Candidate) bool { return c.Stated().Misses(m) })
		if !isOfFault(m) && (len(shown) == 0 || missed) {
			shown = append(shown, m)
		}
	}
	onlySizes := !slices.ContainsFunc(s.Candidates, func(c *comparison.Candidate) bool { return strings.Contains(c.Setup, ",") })
	withHeadroom := slices.ContainsFunc(s.Candidates, tellsHeadroom)
	t := Table{Columns: []Column{{"store", false}, {"setup", false}, {"meets", false}}}
	if onlySizes {
		t.Columns[1] = Column{"nodes", true}
	}
	for _, m := range shown {
		t.Columns = append(t.Columns, Column{m.Name, true})
	}
	if withHeadroom {
		t.Columns = append(t.Columns, Column{"headroom", true})
	}
	if withFailover {
		t.Columns = append(t.Columns, Column{"failover", true})
	}
	t.Columns = append(t.Columns, Column{"spare", true}, Column{"cores", true}, Column{"memory", true})
	for _, c := range s.Candidates {
		row := []string{storename.Label(c.Store), c.Setup, meetsCell(c)}
		if onlySizes {
			row[1] = format.Integer(c.Nodes)
		}
		for _, m := range shown {
			row = append(row, worstCell(c.Stated(), m))
		}
		if withHeadroom {
			row = append(row, c.FormatHeadroom())
		}
		if withFailover {
			row = append(row, c.FormatOutages())
		}
		t.Rows = append(t.Rows, append(row, resourceCells(c)...))
	}
	return t
}

func meetsCell(c *comparison.Candidate) string {
	runs := c.Stated().Runs
	met := slices.DeleteFunc(slices.Clone(runs), func(r comparison.CapacityRun) bool { return r.Result != comparison.StepPass })
	return finding.Meets(string(c.Result), len(met), len(runs))
}

func worstCell(step comparison.CapacityStep, m comparison.CapacityMeasure) string {
	value, known := step.Worst(m)
	if !known {
		return unknownCell
	}
	return m.Format(value)
}

func resourceCells(c *comparison.Candidate) []string {
	survives := unknownCell
	if c.Survives != nil {
		survives = format.Integer(*c.Survives)
	}
	return []string{survives, cmp.Or(finding.FormatCores(c.NodeCores), unknownCell), cmp.Or(finding.FormatMemory(c.NodeMemory), unknownCell)}
}

// sizingStepsTable has a row for each step that was measured.
func sizingStepsTable(s *comparison.Sizing) Table {
	t := Table{Columns: []Column{{"candidate", false}, {"load", true}, {"runs", false}}}
	measures := slices.DeleteFunc(slices.Clone(s.Measures), isOfFault)
	for _, m := range measures {
		t.Columns = append(t.Columns, Column{m.Name, true})
	}
	t.Columns = append(t.Columns, Column{"cause", false})
	for _, c := range s.Candidates {
		for _, step := range c.Steps {
			if len(step.Runs) == 0 {
				continue
			}
			var results []string
			cause := ""
			for _, r := range step.Runs {
				results = append(results, string(r.Result))
				cause = cmp.Or(cause, r.Cause)
			}
			if s.Pooled {
				results = []string{string(step.Result) + " in " + format.Count(len(step.Runs), "run")}
				cause = step.Cause
			}
			row := []string{storename.Label(c.Name()), format.Exact(step.Size) + "×", strings.Join(results, ", ")}
			for _, m := range measures {
				row = append(row, phrase.If(step.Misses(m), "✗ ")+worstCell(step, m))
			}
			t.Rows = append(t.Rows, append(row, cause))
		}
	}
	return t
}
