package condition

import (
	"fmt"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/results/concluded"
	"github.com/benchctl/benchctl/internal/analysis/wording/finding"
	"github.com/benchctl/benchctl/internal/analysis/wording/scorecard"
	"github.com/benchctl/benchctl/internal/model/warning"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// This file has the conditions without which a result must not be shown.

// weakenedBy lists the kinds that can state a weakened guarantee, each with the test of a run.
var weakenedBy = map[Kind]func(*comparison.ComparedRun) bool{
	Settings: skipsFsync,
	Writes:   func(r *comparison.ComparedRun) bool { return skipsReplication(r) || isContradicted(r) },
	Memory:   (*comparison.ComparedRun).DataInMemory,
	Reads:    mayReadStale,
}

// essentialKinds orders the sentences.
var essentialKinds = []Kind{Settings, Writes, Memory, Reads, Values}

func skipsFsync(r *comparison.ComparedRun) bool {
	return r.Guarantees.Durability == driver.DurableMemory || r.Guarantees.Durability == driver.DurableInterval
}

func skipsReplication(r *comparison.ComparedRun) bool {
	return r.Guarantees.HeldBy == driver.Primary || r.Guarantees.HeldBy == driver.OneNode
}

func isContradicted(r *comparison.ComparedRun) bool {
	return warning.DurabilityContradicted.IsIn(r.Run) || warning.ReplicationContradicted.IsIn(r.Run)
}

func mayReadStale(r *comparison.ComparedRun) bool {
	return r.Guarantees.Reads == driver.Sequential || r.Guarantees.Reads == driver.Stale
}

func weakens(kind Kind, runs []*comparison.ComparedRun) bool {
	return weakenedBy[kind] != nil && slices.ContainsFunc(runs, weakenedBy[kind])
}

// describeWeakWrites returns "" if a majority holds each write, or if that is unknown.
func describeWeakWrites(runs []*comparison.ComparedRun) string {
	var texts []string
	if slices.ContainsFunc(runs, skipsReplication) {
		replicates := func(r *comparison.ComparedRun) bool { return r.Nodes > 1 && !skipsReplication(r) }
		texts = append(texts, "writes are acknowledged before replication"+format.If(slices.ContainsFunc(runs, replicates), " in some runs"))
	}
	if slices.ContainsFunc(runs, isContradicted) {
		texts = append(texts, "server metrics contradict the declared guarantees")
	}
	return finding.List(texts)
}

// Essential returns the facts that state a weakened guarantee. Of the kinds in `further`, it returns every fact.
func (s Statement) Essential(further ...Kind) (essential Statement) {
	for _, f := range s.Only(essentialKinds...) {
		if f.Weakens || slices.Contains(further, f.Kind) {
			essential = append(essential, f)
		}
	}
	return essential
}

// Sentences returns a sentence for each kind of [Statement.Essential] facts.
func (s Statement) Sentences() (sentences []string) {
	for _, kind := range essentialKinds {
		if text := s.opening(kind); text != "" {
			sentences = append(sentences, text+".")
		}
	}
	return sentences
}

// clause joins the facts of a kind, and names the stores with equal facts together.
func (s Statement) clause(kind Kind) string {
	return strings.Join(s.Only(kind).merged().Texts(kind), "; ")
}

// opening is like clause, for the start of a sentence. A store's name keeps its case.
func (s Statement) opening(kind Kind) string {
	if facts := s.Only(kind); len(facts) > 0 && facts[0].Store == "" {
		return format.Capitalize(s.clause(kind))
	}
	return s.clause(kind)
}

// WeakenedInReview states the weakened guarantees of a review's rows. A sentence names its stores unless it holds for all,
// and its sources unless it holds wherever those stores were measured.
func WeakenedInReview(r *concluded.Review) (sentences []string) {
	sources := moreslices.Filter(r.Sources, func(s *concluded.ReviewSource) bool { return s.Shown != nil })
	facts := weakenedByStore(r, sources)
	var all Statement
	for _, source := range sources {
		all = append(all, facts[source].Without(all)...)
	}
	scopeOf := func(f Fact) string {
		weakened := moreslices.Filter(sources, func(s *concluded.ReviewSource) bool { return slices.Contains(facts[s], f) })
		isException := func(s *concluded.ReviewSource) bool {
			return !slices.Contains(weakened, s) && slices.Contains(storesOf(s), f.Store) && (f.Kind != Reads || hasReads(s.Shown))
		}
		if !slices.ContainsFunc(sources, isException) {
			return ""
		}
		return "In " + nameSources(weakened, sources) + ", "
	}
	// The facts without a scope come first, so that an earlier scope does not seem to cover them.
	slices.SortStableFunc(all, func(a, b Fact) int { return strings.Compare(scopeOf(a), scopeOf(b)) })
	stores := selection.Partition(r.Columns, func(c scorecard.Column) string { return c.Store })
	for _, kind := range essentialKinds {
		for _, own := range selection.Partition(all.Only(kind), scopeOf) {
			scope := scopeOf(own[0])
			if kind != Settings && len(own) == len(stores) && len(own.merged()) == 1 { // a setting is worded with its store
				own = Statement{{Kind: kind, Text: own[0].Text}}
			}
			if scope == "" {
				sentences = append(sentences, own.opening(kind)+".")
			} else {
				sentences = append(sentences, scope+own.clause(kind)+".")
			}
		}
	}
	return sentences
}

// weakenedByStore returns the weakened guarantees of some sources, with a fact for each store.
func weakenedByStore(r *concluded.Review, sources []*concluded.ReviewSource) map[*concluded.ReviewSource]Statement {
	names := ReviewNames(r)
	facts := map[*concluded.ReviewSource]Statement{}
	reads := map[string]bool{}
	for _, source := range sources {
		for _, f := range OfSource(r, source).Essential() {
			for _, store := range storesOf(source) {
				if f.Store == "" || f.Store == store {
					facts[source] = append(facts[source], Fact{Kind: f.Kind, Store: store, Name: names.Name(store), Text: f.Text})
				}
			}
			if f.Kind == Reads {
				reads[f.Text] = true
			}
		}
	}
	for _, own := range facts {
		for i, f := range own {
			if f.Kind == Reads && len(reads) > 1 && len(sources) > 1 { // each store's way of reading would fill a footer
				own[i].Text = "reads can be stale"
			}
		}
	}
	return facts
}

func storesOf(source *concluded.ReviewSource) []string {
	return distinct(source.Shown.Runs, func(r *comparison.ComparedRun) string { return r.Store })
}

// nameSources names some sources by their workloads. It adds the experiment if another source has the same name.
// If there are too many names to list, it returns a count.
func nameSources(some, all []*concluded.ReviewSource) string {
	var names []string
	for _, source := range some {
		name := source.Name
		if source.Sizing {
			name = "the sizing"
		}
		isNamesake := func(other *concluded.ReviewSource) bool {
			return other.Sizing == source.Sizing && (other.Sizing || other.Name == source.Name) && !slices.Contains(some, other)
		}
		if slices.ContainsFunc(all, isNamesake) {
			name = fmt.Sprintf("%s (experiment %d)", name, source.Experiment)
		}
		if !slices.Contains(names, name) {
			names = append(names, name)
		}
	}
	if len(names) > maxListed {
		return fmt.Sprintf("%d of %d experiments", len(some), len(all))
	}
	return finding.List(names)
}
