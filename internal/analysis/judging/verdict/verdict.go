package verdict

import (
	"fmt"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/comparing/difference"
	"github.com/benchctl/benchctl/internal/analysis/judging/gate"
	"github.com/benchctl/benchctl/internal/analysis/judging/judge"
	"github.com/benchctl/benchctl/internal/analysis/judging/sizing"
	"github.com/benchctl/benchctl/internal/analysis/judging/targetcheck"
	"github.com/benchctl/benchctl/internal/analysis/wording/finding"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// Doubts returns the reasons for which the verdict of a sizing experiment could change, or could
// mislead. Overloaded steps and failures during the failover are expected, and are not among them.
func (v *Verdict) Doubts() (doubts []sizing.Doubt) {
	add := func(c *sizing.Candidate, text string) {
		doubts = append(doubts, sizing.Doubt{Candidate: c, Text: text})
	}
	for _, obstacle := range v.Obstacles {
		add(nil, obstacle)
	}
	if v.Sizing.LoadTooFar() {
		add(nil, v.Sizing.DistanceCause()+"; "+judge.RemedyForDistance)
	}
	if !v.Sizing.LikeForLike() {
		add(nil, v.Sizing.StateUnlike())
	}
	for _, c := range v.Sizing.Results() {
		if c.ChangedHosts() {
			add(c, judge.ChangedHosts().Reason)
		}
		if len(c.Unusable) > 0 {
			add(c, format.Count(len(c.Unusable), "run")+" gave no result")
		}
		if c.Result == sizing.StepPass && len(c.Stated().Runs) == 1 {
			add(c, finding.RestsOnOneRun)
		}
	}
	return doubts
}

// Status is the outcome of judging runs by thresholds and targets.
type Status string

// The statuses. If several apply, the first counts.
const (
	Regression   Status = "regression"
	Violated     Status = "verification failed"
	NotJudged    Status = "not judged" // a result is missing or invalid
	TargetMissed Status = "target missed"
	Inconclusive Status = "inconclusive" // fails only with difference.Criteria.FailOnInconclusive
	Pass         Status = "pass"
)

// statuses holds the released name of each status of a verdict.
var statuses = map[judge.Status]Status{
	judge.Regressed:          Regression,
	judge.Violated:           Violated,
	judge.Incomplete:         NotJudged,
	judge.NotJudged:          NotJudged,
	judge.TargetMissed:       TargetMissed,
	judge.FailedInconclusive: Inconclusive,
	judge.TargetNotJudged:    NotJudged,
	judge.Inconclusive:       Inconclusive,
	judge.Passed:             Pass,
}

// Verdict says whether runs have passed their thresholds and targets. Every command,
// document and page shows these sentences, and writes none of its own.
type Verdict struct {
	Status     Status
	Experiment int64 // set if the criteria are those of an archived experiment
	Headline   string
	Summary    string // counts the results

	// Findings says for each workload who meets the Required targets and who does not. Both are
	// empty for a gate.
	Findings []string
	Required []string

	Regressions []string
	Suspects    []string // significantly worse, but possibly within their threshold
	FarBeyond   []string // inconclusive, although the estimate is far beyond the threshold
	Ungated     []string // significantly worse, and without a threshold
	Failures    []string // failed operations
	Missed      []string // the targets that did not pass
	Obstacles   []string // what else prevents a pass
	Notes       []string
	Evidence    []string // for the causes of regressions and suspects

	// Bisect is the command that finds the commit of the worst regression. It is empty unless the
	// sides are two builds of one server. Its words in capitals are placeholders.
	Bisect string

	// Capacities holds the results of a capacity search.
	Capacities []*sizing.Capacity
	// Sizing holds the result of a sizing experiment.
	Sizing *sizing.Sizing

	Gate *gate.Gate // nil if there are only targets

	rejected  []*comparison.ComparedRun // by targets; see comparison.Comparison.RestoreSeverities
	sentences map[string][]string       // of the Findings that have several
}

// SentencesOf splits one of the verdict's lines, so that a view can lay it out without parsing it.
func (v *Verdict) SentencesOf(line string) []string {
	if len(v.sentences[line]) == 0 {
		return []string{line}
	}
	return v.sentences[line]
}

func (v *Verdict) addFinding(sentences []string) {
	text := strings.Join(sentences, " ")
	if v.sentences == nil {
		v.sentences = map[string][]string{}
	}
	v.sentences[text] = sentences
	v.Findings = append(v.Findings, text)
}

// Rejected returns the runs that were not judged because they are invalid. The verdict may be nil.
func (v *Verdict) Rejected() []*comparison.ComparedRun {
	switch {
	case v == nil:
		return nil
	case v.Gate == nil:
		return v.rejected
	}
	return slices.Concat(v.rejected, v.Gate.Rejected)
}

// String returns the headline.
func (v *Verdict) String() string { return v.Headline }

// Lines returns the findings and the headline in the order in which they are shown. The findings come
// first, unless runs are missing or unreliable.
func (v *Verdict) Lines() []string {
	if len(v.Obstacles) > 0 {
		return slices.Concat([]string{v.Headline}, v.Findings)
	}
	return slices.Concat(v.Findings, []string{v.Headline})
}

// Attempts counts the runs that have no usable result.
type Attempts struct {
	Missing  int // failed or never completed, and not repeated since
	Lost     int // lost a node, and not repeated since
	Violated int // failed verification, even if repeated since
	Repeated int // failed or lost a node, and were repeated
	// OutOfMemory counts those of Missing in which a node ran out of memory, even if repeated since.
	OutOfMemory int

	memoryKills string // names their limits
}

// CountAttempts counts the selected runs that have no usable result. If `planned` is above 0, the
// runs are those of an experiment with that many planned runs. Otherwise interrupted runs do
// not count, because they say nothing about the store.
func CountAttempts(c *comparison.Comparison, planned int) (a Attempts) {
	type slot struct {
		experiment int64
		position   int
	}
	settled := map[slot]bool{}
	for _, r := range c.SelectedRuns {
		if r.State == record.Complete { // the last complete attempt counts
			settled[slot{r.Experiment, r.Position}] = r.Usable()
		}
	}
	for _, r := range slices.Backward(c.SelectedRuns) {
		at := slot{r.Experiment, r.Position}
		switch {
		case r.Verified == record.Violated:
			a.Violated++
		case r.RanOutOfMemory():
			a.Missing++
			a.OutOfMemory++
		case r.Usable(), r.Skipped(), r.State != record.Failed && r.State != record.Complete:
			continue
		case settled[at] && r.Position >= 0:
			a.Repeated++
		case r.State == record.Complete && r.LostNodes > 0:
			a.Lost++
		default:
			a.Missing++
		}
		settled[at] = true
	}
	a.Missing += max(0, planned-len(settled))
	a.memoryKills = c.MemoryKills()
	return a
}

// Judgement holds everything that a verdict depends on.
type Judgement struct {
	Title       string // names what is judged
	Comparison  *comparison.Comparison
	Differences []*difference.Differences // judged
	Gate        *gate.Gate
	Targets     []comparison.TargetResult
	Attempts    Attempts
}

// Verdict draws the conclusion. It is a pass only if nothing is missing, invalid or violated.
func (j Judgement) Verdict() *Verdict {
	v := &Verdict{Gate: j.Gate, Obstacles: j.Attempts.Obstacles()}
	if j.Attempts.Repeated > 0 {
		v.Notes = append(v.Notes, format.Count(j.Attempts.Repeated, "earlier attempt")+" failed or lost a node, and had to be repeated")
	}
	for _, r := range j.Targets {
		v.NoteRemedies(r.Remedy)
		if r.Result != targetcheck.Pass && !slices.Contains(v.Missed, r.Target) {
			v.Missed = append(v.Missed, r.Target)
		}
	}
	found := finding.Verdict{Criterion: finding.ByTargets, Title: j.Title}
	if j.Gate != nil {
		v.describeGate(j.Gate)
		found.Criterion, found.Accepted = finding.ByThresholds, j.Gate.Accepted
		found.Ungated = v.noteUngated(j.Differences, j.Gate)
	} else {
		v.describeRequired(j.Targets)
	}
	if j.Comparison != nil {
		v.noteSuperseded(j.Comparison, j.Gate)
		v.rejected = j.Comparison.Rejected
		found.Failures = v.noteFailures(j.Comparison, j.Differences)
	}
	v.Conclude(j.tally(), found)
	if j.Gate != nil {
		v.summarizeGate(j.Gate)
	}
	return v
}

// Conclude sets the status and the headline, and names the selected results that were not judged. Every
// gate ends here.
func (v *Verdict) Conclude(t judge.Tally, found finding.Verdict) {
	v.noteSkippedRows(t.Results)
	causeOf := func(s judge.Selected) judge.Selected { return judge.Selected{Obstacle: s.Obstacle, Excused: s.Excused} }
	for _, alike := range selection.Partition(t.Unaccounted(), causeOf) {
		cause := causeOf(alike[0])
		names := moreslices.Map(alike, func(s judge.Selected) string { return s.Name })
		own := slices.Compact(slices.Sorted(slices.Values(names)))
		text := fmt.Sprintf("not judged: %s: %s", cause.Reason, format.JoinFew(own, "; "))
		if cause.Excused && !t.FailOnInconclusive {
			v.Notes = append(v.Notes, text)
		} else {
			v.Obstacles = append(v.Obstacles, text)
			v.NoteRemedies(cause.Remedy)
		}
		if cause.Excused {
			found.Excused += len(own)
		}
	}
	found.Status = t.Status()
	v.Status, v.Headline = statuses[found.Status], found.Headline()
	if t.Unusable > t.Final {
		v.NoteRemedies(remedyForUnusable)
	}
}

const remedyForUnusable = "resume the experiment, which repeats the runs that have no result"

// NoteRemedies adds a note for each new remedy.
func (v *Verdict) NoteRemedies(remedies ...string) {
	for _, remedy := range remedies {
		if note := "to get a verdict, " + remedy; remedy != "" && !slices.Contains(v.Notes, note) {
			v.Notes = append(v.Notes, note)
		}
	}
}

// tally collects the decisions on all thresholds and targets.
func (j Judgement) tally() judge.Tally {
	t := j.Attempts.Tally()
	t.Selected = j.selected()
	t.Results = j.skippedResults()
	for _, r := range j.Targets {
		t.Results = append(t.Results, judge.Decision{Status: targetcheck.StatusOf(r.Result)})
	}
	if j.Gate == nil {
		return t
	}
	t.FailOnInconclusive = j.Gate.FailOnInconclusive
	for _, r := range j.Gate.Results {
		t.Results = append(t.Results, r.Decision())
	}
	if len(j.Gate.Unjudged) > 0 {
		t.Results = append(t.Results, judge.Decision{Status: judge.NotJudged})
	}
	return t
}

// Tally returns the counts by which the attempts affect the status of a verdict.
func (a Attempts) Tally() judge.Tally {
	return judge.Tally{Violated: a.Violated, Unusable: a.Missing + a.Lost, Final: a.OutOfMemory}
}

// Obstacles describes the runs that prevent a pass.
func (a Attempts) Obstacles() (reasons []string) {
	if a.Violated > 0 {
		reasons = append(reasons, "verification failed in "+format.Count(a.Violated, "run"))
	}
	if a.OutOfMemory > 0 {
		reasons = append(reasons, a.memoryKills)
	}
	if a.Missing > a.OutOfMemory {
		reasons = append(reasons, "no result for "+format.Count(a.Missing-a.OutOfMemory, "planned run"))
	}
	if a.Lost > 0 {
		reasons = append(reasons, "a node exited or stopped responding in "+format.Count(a.Lost, "run"))
	}
	return reasons
}

// Label names the status of one gated result. In a gate that has not passed, no result is
// called a pass: latency may be within its threshold only because requests failed.
func (v *Verdict) Label(status gate.Status) string {
	if status == gate.Passed && v.Status != Pass {
		return "within threshold"
	}
	return string(status)
}
