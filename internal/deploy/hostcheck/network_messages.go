package hostcheck

import (
	"fmt"
	"maps"
	"slices"

	"github.com/benchctl/benchctl/internal/deploy/host"
	"github.com/benchctl/benchctl/internal/text/usererr"
)

// link is an attempt to connect to a node host.
type link struct {
	from, to  *Member
	listeners host.Listeners
	err       error
}

// describeLinks returns one error for each group of hosts that cannot reach the same node hosts.
func describeLinks(blocked []link, addresses assignment) (problems []error) {
	byClient := map[*Member][]link{}
	for _, l := range blocked {
		byClient[l.from] = append(byClient[l.from], l)
	}
	groups := map[string][]link{}
	for from, links := range byClient {
		var targets []string
		for _, l := range links {
			targets = append(targets, l.to.name())
		}
		// A node host that others cannot reach joins their group, so that a firewall on every host is one problem.
		if slices.ContainsFunc(blocked, func(l link) bool { return l.to == from }) && len(links) > 1 {
			targets = append(targets, from.name())
		}
		key := fmt.Sprint(from.Host.About().Here, list(targets))
		groups[key] = append(groups[key], links...)
	}
	for _, key := range slices.Sorted(maps.Keys(groups)) {
		problems = append(problems, describeGroup(groups[key], addresses))
	}
	return problems
}

func describeGroup(links []link, addresses assignment) error {
	var clients, sources, targets, causes []string
	first := links[0].listeners.First
	last := links[0].listeners.Last
	for _, l := range links {
		clients = append(clients, l.from.name())
		sources = append(sources, source(l, addresses))
		targets = append(targets, l.to.name()+" at "+l.listeners.Address)
		causes = append(causes, withoutHost(l.from.name(), l.err))
		first = min(first, l.listeners.First)
		last = max(last, l.listeners.Last)
	}
	problem := fmt.Sprintf("%s cannot reach %s (%s)", list(clients), list(targets), list(causes))
	ports := fmt.Sprintf("TCP ports %d-%d", first, last)
	local := links[0].from.Host.About().Here
	pods := links[0].to.Host.About().Made != ""
	switch {
	case local && pods:
		return usererr.WithValue(usererr.RemoteLoad, "kube:1", fmt.Errorf("%s, so it cannot generate the load", problem))
	case local:
		return usererr.WithValue(usererr.RemoteLoad, "ssh:NAME", fmt.Errorf("%s on %s, so it cannot generate the load", problem, ports))
	case pods:
		return fmt.Errorf("%s: let the network policy allow %s between benchctl's pods only", problem, ports)
	}
	return fmt.Errorf("%s: check the route, and allow %s there from %s only", problem, ports, list(sources))
}

// source returns the client's address on the node's network, or else the client's name.
func source(l link, addresses assignment) string {
	for _, i := range l.from.interfaces {
		if i.Address.Contains(addresses[l.to]) {
			return i.Address.Addr().String()
		}
	}
	return l.from.name()
}

// refusePublic returns an error if nodes would listen on a public address that the user did not give.
func refusePublic(nodes []*Member) error {
	var public []string
	example := ""
	for _, m := range slices.Backward(nodes) {
		if m.movable() && isPublic(m.address()) {
			public = append(public, m.name())
			example = "ssh:" + m.name() + "=" + m.address().String()
		}
	}
	if len(public) == 0 {
		return nil
	}
	return fmt.Errorf("no private network connects the nodes on %s and the load, and on a public address anyone might use the store without a login: "+
		"add such a network, or let a firewall admit only the hosts of this experiment and give each node host's address, as in %s",
		list(public), example)
}

// warnOfPublicPods warns of pods with public addresses, which neither benchctl nor the user can choose.
func warnOfPublicPods(nodes []*Member) []string {
	var public []string
	for _, m := range nodes {
		if m.Host.About().Made != "" && isPublic(m.address()) {
			public = append(public, m.name()+" at "+m.address().String())
		}
	}
	if len(public) == 0 {
		return nil
	}
	return []string{"pods have public addresses (" + list(public) + "), where anyone might use the store without a login: " +
		"let a network policy admit only benchctl's pods"}
}
