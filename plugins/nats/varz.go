package nats

import (
	"context"
	"io"
	"net/http"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/plugins/internal/serverconfig"
)

// readVarz returns the effective configuration of a deployed server, or nil.
func readVarz(ctx context.Context, place driver.Place) map[string]string {
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, "http://"+place.Address(portHealth)+"/varz", nil)
	if err != nil {
		return nil
	}
	response, err := (&http.Transport{DisableKeepAlives: true}).RoundTrip(request) // bypasses HTTP proxies
	if err != nil {
		return nil
	}
	defer response.Body.Close()
	body, _ := io.ReadAll(io.LimitReader(response.Body, 1<<20)) // a partial document has no values
	return serverconfig.Flatten(body)
}

// InspectServers implements driver.ServerInspector.
func (natsDriver) InspectServers(ctx context.Context, setup driver.Setup) (state driver.ServerState) {
	if len(setup.Places) > 0 {
		state.Ignored = serverConfig.Ignored(setup, readVarz(ctx, setup.Places[0]), "jetstream.limits.", "jetstream.limits.",
			"jetstream.", "jetstream.config.", "max_memory_store", "max_memory", "max_file_store", "max_storage")
	}
	return state
}

// InspectDurability implements driver.DurabilityInspector. Any server may be part of the majority that acknowledges a write.
func (natsDriver) InspectDurability(ctx context.Context, setup driver.Setup) (driver.Guarantees, error) {
	g := driver.Guarantees{Durability: driver.NotKnown, HeldBy: driver.Majority}
	for _, place := range setup.Places {
		report := readVarz(ctx, place)
		window, err := time.ParseDuration(report["jetstream.config.sync_interval"] + "ns")
		if err == nil && report["jetstream.config.sync_always"] != "true" {
			g.Durability = driver.DurableInterval
			g.Window = max(g.Window, window)
		}
	}
	return g, nil
}
