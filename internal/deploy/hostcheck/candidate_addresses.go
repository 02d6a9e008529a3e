package hostcheck

import (
	"cmp"
	"net/netip"
	"regexp"
	"slices"

	"github.com/benchctl/benchctl/internal/deploy/host"
	"github.com/benchctl/benchctl/internal/moreslices"
)

// Member is a host of nodes or of load generators.
type Member struct {
	Host host.Host
	// Fixed means that the host keeps its address, because the user gave it or the host is a pod.
	Fixed bool
	// Clients are the members that must reach this host's nodes. Node is false if it has no nodes.
	Node    bool
	Clients []*Member

	surveyor   host.Surveyor // nil if the host cannot be checked
	interfaces []host.Interface
}

func (m *Member) name() string { return cmp.Or(m.Host.About().Name, "this machine") }

func (m *Member) address() netip.Addr {
	address, _ := netip.ParseAddr(m.Host.About().Address) // listening on an invalid address fails
	return address.Unmap()
}

// sameMachine reports whether two names stand for one machine.
func (m *Member) sameMachine(other *Member) bool { return slices.Equal(m.interfaces, other.interfaces) }

// has reports whether a connection to an address would stay on this host.
func (m *Member) has(address netip.Addr) bool {
	return address.IsLoopback() || slices.ContainsFunc(m.interfaces, func(i host.Interface) bool { return i.Address.Addr() == address })
}

// sharesAddress reports whether another machine has one of this host's addresses too.
func (m *Member) sharesAddress(address netip.Addr, members []*Member) bool {
	return slices.ContainsFunc(members, func(other *Member) bool { return !other.sameMachine(m) && other.has(address) })
}

// localBridge matches the interfaces that lead only to a host's own containers and virtual machines.
var localBridge = regexp.MustCompile(`^(docker|br-[0-9a-f]{12}|podman|cni|virbr|lxcbr|lxdbr|incusbr|flannel|kube-)`)

// privateAddresses returns the host's addresses on private networks, lowest first.
func (m *Member) privateAddresses() (addresses []netip.Prefix) {
	for _, i := range m.interfaces {
		if !isPublic(i.Address.Addr()) && !localBridge.MatchString(i.Name) {
			addresses = append(addresses, i.Address)
		}
	}
	slices.SortStableFunc(addresses, func(a, b netip.Prefix) int { return a.Masked().Addr().Compare(b.Masked().Addr()) })
	return addresses
}

// carrierGrade is the shared address space of RFC 6598, which overlay networks and clouds use.
var carrierGrade = netip.MustParsePrefix("100.64.0.0/10")

func isPublic(address netip.Addr) bool {
	return address.IsUnspecified() || address.IsGlobalUnicast() && !address.IsPrivate() && !carrierGrade.Contains(address)
}

// assignment gives each member an address.
type assignment map[*Member]netip.Addr

// movable reports whether benchctl may choose the address of the host's nodes.
func (m *Member) movable() bool { return m.Node && !m.Fixed }

// candidates returns the assignments to try, in the order of their [networkKind]. Within a kind, the
// present addresses come before the networks that all members share. None has a public address that the user did not give.
func candidates(members []*Member) []assignment {
	present := assignment{}
	for _, m := range members {
		present[m] = m.address()
	}
	shared := moreslices.Filter(sharedNetworks(members), func(a assignment) bool {
		return slices.ContainsFunc(members, func(m *Member) bool { return m.movable() && a[m] != present[m] })
	})
	all := append([]assignment{present}, shared...)
	byKind := func(a, b assignment) int { return cmp.Compare(a.kind(), b.kind()) }
	best := slices.MinFunc(all, byKind).kind()
	for _, routed := range []assignment{acrossSubnets(members, false), acrossSubnets(members, true)} {
		// Routed addresses are tried only if they improve on a tunnel or a public network.
		if routed != nil && best >= tunnelNetwork && routed.kind() < best {
			all = append(all, routed)
		}
	}
	slices.SortStableFunc(all, byKind)
	return slices.DeleteFunc(all, func(a assignment) bool { return a.kind() == publicNetwork })
}

// sharedNetworks returns an assignment for each private network that all members are on, lowest first.
func sharedNetworks(members []*Member) (shared []assignment) {
	for _, address := range members[0].privateAddresses() {
		if a := assignOn(address.Masked(), members); a != nil {
			shared = append(shared, a)
		}
	}
	return shared
}

// assignOn gives each member its address on a network. It returns nil unless every machine has an address of its own there.
// Equal addresses show that each machine has a separate network with that prefix.
func assignOn(network netip.Prefix, members []*Member) assignment {
	a := assignment{}
	for _, m := range members {
		own := m.privateAddresses()
		i := slices.IndexFunc(own, func(address netip.Prefix) bool { return address.Masked() == network })
		if i < 0 || m.sharesAddress(own[i].Addr(), members) {
			return nil
		}
		a[m] = own[i].Addr()
		if m.Fixed && m.Node {
			a[m] = m.address()
		}
	}
	return a
}
