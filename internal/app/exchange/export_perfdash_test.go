package exchange_test

import (
	"bytes"
	"encoding/json"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/internal/app/exchange"
)

func TestPerfdashHasAnItemPerOperationAndSeries(t *testing.T) {
	c := compared(t, measured(t, 3), "")
	var out bytes.Buffer
	if err := exchange.WritePerfdash(&out, c); err != nil {
		t.Fatal(err)
	}
	var document struct {
		Version   string
		DataItems []struct {
			Data   map[string]float64
			Unit   string
			Labels map[string]string
		}
	}
	if err := json.Unmarshal(out.Bytes(), &document); err != nil || document.Version != "v1" {
		t.Fatalf("%v in %s", err, &out)
	}
	items := document.DataItems
	for _, s := range c.Workloads[0].Series {
		for _, o := range s.Operations {
			if len(items) == 0 {
				t.Fatalf("no item for %s of %s in %s", o.Op, s.Name, &out)
			}
			item := items[0]
			items = items[1:]
			if item.Unit != "ms" || item.Labels["Operation"] != strings.ToUpper(o.Op) || item.Labels["store"] != s.Store ||
				item.Data["Perc50"] == 0 || item.Data["Perc50"] != o.Latency.P50.Value/1e6 || item.Data["Perc99"] != o.Latency.P99.Value/1e6 {
				t.Errorf("%s of %s: got %+v, want %+v", o.Op, s.Name, item, o.Latency)
			}
		}
	}
	if len(items) > 0 {
		t.Errorf("extra items: %+v", items)
	}
}
