package hostcheck

import "net/netip"

// networkKind orders networks from the best to the worst.
type networkKind int

const (
	ownNetwork networkKind = iota
	carrierGradeNetwork
	tunnelNetwork
	publicNetwork
)

func (m *Member) kindAt(address netip.Addr) networkKind {
	switch {
	case isPublic(address):
		return publicNetwork
	case isTunnel(m.interfaceAt(address)):
		return tunnelNetwork
	case carrierGrade.Contains(address):
		return carrierGradeNetwork
	}
	return ownNetwork
}

// kind returns the worst kind among the addresses that benchctl may choose.
func (a assignment) kind() (worst networkKind) {
	for m, address := range a {
		if m.movable() {
			worst = max(worst, m.kindAt(address))
		}
	}
	return worst
}
