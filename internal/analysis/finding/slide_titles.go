package finding

import (
	"cmp"
	"slices"

	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/model/storename"
	"github.com/benchctl/benchctl/internal/text/format"
)

// This file has the titles of the slides on a comparison. Each only repeats what its slide draws, and is empty if no
// pattern holds. A chart with further setups names those of the title with [Titles.Limit].

// Titles writes the titles for some stores.
type Titles struct {
	Setups
	Metric metric.Metric
	Names  []string // for readers, in the order of Setups.Stores
}

// ranksAll reports whether a result compares all stores, like for like and undisturbed.
func (t Titles) ranksAll(r SetupResult) bool {
	return r.Case != nil && !r.Case.Incomparable && len(r.Case.Rivals) == len(t.Stores)-1 && r.Doubt == ""
}

// soleLeader returns the store that is clearly ahead of all others in every result, and its leads over the next.
func (t Titles) soleLeader(results ...SetupResult) (leader string, leads []Ratio) {
	for _, r := range results {
		c := r.Case
		if !t.ranksAll(r) || !r.ledBy(results[0].Case.Leader) || !c.Rivals[0].Ratio.Known() {
			return "", nil
		}
		leader = t.Names[c.Leader]
		leads = append(leads, c.Rivals[0].Ratio)
	}
	return leader, leads
}

// withOwnConnections limits a claim to the main setup's connections, if shared ones were measured too.
func (t Titles) withOwnConnections(claim string) string {
	switch {
	case claim == "" || t.Sharing == nil:
		return claim
	case t.Sharing.OnePerThread:
		return "With a connection each, " + claim
	}
	return "On separate connections, " + claim
}

// OfStores returns some titles for the main setup, the best first.
func (t Titles) OfStores() []string {
	results := t.MainSetup().Results
	leader, leads := t.soleLeader(results...)
	if leader == "" {
		return []string{t.withoutSoleLeader([]Setup{t.MainSetup()})}
	}
	claim := leader + " leads by " + formatFactors(leads...)
	contrast := t.contrastSharing(leader, leads)
	if contrast == "" {
		return []string{t.withOwnConnections(claim), t.withOwnConnections(leader + " leads")}
	}
	return []string{claim + contrast, leader + " leads" + contrast}
}

// contrastSharing returns a clause if shared connections take away at least half of every lead.
func (t Titles) contrastSharing(leader string, leads []Ratio) string {
	if !t.Sharing.compares() || len(t.Sharing.Results) != len(leads) {
		return ""
	}
	var kept, lost int
	for i, r := range t.Sharing.Results {
		if !t.ranksAll(r) {
			return ""
		}
		first := t.Names[r.Case.Leader]
		lead := r.Case.Rivals[0].Ratio
		switch {
		case !lead.Bounded(), first == leader && lead.Value-1 > (leads[i].Value-1)/2:
			return ""
		case first == leader && r.Case.Outcome() == Differs:
			kept++
		case r.Case.Outcome() == Differs:
			lost++
		}
	}
	switch {
	case lost > 0:
		return format.If(kept == 0, ", but the order changes on shared connections")
	case kept == 0:
		return ", but not clearly on shared connections"
	}
	return ", but by much less on shared connections"
}

// withoutSoleLeader names the stores that lead in one or two operations of all setups, or says that none leads.
func (t Titles) withoutSoleLeader(setups []Setup) string {
	var leaders, operations []string
	var leads []Ratio
	all := resultsOf(setups)
	for _, r := range t.MainSetup().Results {
		own := slices.DeleteFunc(slices.Clone(all), func(other SetupResult) bool { return !r.overlaps(other) })
		leader, lead := t.soleLeader(own...)
		if leader != "" && len(own) == len(setups) {
			leaders = append(leaders, leader)
			operations = append(operations, r.Name)
			leads = append(leads, lead...)
		}
	}
	open := every(all, func(r SetupResult) bool {
		c := r.Case
		return t.ranksAll(r) && c.Rivals[0].Ratio.Bounded() && c.Outcome() != Differs && c.Outcome() != NotTested
	})
	others := t.stateOtherLeaders(setups, leaders...)
	switch {
	case open && t.stateLaggards(all) != "":
		return t.withOwnConnections(t.stateLaggards(all))
	case open && t.Sharing == nil:
		return format.Capitalize(stateOpen(all))
	case open:
		return t.withOwnConnections(stateOpen(all))
	case len(leaders) == 1:
		by := format.If(haveEqualScope(all), ", by "+formatFactors(leads...))
		return t.withOwnConnections(leaders[0] + " leads in " + operations[0] + cmp.Or(others, t.stateFurtherLeads(setups, leaders[0], operations[0]), by))
	case len(leaders) == 2 && leaders[0] == leaders[1]:
		return t.withOwnConnections(leaders[0] + " leads in " + List(operations) + others)
	case len(leaders) == 2:
		return t.withOwnConnections(leaders[0] + " leads in " + operations[0] + ", and " + leaders[1] + " in " + operations[1] + others)
	}
	return ""
}

// stateOpen states some results of which none has a clear leader.
func stateOpen(results []SetupResult) string {
	if every(results, func(r SetupResult) bool { return r.Case.Outcome() == Equivalent }) {
		return "the stores are equivalent"
	}
	return "the lead is " + InconclusiveWord
}

// stateLaggards names the stores that are clearly behind in all results, which have no sole leader. It returns "" if there are none.
func (t Titles) stateLaggards(results []SetupResult) string {
	var names []string
	for store, name := range t.Names {
		isBehind := func(r Rival) bool { return r.Side == store && r.Ratio.Behind() }
		if len(results) > 0 && every(results, func(r SetupResult) bool { return slices.ContainsFunc(r.Case.Rivals, isBehind) }) {
			names = append(names, name)
		}
	}
	verb := cmp.Or(format.If(len(names) == 1, " is"), " are")
	return format.If(names != nil, List(names)+verb+" clearly behind")
}

// OfLatency returns some titles for the ranked percentile of the main setup, the best first.
func (t Titles) OfLatency() []string {
	if t.Latency == nil {
		return nil
	}
	results := t.Latency.Setup.Results
	has := " has the " + cmp.Or(format.If(len(t.Stores) == 2, "lower "), "lowest ") + t.Latency.Metric.Name
	leader, leads := t.soleLeader(results...)
	if leader != "" {
		by := ", by " + formatFactors(leads...)
		return []string{leader + has + " latency" + by, leader + has + by, leader + has + " latency", leader + has}
	}
	led := slices.DeleteFunc(slices.Clone(results), func(r SetupResult) bool { return r.Case == nil || r.Case.Outcome() != Differs })
	leader, _ = t.soleLeader(led...)
	if leader == "" || len(led) > 1 {
		return nil
	}
	return []string{leader + has + " latency for " + led[0].Name, leader + has + " for " + led[0].Name}
}

// across returns the leader of all results of some setups, and whether some operation has different leaders in them.
func (t Titles) across(setups []Setup) (leader string, changes bool) {
	all := resultsOf(setups)
	leaders := map[string]string{}
	for _, r := range all {
		own, _ := t.soleLeader(r)
		changes = changes || own != "" && leaders[r.Name] != "" && leaders[r.Name] != own
		if own != "" {
			leaders[r.Name] = own
		}
	}
	leader, _ = t.soleLeader(all...)
	return leader, changes
}

// OfHardware returns the title for the stores under each emulated latency.
func (t Titles) OfHardware(setups []Setup) string {
	leader, changes := t.across(setups)
	if changes {
		return "The hardware decides which store leads"
	}
	return format.If(leader != "", leader+" leads on all hardware that was tried")
}

// LeaderOverThreads names the store that leads in all of some setups, which cover the thread counts of a scaling.
func (t Titles) LeaderOverThreads(s Scaling, ranked []Setup) string {
	ranked = t.onOwnConnections(ranked)
	leader, _ := t.soleLeader(resultsOf(ranked)...)
	span := " from " + s.Setups[0].Size[Threads] + " to " + Threads.Name(s.Setups[len(s.Setups)-1].Size[Threads])
	return t.withOwnConnections(cmp.Or(format.If(leader != "", leader+" leads"+span), t.leaderInOneOperation(ranked, span)))
}

// OfThreads returns the title for a scaling in which no store is known to lead throughout. `ranked` has its setups with their cases.
func (t Titles) OfThreads(s Scaling, ranked []Setup) string {
	_, changes := t.across(ranked)
	switch {
	case changes:
		return "The number of threads decides which store leads"
	case len(s.Peaks) == 0 && t.Metric.Group == metric.Throughput && s.allAhead(s.More, s.Pairs):
		return StateGrowth(s.Fewer, s.More) + format.If(len(t.Stores) > 1, ", for every store")
	}
	return ""
}

// StateGrowth says that more threads clearly raise the throughput.
func StateGrowth(fewer, more string) string {
	return "Throughput grows from " + fewer + " to " + Threads.Name(more)
}

// leaderInOneOperation returns a clause such as "etcd leads in writes" if that holds in all setups, and no
// other store leads in any result. It ends with the store's further leads, or else with the `span` of the setups.
func (t Titles) leaderInOneOperation(setups []Setup, span string) string {
	if len(setups) == 0 {
		return ""
	}
	for i, r := range setups[0].Results {
		var own []SetupResult
		for _, s := range setups {
			if len(s.Results) != len(setups[0].Results) {
				return ""
			}
			own = append(own, s.Results[i])
		}
		leader, _ := t.soleLeader(own...)
		if leader != "" && r.Name != "" && t.ledByOthers(setups, leader) == nil {
			return leader + " leads in " + r.Name + cmp.Or(t.stateFurtherLeads(setups, leader, r.Name), span)
		}
	}
	return ""
}

// OfNodes returns the title for the primary metric on each cluster size.
func (t Titles) OfNodes(s Scaling) string {
	subject := "More nodes"
	if s.SharedCores > 0 {
		subject = "On " + format.Count(s.SharedCores, "shared core") + ", more nodes"
	}
	writes := s.pairsOf(Writes)
	switch {
	case t.Metric.Group != metric.Throughput:
		return ""
	case s.allAhead(s.Fewer, s.Pairs) && s.falls(""):
		return subject + " lower the throughput"
	case len(storesOf(writes)) == len(t.Stores) && s.allAhead(s.Fewer, writes) && s.falls(Writes):
		return subject + " lower the throughput of writes"
	}
	return ""
}

// falls reports whether no store's value rises from one count to the next, in one operation or else in all.
func (s Scaling) falls(operation string) bool {
	for i := 1; i < len(s.Setups); i++ {
		for j, r := range s.Setups[i].Results {
			for store, e := range r.Estimates {
				before := s.Setups[i-1].Results[j].Estimates[store]
				if (operation == "" || r.Name == operation) && before.N > 0 && e.Value > before.Value {
					return false
				}
			}
		}
	}
	return true
}

// allAhead reports whether one count is clearly ahead in some pairs, and no store lacks a count.
func (s Scaling) allAhead(count string, pairs []Pair) bool {
	unclear := func(p Pair) bool { return p.Ahead != count || !p.Ratio.Behind() || p.Incomparable != "" }
	return len(pairs) > 0 && !s.Partial && !slices.ContainsFunc(pairs, unclear)
}

// FormatLead names the leader of one result with its lead, as in "etcd 2.0× (1.8–2.1)", or else its outcome.
func (t Titles) FormatLead(r SetupResult) string {
	c := r.Case
	if c == nil {
		return ""
	}
	next := c.Rivals[0].Ratio
	switch {
	case c.Incomparable:
		return "not like for like"
	case c.Outcome() == Differs && next.Known():
		return t.Names[c.Leader] + " " + next.Factor() + next.ShortInterval()
	case c.Outcome() == Differs:
		return t.Names[c.Leader]
	case c.Outcome() == Inconclusive:
		return c.Unknown().String()
	case c.Outcome() == NotTested:
		return "fixed rate"
	}
	return string(Equivalent)
}

// AskOfOneStore returns the titles for the results of a store that has no rival, the best first.
func AskOfOneStore(store string) []string {
	return []string{"How does " + storename.Label(store) + " perform?", "How does the store perform?"}
}

// WhoMeets says which of some stores or clusters meet their target. `open` counts those that were not judged.
func WhoMeets(noun, targets string, met []string, missed, open int) string {
	meet := " meet" + format.If(len(met) == 1, "s") + " " + targets
	switch all := len(met) + missed + open; {
	case len(met) == 0 && open == 0:
		return "No " + noun + " meets " + targets
	case len(met) == 0:
		return "No " + noun + " is known to meet " + targets
	case len(met) == all && all == 2:
		return "Both " + noun + "s" + meet
	case len(met) == all && all > 2:
		return "All " + format.Count(all, noun) + meet
	case len(met) > 2:
		return format.Integer(len(met)) + " of " + format.Count(all, noun) + meet
	}
	return format.If(missed > 0 && open == 0, "Only ") + List(met) + meet
}
