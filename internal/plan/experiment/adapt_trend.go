package experiment

import (
	"maps"
	"strconv"
	"strings"

	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/plan/design"
	"github.com/benchctl/benchctl/internal/workload"
)

// This file adds the values of a workload's sweep to a plain run: see [Spec.MaySweep].

// withTrend adds the values that the workload lists, in place of the default cluster sizes. It leaves a spec as it is
// if the user's settings do not allow for one of them.
func (s Spec) withTrend() Spec {
	if !s.MaySweep || s.Swept || !s.asksOnlyWorkloadsQuestion() {
		return s
	}
	w := s.Workloads[0]
	answers := w.Definition.Answers()
	swept := s
	swept.Swept = true
	swept.markDefaultSizes()
	if answers.Over == workload.OverThreads {
		swept.Threads = nil
		for _, value := range answers.Values {
			threads, _ := strconv.Atoi(value) // the workload's parser has validated it
			swept.Threads = append(swept.Threads, threads)
		}
		swept = swept.pairedIfPossible()
	} else {
		params := map[string][]string{answers.Over: answers.Values}
		maps.Copy(params, w.Params)
		w.Params = params
		swept.Workloads = []Workload{w}
	}
	_, err := NewPlan(swept)
	swept, unpaired := swept.Unpair(err)
	if unpaired {
		_, err = NewPlan(swept)
	}
	if err != nil {
		return s
	}
	others := moreslices.Filter(answers.Values, func(value string) bool { return value != w.Definition.DefaultOfSweep() })
	swept.NoteAdaptation(answers.Over + "=" + strings.Join(others, ",") + " added in one run each, to show the trend")
	return swept
}

// asksOnlyWorkloadsQuestion reports whether the workload lists values for an axis that the spec leaves unset, and
// whether the spec has no other purpose: no list but the stores, and no target, added fault, profile or existing cluster.
func (s Spec) asksOnlyWorkloadsQuestion() bool {
	if kind := s.Kind(); kind != design.PlainKind && kind != design.HeadlineKind {
		return false
	}
	if len(s.Workloads) != 1 || len(s.Require) > 0 || len(s.Profile) > 0 || s.usesExistingClusters() {
		return false
	}
	s.markDefaultSizes()
	s.SetNodes([]int{usualNodes})
	runs := s.validCombinations()
	if len(runs) == 0 || len(runs) > len(s.Stores) || runs[0].hasOwnGoal() || runs[0].Params[workload.ParamFaults] != "" {
		return false
	}
	answers := runs[0].Definition.Answers()
	switch {
	case len(answers.Values) == 0:
		return false
	case answers.Over == workload.OverThreads:
		return !s.choosesThreads() && s.ownThreads(runs[0].Load) == 0
	}
	return len(s.Workloads[0].Params[answers.Over]) == 0
}

// pairedIfPossible pairs a comparison by default, so that its thread counts share a cluster and its warm-up.
func (s Spec) pairedIfPossible() Spec {
	if s.Origins.Pairing != Stated || s.Paired || len(s.Stores) < 2 || !pairsByDefault(s.Workloads[0]) {
		return s
	}
	paired := s
	paired.Paired = true
	paired.Origins.Pairing = Default
	_, err := NewPlan(paired)
	if err != nil {
		return s
	}
	return paired
}

// markTrend sets [design.RunTerms.Once] for the values that withTrend has added.
func (s Spec) markTrend(combinations []PlannedRun) {
	if !s.Swept {
		return
	}
	for i, run := range combinations {
		over := run.Definition.Answers().Over
		value := run.Params[over]
		if over == workload.OverThreads {
			value = strconv.Itoa(run.Threads)
		}
		combinations[i].Once = value != run.Definition.DefaultOfSweep()
	}
}
