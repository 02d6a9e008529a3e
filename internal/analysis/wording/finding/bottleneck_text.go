package finding

import (
	"fmt"
	"slices"

	"github.com/benchctl/benchctl/internal/model/hardware"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/text/format"
)

// nameLimit names a known limit within a sentence. `shared` says that all processes shared the cores.
func nameLimit(l hardware.Limit, shared bool) string {
	switch {
	case l == hardware.CPU && shared:
		return "the shared cores"
	case l == hardware.CPU:
		return "the nodes' cores"
	}
	return "the " + string(l)
}

// StateLimits returns a sentence on the known limits of some series, or "" if there is none. `where` may be empty.
func StateLimits(all []hardware.Limit, shared bool, where string) string {
	names := nameLimits(all, shared)
	if len(names) == 0 {
		return ""
	}
	alike := every(all, func(l hardware.Limit) bool { return l == all[0] })
	return format.Capitalize(join(", ", where, format.If(!alike, "some of ")+"the results were limited by "+List(names)+"."))
}

// StateSharedCores returns the sentence for a ranking whose nodes shared some cores with the load.
func StateSharedCores(cores int) string {
	return "All nodes shared " + format.Count(cores, "core") + " with the load, so the order may differ on separate machines."
}

// LimitedBy is the short form of [StateLimits], such as "limited by 2 shared cores".
func LimitedBy(all []hardware.Limit, sharedCores int) string {
	names := nameLimits(all, sharedCores > 0)
	i := slices.Index(names, nameLimit(hardware.CPU, true))
	if i >= 0 {
		names[i] = format.Count(sharedCores, "shared core")
	}
	alike := every(all, func(l hardware.Limit) bool { return l == all[0] })
	return prefix(format.If(!alike, "some ")+"limited by ", List(names))
}

func nameLimits(all []hardware.Limit, shared bool) (names []string) {
	for _, limit := range hardware.Limits {
		if limit != hardware.Unknown && slices.Contains(all, limit) {
			names = append(names, nameLimit(limit, shared))
		}
	}
	return names
}

// RisingStores returns the stores of [Setups.Rising].
func (s Setups) RisingStores() []string { return storesOf(s.Rising) }

// StateRising says which stores were not at their limit, without a full stop. It returns "" if none is known.
func (s Setups) StateRising() string {
	if len(s.Rising) == 0 {
		return ""
	}
	stores, operations := nameWithOperations(s.Rising, func(p Pair) string { return s.StoreNames.Name(p.At[Stores]) })
	claim := "were probably not at their limit"
	if len(stores) == 1 {
		claim = "was probably not at its limit"
	}
	step := s.Rising[0]
	return fmt.Sprintf("%s. Throughput still rose %s from %s to %s",
		join(" ", List(stores), claim, operations), formatFactors(ratiosOfPairs(s.Rising)...), step.Behind, Threads.Name(step.Ahead))
}

// stateGeneratorLeads returns a sentence for each leader in [Setups.GeneratorLeads].
func (s Setups) stateGeneratorLeads() (sentences []string) {
	for _, leader := range s.Stores {
		leads := moreslices.Filter(s.GeneratorLeads, func(p Pair) bool { return p.Ahead == leader })
		if len(leads) == 0 {
			continue
		}
		rivals, operations := nameWithOperations(leads, func(p Pair) string { return s.StoreNames.Name(p.Behind) })
		clients := "their clients need"
		if len(rivals) == 1 {
			clients = s.StoreNames.Name(leads[0].Behind) + "'s client needs"
		}
		sentences = append(sentences, fmt.Sprintf("The load generator explains most of %s's lead over %s: %s %s as much CPU time per operation",
			s.StoreNames.Name(leader), join(" ", List(rivals), operations), clients, formatFactors(ratiosOfPairs(leads)...)))
	}
	return sentences
}

// nameWithOperations returns the distinct names of some pairs, and a phrase such as "for reads" if all
// names have the same operations. Otherwise each name carries its own.
func nameWithOperations(pairs []Pair, nameOf func(Pair) string) (names []string, shared string) {
	operations := map[string][]string{}
	for _, p := range pairs {
		name := nameOf(p)
		if !slices.Contains(names, name) {
			names = append(names, name)
		}
		operations[name] = nonEmpty(append(operations[name], p.Operation)...)
	}
	first := operations[names[0]]
	if !slices.ContainsFunc(names, func(name string) bool { return !slices.Equal(operations[name], first) }) {
		return names, prefix("for ", List(first))
	}
	for i, name := range names {
		if len(operations[name]) > 0 {
			names[i] += " (for " + List(operations[name]) + ")"
		}
	}
	return names, ""
}
