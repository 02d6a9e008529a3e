package comparison

import (
	"fmt"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/core/format"
	"github.com/benchctl/benchctl/core/record"
	"github.com/benchctl/benchctl/internal/analysis/finding"
	"github.com/benchctl/benchctl/internal/analysis/gate"
)

// Status is the outcome of judging runs by thresholds and targets.
type Status string

// The statuses. If several apply, the first counts.
const (
	StatusRegression   Status = "regression"
	StatusViolated     Status = "verification failed"
	StatusNotJudged    Status = "not judged" // a result is missing or invalid
	StatusTargetMissed Status = "target missed"
	StatusInconclusive Status = "inconclusive" // fails only with Criteria.FailOnInconclusive
	StatusPass         Status = "pass"
)

// statuses holds the released name of each status of a verdict.
var statuses = map[gate.Status]Status{
	gate.Regressed:          StatusRegression,
	gate.Violated:           StatusViolated,
	gate.Incomplete:         StatusNotJudged,
	gate.NotJudged:          StatusNotJudged,
	gate.TargetMissed:       StatusTargetMissed,
	gate.FailedInconclusive: StatusInconclusive,
	gate.TargetNotJudged:    StatusNotJudged,
	gate.Inconclusive:       StatusInconclusive,
	gate.Passed:             StatusPass,
}

// FinalVerdict says whether runs have passed their thresholds and targets. Every command,
// document and page shows these sentences, and writes none of its own.
type FinalVerdict struct {
	Status     Status `json:"status"`
	Experiment int64  `json:"experiment,omitempty"` // set if the criteria are those of an archived experiment
	Headline   string `json:"headline"`
	Summary    string `json:"summary,omitempty"` // counts the results

	// Findings says for each workload who meets the Required targets and who does not. Both are
	// empty for a gate.
	Findings []string `json:"findings,omitempty"`
	Required []string `json:"targets_required,omitempty"`

	Regressions []string `json:"regressions,omitempty"`
	Suspects    []string `json:"suspects,omitempty"`       // significantly worse, but possibly within their threshold
	FarBeyond   []string `json:"far_beyond,omitempty"`     // inconclusive, although the estimate is far beyond the threshold
	Ungated     []string `json:"worse_ungated,omitempty"`  // significantly worse, and without a threshold
	Failures    []string `json:"failures,omitempty"`       // failed operations
	Missed      []string `json:"targets_missed,omitempty"` // the targets that did not pass
	Obstacles   []string `json:"obstacles,omitempty"`      // what else prevents a pass
	Notes       []string `json:"notes,omitempty"`
	Evidence    []string `json:"evidence,omitempty"` // for the causes of regressions and suspects

	// Bisect is the command that finds the commit of the worst regression. It is empty unless the
	// sides are two builds of one server. Its words in capitals are placeholders.
	Bisect string `json:"bisect,omitempty"`

	// Capacities holds the results of a capacity search.
	Capacities []*Capacity `json:"capacities,omitempty"`
	// Sizing holds the result of a sizing experiment.
	Sizing *Sizing `json:"sizing,omitempty"`

	Gate *Gate `json:"-"` // nil if there are only targets

	rejected  []*Run              // by targets; see Comparison.RestoreSeverities
	sentences map[string][]string // of the Findings that have several
}

// SentencesOf splits one of the verdict's lines, so that a view can lay it out without parsing it.
func (v *FinalVerdict) SentencesOf(line string) []string {
	if len(v.sentences[line]) == 0 {
		return []string{line}
	}
	return v.sentences[line]
}

func (v *FinalVerdict) addFinding(sentences []string) {
	text := strings.Join(sentences, " ")
	if v.sentences == nil {
		v.sentences = map[string][]string{}
	}
	v.sentences[text] = sentences
	v.Findings = append(v.Findings, text)
}

// Rejected returns the runs that were not judged because they are invalid. The verdict may be nil.
func (v *FinalVerdict) Rejected() []*Run {
	switch {
	case v == nil:
		return nil
	case v.Gate == nil:
		return v.rejected
	}
	return slices.Concat(v.rejected, v.Gate.rejected)
}

// String returns the headline.
func (v *FinalVerdict) String() string { return v.Headline }

// Lines returns the findings and the headline in the order in which they are shown. The findings come
// first, unless runs are missing or unreliable.
func (v *FinalVerdict) Lines() []string {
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
	// OutOfMemory counts those of Missing in which a node was killed at its memory limit, even if repeated since.
	OutOfMemory int

	memoryKills string // names their limits
}

// Attempts counts the selected runs that have no usable result. If `planned` is above 0, the
// runs are those of an experiment with that many planned runs. Otherwise interrupted runs do
// not count, because they say nothing about the store.
func (c *Comparison) Attempts(planned int) (a Attempts) {
	type slot struct {
		experiment int64
		position   int
	}
	settled := map[slot]bool{}
	for _, r := range c.selected {
		if r.State == record.Complete { // the last complete attempt counts
			settled[slot{r.Experiment, r.Position}] = r.usable()
		}
	}
	for _, r := range slices.Backward(c.selected) {
		at := slot{r.Experiment, r.Position}
		switch {
		case r.Verified == record.Violated:
			a.Violated++
		case r.killedForMemory():
			a.Missing++
			a.OutOfMemory++
		case r.usable(), r.skipped(), r.State != record.Failed && r.State != record.Complete:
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
	a.memoryKills = c.memoryKills()
	return a
}

// usable reports whether a run has a result. One that measured nothing has none, unless its phases
// were omitted on purpose.
func (r *Run) usable() bool {
	if r.LostNodes > 0 && r.workload == nil {
		return false
	}
	return r.State == record.Complete && (r.measured || len(r.omittedPhases()) > 0)
}

// Judgement holds everything that a verdict depends on.
type Judgement struct {
	Title       string // names what is judged
	Comparison  *Comparison
	Differences []*Differences // judged
	Gate        *Gate
	Targets     []TargetResult
	Attempts    Attempts
}

// Verdict draws the conclusion. It is a pass only if nothing is missing, invalid or violated.
func (j Judgement) Verdict() *FinalVerdict {
	v := &FinalVerdict{Gate: j.Gate, Obstacles: j.Attempts.Obstacles()}
	if j.Attempts.Repeated > 0 {
		v.Notes = append(v.Notes, format.Count(j.Attempts.Repeated, "earlier attempt")+" failed or lost a node, and had to be repeated")
	}
	for _, r := range j.Targets {
		v.noteRemedies(r.remedy)
		if r.Result != TargetPass && !slices.Contains(v.Missed, r.Target) {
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
		v.rejected = j.Comparison.rejected
		found.Failures = v.noteFailures(j.Comparison, j.Differences)
	}
	v.conclude(j.tally(), found)
	if j.Gate != nil {
		v.summarizeGate(j.Gate)
	}
	return v
}

// conclude sets the status and the headline, and names the selected results that were not judged. Every
// gate ends here.
func (v *FinalVerdict) conclude(t gate.Tally, found finding.Verdict) {
	v.noteSkippedRows(t.Results)
	names := map[gate.Selected][]string{}
	var causes []gate.Selected
	for _, s := range t.Unaccounted() {
		cause := gate.Selected{Obstacle: s.Obstacle, Excused: s.Excused}
		if names[cause] == nil {
			causes = append(causes, cause)
		}
		names[cause] = append(names[cause], s.Name)
	}
	for _, cause := range causes {
		own := slices.Compact(slices.Sorted(slices.Values(names[cause])))
		text := fmt.Sprintf("not judged: %s: %s", cause.Reason, joinFew(own, "; "))
		if cause.Excused && !t.FailOnInconclusive {
			v.Notes = append(v.Notes, text)
		} else {
			v.Obstacles = append(v.Obstacles, text)
			v.noteRemedies(cause.Remedy)
		}
		if cause.Excused {
			found.Excused += len(own)
		}
	}
	found.Status = t.Status()
	v.Status, v.Headline = statuses[found.Status], found.Headline()
	if t.Unusable > t.Final {
		v.noteRemedies(remedyForUnusable)
	}
}

const remedyForUnusable = "resume the experiment, which repeats the runs that have no result"

// noteRemedies adds a note for each new remedy.
func (v *FinalVerdict) noteRemedies(remedies ...string) {
	for _, remedy := range remedies {
		if note := "to get a verdict, " + remedy; remedy != "" && !slices.Contains(v.Notes, note) {
			v.Notes = append(v.Notes, note)
		}
	}
}

// tally collects the decisions on all thresholds and targets.
func (j Judgement) tally() gate.Tally {
	t := j.Attempts.tally()
	t.Selected = j.selected()
	t.Results = j.skippedResults()
	for _, r := range j.Targets {
		t.Results = append(t.Results, gate.Decision{Status: targetStatus(r.Result)})
	}
	if j.Gate == nil {
		return t
	}
	t.FailOnInconclusive = j.Gate.FailOnInconclusive
	for _, r := range j.Gate.Results {
		t.Results = append(t.Results, r.decision())
	}
	if len(j.Gate.Unjudged) > 0 {
		t.Results = append(t.Results, gate.Decision{Status: gate.NotJudged})
	}
	return t
}

func (a Attempts) tally() gate.Tally {
	return gate.Tally{Violated: a.Violated, Unusable: a.Missing + a.Lost, Final: a.OutOfMemory}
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
func (v *FinalVerdict) Label(status GateStatus) string {
	if status == GatePassed && v.Status != StatusPass {
		return "within threshold"
	}
	return string(status)
}

// judgedSide returns a side of the first judged workload, without the builds that were not judged.
func (g *Gate) judgedSide(side int) *Side {
	d := g.Results[0].Of
	judged := &Side{Name: d.Sides[side].Name}
	for _, r := range g.Results {
		if r.Of == d {
			judged.runs = append(judged.runs, r.runsOf(side)...)
		}
	}
	return judged
}

// inRole returns a clause that says which side has a role, and what it runs.
func (s *Side) inRole(role string) string {
	if s.Name != role {
		role += " (" + s.Name + ")"
	}
	return role + " is " + s.StoreVersion()
}
