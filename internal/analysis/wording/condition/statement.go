// Package condition states the conditions of a result: the stores and their settings, the load and the test bed.
// [Of] words each condition once. A view only chooses which kinds it prints, and where. The functions
// about a review return its rows, notes and doubts, which all views of it share.
package condition

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/results/concluded"
	"github.com/benchctl/benchctl/internal/analysis/wording/finding"
	"github.com/benchctl/benchctl/internal/model/storename"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// Kind is the subject of a fact. Some values appear in JSON, as [concluded.ReviewCondition.Kind].
type Kind string

// The kinds, each with an example.
const (
	Version      Kind = "version"      // etcd 3.7.4
	Settings     Kind = "settings"     // etcd with sync=false
	Options      Kind = "options"      // ZooKeeper with heap=512m: the Settings, and the defaults that can decide a result
	Members      Kind = "members"      // ZooKeeper: 3 voters and 2 observers
	Guarantees   Kind = "guarantees"   // writes acknowledged after fsync on a majority, sequential reads
	Writes       Kind = "writes"       // writes are acknowledged before replication
	Failover     Kind = "failover"     // PostgreSQL does not fail over by itself
	Tuning       Kind = "tuning"       // Consul's election timeout is tuned to 1 s from its default of 5 s
	Reads        Kind = "reads"        // local reads can be stale
	Load         Kind = "load"         // put-then-get@2 with keys=250
	LoadName     Kind = "load-name"    // put-then-get with keys=250: the Load without its version
	Origin       Kind = "origin"       // imported from runs.csv
	Mix          Kind = "mix"          // 90 % reads
	Values       Kind = "values"       // values of 100 B
	Nodes        Kind = "nodes"        // 3 nodes
	Threads      Kind = "threads"      // 64 threads, or 40 clients if the threads follow from their rates
	Connections  Kind = "connections"  // 3 shared connections
	Coordination Kind = "coordination" // 10 watchers
	Faults       Kind = "faults"       // with kill:leader for 5.00 s
	Clients      Kind = "clients"      // Go clients
	Time         Kind = "time"         // measured 3 s per run
	Emulated     Kind = "emulation"    // on emulated 1.4 ms disks
	Period       Kind = "period"       // quota periods of 100 ms
	Placement    Kind = "placement"    // all nodes and the load shared 2 Xeon cores
	Machine      Kind = "machine"      // Intel Xeon, 2 cores, 24 GiB of memory
	Memory       Kind = "memory"       // data in memory
	Disk         Kind = "disk"         // fsync 157 µs
)

// Fact is one condition.
type Fact struct {
	Kind Kind
	// Store and Name identify the store for a program and for a reader. They are empty if the fact holds for all.
	Store, Name string
	Text        string
	Weakens     bool // it states a weakened guarantee, such as writes without fsync
}

func (f Fact) String() string {
	switch {
	case f.Store == "" || f.Kind == Version:
		return f.Text
	case f.Kind == Settings || f.Kind == Options:
		return f.Name + " with " + f.Text
	case f.Kind == Tuning:
		return f.Name + "'s " + f.Text
	case f.Kind == Failover:
		return finding.StateNoFailover(f.Name)
	}
	return f.Name + ": " + f.Text
}

// Statement holds the known conditions of some runs.
type Statement []Fact

// Of states the conditions of a workload's runs, after [Read]. `others` has the runs behind the rest of the same table.
func Of(w *concluded.Workload, others ...*comparison.ComparedRun) (s Statement) {
	if len(w.Runs) == 0 {
		return nil
	}
	names := storename.Of(slices.Concat(w.Runs, others))
	stores := groupByStore(w.Runs)
	add := func(kind Kind, text string) {
		s = append(s, Fact{Kind: kind, Text: text, Weakens: weakens(kind, w.Runs)})
	}
	addEach := func(kind Kind, describe func([]*comparison.ComparedRun) string) {
		for _, g := range stores {
			s = append(s, Fact{kind, g.Values[0], names.Name(g.Values[0]), describe(g.Rows), weakens(kind, g.Rows)})
		}
	}
	addOnceIfEqual := func(kind Kind, describe func([]*comparison.ComparedRun) string) {
		common := describe(w.Runs)
		if slices.ContainsFunc(stores, func(g selection.Group[*comparison.ComparedRun]) bool { return describe(g.Rows) != common }) {
			addEach(kind, describe)
		} else {
			add(kind, common)
		}
	}
	addEach(Version, func(runs []*comparison.ComparedRun) string { return describeVersions(names, runs) })
	addEach(Settings, func(runs []*comparison.ComparedRun) string {
		return describeSettings(runs, changedOptions(w, runs, others))
	})
	addEach(Options, func(runs []*comparison.ComparedRun) string {
		return describeSettings(runs, decidingOptions(w, runs, others))
	})
	addEach(Members, describeMembers)
	addOnceIfEqual(Guarantees, describeGuarantees)
	addEach(Writes, describeWeakWrites)
	s = append(s, failoverFacts(names, w.Runs)...)
	if len(w.Faults) > 0 || w.AboutSizing() {
		addEach(Tuning, describeTuning)
	}
	if hasReads(w) {
		addOnceIfEqual(Reads, describeReads)
	}
	params := describeParams(w)
	add(Load, describeWorkloads(w.Runs)+params)
	add(LoadName, w.Name+params)
	s = append(s, originFacts(w.Runs)...)
	bound := loadsOf(w)
	for _, text := range describeMix(w, bound) {
		add(Mix, text)
	}
	add(Values, describeValues(w))
	add(Nodes, describeNodes(w.Runs))
	add(Threads, describeThreads(w, bound))
	add(Connections, commonSharing(w.Runs))
	for _, text := range describeCoordination(w, bound) {
		add(Coordination, text)
	}
	add(Faults, format.If(!w.AboutSizing(), bound.common(describeFaults)))
	add(Clients, describeClients(w.Runs))
	add(Time, format.If(len(w.Series) > 0, describeTime(w)))
	add(Emulated, format.JoinNames(hardwareOf(w)...))
	add(Period, describeQuotaPeriod(w))
	add(Placement, describePlacement(w))
	add(Machine, describeMachine(w))
	add(Memory, describeMemory(w))
	add(Disk, describeDisk(w))
	return slices.DeleteFunc(s, func(f Fact) bool { return f.Text == "" })
}

// Only returns the facts of some kinds, in the order of the kinds.
func (s Statement) Only(kinds ...Kind) (chosen Statement) {
	for _, kind := range kinds {
		for _, f := range s {
			if f.Kind == kind {
				chosen = append(chosen, f)
			}
		}
	}
	return chosen
}

// Without returns the facts that another statement lacks.
func (s Statement) Without(other Statement) Statement {
	return moreslices.Filter(s, func(f Fact) bool { return !slices.Contains(other, f) })
}

// Texts returns the facts of some kinds. If a store's settings follow its version, the two share a text.
func (s Statement) Texts(kinds ...Kind) (texts []string) {
	versionAt := map[string]int{}
	for _, f := range s.Only(kinds...) {
		i, hasVersion := versionAt[f.Store]
		if f.Kind == Settings && hasVersion {
			f.Name = texts[i]
			texts[i] = f.String()
			continue
		}
		if f.Kind == Version {
			versionAt[f.Store] = len(texts)
		}
		texts = append(texts, f.String())
	}
	return texts
}

// merged names together the stores that have equal facts.
func (s Statement) merged() (merged Statement) {
	for _, f := range s {
		i := slices.IndexFunc(merged, func(other Fact) bool { return other.Kind == f.Kind && other.Text == f.Text })
		if i < 0 {
			merged = append(merged, f)
		} else {
			merged[i].Name += ", " + f.Name
		}
	}
	return merged
}

// Phrase joins the facts of some kinds with commas.
func (s Statement) Phrase(kinds ...Kind) string { return strings.Join(s.Texts(kinds...), ", ") }

// LoadBeyond returns the facts about the load, except those of some kinds that are stated elsewhere.
func (s Statement) LoadBeyond(stated ...Kind) []string {
	return s.Texts(slices.DeleteFunc([]Kind{Load, Mix, Values, Emulated}, func(kind Kind) bool { return slices.Contains(stated, kind) })...)
}

// Footer returns the sentences of a chart's footer. It omits the [Statement.Essential] facts, which the chart's marks show,
// and the facts about the load whose kinds are in `stated`, which the subtitle shows.
func (s Statement) Footer(stated ...Kind) (sentences []string) {
	s = s.Without(s.Essential())
	for _, text := range s.Texts(Origin) {
		sentences = append(sentences, format.Capitalize(text)+".")
	}
	load := s.LoadBeyond(stated...)
	stores := strings.Join(s.Texts(Version, Settings, Members, Clients), "; ")
	if s.Only(Settings, Members) == nil && s.Only(Version) != nil && s.Only(Clients) != nil {
		stores = finding.List(s.Texts(Version)) + " ran with " + s.Phrase(Clients)
	}
	saysMore := func(f Fact) bool { return f.Text != f.Name }
	if len(s.Only(Version)) > 1 && !slices.ContainsFunc(s.Only(Version, Settings, Members, Clients), saysMore) {
		stores = "" // the labels have the bare names
	}
	for _, text := range []string{
		format.Capitalize(s.Phrase(Placement, Period)),
		s.opening(Reads),
		stores,
		strings.Join(s.Texts(Tuning), "; "),
		format.If(len(load) > 0, "Workload: "+strings.Join(load, ", ")),
	} {
		if text != "" {
			sentences = append(sentences, text+".")
		}
	}
	return sentences
}

// WithAdapters limits the fact on the clients to the load, for a slide that also shows other libraries.
func (s Statement) WithAdapters() Statement {
	s = slices.Clone(s)
	for i, f := range s {
		if f.Kind == Clients {
			s[i].Text = "a load from " + f.Text
		}
	}
	return s
}

// InReview chooses and words the facts that a review's notes and its JSON have.
func (s Statement) InReview() (all []concluded.ReviewCondition) {
	joined := Statement{
		{Kind: Load, Text: s.Phrase(LoadName, Mix, Origin)},
		{Kind: Values, Text: s.Phrase(Values)},
		{Kind: Time, Text: s.Phrase(Time)},
		{Kind: Machine, Text: cmp.Or(s.Phrase(Machine), "an unknown machine")},
		{Kind: Disk, Text: s.Phrase(Memory, Disk)},
		{Kind: Emulated, Text: s.Phrase(Emulated, Period)},
	}
	for _, f := range append(joined, s.Only(Guarantees, Failover, Options, Members)...) {
		if f.Text != "" {
			all = append(all, concluded.ReviewCondition{Kind: string(f.Kind), Store: f.Store, Text: f.String()})
		}
	}
	return all
}

// OfSource states the conditions of some rows of a review.
func OfSource(r *concluded.Review, source *concluded.ReviewSource) Statement {
	if source.Shown == nil {
		return nil
	}
	var others []*comparison.ComparedRun
	for _, other := range r.Sources {
		if other != source && other.Shown != nil {
			others = append(others, other.Shown.Runs...)
		}
	}
	return Of(source.Shown, others...)
}

// distinct returns the sorted values of some runs, except "".
func distinct(runs []*comparison.ComparedRun, of func(*comparison.ComparedRun) string) []string {
	values := map[string]bool{}
	for _, r := range runs {
		values[of(r)] = true
	}
	delete(values, "")
	return slices.Sorted(maps.Keys(values))
}

// maxListed is the number of values above which they are only counted.
const maxListed = 3

// alternatives lists a few values, or counts many.
func alternatives(values []string, plural string) string {
	if len(values) > maxListed {
		return format.Integer(len(values)) + " " + plural
	}
	return strings.Join(values, " or ")
}
