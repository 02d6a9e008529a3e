package tables

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/judging/sizing"
	"github.com/benchctl/benchctl/internal/analysis/wording/finding"
	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/view/document"
)

// maxFindings limits a list of findings in a verdict. The tables have all of them.
const maxFindings = 6

// ShortList replaces the end of a long list with the number of its items.
func ShortList(items []string) []string {
	if more := len(items) - maxFindings; more > 1 {
		return append(slices.Clone(items[:maxFindings]), fmt.Sprintf("and %d more", more))
	}
	return items
}

// Texts that the tables of a sizing share.
const (
	UnknownCell = "–"
	toUseHosts  = "To measure on other hosts, with their real disks, replace the capitals and run:"
)

// describeSizingValues says how the runs of a step give its values.
func describeSizingValues(s *sizing.Sizing) string {
	if s.Pooled {
		return "A percentile covers all runs, for the slower of reads and writes"
	}
	return "Values are the worst of any operation in any run"
}

// DescribeSizingSteps explains the cells of [SizingSteps].
func DescribeSizingSteps(s *sizing.Sizing) string {
	return describeSizingValues(s) + ". ✗ marks a missed target."
}

// SizingDocument returns the table of candidates, and what the reader needs to know with it.
func SizingDocument(s *sizing.Sizing, notes []string) document.Block {
	return document.Document{
		document.Compact{Candidates(s).KeyedBlock(2), document.Paragraph(DescribeCandidates(s))},
		FailoverBlock(s, s.FailoverExamples(), false),
		document.Compact{document.Notes(slices.Concat(SizingConditions(s), notes), ShortList(s.Details))},
		RemoteHostsAdvice(s),
		document.Paragraph(s.Recommendation),
	}
}

// SizingConditions returns the conditions of a sizing, including its test bed if that is remote.
func SizingConditions(s *sizing.Sizing) []string {
	if !s.Remote() {
		return s.Conditions
	}
	return append(slices.Clip(s.Conditions), "Test bed: "+s.Machines+".")
}

// IntroduceCommand returns the sentence that precedes the command to repeat a sizing on other hosts.
func IntroduceCommand(s *sizing.Sizing) string {
	if s.LoadTooFar() {
		return "To generate the load near the nodes, replace the capitals and run:"
	}
	return toUseHosts
}

// RemoteHostsAdvice returns the command to repeat a sizing on other hosts, or nil if the sizing suggests none.
func RemoteHostsAdvice(s *sizing.Sizing) document.Block {
	if s.Command == "" {
		return nil
	}
	return document.Compact{document.Paragraph(IntroduceCommand(s)), document.Command(s.Command)}
}

// DescribeCandidates explains the columns of [Candidates].
func DescribeCandidates(s *sizing.Sizing) string {
	headroom := ". Headroom is the multiple of the load that passed" + format.If(slices.ContainsFunc(s.Candidates, isBracketed), ", up to one that failed")
	return strings.TrimSpace(s.Observed()+" "+describeSizingValues(s)) + format.If(slices.ContainsFunc(s.Candidates, tellsHeadroom), headroom) +
		". " + DescribeFailoverColumn(s) + ". Spare nodes may fail. " + s.DescribeUsage() +
		format.If(s.ReservedMemory() != "", ", with the memory that "+s.ReservedMemory()+" reserves") + "." + s.DescribeCombined()
}

// IsOfFault reports whether a measure describes a fault, as an outage does.
func IsOfFault(m sizing.CapacityMeasure) bool { return metric.Of(m.Metric).Scope == metric.Fault }

func isBracketed(c *sizing.Candidate) bool { return c.Headroom != nil && c.MissedAt != nil }

func tellsHeadroom(c *sizing.Candidate) bool {
	return finding.TellsHeadroom(c.Headroom, c.MissedAt, c.MachineLimited)
}

// Candidates has a row for each candidate. Of several targets, it shows the values of the first
// and of those that some candidate missed.
func Candidates(s *sizing.Sizing) Table { return CandidatesWith(s, true) }

// CandidatesWith is like [Candidates], but the column for the failover is optional.
func CandidatesWith(s *sizing.Sizing, withFailover bool) Table {
	var shown []sizing.CapacityMeasure
	for _, m := range s.Measures {
		missed := slices.ContainsFunc(s.Candidates, func(c *sizing.Candidate) bool { return c.Stated().Misses(m) })
		if !IsOfFault(m) && (len(shown) == 0 || missed) {
			shown = append(shown, m)
		}
	}
	onlySizes := !slices.ContainsFunc(s.Candidates, func(c *sizing.Candidate) bool { return c.Settings != "" })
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
		row := []string{c.StoreLabel() + format.If(s.SetsApart(c), " "+comparison.Unlike.Symbol()), c.Setup, c.Meets()}
		if onlySizes {
			row[1] = format.Integer(c.Nodes)
		}
		for _, m := range shown {
			row = append(row, rangeCell(c, m.AtStatedLoad))
		}
		if withHeadroom {
			row = append(row, rangeCell(c, sizing.HeadroomBounds))
		}
		if withFailover {
			row = append(row, c.FormatOutages())
		}
		t.Rows = append(t.Rows, append(row, resourceCells(c)...))
	}
	return t
}

func rangeCell(c *sizing.Candidate, of sizing.Figure) string { return cmp.Or(c.Range(of), UnknownCell) }

func worstCell(step sizing.CapacityStep, m sizing.CapacityMeasure) string {
	value, known := step.Worst(m)
	if !known {
		return UnknownCell
	}
	return m.Format(value)
}

func resourceCells(c *sizing.Candidate) []string {
	survives := UnknownCell
	if c.Survives != nil {
		survives = format.Integer(*c.Survives)
	}
	return []string{survives, rangeCell(c, sizing.NodeCPU.Usage), rangeCell(c, sizing.NodeMemory.Usage)}
}

// SizingSteps has a row for each step that was measured.
func SizingSteps(s *sizing.Sizing) Table {
	t := Table{Columns: []Column{{"candidate", false}, {"load", true}, {"runs", false}}}
	measures := moreslices.Filter(s.Measures, func(m sizing.CapacityMeasure) bool { return !IsOfFault(m) })
	for _, m := range measures {
		t.Columns = append(t.Columns, Column{m.Name, true})
	}
	t.Columns = append(t.Columns, Column{"cause", false})
	for _, c := range s.Results() {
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
			row := []string{c.Label(), format.Exact(step.Size) + "×", strings.Join(results, ", ")}
			for _, m := range measures {
				row = append(row, format.If(step.Misses(m), "✗ ")+worstCell(step, m))
			}
			t.Rows = append(t.Rows, append(row, cause))
		}
	}
	return t
}
