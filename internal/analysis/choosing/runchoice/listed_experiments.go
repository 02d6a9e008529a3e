package runchoice

import "slices"

// listed returns the runs for a conclusion about listed experiments. Such a conclusion can only say which
// store leads in each setup if it omits the versions and options that a later comparison has replaced.
func (c *Candidates) listed() Choice {
	all := c.Current()
	if !c.request.SinceUpgrade {
		return all
	}
	configuration := c.setups.configuration()
	var lasting []int
	for key, name := range c.setups.Keys {
		if !changesOverTime(name) || slices.Contains(c.request.Named, name) {
			lasting = append(lasting, key)
		}
	}
	var kept []*pool
	for _, p := range c.pools { // better evidence comes first
		setups := wish{keys: lasting, values: c.setups.distinct(choiceOf(p), lasting)}
		configurations := wish{keys: configuration, values: c.setups.distinct(choiceOf(p), configuration)}
		replaces := func(other *pool) bool {
			newer := newerFirst(other.experiments[0], p.experiments[0]) < 0
			return newer && setups.isMetBy(c.setups, choiceOf(other)) && !configurations.isMetBy(c.setups, choiceOf(other))
		}
		if !c.comparesStores(p) || !slices.ContainsFunc(kept, replaces) {
			kept = append(kept, p)
		}
	}
	return c.firstOfEach(choiceOf(kept...))
}
