package etcd

import (
	"testing"

	"github.com/benchctl/benchctl/core/driver"
)

func TestTheRemedysOptionsLeaveNothingToRemedy(t *testing.T) {
	const pings, lease = "etcd.client-keepalive=10s", "etcd.session-timeout=18s"
	for _, c := range []struct{ pings, lease, want string }{
		{"", "18s", pings},
		{"", "5s", pings + " " + lease},
		{"10s", "5s", lease},
		{"30s", "18s", pings},
		{"10s", "18s", ""},
	} {
		options, err := driver.FillOptions(name, Driver().Info().Options, map[string]string{optionKeepAlive: c.pings, driver.OptionSessionTimeout: c.lease})
		if err != nil {
			t.Fatal(err)
		}
		l := etcd{}.Library(driver.Setup{Nodes: 3, Options: options})
		if l.RemedyOption != c.want || (l.Remedy == "") != (c.want == "") {
			t.Errorf("%+v: the library is %+v", c, l)
		}
	}
}
