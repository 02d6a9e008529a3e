package published

import (
	"slices"
	"testing"

	"github.com/benchctl/benchctl/core/driver"
)

func TestADepartureIsListedOnlyWhereItApplies(t *testing.T) {
	type options = map[string]string
	for name, c := range map[string]struct {
		store, key string
		setup      driver.Setup
		want       bool
	}{
		"a raised quota":     {"etcd/new", "quota-backend-bytes", driver.Setup{Options: options{"quota": "8"}}, true},
		"the server's quota": {"etcd", "quota-backend-bytes", driver.Setup{Options: options{"quota": "2"}}, false},
		"no limit":           {"zookeeper", "maxClientCnxns", driver.Setup{}, true},
		"the user's limit":   {"zookeeper", "maxClientCnxns", driver.Setup{Options: options{"config.maxClientCnxns": "60"}}, false},
		"standbys":           {"postgres", "synchronous_standby_names", driver.Setup{Nodes: 3, Options: options{"database": ""}}, true},
		"one node":           {"postgres", "synchronous_standby_names", driver.Setup{Nodes: 1, Options: options{"database": ""}}, false},
	} {
		all, known := Departures(c.store, &c.setup)
		if !known || slices.ContainsFunc(all, func(d Departure) bool { return d.Key == c.key }) != c.want {
			t.Errorf("%s: the departures are %v (known: %v)", name, all, known)
		}
	}
	_, known := Departures("memcached", &driver.Setup{})
	if known {
		t.Error("the settings of another's plugin are known")
	}
	_, known = Departures("zookeeper", &driver.Setup{Options: options{"tick-time": "soon"}})
	if known {
		t.Error("the settings are known, although they depend on an invalid duration")
	}
}
