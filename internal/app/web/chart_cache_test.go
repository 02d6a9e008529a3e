package web

import (
	"path/filepath"
	"reflect"
	"testing"

	"github.com/benchctl/benchctl/internal/archive"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/view/page"
	"github.com/benchctl/benchctl/internal/view/tables"
)

// Only the charts of runs with many samples are cached, and never for the same number in another archive.
func TestCachesExpensiveCharts(t *testing.T) {
	dir := t.TempDir()
	of, err := archive.Open(t.Context(), filepath.Join(dir, "a.db"))
	if err != nil {
		t.Fatal(err)
	}
	defer of.Close()
	s := &Server{Archive: of, Cache: filepath.Join(dir, "cache")}
	one := []page.Chart{{Kind: "heatmap", Title: "Latency", Light: []byte("<svg/>"), Values: []tables.Named{{Name: "values"}}}}
	drawn := 0
	draw := func() ([]page.Chart, error) {
		drawn++
		return one, nil
	}
	for _, c := range []struct {
		samples int64
		uid     string
		want    int // the total number of draws so far
	}{{minCachedSamples, "a", 1}, {minCachedSamples, "a", 1}, {minCachedSamples, "b", 2}, {minCachedSamples - 1, "c", 3}, {minCachedSamples - 1, "c", 4}} {
		found, err := s.cachedChart(record.Account{ID: 1, UID: c.uid, Phases: []record.Phase{{Samples: c.samples}}}, "heatmap", draw)
		if err != nil || !reflect.DeepEqual(found, one) {
			t.Errorf("%v, %v", found, err)
		}
		if drawn != c.want {
			t.Errorf("drawn %d times, want %d", drawn, c.want)
		}
	}
}
