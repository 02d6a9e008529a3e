package jsondoc

import (
	"time"

	"github.com/benchctl/benchctl/internal/analysis/wording/summary"
	"github.com/benchctl/benchctl/internal/model/stats"
	"github.com/benchctl/benchctl/internal/moreslices"
)

// Summary is the conclusion about one workload.
type Summary struct {
	Workload string `json:"workload"` // name@version
	// Targets says who meets the required targets and who does not, once they have been judged.
	Targets    string   `json:"targets,omitempty"`
	Headline   string   `json:"headline"`   // the main finding with its conditions, without intervals or a full stop
	Sentences  []string `json:"sentences"`  // the conclusion; the first sentence is short, and the next has its conditions
	Guarantees string   `json:"guarantees"` // one sentence on the guarantees that the workload uses
	// Basis says which selected runs the conclusion uses and omits. It is empty if the conclusion uses all compared runs.
	Basis string `json:"basis,omitempty"`
	// Changes lists the experiments that contradict each other, the newest first.
	Changes []Contradiction `json:"changes,omitempty"`
	// Experiments holds the findings of the selected experiments that the conclusion does not speak for, the newest first.
	Experiments []ExperimentFinding `json:"experiments,omitempty"`
	// Notes says how the results were measured and summarized.
	Notes []string `json:"notes,omitempty"`
	// RepeatsNeeded estimates the repeats that would decide the inconclusive cases.
	RepeatsNeeded int `json:"repeats_needed,omitempty"`
	// Command improves the result: it adds repeats, or makes the sides like for like. It is empty if no single, practical
	// command does so.
	Command string    `json:"command,omitempty"`
	Invalid []Caveat  `json:"invalid,omitempty"` // the warnings that invalidate the conclusion
	Caveat  *Caveat   `json:"caveat,omitempty"`  // the most severe of the other warnings about the conclusion
	Metric  Metric    `json:"metric"`            // the primary metric
	Margin  float64   `json:"margin,omitempty"`  // for equivalence, as a fraction
	Keys    []string  `json:"keys,omitempty"`    // the keys that distinguish the rankings
	Ranking []Ranking `json:"ranking,omitempty"` // one per case; empty if nothing is compared
	Matrix  *Matrix   `json:"matrix,omitempty"`  // set if at least two of store, nodes and threads vary
	// Setups ranks the stores in each setup, with one ranking for all operations if they agree.
	Setups []Ranking `json:"setups,omitempty"`
	// Limits names the resource that limited each series, where that is known.
	Limits      map[string]string `json:"limits,omitempty"`
	Waits       []Wait            `json:"waits,omitempty"` // set if emulated latencies vary
	Suggestions []Suggestion      `json:"suggestions,omitempty"`
	// NotAtLimit names the stores whose throughput still rose at the main setup's thread count. Only an experiment that
	// repeats until its headline is decided has it.
	NotAtLimit []string `json:"not_at_limit,omitempty"`
}

// NewSummary copies the documented fields of a [summary.Summary].
func NewSummary(s *summary.Summary) *Summary {
	if s == nil {
		return nil
	}
	return &Summary{
		Workload:      s.Workload,
		Targets:       s.Targets,
		Headline:      s.Headline,
		Sentences:     s.Sentences,
		Guarantees:    s.Guarantees,
		Basis:         s.Basis,
		Changes:       moreslices.Map(s.Changes, newContradiction),
		Experiments:   moreslices.Map(s.Experiments, newExperimentFinding),
		Notes:         s.Notes,
		RepeatsNeeded: s.RepeatsNeeded,
		Command:       s.Command,
		Invalid:       moreslices.Map(s.Invalid, newCaveat),
		Caveat:        optional(s.Caveat, newCaveat),
		Metric:        newMetric(s.Metric),
		Margin:        s.Margin,
		Keys:          s.Keys,
		Ranking:       moreslices.Map(s.Ranking, newRanking),
		Matrix:        newMatrix(s.Matrix),
		Setups:        moreslices.Map(s.Setups, newRanking),
		Limits:        s.Limits,
		Waits:         moreslices.Map(s.Waits, newWait),
		Suggestions:   moreslices.Map(s.Suggestions, newSuggestion),
		NotAtLimit:    s.NotAtLimit,
	}
}

// Ranking orders the sides in one case: one row of the primary metric's table.
type Ranking struct {
	Case   string   `json:"case"`   // the row's label, preceded by its settings if they vary
	Values []string `json:"values"` // one for each of `Summary.keys`
	Name   string   `json:"name"`   // the row's label, such as an operation, a phase or a fault
	Phase  string   `json:"phase"`
	Group  string   `json:"group,omitempty"`
	Op     string   `json:"op,omitempty"`
	Metric string   `json:"metric,omitempty"` // set if the case is not ranked by `Summary.metric`
	Main   bool     `json:"main,omitempty"`   // in `Summary.setups`, the headline describes this setup
	// Entries are ordered by group, and by rank within each group. Sides without a value come last.
	Entries []RankingEntry `json:"entries"`
	// Pairs compares the sides of a group with each other, except for the best. It is empty with more than four sides.
	Pairs []Rivalry `json:"pairs,omitempty"`
}

func newRanking(r summary.Ranking) Ranking {
	return Ranking{
		Case:    r.Case,
		Values:  r.Values,
		Name:    r.Name,
		Phase:   r.Phase,
		Group:   r.Group,
		Op:      r.Op,
		Metric:  r.Metric,
		Main:    r.Main,
		Entries: moreslices.Map(r.Entries, newRankingEntry),
		Pairs:   moreslices.Map(r.Pairs, newRivalry),
	}
}

// RankingEntry is one side in a ranking.
type RankingEntry struct {
	Side string `json:"side"`
	// Group numbers the sets of sides that have the same guarantees and transport, starting with 0 for the largest set. Only
	// sides of one group are ranked against each other.
	Group int `json:"group"`
	// Rank starts at 1 in each group. It is 0 if the side has no value or is alone in its group.
	Rank int  `json:"rank,omitempty"`
	Tied bool `json:"tied,omitempty"` // the rank is shared, because no difference was shown
	// tied, but not shown to be equivalent to the previous entry or, in first place, to the best
	Undecided bool           `json:"undecided,omitempty"`
	Estimate  stats.Estimate `json:"estimate"`
	// Ratio compares the side with `versus`, which is normally the best side of the same group. The best side of each later
	// group is compared with the ranking's first entry. The first entry has no ratio.
	Ratio  *Ratio `json:"ratio,omitempty"`
	Versus string `json:"versus,omitempty"`
}

func newRankingEntry(e summary.Entry) RankingEntry {
	return RankingEntry{
		Side:      e.Side,
		Group:     e.Group,
		Rank:      e.Rank,
		Tied:      e.Tied,
		Undecided: e.Undecided,
		Estimate:  e.Estimate,
		Ratio:     optional(e.Ratio, newRatio),
		Versus:    e.Versus,
	}
}

// Rivalry compares a side of a ranking with a side that is listed before it.
type Rivalry struct {
	Side   string `json:"side"`
	Versus string `json:"versus"`
	Ratio  Ratio  `json:"ratio"`
}

func newRivalry(r summary.Rivalry) Rivalry {
	return Rivalry{
		Side:   r.Side,
		Versus: r.Versus,
		Ratio:  newRatio(r.Ratio),
	}
}

// Matrix summarizes a workload in which at least two of store, nodes and threads vary, or the store and the emulated
// latencies. It is absent if anything else varies within a store, and with faults, rate searches, client groups or lost
// nodes.
type Matrix struct {
	Cells []MatrixCell `json:"cells"` // one per series, in the order of `Workload.series`
}

func newMatrix(m *summary.Matrix) *Matrix {
	if m == nil {
		return nil
	}
	return &Matrix{
		Cells: moreslices.Map(m.Cells, newMatrixCell),
	}
}

// MatrixCell is one combination of store, nodes and threads.
type MatrixCell struct {
	Store    string         `json:"store"`
	Nodes    int            `json:"nodes"`
	Threads  int            `json:"threads"`
	Estimate stats.Estimate `json:"estimate"` // the primary metric
	// Disk, `fsync` and `distance` are the emulated latencies, if any.
	Disk     string `json:"disk,omitempty"`
	Fsync    string `json:"fsync,omitempty"`
	Distance string `json:"distance,omitempty"`
}

func newMatrixCell(c summary.MatrixCell) MatrixCell {
	return MatrixCell{
		Store:    c.Store,
		Nodes:    c.Nodes,
		Threads:  c.Threads,
		Estimate: c.Estimate,
		Disk:     c.Disk,
		Fsync:    c.Fsync,
		Distance: c.Distance,
	}
}

// Wait says how many syncs or round trips an operation waits for in one setup. It is the slope of the operation's
// latency between the two highest emulated latencies.
type Wait struct {
	Store   string        `json:"store"`
	Nodes   int           `json:"nodes"`
	Threads int           `json:"threads"`
	Key     string        `json:"key"` // disk (which counts device writes), fsync or distance
	From    time.Duration `json:"from_ns"`
	To      time.Duration `json:"to_ns"`
	// Count is the median of the repeats' slopes, and `least` and `most` are their range.
	Count float64 `json:"count"`
	Min   float64 `json:"least"`
	Max   float64 `json:"most"`
}

func newWait(w summary.Wait) Wait { return Wait(w) }

// Contradiction is the largest difference between two experiments that measured the same setup, and that disagree too
// much to be pooled.
type Contradiction struct {
	Before int64   `json:"before"` // the older experiment
	After  int64   `json:"after"`
	Series string  `json:"series"`
	Phase  string  `json:"phase"`
	Group  string  `json:"group,omitempty"`
	Op     string  `json:"op,omitempty"`
	Ratio  float64 `json:"ratio"` // of the primary metric, after to before
}

func newContradiction(c summary.Contradiction) Contradiction { return Contradiction(c) }

// ExperimentFinding is the conclusion from the selected runs of one experiment.
type ExperimentFinding struct {
	Experiment int64     `json:"experiment"`
	Started    time.Time `json:"started"`
	Runs       int       `json:"runs"`
	Headline   string    `json:"headline"`
	Sentences  []string  `json:"sentences,omitempty"`
	Invalid    bool      `json:"invalid,omitempty"`
	// Verdict is set if the experiment has a gate or targets.
	Verdict *Verdict `json:"verdict,omitempty"`
}

func newExperimentFinding(f summary.ExperimentFinding) ExperimentFinding {
	return ExperimentFinding{
		Experiment: f.Experiment,
		Started:    f.Started,
		Runs:       f.Runs,
		Headline:   f.Headline,
		Sentences:  f.Sentences,
		Invalid:    f.Invalid,
		Verdict:    NewVerdict(f.Verdict),
	}
}

// Suggestion is a further experiment that would show how far a conclusion holds.
type Suggestion struct {
	Text    string `json:"text"` // ends with a colon
	Command string `json:"command"`
}

func newSuggestion(s summary.Suggestion) Suggestion { return Suggestion(s) }

// Unfinished identifies an experiment that has runs left to execute.
type Unfinished struct {
	Experiment int64  `json:"experiment"`
	Command    string `json:"command,omitempty"` // resumes the experiment; empty while it is running
}

func newUnfinished(u *summary.Unfinished) *Unfinished { return (*Unfinished)(u) }
