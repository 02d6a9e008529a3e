//go:build !short

package sharedconn_test

import (
	"testing"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/loadgen/protocol"
	"github.com/benchctl/benchctl/plugins/etcd"
	"github.com/benchctl/benchctl/plugins/kine"
	"github.com/benchctl/benchctl/plugins/nats"
	"github.com/benchctl/benchctl/plugins/redis"
	"github.com/benchctl/benchctl/plugins/zookeeper"
)

// A history continues only if a run without the option archives the value that release 0.8.0 did.
func TestDefaultsContinueEarlierHistories(t *testing.T) {
	archived := map[string]string{"etcd": "0"}
	for _, d := range []driver.Driver{etcd.Driver(), kine.Driver(), nats.Driver(), redis.Driver(), zookeeper.Driver()} {
		description := protocol.Describe(d)
		options, err := driver.FillOptions(description.Name, description.Options, nil)
		got, declared := options[driver.OptionConnections]
		if err != nil || !declared || got != archived[description.Name] {
			t.Errorf("%s: connections=%q, declared: %t, %v", description.Name, got, declared, err)
		}
		if !description.Has(driver.CapabilitySharedConnections) {
			t.Errorf("%s lacks the capability", description.Name)
		}
	}
}
