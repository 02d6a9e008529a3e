package nats

import (
	"fmt"
	"maps"
	"net"
	"net/http"
	"net/http/httptest"
	"testing"
	"time"

	"github.com/benchctl/benchctl/core/driver"
)

func placeWithVarz(t *testing.T, config string) driver.Place {
	t.Helper()
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		fmt.Fprintf(w, `{"max_payload": 1048576, "jetstream": {"config": {%s}}}`, config)
	}))
	t.Cleanup(server.Close)
	address, _ := server.Listener.Addr().(*net.TCPAddr)
	return driver.Place{Ports: []int{portHealth: address.Port}}
}

func TestVarzShowsTheLeastDurableServer(t *testing.T) {
	synced := placeWithVarz(t, `"sync_interval": 120000000000, "sync_always": true`)
	lazy := placeWithVarz(t, `"sync_interval": 120000000000`)
	silent := placeWithVarz(t, "")
	g, err := natsDriver{}.InspectDurability(t.Context(), driver.Setup{Places: []driver.Place{synced, silent}})
	if err != nil || g.Durability != driver.NotKnown {
		t.Errorf("without a contradiction: %v, %v", g.Durability, err)
	}
	g, err = natsDriver{}.InspectDurability(t.Context(), driver.Setup{Places: []driver.Place{synced, lazy, synced}})
	if err != nil || g.Durability != driver.DurableInterval || g.Window != 2*time.Minute {
		t.Errorf("with a lazy server: %v, %v, %v", g.Durability, g.Window, err)
	}
}

func TestVarzShowsIgnoredSettings(t *testing.T) {
	setup := driver.Setup{
		Places:  []driver.Place{placeWithVarz(t, `"max_storage": 1000`)},
		Options: map[string]string{"config.max_payload": "1MB", "config.jetstream.max_file_store": "1KB"},
	}
	got := natsDriver{}.InspectServers(t.Context(), setup).Ignored
	if !maps.Equal(got, map[string]string{"config.jetstream.max_file_store": "1000"}) {
		t.Error(got)
	}
}
