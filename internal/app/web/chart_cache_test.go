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

// Only the charts of runs with many samples are cached.
func TestCachesExpensiveCharts(t *testing.T) {
	dir := t.TempDir()
	of, err := archive.Open(t.Context(), filepath.Join(dir, "a.db"))
	if err != nil {
		t.Fatal(err)
	}
	defer of.Close()
	s := &Server{Archive: of, Cache: filepath.Join(dir, "cache")}
	one := drawing{Course: []byte("{}"), Figures: []page.Figure{{Kind: "heatmap", Title: "Latency", Light: []byte("<svg/>"), Values: []tables.Named{{Name: "values"}}}}}
	drawn := 0
	draw := func() (drawing, error) {
		drawn++
		return one, nil
	}
	for _, c := range []struct {
		samples int64
		id      int64
		want    int // the total number of draws so far
	}{{many, 1, 1}, {many, 1, 1}, {many, 2, 2}, {many - 1, 3, 3}, {many - 1, 3, 4}} {
		found, err := s.cachedChart(record.Account{Run: record.Run{ID: c.id}, Phases: []record.Phase{{Samples: c.samples}}}, "heatmap", draw)
		if err != nil || !reflect.DeepEqual(found, one) {
			t.Errorf("%v, %v", found, err)
		}
		if drawn != c.want {
			t.Errorf("drawn %d times, want %d", drawn, c.want)
		}
	}
}
