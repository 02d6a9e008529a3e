package host

import (
	"maps"
	"net/netip"
	"testing"
)

func TestRoutedNetwork(t *testing.T) {
	const routes = `Iface Destination Gateway Flags RefCnt Use Metric Mask MTU Window IRTT
eth0 00000000 0100000A 0003 0 0 0 00000000 0 0 0
eth1 0000000A 0100000A 0003 0 0 0 0000FFFF 0 0 0
eth1 0100000A 00000000 0005 0 0 0 FFFFFFFF 0 0 0
`
	for _, c := range []struct{ device, address, want string }{
		{"eth1", "10.0.1.2/32", "10.0.1.2/16"},
		{"eth1", "10.1.1.2/24", "10.1.1.2/24"},
		{"eth0", "10.0.1.2/24", "10.0.1.2/24"},
	} {
		if got := routedNetwork(netip.MustParsePrefix(c.address), c.device, routes); got.String() != c.want {
			t.Errorf("%+v: %s", c, got)
		}
	}
}

func TestSearchPathsPreferTheHost(t *testing.T) {
	dir := t.TempDir()
	t.Setenv("PATH", "/own/bin")
	t.Setenv("SET_HOME", "/own")
	surveyor, _ := AsSurveyor(This)
	got, err := surveyor.SearchPaths(t.Context(), map[string]string{"PATH": "/given/bin", "SET_HOME": dir, "PRESENT_HOME": dir, "ABSENT_HOME": dir + "/absent", "EMPTY_HOME": ""})
	want := map[string]string{"PATH": "/own/bin:/given/bin", "SET_HOME": "/own", "PRESENT_HOME": dir}
	if err != nil || !maps.Equal(got, want) {
		t.Errorf("%v, %v", got, err)
	}
}
