package node

import (
	"compress/gzip"
	"errors"
	"net/http"
	"net/http/httptest"
	"sync/atomic"
	"testing"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/text/limits"
)

func TestProfilingStopsAtAProfileThatUnpacksBeyondTheLimit(t *testing.T) {
	var requests atomic.Int32
	pprof := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		requests.Add(1)
		packed, _ := gzip.NewWriterLevel(w, gzip.BestSpeed)
		packed.Write(make([]byte, limits.ProfileSize.Max+1))
		packed.Close()
	}))
	defer pprof.Close()
	c, _, err := deploy(t, 1, func(_ driver.Setup, places []driver.Place) []driver.Node {
		n := nodeOf("a", server(t, "a", places[0], 0), places[0])
		n.Profile.Pprof = pprof.URL
		return []driver.Node{n}
	}, nil)
	if err != nil {
		t.Fatal(err)
	}
	captured, err := c.Profile(t.Context(), "a", driver.ProfileCPU, make(chan struct{}))
	if exceeded, ok := errors.AsType[*limits.Error](err); !ok || exceeded.Limit != limits.ProfileSize || len(captured.Parts) > 0 || requests.Load() != 1 {
		t.Errorf("%d parts after %d requests: %v", len(captured.Parts), requests.Load(), err)
	}
}
