package results_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/benchctl/benchctl/internal/analysis/conclusion"
	"github.com/benchctl/benchctl/internal/analysis/difference"
	"github.com/benchctl/benchctl/internal/analysis/gate"
	"github.com/benchctl/benchctl/internal/analysis/reader"
	"github.com/benchctl/benchctl/internal/analysis/sizing"
	"github.com/benchctl/benchctl/internal/analysis/targetcheck"
	"github.com/benchctl/benchctl/internal/analysis/verdict"
	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/plan/design"
	"github.com/benchctl/benchctl/internal/plan/experiment"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// scenario is the evidence that the laws give to every judge.
type scenario struct {
	Metric              string
	Percent             int // the threshold
	Loose               int // further thresholds that every candidate meets, which make the correction stricter
	Baseline, Candidate []trial

	// These fields must not matter.
	Prefix     string // of the names of the store and the setups
	Shuffle    uint64 // seeds the order of the archive's rows, unless it is 0
	Unselected []trial
}

// commandJudge gives the verdict of one command.
type commandJudge struct {
	name     string
	absolute bool // it sees only the candidate
	verdict  func(*testing.T, scenario) *verdict.Verdict
}

// judges omits bisections, whose search has its laws in internal/app/bisect.
var judges = []commandJudge{
	{"run", false, func(t *testing.T, s scenario) *verdict.Verdict { return s.judgeSides(t, 1, nil) }},
	{"compare", false, func(t *testing.T, s scenario) *verdict.Verdict { return s.judgeSides(t, 2, nil) }},
	{"budget", false, func(t *testing.T, s scenario) *verdict.Verdict { return s.judgeSides(t, 1, budgetPlan(t)) }},
	{"history", false, judgeHistory},
	{"targets", true, judgeTargets},
	{"capacity", true, judgeCapacity},
	{"sizing", true, judgeSizing},
}

// refuses reports whether a verdict has an exit code other than 0 by default.
func refuses(v *verdict.Verdict) bool {
	return v.Status != verdict.Pass && v.Status != verdict.Inconclusive
}

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func (s scenario) criteria(t *testing.T) (c difference.Criteria) {
	form := "%s>+%d%%"
	switch m := metric.Of(s.Metric); {
	case m.Unit == metric.Fraction:
		form = "%s>+%dpp"
	case m.Better == metric.Higher:
		form = "%s<-%d%%"
	}
	for _, text := range append(slices.Repeat([]string{"p50>+100000000%"}, s.Loose), fmt.Sprintf(form, s.Metric, s.Percent)) {
		threshold, err := difference.ParseThreshold(text)
		check(t, err)
		c.Thresholds = append(c.Thresholds, threshold)
	}
	return c
}

// targets returns the absolute target that corresponds to the threshold on a healthy baseline.
func (s scenario) targets() []string {
	m := metric.Of(s.Metric)
	switch {
	case m.Unit == metric.Fraction:
		return []string{fmt.Sprintf("%s<=%d%%", m.Name, s.Percent)}
	case m.Better == metric.Higher:
		return []string{fmt.Sprintf("%s>=%d", m.Name, typical*(100-s.Percent)/100)}
	}
	unit := map[metric.Unit]string{metric.Nanoseconds: "ns", metric.Bytes: "B"}[m.Unit]
	return []string{fmt.Sprintf("%s<=%d%s", m.Name, typical*(100+s.Percent)/100, unit)}
}

func (s scenario) newArchive(t *testing.T) *lawArchive {
	return newLawArchive(t, metric.Of(s.Metric), s.Prefix+"store")
}

func (s scenario) shuffle(a *lawArchive) {
	if s.Shuffle != 0 {
		rand.New(rand.NewPCG(s.Shuffle, 0)).Shuffle(len(a.accounts), func(i, j int) { a.accounts[i], a.accounts[j] = a.accounts[j], a.accounts[i] })
	}
}

// read adds the unselected runs to an archive, and compares the others.
func (s scenario) read(t *testing.T, a *lawArchive, needs difference.Needs) *conclusion.Comparison {
	var ids []int64
	for _, r := range a.accounts {
		ids = append(ids, r.ID)
	}
	for i, tr := range s.Unselected {
		a.add(3, i, i, "candidate", tr)
	}
	s.shuffle(a)
	c, err := conclusion.OfRead(reader.Runs(t.Context(), a, ids, everything(t), needs))
	check(t, err)
	return c
}

func everything(t *testing.T) *selection.Expression {
	all, err := selection.Parse("")
	check(t, err)
	return all
}

var budgetDocument []byte

// budgetPlan returns the plan of a gate with a time budget.
func budgetPlan(t *testing.T) []byte {
	if budgetDocument == nil {
		budgetDocument = simulate(t, func(spec *experiment.Spec) {
			spec.Stores, spec.Setups, spec.Repeat = []string{"a"}, slices.Repeat(spec.Setups, 2), gateRepeats
			spec.Setups[0].Name, spec.Setups[1].Name = "baseline", "candidate"
			spec.Gate = &design.Gate{Baseline: "baseline", Candidate: "candidate", FailOn: map[string][]string{"w@1": {"p50>+5%"}}, Budget: time.Hour}
		}).document
	}
	return budgetDocument
}

// judgeSides gates the candidate, which runs in the given experiment, against the baseline of
// experiment 1.
func (s scenario) judgeSides(t *testing.T, experiment int64, plan []byte) *verdict.Verdict {
	const key = "label.setup"
	a, criteria := s.newArchive(t), s.criteria(t)
	a.plan = plan
	for i := range s.Baseline {
		a.add(1, 2*i, i, s.Prefix+"baseline", s.Baseline[i])
		a.add(experiment, 2*i+1, i, "candidate", s.Candidate[i])
	}
	c := s.read(t, a, criteria.Needs(key))
	all, _ := criteria.Split(c.Comparison, []string{key}, s.Prefix+"baseline") // the gate reports a side without runs
	return verdict.Judgement{Comparison: c.Comparison, Differences: all, Gate: gate.Of(criteria, all), Attempts: verdict.CountAttempts(c.Comparison, 0)}.Verdict()
}

// judgeHistory gates eight nights of the candidate's runs, after eight of the baseline's.
func judgeHistory(t *testing.T, s scenario) *verdict.Verdict {
	return s.judgeNights(t, slices.Concat(slices.Repeat([][]trial{s.Baseline}, 8), slices.Repeat([][]trial{s.Candidate}, 8)))
}

func (s scenario) judgeNights(t *testing.T, nights [][]trial) *verdict.Verdict {
	a := s.newArchive(t)
	for night, trials := range nights {
		for i, tr := range trials {
			tr.Slowdown *= 1 + float64(night*3%8)/1000
			a.add(int64(night+1), i, i, s.Prefix+"nightly", tr)
		}
	}
	s.shuffle(a)
	h, _, err := reader.History(t.Context(), s.criteria(t), a, everything(t))
	check(t, err)
	return h.Verdict
}

func (s scenario) readCandidate(t *testing.T) (*lawArchive, *conclusion.Comparison) {
	a := s.newArchive(t)
	for i, tr := range s.Candidate {
		a.add(1, i, i, s.Prefix+"candidate", tr)
	}
	return a, s.read(t, a, difference.Needs{Latency: true, Lost: true})
}

func judgeTargets(t *testing.T, s scenario) *verdict.Verdict {
	a, c := s.readCandidate(t)
	check(t, targetcheck.Judge(t.Context(), c.Comparison, a, s.targets()))
	return verdict.Judgement{Comparison: c.Comparison, Targets: c.Targets}.Verdict()
}

// judgeCapacity judges a search whose only step has the candidate's runs.
func judgeCapacity(t *testing.T, s scenario) *verdict.Verdict {
	a, c := s.readCandidate(t)
	step := sizing.CapacityStep{Size: 1}
	for i := range s.Candidate {
		step.Positions = append(step.Positions, i)
	}
	all := []*sizing.Capacity{{Store: a.store, Steps: []sizing.CapacityStep{step}}}
	check(t, sizing.JudgeCapacities(t.Context(), c.Comparison, a, all, s.targets()))
	return verdict.OfCapacities("", all, verdict.CountAttempts(c.Comparison, 0).Violated)
}

// judgeSizing judges a single candidate at its stated load.
func judgeSizing(t *testing.T, s scenario) *verdict.Verdict {
	a, c := s.readCandidate(t)
	candidate := &sizing.Candidate{Store: a.store, Steps: []sizing.CapacityStep{{Size: 1}}}
	for i := range s.Candidate {
		candidate.Positions = append(candidate.Positions, i)
	}
	sized := &sizing.Sizing{Candidates: []*sizing.Candidate{candidate}}
	check(t, sizing.Judge(t.Context(), c.Comparison, a, sized, s.targets()))
	return verdict.OfSizing(sized, verdict.CountAttempts(c.Comparison, 0).Violated)
}
