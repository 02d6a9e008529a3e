package hostcheck

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/core/host"
	"github.com/benchctl/benchctl/internal/values/hint"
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
		return hint.WithValue(hint.RemoteLoad, "kube:1", fmt.Errorf("%s, so it cannot generate the load", problem))
	case local:
		return hint.WithValue(hint.RemoteLoad, "ssh:NAME", fmt.Errorf("%s on %s, so it cannot generate the load", problem, ports))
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

// warnOfPublic warns if nodes will listen on public addresses. The problems are those of the
// private network that was tried first, if any.
func warnOfPublic(nodes []*Member, problems []error) []string {
	var public []string
	example := "NAME=ADDRESS"
	for _, m := range slices.Backward(nodes) {
		if !isPublic(m.address()) {
			continue
		}
		public = append(public, m.name()+" at "+m.address().String())
		if private := m.privateAddresses(); len(private) > 0 {
			example = m.name() + "=" + private[0].Addr().String()
		}
	}
	if len(public) == 0 {
		return nil
	}
	text := "nodes will listen on a public address (" + list(public) + "), where anyone who reaches them may be able to use the store without a password: " +
		"let a firewall admit only the hosts of this experiment"
	switch {
	case len(problems) > 0:
		text += ", or repair their private network: " + joinProblems(problems)
	case nodes[0].Host.About().Made == "":
		text += ", or give private addresses, as in ssh:" + example
	}
	return []string{text}
}

func joinProblems(problems []error) string {
	var causes []string
	for _, err := range problems {
		causes = append(causes, err.Error())
	}
	return strings.Join(distinct(causes), "; ")
}
