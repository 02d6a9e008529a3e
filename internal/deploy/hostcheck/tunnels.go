package hostcheck

import (
	"net/netip"
	"regexp"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/internal/deploy/host"
	"github.com/benchctl/benchctl/internal/moreslices"
)

// tunnelName matches the usual names of tunnels. It finds those that imitate Ethernet.
var tunnelName = regexp.MustCompile(`^(tailscale|wg|u?tun|tap|zt|nebula|vpn|ipsec|vxlan|gre)`)

func isTunnel(i host.Interface) bool { return i.PointToPoint || tunnelName.MatchString(i.Name) }

// interfaceAt returns the interface that has an address, or the zero value.
func (m *Member) interfaceAt(address netip.Addr) host.Interface {
	for _, i := range m.interfaces {
		if i.Address.Addr() == address {
			return i
		}
	}
	return host.Interface{}
}

// acrossSubnets gives each node host its lowest private address in a tunnel if inTunnel is set, and otherwise its lowest outside tunnels.
// The addresses need not share a network, because a provider may route between subnets, and a tunnel may give each host a single address.
// It returns nil if a host has no such address of its own.
func acrossSubnets(members []*Member, inTunnel bool) assignment {
	a := assignment{}
	for _, m := range members {
		a[m] = m.address()
		if !m.movable() {
			continue
		}
		own := m.privateAddresses()
		i := slices.IndexFunc(own, func(address netip.Prefix) bool {
			return (m.kindAt(address.Addr()) == tunnelNetwork) == inTunnel && !m.sharesAddress(address.Addr(), members)
		})
		if i < 0 {
			return nil
		}
		a[m] = own[i].Addr()
	}
	return a
}

// warnOfTunnel warns if benchctl found nothing better than a tunnel. The problems are those of the
// network that was tried first, if any.
func warnOfTunnel(nodes []*Member, problems []error) []string {
	if !slices.ContainsFunc(nodes, func(m *Member) bool { return m.movable() && m.kindAt(m.address()) == tunnelNetwork }) {
		return nil
	}
	text := "the nodes will talk through a tunnel, which the results will include, because no other private network connects them and the load"
	if len(problems) > 0 {
		causes := distinct(moreslices.Map(problems, error.Error))
		text += ": " + strings.Join(causes, "; ")
	}
	return []string{text}
}

// DescribeNetwork names the networks and the addresses of the node hosts after [Connect]. It returns
// "" for pods, which have no choice.
func DescribeNetwork(members []*Member) string {
	var networks, addresses []string
	for _, m := range members {
		if !m.Node || m.Host.About().Made != "" || !m.address().IsValid() {
			continue
		}
		addresses = append(addresses, m.name()+" at "+m.address().String())
		i := m.interfaceAt(m.address())
		network := i.Name
		if isTunnel(i) {
			network = "the tunnel " + network
		}
		if i.Address.IsValid() && !i.Address.IsSingleIP() {
			network = i.Address.Masked().String() + " on " + network
		}
		if network != "" {
			networks = append(networks, network)
		}
	}
	if len(networks) == 0 {
		return list(addresses)
	}
	return list(networks) + " (" + list(addresses) + ")"
}
