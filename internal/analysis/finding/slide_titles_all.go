package finding

import (
	"slices"

	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// This file has the titles that hold for several setups.

// Limit puts the conditions of a title before it, as in "On 3 nodes, etcd leads".
func (t Titles) Limit(conditions, title string) string {
	if conditions == "" || title == "" {
		return title
	}
	return format.Capitalize(conditions) + ", " + lowerUnlessNamed(title, t.Names)
}

// OfAll returns some titles that hold for each of several setups, the best first.
func (t Titles) OfAll(setups []Setup) []string {
	separate := t.onOwnConnections(setups)
	leader, leads := t.soleLeader(resultsOf(separate)...)
	if leader == "" {
		return []string{t.withoutSoleLeader(separate)}
	}
	by := format.If(haveEqualScope(resultsOf(setups)), " by "+formatFactors(leads...))
	mainLeader, mainLeads := t.soleLeader(t.MainSetup().Results...)
	if mainLeader == leader && len(setups) == len(separate)+1 {
		contrast := t.contrastSharing(leader, mainLeads)
		if contrast != "" {
			smallest := slices.MinFunc(leads, byValue)
			within := func(c Case) bool { return c.Outcome() == Differs && c.Rivals[0].Ratio.Value >= smallest.Value }
			by = format.If(!slices.ContainsFunc(t.Sharing.Cases(), within), by)
			return []string{leader + " leads" + by + contrast, leader + " leads" + contrast}
		}
	}
	everywhere, all := t.soleLeader(resultsOf(setups)...)
	if everywhere == "" {
		return []string{t.withOwnConnections(leader + " leads" + by), t.withOwnConnections(leader + " leads")}
	}
	claim := leader + " leads in every setup"
	return []string{claim + format.If(by != "", ", by "+formatFactors(all...)), claim}
}

// onOwnConnections omits the setups that [Titles.withOwnConnections] excludes from a claim.
func (t Titles) onOwnConnections(setups []Setup) []Setup {
	return slices.DeleteFunc(slices.Clone(setups), func(s Setup) bool { return t.Sharing != nil && s.Connections > 0 })
}

func resultsOf(setups []Setup) (results []SetupResult) {
	for _, s := range setups {
		results = append(results, s.Results...)
	}
	return results
}

// haveEqualScope reports whether all results combine their operations, or none does. Only then do their leads form one range.
func haveEqualScope(results []SetupResult) bool {
	return every(results, func(r SetupResult) bool { return r.Combined == results[0].Combined })
}

// Sweep arranges setups by the values of one key.
type Sweep struct {
	Key    string
	Values []string  // in ascending order
	Setups [][]Setup // by value
}

// sweepLead is some consecutive values of a sweep at which one store leads in every result.
type sweepLead struct {
	leader      string
	first, last int
}

// OfSweep says where along a sweep each of two stores leads. It names a single leader only if the main setup has none.
func (t Titles) OfSweep(s Sweep) string {
	var led []sweepLead
	for i, setups := range s.Setups {
		leader, _ := t.soleLeader(resultsOf(t.onOwnConnections(setups))...)
		n := len(led)
		switch {
		case leader == "":
		case n > 0 && led[n-1].leader == leader && led[n-1].last == i-1:
			led[n-1].last = i
		default:
			led = append(led, sweepLead{leader, i, i})
		}
	}
	mainLeader, _ := t.soleLeader(t.MainSetup().Results...)
	var claim string
	switch {
	case len(led) == 2 && led[0].leader != led[1].leader:
		claim = led[0].leader + " leads " + s.describe(led[0], true) + ", and " + led[1].leader + " " + s.describe(led[1], false)
	case len(led) == 1 && mainLeader == "":
		claim = led[0].leader + " leads " + s.describe(led[0], true)
	default:
		return ""
	}
	others := t.ledByOthers(t.onOwnConnections(slices.Concat(s.Setups...)), led[0].leader, led[len(led)-1].leader)
	return t.withOwnConnections(claim + format.If(others != nil, orderVaries))
}

// describe returns a phrase such as "up to 64 threads", or "up to 64" without the key.
func (s Sweep) describe(led sweepLead, withKey bool) string {
	name := func(i int) string {
		if withKey {
			return selection.Name([]string{s.Key}, s.Values[i:i+1])
		}
		return s.Values[i]
	}
	switch {
	case led.first == led.last:
		return "with " + name(led.first)
	case led.first == 0:
		return "up to " + name(led.last)
	case led.last == len(s.Values)-1:
		return "from " + name(led.first) + " up"
	}
	return "from " + name(led.first) + " to " + name(led.last)
}
