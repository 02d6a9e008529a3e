package scorecard

import (
	"strings"

	"github.com/benchctl/benchctl/internal/analysis/choosing/question"
	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/wording/finding"
	"github.com/benchctl/benchctl/internal/archive/published"
	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/model/stats"
	"github.com/benchctl/benchctl/internal/model/warning"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/workload"
)

// Cell is one column's entry in a row.
type Cell struct {
	State    State
	Text     string // the value or the state, formatted
	Estimate stats.Estimate
	// Best is set if the cell is clearly better than all others of its row.
	Best bool
	// BestOfAlike is like Best, but disregards the cells that are not like for like with this one.
	BestOfAlike bool
	// Lead is the factor by which the best cell is ahead of the next, such as "1.9×". If the cell
	// was not ranked against all other stores of its experiment, it is not best, and Lead names the next, as in "1.9× vs etcd".
	Lead string
	// LeadOverNext is the Lead with the name of the next cell, for a row that other experiments add to.
	LeadOverNext string
	// Results has each experiment's own result, if several have measured this setup. Text is then their range
	// or their worst verdict, and Estimate is that of the worst.
	Results *[]question.Result
	// Run has the setup of a comparison's cell, or is nil.
	Run *comparison.ComparedRun
	// Undecided says why the first cell of a row has no clear lead, or is empty.
	Undecided string
	// Remark keeps the Text from misleading. It is the flaw of a value, such as "timeout", or the value that missed a target.
	Remark string
	// Marks is what the views show. [Cell.Marked] keeps the next three fields in step with it.
	Marks comparison.Marks
	// Incomparable is the reason why the cell cannot be ranked against the largest group
	// of comparable cells in its row.
	Incomparable string
	Invalid      bool   // a warning says not to use the number
	Caution      string // the code of the warning that this store did other work than the rest
}

// Remarked returns the text with its remark, for a view that shows the marks as symbols.
func (c Cell) Remarked() string {
	if c.Remark == "" {
		return c.Text
	}
	return c.Text + " (" + c.Remark + ")"
}

// Marked returns the cell with further marks. An invalid value is never the best.
func (c Cell) Marked(marks comparison.Marks) Cell {
	c.Marks = c.Marks.Join(marks)
	c.Invalid = c.State == Measured && c.Marks.Has(comparison.Invalid)
	c.Best = c.Best && !c.Invalid
	c.BestOfAlike = c.BestOfAlike && !c.Invalid
	c.Incomparable = format.If(c.Marks.Has(comparison.Unlike), comparison.Unlike.String())
	if c.Caution == "" && c.Marks.Has(comparison.Failing) && !c.Marks.VoidsLead {
		c.Caution = warning.OperationsFailed.Code
	}
	return c
}

// With is like Marked, for one mark.
func (c Cell) With(m comparison.Mark) Cell { return c.Marked(comparison.Marks{}.With(m)) }

// State says what is known about a cell.
type State string

// The states of a cell.
const (
	Measured     State = "measured"
	Declared     State = "declared" // by the plugin
	Failed       State = "failed"   // the runs, their verification or the recovery failed
	NotMeasured  State = "not measured"
	NotSupported State = "not supported"
)

// emptyCell returns a cell that only names its state.
func emptyCell(state State) Cell { return Cell{State: state, Text: string(state)} }

// ValueCell returns the cell of an estimate that has a value.
func ValueCell(m comparison.RunMetric, e stats.Estimate) Cell {
	return Cell{State: Measured, Text: format.If(e.AtLeast, "≥ ") + m.Unit.Format(e.Value), Estimate: e}
}

// ResultCell returns a metric for a part of a series, or says why it has no value.
func ResultCell(s *comparison.Series, m comparison.RunMetric, part comparison.Part) Cell {
	rows := s.RowsOf(m, part)
	if len(rows) == 0 {
		return emptyCell(NotMeasured)
	}
	isRate := m.Name == string(workload.FigureRate)
	e := m.Estimate(rows)
	if m.Fault || isRate { // the medians of these metrics include runs without a value
		e = s.Answer(workload.MetricName(m.Name), part)
	}
	switch r := rows[0]; {
	case e.N == 0 && m.Fault && s.Fault(part).Unmeasured(m.Name) != "":
		return emptyCell(NotMeasured)
	case e.N == 0 && m.Fault && published.NoFailover(r.Run, r.Setup, r.Guarantees):
		return Cell{State: Measured, Text: finding.NoFailoverCell}
	case e.N == 0 && m.Fault:
		return Cell{State: Failed, Text: "no recovery"}
	case e.N == 0:
		return Cell{State: NotMeasured, Text: whyNoValue(m, r)}
	case e.Value == 0 && isRate:
		return Cell{State: Failed, Text: "no rate found"}
	}
	cell := ValueCell(m, e)
	if m.Name == string(workload.FigureOutage) && s.Fault(part).HasNoOutage() {
		cell.Text = string(finding.NoOutage)
	}
	if m.Name == string(workload.FigureOutage) && s.Fault(part).HasRareOutages() {
		cell.Text = string(finding.RareOutages)
		if longest := s.Fault(part).Longest(); longest.N > 0 {
			cell.Text = "up to " + m.Unit.Format(longest.Value)
		}
	}
	if metric.Of(m.Name).Anomaly && e.Value == 0 { // the median would hide a rare anomaly
		worst := finding.AnomalyCase{Values: m.Values(rows)}.Worst()
		if worst > 0 {
			cell.Text += " (worst run: " + m.Unit.Format(worst) + ")"
		}
	}
	return cell
}

// whyNoValue explains why a complete run has no value of a metric.
func whyNoValue(m comparison.RunMetric, r *comparison.Row) string {
	leases := r.Warned(warning.LeasesNotMeasured.Code)
	switch {
	case metric.Of(m.Name).Group == metric.Latency && r.MaxNS > 0:
		return "too few samples"
	case m.Name == metric.LostLeases && leases.Code != "":
		return string(NotMeasured) + ": " + strings.ReplaceAll(leases.Strings["reason"], "-", " ")
	}
	return string(NotMeasured)
}
