package experiment

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/internal/plan/design"
	"github.com/benchctl/benchctl/internal/text/yamlfile"
)

// This file turns an archived plan into a spec. What is measured comes from the plan's runs, which are what
// [Plan.Outside] describes. The archived experiment file only says how to spend the time, and the archived
// command only says which settings the user chose.

// Again returns the spec that measures the plan's experiment again. It has no consent, no stated limit and none
// of the command's labels. `typed` reports whether that command had a flag.
func (p *Plan) Again(typed func(flag string) bool) (Spec, error) {
	s, err := readMethod(p.Source)
	if err != nil {
		return s, fmt.Errorf("read the archived experiment file: %w", err)
	}
	file := s
	s.Terms = p.inheritedTerms(file.Labels)
	if p.Suite != nil {
		s.Fair = file.FairAlways // see suites.Suite.Spec
	}
	if typed("fair") {
		s.SetFair(typed("fair=true"))
	}
	if p.SoftBudget {
		s.Budget = file.Budget
		s.Origins.Budget = Default
	}
	runs := p.chosenRuns()
	s.MaySweep = slices.ContainsFunc(p.Runs, PlannedRun.ShowsTrend)
	s.Stores = distinct(runs, func(r PlannedRun) string { return r.Store })
	s.Required = s.Stores
	s.Setups = setupsOf(runs)
	s.setWorkloads(p, runs, typed)
	s.keepMethod(p, file, typed)
	err = s.omitCombinations(runs)
	return s, err
}

// HasBudgetOfFlag reports whether the plan's budget for a headline came from --budget, and not from a file or a default.
func (p *Plan) HasBudgetOfFlag() bool {
	file, err := readMethod(p.Source)
	return err == nil && p.Budget > 0 && !p.SoftBudget && file.Budget == 0
}

// InheritLabels gives a spec from [Plan.Again] the labels of the plan's command, except for secrets.
func (s *Spec) InheritLabels(p *Plan, typed func(flag string) bool) {
	for name, value := range p.Labels {
		label := setting{value: value}
		if typed("label="+name+"="+value) && !label.isMasked() {
			s.Labels[name] = value
		}
	}
}

// readMethod returns a spec with the settings of an experiment file that need none of its lists, or the defaults.
func readMethod(source string) (Spec, error) {
	r := &reading{File: &yamlfile.File{Holds: "an experiment"}, Spec: Defaults()}
	if source == "" {
		return r.Spec, nil
	}
	err := r.Read([]byte(source), func(root yamlfile.Node) {
		top := map[string]yamlfile.Entry{}
		for _, e := range r.Entries(root, "an experiment") {
			top[e.Name] = e
		}
		yamlfile.OmitEmpty(top, "labels", "profile")
		_, r.StatedThreads = top["threads"]
		r.terms(top)
		r.sizing(top)
		r.Field(top, "budget", func(e yamlfile.Entry) { r.Budget = r.duration(e) })
	})
	return r.Spec, err
}

// inheritedTerms lists what a new experiment takes over, so that a new field is not inherited by accident.
func (p *Plan) inheritedTerms(labelsOfFile map[string]string) design.Terms {
	t := design.Terms{
		Name: p.Name, Summary: p.Summary, Source: p.Source, Seed: p.Seed, Labels: map[string]string{},
		Timeout: p.Timeout, ReadyTimeout: p.ReadyTimeout, Verify: p.Verify, KeyPrefix: p.KeyPrefix,
		DataDir: p.DataDir, Hosts: p.Hosts, Kube: p.Kube, ReuseClusters: p.ReuseClusters,
		UntilDecided: p.UntilDecided, Budget: p.Budget, Precision: p.Precision,
		Require: slices.Clone(p.Require), Scorecard: p.Scorecard, Sizing: p.Sizing,
		Profile: p.Profile, ScrapeUnderLoad: p.ScrapeUnderLoad, FairChoice: p.FairChoice,
	}
	for name, value := range labelsOfFile {
		if p.Labels[name] == value {
			t.Labels[name] = value
		}
	}
	if p.Gate != nil {
		t.Gate = new(*p.Gate)
	}
	if p.Capacity != nil {
		t.Capacity = &design.Capacity{Budget: p.Capacity.Budget}
	}
	if s := p.Suite; s != nil {
		t.Suite = &design.Suite{Ref: s.Ref, Form: s.Form, SHA256: s.SHA256, Overridden: s.Overridden}
		maps.Copy(t.Labels, t.Suite.Labels())
	}
	return t
}

// chosenRuns returns the plan's runs without those that the planner has added, in the order of the spec's lists.
func (p *Plan) chosenRuns() (runs []PlannedRun) {
	listed := p.unshuffledPositions()
	ordered := slices.Clone(p.Runs)
	place := func(r PlannedRun) int {
		if at := slices.Index(listed, r.Position); at >= 0 {
			return at
		}
		return len(listed)
	}
	slices.SortStableFunc(ordered, func(a, b PlannedRun) int { return cmp.Compare(place(a), place(b)) })
	for _, run := range ordered {
		if !run.SharesConnections && !run.ShowsTrend() {
			run.Paired = p.IsPaired(run)
			runs = append(runs, run)
		}
	}
	return runs
}

// keepMethod keeps the repeats and the pairing that someone chose, and leaves the others to the planner.
func (s *Spec) keepMethod(p *Plan, file Spec, typed func(flag string) bool) {
	s.Origins.Fix(typed)
	ranOnce := p.Kind() == design.PlainKind && s.Repeat == 1
	plansItself := len(s.Workloads) == 1 && (p.Kind() == design.HeadlineKind || ranOnce)
	budgetWithoutFile := p.Budget != 0 && !p.SoftBudget && p.Source == ""
	if plansItself && !typed("repeat") && !budgetWithoutFile {
		s.Repeat = file.Repeat
	}
	switch {
	case typed("paired"):
	case p.Suite != nil && p.Kind() == design.HeadlineKind:
		s.Paired = file.Paired
		s.Origins.Pairing = Default
	case p.SoftBudget || s.MaySweep:
		s.Paired = file.Paired
	}
}

// ReplaceStores sets the stores of a spec from [Plan.Again]. A store that the experiment lacked gets fair settings
// with those that it had, even if they are not measured.
func (s *Spec) ReplaceStores(stores []string) {
	earlier := s.Stores
	s.Stores = stores
	if len(stores) == 1 && s.Paired {
		s.Origins.Pairing = Default
	}
	if !slices.ContainsFunc(stores, func(store string) bool { return !slices.Contains(earlier, store) }) {
		s.Fair = false
		return
	}
	for _, store := range earlier {
		setup := s.Setups[0]
		if slices.Contains(stores, store) || len(setup.Endpoints[store]) > 0 {
			continue
		}
		options := maps.Clone(setup.Options[store])
		maps.DeleteFunc(options, func(_ string, values []string) bool { return slices.ContainsFunc(values, isPathOrSecret) })
		s.Peers = append(s.Peers, Peer{store, options})
	}
}

// Peer is a store that is not measured, but whose conditions the measured stores should have.
type Peer struct {
	Store   string
	Options map[string][]string
}

func isPathOrSecret(value string) bool { return isPath(value) || setting{value: value}.isMasked() }

// DropFairChoice unsets the settings that benchctl chose for the archived experiment.
func (s *Spec) DropFairChoice() {
	if s.FairChoice == nil {
		return
	}
	for i := range s.Setups {
		if s.FairChoice.Reads != "" {
			s.Setups[i].Reads = nil
		}
		for key := range s.FairChoice.Options {
			store, name, _ := strings.Cut(key, ".")
			delete(s.Setups[i].Options[store], name)
		}
	}
	s.FairChoice = nil
}

// TrimFairChoice removes the settings that the spec no longer has from its record of benchctl's choice.
func (s *Spec) TrimFairChoice() {
	if s.FairChoice == nil {
		return
	}
	setup := s.Setups[0]
	kept := design.Settings{Options: map[string]string{}}
	if len(setup.Reads) == 1 && setup.Reads[0] == s.FairChoice.Reads {
		kept.Reads = s.FairChoice.Reads
	}
	for key, value := range s.FairChoice.Options {
		store, name, _ := strings.Cut(key, ".")
		if slices.Equal(setup.Options[store][name], []string{value}) {
			kept.Options[key] = value
		}
	}
	s.FairChoice = nil
	if !kept.IsEmpty() {
		s.FairChoice = &kept
	}
}
