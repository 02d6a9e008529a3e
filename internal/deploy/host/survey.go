package host

import (
	"context"
	"encoding/binary"
	"math/bits"
	"net"
	"net/netip"
	"os"
	"strconv"
	"strings"
)

// A Surveyor is a host that can be checked before an experiment.
type Surveyor interface {
	// Interfaces returns the addresses of the running interfaces, except loopback and link-local ones.
	Interfaces(ctx context.Context) ([]Interface, error)
	// SetAddress changes About.Address.
	SetAddress(ctx context.Context, address string) error
	// Listen opens test listeners on one of the host's IP addresses, at the lowest and the highest
	// port that a node could get. Releasing their ports closes them.
	Listen(ctx context.Context, address string) (Listeners, error)
	// Reach connects from the host to test listeners, and verifies their token.
	Reach(ctx context.Context, to Listeners) error
	// SearchPaths returns the host's values of variables such as PATH and JAVA_HOME. The given PATH
	// is appended to the host's. Another given value applies if the host does not set the variable
	// and has that directory.
	SearchPaths(ctx context.Context, fallback map[string]string) (map[string]string, error)
}

// AsSurveyor returns h, or the host that its method Unwrap returns, as a Surveyor.
func AsSurveyor(h Host) (Surveyor, bool) {
	if wrapper, ok := h.(interface{ Unwrap() Host }); ok {
		return AsSurveyor(wrapper.Unwrap())
	}
	s, ok := h.(Surveyor)
	return s, ok
}

// Interface is one address of a network interface.
type Interface struct {
	Name    string       `json:"name"`
	Address netip.Prefix `json:"address"` // with the prefix length of its network
	// PointToPoint is set for tunnels such as WireGuard and tun devices.
	PointToPoint bool `json:"point_to_point,omitempty"`
}

func (l *local) Interfaces(context.Context) ([]Interface, error) {
	devices, err := net.Interfaces()
	if err != nil {
		return nil, err
	}
	routes, _ := os.ReadFile("/proc/net/route") // only Linux has it
	var all []Interface
	for _, device := range devices {
		if device.Flags&net.FlagRunning == 0 {
			continue
		}
		addresses, err := device.Addrs()
		if err != nil {
			return nil, err
		}
		for _, a := range addresses {
			address, err := netip.ParsePrefix(a.String())
			if err == nil && address.Addr().IsGlobalUnicast() {
				all = append(all, Interface{device.Name, routedNetwork(address, device.Name, string(routes)), device.Flags&net.FlagPointToPoint != 0})
			}
		}
	}
	return all, nil
}

// routedNetwork widens an address's network to the widest private route of its device that contains
// it. Some providers assign a /32 address, and describe the private network only by a route.
func routedNetwork(address netip.Prefix, device, routes string) netip.Prefix {
	const destinationColumn, maskColumn = 1, 7
	for line := range strings.Lines(routes) {
		fields := strings.Fields(line)
		if len(fields) <= maskColumn || fields[0] != device {
			continue
		}
		destination, destinationErr := strconv.ParseUint(fields[destinationColumn], 16, 32)
		mask, maskErr := strconv.ParseUint(fields[maskColumn], 16, 32)
		if destinationErr != nil || maskErr != nil {
			continue
		}
		var octets [4]byte
		binary.NativeEndian.PutUint32(octets[:], uint32(destination))
		route := netip.PrefixFrom(netip.AddrFrom4(octets), bits.OnesCount64(mask))
		if route.Addr().IsPrivate() && route.Contains(address.Addr()) && route.Bits() < address.Bits() {
			address = netip.PrefixFrom(address.Addr(), route.Bits())
		}
	}
	return address
}

func (l *local) SetAddress(_ context.Context, address string) error {
	l.address.Store(&address)
	return nil
}

func (l *local) SearchPaths(_ context.Context, fallback map[string]string) (map[string]string, error) {
	const separator = string(os.PathListSeparator)
	paths := map[string]string{}
	for name, given := range fallback {
		switch own := os.Getenv(name); {
		case name == "PATH":
			paths[name] = strings.Trim(own+separator+given, separator)
		case own != "":
			paths[name] = own
		default:
			if _, err := os.Stat(given); err == nil {
				paths[name] = given
			}
		}
	}
	return paths, nil
}
