package published

import (
	"testing"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/model/record"
)

func TestNoArchiveGivesNATSTransactions(t *testing.T) {
	for name, want := range map[string]driver.Support{"nats": client, "nats/old": client, "etcd": store} {
		for _, declared := range []driver.Features{{}, {Transactions: store}} {
			got := Features(&record.Run{Store: name}, declared).Transactions
			if got != want {
				t.Errorf("%s declared %+v: got %q, want %q", name, declared, got, want)
			}
		}
	}
}
