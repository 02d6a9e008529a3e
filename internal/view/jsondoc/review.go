package jsondoc

import (
	"time"

	"github.com/benchctl/benchctl/internal/analysis/choosing/question"
	"github.com/benchctl/benchctl/internal/analysis/judging/verdict"
	"github.com/benchctl/benchctl/internal/analysis/results/concluded"
	"github.com/benchctl/benchctl/internal/analysis/wording/scorecard"
	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/model/stats"
	"github.com/benchctl/benchctl/internal/moreslices"
)

// Review is the scorecard with which a report begins.
type Review struct {
	Columns    []ReviewColumn `json:"columns"`
	Conditions string         `json:"conditions,omitempty"` // the load and the limits that all rows share
	Rows       []ReviewRow    `json:"rows"`
	Title      string         `json:"title"`
	// Recommendation is the cluster that a sizing recommends, unless a store has violated a guarantee.
	Recommendation string `json:"recommendation,omitempty"`
	// Finding says who meets the target, or else who leads. A violated guarantee or an invalid result takes its place.
	Finding string `json:"finding"`
	// Doubts holds the reasons not to rely on some cells, the most severe first.
	Doubts []string `json:"doubts,omitempty"`
	// Caveat is the condition that changes the meaning of a comparison most, unless there are `doubts`.
	Caveat string `json:"caveat,omitempty"`
	// Notes has the particular conditions of each of the `sources`, then the shared conditions, then the clients and their
	// settings.
	Notes       []string        `json:"notes,omitempty"`
	Experiments []int64         `json:"experiments"` // in the order of the rows
	Sources     []*ReviewSource `json:"sources,omitempty"`
	// LeftOut lists the selected experiments that no cell uses: the suites, then the rest, each newest first.
	LeftOut []int64 `json:"left_out,omitempty"`
	// Unfinished is set if one of these experiments has runs left.
	Unfinished *Unfinished `json:"unfinished,omitempty"`
	// Command measures the missing rows.
	Command string `json:"command,omitempty"`
}

func newReview(r *concluded.Review) *Review {
	if r == nil {
		return nil
	}
	return &Review{
		Columns:        moreslices.Map(r.Columns, newReviewColumn),
		Conditions:     r.Conditions,
		Rows:           moreslices.Map(r.Rows, NewReviewRow),
		Title:          r.Title,
		Recommendation: r.Recommendation,
		Finding:        r.Finding,
		Doubts:         r.Doubts,
		Caveat:         r.Caveat,
		Notes:          r.Notes,
		Experiments:    r.Experiments,
		Sources:        moreslices.Map(r.Sources, newReviewSource),
		LeftOut:        r.LeftOut,
		Unfinished:     newUnfinished(r.Unfinished),
		Command:        r.Command,
	}
}

// ReviewSource is the result of one experiment and workload in a review. Sizings that ask the same question are one
// source, whose `experiment` is the newest.
type ReviewSource struct {
	Experiment  int64             `json:"experiment"`
	Suite       string            `json:"suite,omitempty"` // name@version
	Started     time.Time         `json:"started"`
	Sizing      bool              `json:"sizing,omitempty"` // otherwise it is a comparison
	Status      verdict.Status    `json:"status,omitempty"` // of the experiment's verdict, if it has one
	Experiments []int64           `json:"experiments"`
	Conditions  []ReviewCondition `json:"conditions,omitempty"`
}

func newReviewSource(s *concluded.ReviewSource) *ReviewSource {
	if s == nil {
		return nil
	}
	return &ReviewSource{
		Experiment:  s.Experiment,
		Suite:       s.Suite,
		Started:     s.Started,
		Sizing:      s.Sizing,
		Status:      s.Status,
		Experiments: s.Experiments,
		Conditions:  moreslices.Map(s.Conditions, newReviewCondition),
	}
}

// ReviewCondition is one condition on which the rows of a review source depend.
type ReviewCondition struct {
	Kind  string `json:"kind"`            // load, values, time, machine, disk, emulation, guarantees, failover, options or members
	Store string `json:"store,omitempty"` // empty if it applies to all stores
	Text  string `json:"text"`
}

func newReviewCondition(c concluded.ReviewCondition) ReviewCondition { return ReviewCondition(c) }

// ReviewColumn is a store in one version.
type ReviewColumn struct {
	Name    string `json:"name"`
	Store   string `json:"store"`
	Version string `json:"version,omitempty"`
}

func newReviewColumn(c scorecard.Column) ReviewColumn { return ReviewColumn(c) }

// ReviewRow is one result or property of all columns.
type ReviewRow struct {
	Group      string       `json:"group"` // the question
	Name       string       `json:"name"`
	Ref        string       `json:"workload,omitempty"`   // empty for a sizing or a feature
	Conditions string       `json:"conditions,omitempty"` // in addition to those of the scorecard
	Metric     string       `json:"metric,omitempty"`     // set if the cells have estimates
	Unit       metric.Unit  `json:"unit,omitempty"`
	Better     string       `json:"better,omitempty"`
	Cells      []ReviewCell `json:"cells"` // one per column
	// Experiment is the source of the row, or one of several that share it. It is 0 for a feature.
	Experiment int64 `json:"experiment,omitempty"`
	// Omitted means that the row is not printed, because it would not help to choose a store.
	Omitted bool `json:"omitted,omitempty"`
}

// NewReviewRow copies the documented fields of a [scorecard.Row].
func NewReviewRow(r scorecard.Row) ReviewRow {
	return ReviewRow{
		Group:      r.Group,
		Name:       r.Name,
		Ref:        r.Ref,
		Conditions: r.Conditions,
		Metric:     r.Metric,
		Unit:       r.Unit,
		Better:     r.Better,
		Cells:      moreslices.Map(r.Cells, newReviewCell),
		Experiment: r.Experiment,
		Omitted:    r.Omitted,
	}
}

// ReviewCell is one column's entry in a row.
type ReviewCell struct {
	State    scorecard.State `json:"state"`
	Text     string          `json:"text"` // the value or the state, formatted
	Estimate stats.Estimate  `json:"estimate,omitzero"`
	// Remark is the reason why the value cannot lead, such as "timeout", or the value that missed a target.
	Remark string `json:"remark,omitempty"`
	// Best is set if the cell is clearly better than all others of its row.
	Best bool `json:"best,omitempty"`
	// Lead is the factor by which the best cell is ahead of the next, such as "1.9×". If the cell was not ranked against
	// all other stores of its experiment, it is not best, and `lead` names the next, as in "1.9× vs etcd".
	Lead string `json:"lead,omitempty"`
	// Results has each experiment's own result, if several have measured this setup. `text` is then their range or their
	// worst verdict, and `estimate` is that of the worst.
	Results []ReviewResult `json:"results,omitzero"`
	// Incomparable says why the cell cannot be ranked against the largest comparable group in its row.
	Incomparable string `json:"incomparable,omitempty"`
	Invalid      bool   `json:"invalid,omitempty"` // a warning says not to use the number
	// the code of a warning that requests failed, or that this store sent other requests than the rest
	Caution string `json:"caution,omitempty"`
}

func newReviewCell(c scorecard.Cell) ReviewCell {
	return ReviewCell{
		State:        c.State,
		Text:         c.Text,
		Estimate:     c.Estimate,
		Remark:       c.Remark,
		Best:         c.Best,
		Lead:         c.Lead,
		Results:      mapPointee(c.Results, newReviewResult),
		Incomparable: c.Incomparable,
		Invalid:      c.Invalid,
		Caution:      c.Caution,
	}
}

// ReviewResult is the result of one experiment in a cell that several share.
type ReviewResult struct {
	Experiment int64    `json:"experiment"`
	Text       string   `json:"text"`            // as in the experiment's own answer
	Value      *float64 `json:"value,omitempty"` // absent if the result is no number
	Invalid    bool     `json:"invalid,omitempty"`
}

func newReviewResult(r question.Result) ReviewResult { return ReviewResult(r) }
