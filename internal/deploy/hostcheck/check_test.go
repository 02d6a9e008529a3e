package hostcheck

import (
	"context"
	"errors"
	"fmt"
	"net/netip"
	"regexp"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/deploy/host"
	"github.com/benchctl/benchctl/internal/text/usererr"
)

// fakeHost opens no sockets.
type fakeHost struct {
	host.Host
	host.Surveyor
	about      host.About
	interfaces []host.Interface
	blocked    string // matches "NAME>ADDRESS"
	listening  atomic.Int32
}

func (f *fakeHost) About() host.About   { return f.about }
func (f *fakeHost) ReleasePorts(...int) { f.listening.Add(-1) }

func (f *fakeHost) Interfaces(context.Context) ([]host.Interface, error) {
	return f.interfaces, nil
}

func (f *fakeHost) SetAddress(_ context.Context, address string) error {
	f.about.Address = address
	return nil
}

func (f *fakeHost) Listen(_ context.Context, address string) (host.Listeners, error) {
	f.listening.Add(1)
	return host.Listeners{Address: address, First: 20000, Last: 32767}, nil
}

func (f *fakeHost) Reach(_ context.Context, to host.Listeners) error {
	if f.blocked != "" && regexp.MustCompile(f.blocked).MatchString(f.about.Name+">"+to.Address) {
		return errors.New("no answer")
	}
	return nil
}

func TestConnect(t *testing.T) {
	const public = "eth0=198.51.100.N/24 "
	const refusal = " on h1, h2, h3 .*ssh:h1=198.51.100.1$"
	for name, c := range map[string]struct {
		interfaces, blocked    string // SSH uses the first interface; N is the host's number
		fixed, pods, usage     bool
		want, warning, problem string
		network                string
	}{
		"shared private network":    {interfaces: public + "eth1=10.7.0.N/24", want: "10.7.0.1"},
		"lowest network":            {interfaces: public + "a=fd00::N/64 b=192.168.0.N/24 c=10.7.0.N/24", want: "10.7.0.1"},
		"lowest that connects":      {interfaces: public + "b=192.168.0.N/24 c=10.7.0.N/24", blocked: `h4>10\.7\.0\.2`, want: "192.168.0.1"},
		"private SSH address":       {interfaces: "eth0=192.168.N.5/24 eth1=10.7.0.N/24", want: "192.168.1.5"},
		"same SSH address by NAT":   {interfaces: "eth0=10.0.2.15/24 eth1=192.168.0.N/24", want: "192.168.0.1"},
		"given address":             {interfaces: public + "eth1=10.7.0.N/24", fixed: true, want: "198.51.100.1"},
		"container bridges":         {interfaces: public + "docker0=172.17.0.N/16 other=10.88.0.1/16", want: "198.51.100.1", problem: refusal, usage: true},
		"separate networks":         {interfaces: public + "eth1=10.N.0.1/24", blocked: `>10\.`, want: "198.51.100.1", problem: refusal},
		"routed before public":      {interfaces: public + "eth1=10.0.N.5/24", want: "10.0.1.5"},
		"Tailscale before public":   {interfaces: public + "tailscale0=100.64.0.N/32", want: "100.64.0.1", warning: "through a tunnel"},
		"private one blocked":       {interfaces: public + "eth1=10.7.0.N/24", blocked: ">10", want: "198.51.100.1", problem: "(?s)cannot reach h1 at 10.7.0.1.*" + refusal},
		"only public":               {interfaces: public, want: "198.51.100.1", problem: refusal, usage: true},
		"only public IPv6":          {interfaces: "eth0=2001:db8::N/64", want: "2001:db8::1", problem: "ssh:h1=2001:db8::1$", usage: true},
		"one public address given":  {interfaces: public, fixed: true, want: "198.51.100.1", problem: " on h2, h3 .*ssh:h2=198.51.100.2$", usage: true},
		"public pods":               {interfaces: public, pods: true, want: "198.51.100.1", warning: "h1 at 198.51.100.1"},
		"Tailscale":                 {interfaces: "tailscale0=100.64.0.N/32 eth1=192.168.0.N/24", want: "192.168.0.1", network: `^192.168.0.0/24 on eth1 \(h1 at 192.168.0.1, h2 at 192.168.0.2, h3 at 192.168.0.3\)$`},
		"lower tunnel":              {interfaces: public + "wg0=10.1.0.N/24 eth1=192.168.0.N/24", want: "192.168.0.1"},
		"point-to-point device":     {interfaces: "ptp=10.1.0.N/24 eth1=192.168.0.N/24", want: "192.168.0.1"},
		"carrier-grade address":     {interfaces: "eth0=100.64.0.N/10 eth1=192.168.0.N/24", want: "192.168.0.1"},
		"own carrier-grade network": {interfaces: "wg0=10.1.0.N/24 eth1=100.64.0.N/24", want: "100.64.0.1"},
		"routed subnets":            {interfaces: "tailscale0=100.64.0.N/32 eth0=10.0.N.5/24", want: "10.0.1.5"},
		"separate sites":            {interfaces: "tailscale0=100.64.0.N/32 eth0=10.0.N.5/24", blocked: `>10\.`, want: "100.64.0.1", warning: "through a tunnel.*cannot reach", network: `^the tunnel tailscale0 \(h1 at 100.64.0.1,`},
		"tunnel before public":      {interfaces: public + "wg0=10.1.0.N/24", want: "10.1.0.1", warning: "through a tunnel"},
		"given tunnel":              {interfaces: "wg0=10.1.0.N/24 eth1=192.168.0.N/24", fixed: true, want: "10.1.0.1", network: "the tunnel wg0.*h1 at 10.1.0.1"},
		"one host blocked":          {interfaces: "eth0=10.7.0.N/24", blocked: `>10\.7\.0\.2`, want: "10.7.0.1", problem: `^h1, h3, h4 cannot reach h2 at 10.7.0.2 \(`},
		"all blocked":               {interfaces: public + "eth1=10.7.0.N/24", blocked: ">", want: "198.51.100.1", problem: "h1, h2, h3, h4 cannot.*from 10.7.0.1, 10.7.0.2, 10.7.0.3, 10.7.0.4 only\n"},
	} {
		t.Run(name, func(t *testing.T) {
			var members []*Member
			for _, number := range []string{"1", "2", "3", "4"} {
				h := &fakeHost{blocked: c.blocked}
				for field := range strings.FieldsSeq(strings.ReplaceAll(c.interfaces, "N", number)) {
					device, address, _ := strings.Cut(field, "=")
					h.interfaces = append(h.interfaces, host.Interface{Name: device, Address: netip.MustParsePrefix(address), PointToPoint: device == "ptp"})
				}
				h.about = host.About{Name: "h" + number, Address: h.interfaces[0].Address.Addr().String()}
				if c.pods {
					h.about.Made = "a pod"
				}
				members = append(members, &Member{Host: h, Fixed: c.pods || c.fixed && number == "1"})
			}
			for i, m := range members[:3] {
				m.Node = true
				m.Clients = slices.Concat(members[:i], members[i+1:])
			}
			var report Report
			expect(t, strings.Join(Connect(t.Context(), members, &report), "\n"), c.warning)
			expect(t, strings.TrimPrefix(fmt.Sprint(report.Err()), "<nil>"), c.problem)
			if usage := errors.Is(report.Err(), usererr.ErrUsage); usage != c.usage {
				t.Errorf("usage error: %t, want %t", usage, c.usage)
			}
			if c.network != "" {
				expect(t, DescribeNetwork(members), c.network)
			}
			first := members[0].Host.(*fakeHost)
			if first.about.Address != c.want || first.listening.Load() != 0 {
				t.Errorf("address %s, want %s; %d open listeners", first.about.Address, c.want, first.listening.Load())
			}
		})
	}
}

func expect(t *testing.T, got, pattern string) {
	t.Helper()
	if (got == "") != (pattern == "") || !regexp.MustCompile(pattern).MatchString(got) {
		t.Errorf("got %q, want %q", got, pattern)
	}
}

func TestReportGroupsProblems(t *testing.T) {
	var report Report
	report.Add(Servers, "n2", errors.New("host n2: no Java"))
	report.Add(Servers, "n1", errors.New("no Java"))
	report.Add(Platform, "n1", nil)
	report.Add(Access, "", host.ErrLost)
	err := report.Err()
	if !errors.Is(err, host.ErrLost) {
		t.Fatal(err)
	}
	expect(t, err.Error(), ":\n  access\n    host lost\n  servers\n    hosts n1, n2: no Java$")
}

func TestVersions(t *testing.T) {
	for second, want := range map[string]struct {
		note     string
		warnings int
	}{
		"17": {"Java 17", 0},
		"21": {"Java 17 (n1), Java 21 (n2)", 1},
		"":   {"Java 17 (n1), unknown Java version (n2)", 1},
	} {
		notes, warnings := Versions([]driver.InstalledServer{{Name: "Java", Version: "17", Host: "n1"}, {Name: "Java", Version: second, Host: "n2"}})
		if !slices.Equal(notes, []string{want.note}) || len(warnings) != want.warnings {
			t.Errorf("%q: %q, %v", second, notes, warnings)
		}
	}
}
