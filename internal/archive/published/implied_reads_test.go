package published

import (
	"testing"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/model/record"
)

func TestOnlyKnownSequentialReadsHaveAPath(t *testing.T) {
	sequential := driver.Guarantees{Reads: driver.Sequential}
	synced := driver.Guarantees{Reads: driver.Sequential, Notes: []string{driver.NoteSyncedReads}}
	for name, c := range map[string]struct {
		run        record.Run
		guarantees driver.Guarantees
		want       ReadPath
	}{
		"etcd":           {record.Run{Store: "etcd/old"}, sequential, LocalReads},
		"Consul":         {record.Run{Store: "consul"}, sequential, LeaderReads},
		"NATS":           {record.Run{Store: "nats"}, sequential, LeaderReads},
		"after a sync":   {record.Run{Store: "zookeeper"}, synced, SyncedReads},
		"stale":          {record.Run{Store: "nats"}, driver.Guarantees{Reads: driver.Stale}, ""},
		"another plugin": {record.Run{Store: "mystore"}, sequential, ""},
		"imported":       {record.Run{Store: "etcd", Origin: &record.Origin{}}, sequential, ""},
	} {
		got := SequentialReads(&c.run, &c.guarantees)
		if got != c.want {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}
