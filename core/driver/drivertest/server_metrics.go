package drivertest

import (
	"slices"
	"testing"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/execute/scrape"
)

// CheckMetrics reads the metrics of each node of a deployment. It fails the test unless
// every curated metric of the driver is valid and is published by at least one node. The
// metrics named in `optional` may be absent. Use `optional` for metrics that appear only
// after a rare event.
func CheckMetrics(t testing.TB, d driver.Driver, deployed *Deployment, optional ...string) {
	t.Helper()
	const limit = 16 << 20
	provider, ok := d.(driver.MetricsProvider)
	if !ok || deployed.Cluster == nil {
		t.Fatal("CheckMetrics needs a driver.MetricsProvider and a deployed cluster")
	}
	var places []driver.Place
	if !deployed.Setup.External {
		places = deployed.Places()
	}
	metrics, err := provider.ServerMetrics(t.Context(), deployed.Setup, places)
	if err != nil {
		t.Fatal(err)
	}
	names := deployed.Names()
	if len(metrics.Sources) != len(names) || len(metrics.Curated) == 0 {
		t.Fatalf("got %d sources and %d curated metrics, want %d sources and some metrics", len(metrics.Sources), len(metrics.Curated), len(names))
	}
	var found []string
	var response []byte
	for i, source := range metrics.Sources {
		node := source.Node
		if deployed.Setup.External { // the source is named after its endpoint
			node = names[i]
		}
		if response, err = deployed.Fetch(t.Context(), node, source.Request, limit); err != nil {
			t.Fatalf("read the metrics of %s: %v", node, err)
		}
		has, err := scrape.Found(metrics.Curated, source.Format, response)
		if err != nil {
			t.Fatalf("metrics of %s: %v", node, err)
		}
		found = append(found, has...)
	}
	var missing []string
	for _, m := range metrics.Curated {
		if !slices.Contains(found, m.Name) && !slices.Contains(optional, m.Name) {
			missing = append(missing, m.Name)
		}
	}
	if len(missing) > 0 {
		t.Errorf("no node publishes the curated metrics %q; the last response was:\n%s", missing, response)
	}
}
