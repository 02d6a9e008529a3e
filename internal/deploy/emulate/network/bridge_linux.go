package network

import (
	"fmt"
	"net"

	"github.com/vishvananda/netlink"
	"golang.org/x/sys/unix"
)

// links connects the hosts through a bridge in the hub's namespace, with one port per
// host. The bridge forwards frames, and the [filter] counts and drops them. Shaped traffic
// goes through the [shaper] instead of the bridge.
type links struct {
	hosts  []*namespace
	ports  []int // interface indexes of the bridge ports
	state  map[Way]state
	filter *filter
	shaper *shaper
}

// state is the configuration of a link direction.
type state struct {
	cut   bool
	shape Shape
}

// shaped reports whether frames go through the shaper.
func (s state) shaped() bool { return !s.cut && s.shape != Shape{} }

// inner is the name of each host's interface.
const inner = "eth0"

// hardware returns a host's MAC address.
func hardware(host int) net.HardwareAddr { return net.HardwareAddr{2, 0, 0, 0, 0, byte(host + 1)} }

// connect creates the links between hosts.
func connect(hosts []*namespace) (*links, error) {
	attributes := netlink.NewLinkAttrs()
	attributes.Name = "links"
	bridge := &netlink.Bridge{LinkAttrs: attributes, MulticastSnooping: new(false)}
	if err := add(bridge); err != nil {
		return nil, fmt.Errorf("create a bridge: %w", err)
	}
	l := &links{hosts: hosts, state: map[Way]state{}}
	for i, host := range hosts {
		port, err := attach(bridge, host, i, len(hosts))
		if err != nil {
			return nil, fmt.Errorf("attach host %d: %w", i, err)
		}
		l.ports = append(l.ports, port)
	}
	var err error
	if l.filter, err = newFilter(l.ports); err != nil {
		return nil, fmt.Errorf("create an nftables filter: %w", err)
	}
	l.shaper, err = newShaper(l.ports)
	return l, err
}

// add creates an interface with no addresses in the hub's namespace.
func add(link netlink.Link) error {
	if err := netlink.LinkAdd(link); err != nil {
		return err
	}
	if err := netlink.LinkSetIP6AddrGenMode(link, addressless); err != nil {
		return err
	}
	return netlink.LinkSetUp(link)
}

// addressless is IN6_ADDR_GEN_MODE_NONE. It prevents IPv6 neighbour and router discovery,
// which would be counted as traffic.
const addressless = 1

// attach connects a host to the bridge and returns the port's interface index. It installs
// static ARP and forwarding entries, so there is no ARP traffic and the entries cannot
// expire during a cut.
func attach(bridge netlink.Link, host *namespace, number, hosts int) (int, error) {
	attributes := netlink.NewLinkAttrs()
	attributes.Name, attributes.MasterIndex = fmt.Sprintf("host%d", number), bridge.Attrs().Index
	port := &netlink.Veth{LinkAttrs: attributes, PeerName: inner, PeerHardwareAddr: hardware(number), PeerNamespace: netlink.NsFd(host.descriptor)}
	if err := add(port); err != nil {
		return 0, err
	}
	err := netlink.NeighAdd(&netlink.Neigh{
		LinkIndex: port.Index, Family: unix.AF_BRIDGE, Flags: netlink.NTF_MASTER, State: netlink.NUD_NOARP, HardwareAddr: hardware(number),
	})
	if err != nil {
		return 0, err
	}
	loopback, err := host.interfaces.LinkByName("lo")
	if err != nil {
		return 0, err
	}
	if err := host.interfaces.LinkSetUp(loopback); err != nil {
		return 0, err
	}
	own, err := host.interfaces.LinkByName(inner)
	if err != nil {
		return 0, err
	}
	if err := host.interfaces.LinkSetIP6AddrGenMode(own, addressless); err != nil {
		return 0, err
	}
	network := &net.IPNet{IP: address(number).AsSlice(), Mask: net.CIDRMask(24, 32)}
	if err := host.interfaces.AddrAdd(own, &netlink.Addr{IPNet: network}); err != nil {
		return 0, err
	}
	if err := host.interfaces.LinkSetUp(own); err != nil {
		return 0, err
	}
	for other := range hosts {
		err := host.interfaces.NeighSet(&netlink.Neigh{
			LinkIndex: own.Attrs().Index, Family: unix.AF_INET, State: netlink.NUD_PERMANENT, IP: address(other).AsSlice(), HardwareAddr: hardware(other),
		})
		if err != nil {
			return 0, err
		}
	}
	return port.Index, nil
}

// change applies an update to all of its link directions together. Turning shaping on or
// off loses no frames, but may duplicate or reorder some.
func (l *links) change(c change) error {
	next := map[Way]state{}
	for _, w := range c.Ways {
		s := l.state[w]
		if c.Cut != nil {
			s.cut = *c.Cut
		}
		if c.Shape != nil {
			s.shape = *c.Shape
		}
		next[w] = s
	}
	for w, s := range next {
		if s.shaped() {
			if err := l.shaper.take(w, s.shape); err != nil {
				return err
			}
		}
	}
	stopped := map[Way]bool{}
	for w, s := range next {
		stopped[w] = s.cut || s.shaped()
	}
	if err := l.filter.stop(stopped); err != nil {
		return err
	}
	for w, s := range next {
		if l.state[w].shaped() && !s.shaped() {
			if err := l.shaper.leave(w, s.cut); err != nil {
				return err
			}
		}
		l.state[w] = s
	}
	for host := range l.hosts {
		if err := l.cutIntoFrames(host); err != nil {
			return err
		}
	}
	return nil
}

// gsoMaxSegments is GSO_MAX_SEGS, the maximum number of segments that a host can send as one
// frame.
const gsoMaxSegments = 65535

// cutIntoFrames disables segmentation offload on a host while any of its outgoing links
// has loss or a rate limit, so that the loss and the limit apply to individual frames.
func (l *links) cutIntoFrames(host int) error {
	segments := gsoMaxSegments
	for w, s := range l.state {
		if w.From == host && s.shaped() && (s.shape.Loss > 0 || s.shape.Rate > 0) {
			segments = 1
		}
	}
	own, err := l.hosts[host].interfaces.LinkByName(inner)
	if err != nil {
		return err
	}
	if int(own.Attrs().GSOMaxSegs) == segments {
		return nil
	}
	return l.hosts[host].interfaces.LinkSetGSOMaxSegs(own, segments)
}

// traffic returns the counters of all link directions. It reads the sent counters last, so
// that they are never lower than the sum of the delivered and in-flight counters.
func (l *links) traffic() ([]passage, error) {
	passed, err := l.filter.count(l.filter.passed)
	if err != nil {
		return nil, err
	}
	shaped := l.shaper.traffic()
	sent, err := l.filter.count(l.filter.sent)
	if err != nil {
		return nil, err
	}
	all := make([]passage, 0, len(sent))
	for w, c := range sent {
		all = append(all, passage{w, Traffic{Sent: c, Delivered: passed[w].plus(shaped[w].Delivered), Underway: shaped[w].Underway}})
	}
	return all, nil
}

// carried reads the counters of a host's interface.
func (l *links) carried(host int) (Carried, error) {
	own, err := l.hosts[host].interfaces.LinkByName(inner)
	if err != nil {
		return Carried{}, err
	}
	counted := own.Attrs().Statistics
	return Carried{Sent: int64(counted.TxBytes), Received: int64(counted.RxBytes)}, nil
}
