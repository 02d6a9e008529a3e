package answers_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/archive/published"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/testing/clitest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
	"github.com/benchctl/benchctl/internal/view/jsondoc"
	"github.com/benchctl/benchctl/plugins/consul"
	"github.com/benchctl/benchctl/plugins/doozer"
	"github.com/benchctl/benchctl/plugins/etcd"
	"github.com/benchctl/benchctl/plugins/kine"
	"github.com/benchctl/benchctl/plugins/nats"
	"github.com/benchctl/benchctl/plugins/postgres"
	"github.com/benchctl/benchctl/plugins/raftembed"
	"github.com/benchctl/benchctl/plugins/redis"
	"github.com/benchctl/benchctl/plugins/zookeeper"
)

func TestBundledDriversDeclareTheirFeatures(t *testing.T) {
	for _, d := range []driver.Driver{
		consul.Driver(), doozer.Driver(), etcd.Driver(), kine.Driver(), nats.Driver(),
		postgres.Driver(), raftembed.Driver(), redis.Driver(), zookeeper.Driver(),
	} {
		info := d.Info()
		setup := driver.Setup{Nodes: 1, Reads: driver.Linearizable, Options: map[string]string{}}
		for _, option := range info.Options {
			setup.Options[option.Name] = option.Default
		}
		g, _ := d.Guarantees(t.Context(), setup) // a missing server changes no feature
		f := g.Features
		old := published.Features(&record.Run{Store: info.Name}, driver.Features{})
		if f != old && info.Name != "postgres" || f.StrongestReads == "" || f.DefaultReads == "" { // postgres has always declared them
			t.Errorf("%s declares %+v, and its old runs have %+v", info.Name, f, old)
		}
		warmUp := published.MinWarmUp(&record.Run{Store: info.Name}, &setup)
		if warmUp != info.MinWarmUp {
			t.Errorf("%s asks for the warm-up %+v, and its archived runs for %+v", info.Name, info.MinWarmUp, warmUp)
		}
		for capability, support := range map[driver.Capability]driver.Support{
			driver.CapabilityCreateEphemeral:     f.EphemeralKeys,
			driver.CapabilityCreateSequential:    f.SequentialKeys,
			driver.CapabilityWatch:               f.Watches,
			driver.CapabilityCompareAndSet:       f.CompareAndSet,
			driver.CapabilityTransaction:         f.Transactions,
			driver.CapabilityEphemeralSequential: f.Locks,
		} {
			offered := slices.Contains(driver.CapabilitiesOf(info.Session), capability)
			if offered != (support != "") {
				t.Errorf("%s offers %s: %v, but declares %q", info.Name, capability, offered, support)
			}
		}
	}
}

func TestTheReviewDescribesTheStoresOfAnOldArchive(t *testing.T) {
	testenv.Slow(t)
	t.Parallel()
	archive := clitest.UnpackArchive(t, "archives/both-suites-4-repeated.db.gz")
	expect := func(r *jsondoc.Review, rows map[string]string) {
		t.Helper()
		for name, want := range rows {
			var texts []string
			for _, row := range r.Rows {
				for _, cell := range row.Cells {
					if row.Name == name {
						texts = append(texts, cell.Text)
					}
				}
			}
			got := strings.Join(texts, " | ")
			if got != want {
				t.Errorf("%s: got %q, want %q", name, got, want)
			}
		}
	}
	features := map[string]string{
		"ephemeral keys":                "yes | yes",
		"sequential keys":               "built by the driver | yes",
		"watches":                       "yes | yes, may skip changes",
		"compare-and-set":               "yes | yes",
		"transactions":                  "yes | yes",
		"locks":                         "yes | by a client recipe",
		"strongest reads with failover": "linearizable | sequential",
		"default reads with failover":   "linearizable | sequential",
		"reads weakened in these runs":  "yes, to sequential | no",
		"measured client library":       "clientv3 3.7.4 | go-zookeeper 1.0.4",
	}
	expect(reviewOf(t, archive, "experiment:2", "threads:64"), features)
	whole := reviewOf(t, archive)
	expect(whole, features)
	// These are the runs 68 and 65 in the phase load. Other phases, and clusters of 5 nodes, have higher values.
	expect(whole, map[string]string{"watch delay, p99 of worst run, after the ack": "17.4 ms | 20.2 ms"})
}
