package runs_test

import (
	"slices"
	"testing"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/plugins/consul"
	"github.com/benchctl/benchctl/plugins/etcd"
	"github.com/benchctl/benchctl/plugins/kine"
	"github.com/benchctl/benchctl/plugins/nats"
	"github.com/benchctl/benchctl/plugins/raftembed"
	"github.com/benchctl/benchctl/plugins/redis"
	"github.com/benchctl/benchctl/plugins/zookeeper"
)

// internal/model/metric/server_curated.go must list exactly the curated metrics of the bundled drivers.
func TestBundledServerMetricsAreKnown(t *testing.T) {
	units := map[string]metric.Unit{"": metric.Count, "seconds": metric.Nanoseconds, "bytes": metric.Bytes}
	variants := map[string]string{"counter": ".raw", "gauge": ".peak", "histogram": ".p99"}
	unused := comparison.ServerMetrics()
	for _, d := range []driver.Driver{consul.Driver(), etcd.Driver(), kine.Driver(), nats.Driver(), raftembed.Driver(), redis.Driver(), zookeeper.Driver()} {
		setup := driver.Setup{Nodes: 1, Options: map[string]string{}}
		for _, o := range d.Info().Options {
			setup.Options[o.Name] = o.Default
		}
		if d.Info().Name == "raftembed" {
			setup.Options["placement"] = "processes"
		}
		declared, err := d.(driver.MetricsProvider).ServerMetrics(t.Context(), setup, nil)
		if err != nil || len(declared.Curated) == 0 {
			t.Errorf("%s declares no metrics before its nodes exist: %v", d.Info().Name, err)
		}
		for _, serverMetric := range declared.Curated {
			m, _ := comparison.FindMetric("server." + serverMetric.Name)
			if variant, known := comparison.FindMetric(serverMetric.Name + variants[serverMetric.Kind]); !known || variant.Unit != units[serverMetric.Unit] {
				t.Errorf("%s of %s is not listed with its kind and unit", serverMetric.Name, d.Info().Name)
			}
			unused = slices.DeleteFunc(unused, func(listed comparison.RunMetric) bool { return listed.Name == m.Name })
		}
	}
	for _, m := range unused {
		t.Errorf("no driver declares %s", m.Name)
	}
}
