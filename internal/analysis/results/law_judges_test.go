package results_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/benchctl/benchctl/internal/analysis/choosing/reader"
	"github.com/benchctl/benchctl/internal/analysis/comparing/difference"
	"github.com/benchctl/benchctl/internal/analysis/judging/gate"
	"github.com/benchctl/benchctl/internal/analysis/judging/sizing"
	"github.com/benchctl/benchctl/internal/analysis/judging/targetcheck"
	"github.com/benchctl/benchctl/internal/analysis/judging/verdict"
	"github.com/benchctl/benchctl/internal/analysis/results/concluded"
	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/plan/design"
	"github.com/benchctl/benchctl/internal/plan/experiment"
	"github.com/benchctl/benchctl/internal/testing/resultstest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
)

// scenario is the evidence that the laws give to every judge.
type scenario struct {
	Metric              string
	Percent             int // the threshold
	Loose               int // further thresholds that every candidate meets, which make the correction stricter
	Baseline, Candidate []resultstest.Trial

	// These fields must not matter.
	Prefix     string // of the names of the store and the setups
	Shuffle    uint64 // seeds the order of the archive's rows, unless it is 0
	Unselected []resultstest.Trial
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
		testenv.Must(t, err)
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
		return []string{fmt.Sprintf("%s>=%d", m.Name, resultstest.Typical*(100-s.Percent)/100)}
	}
	unit := map[metric.Unit]string{metric.Nanoseconds: "ns", metric.Bytes: "B"}[m.Unit]
	return []string{fmt.Sprintf("%s<=%d%s", m.Name, resultstest.Typical*(100+s.Percent)/100, unit)}
}

func (s scenario) newArchive(t *testing.T) *resultstest.LawArchive {
	return resultstest.NewLawArchive(t, metric.Of(s.Metric), s.Prefix+"store")
}

func (s scenario) shuffle(a *resultstest.LawArchive) {
	if s.Shuffle != 0 {
		rand.New(rand.NewPCG(s.Shuffle, 0)).Shuffle(len(a.Archived), func(i, j int) { a.Archived[i], a.Archived[j] = a.Archived[j], a.Archived[i] })
	}
}

// read adds the unselected runs to an archive, and compares the others.
func (s scenario) read(t *testing.T, a *resultstest.LawArchive, needs difference.Needs) *concluded.Comparison {
	var ids []int64
	for _, r := range a.Archived {
		ids = append(ids, r.ID)
	}
	for i, tr := range s.Unselected {
		a.Add(3, i, i, "candidate", tr)
	}
	s.shuffle(a)
	c, err := concluded.OfRead(reader.Runs(t.Context(), a, ids, resultstest.Everything(t), needs))
	testenv.Must(t, err)
	return c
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
	a.Plan = plan
	for i := range s.Baseline {
		a.Add(1, 2*i, i, s.Prefix+"baseline", s.Baseline[i])
		a.Add(experiment, 2*i+1, i, "candidate", s.Candidate[i])
	}
	c := s.read(t, a, criteria.Needs(key))
	all, _ := criteria.Split(c.Comparison, []string{key}, s.Prefix+"baseline") // the gate reports a side without runs
	return verdict.Judgement{Comparison: c.Comparison, Differences: all, Gate: gate.Of(criteria, all), Attempts: verdict.CountAttempts(c.Comparison, 0)}.Verdict()
}

// judgeHistory gates eight nights of the candidate's runs, after eight of the baseline's.
func judgeHistory(t *testing.T, s scenario) *verdict.Verdict {
	return s.judgeNights(t, slices.Concat(slices.Repeat([][]resultstest.Trial{s.Baseline}, 8), slices.Repeat([][]resultstest.Trial{s.Candidate}, 8)))
}

func (s scenario) judgeNights(t *testing.T, nights [][]resultstest.Trial) *verdict.Verdict {
	a := s.newArchive(t)
	for night, trials := range nights {
		for i, tr := range trials {
			tr.Slowdown *= 1 + float64(night*3%8)/1000
			a.Add(int64(night+1), i, i, s.Prefix+"nightly", tr)
		}
	}
	s.shuffle(a)
	h, _, err := reader.History(t.Context(), s.criteria(t), a, resultstest.Everything(t))
	testenv.Must(t, err)
	return h.Verdict
}

func (s scenario) readCandidate(t *testing.T) (*resultstest.LawArchive, *concluded.Comparison) {
	a := s.newArchive(t)
	for i, tr := range s.Candidate {
		a.Add(1, i, i, s.Prefix+"candidate", tr)
	}
	return a, s.read(t, a, difference.Needs{Latency: true, Lost: true})
}

func judgeTargets(t *testing.T, s scenario) *verdict.Verdict {
	a, c := s.readCandidate(t)
	testenv.Must(t, targetcheck.Judge(t.Context(), c.Comparison, a, s.targets()))
	return verdict.Judgement{Comparison: c.Comparison, Targets: c.Targets}.Verdict()
}

// judgeCapacity judges a search whose only step has the candidate's runs.
func judgeCapacity(t *testing.T, s scenario) *verdict.Verdict {
	a, c := s.readCandidate(t)
	step := sizing.CapacityStep{Size: 1}
	for i := range s.Candidate {
		step.Positions = append(step.Positions, i)
	}
	all := []*sizing.Capacity{{Store: a.Store, Steps: []sizing.CapacityStep{step}}}
	testenv.Must(t, sizing.JudgeCapacities(t.Context(), c.Comparison, a, all, s.targets()))
	return verdict.OfCapacities("", all, verdict.CountAttempts(c.Comparison, 0).Violated)
}

// judgeSizing judges a single candidate at its stated load.
func judgeSizing(t *testing.T, s scenario) *verdict.Verdict {
	a, c := s.readCandidate(t)
	candidate := &sizing.Candidate{Store: a.Store, Steps: []sizing.CapacityStep{{Size: 1}}}
	for i := range s.Candidate {
		candidate.Positions = append(candidate.Positions, i)
	}
	sized := &sizing.Sizing{Candidates: []*sizing.Candidate{candidate}}
	testenv.Must(t, sizing.Judge(t.Context(), c.Comparison, a, sized, s.targets()))
	return verdict.OfSizing(sized, verdict.CountAttempts(c.Comparison, 0).Violated)
}
