package exchange_test

import (
	"encoding/csv"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/benchctl/benchctl/internal/app/exchange"
	"github.com/benchctl/benchctl/internal/testing/lawtest"
)

func TestQuotesInCells(t *testing.T) {
	for cell, want := range map[string]string{
		`"3.5"" hdd"`: `3.5" hdd`, `" a "`: `a`, `""`: ``, ``: ``,
	} {
		for _, separator := range []string{",", ";", "\t"} {
			text := "store,label.a,op,throughput,label.b\ns,CELL,\"set\",1,CELL\nt,CELL,set,2,CELL"
			runs, _, err := importText("a.csv", replaced(text, ",", separator, "CELL", cell))
			if err != nil || len(runs) != 2 {
				t.Fatalf("%s with %q: %d runs (error: %v)", cell, separator, len(runs), err)
			}
			for _, r := range runs {
				if r.Labels["a"] != want || r.Labels["b"] != want {
					t.Errorf("%s with %q: got %q, want %q", cell, separator, r.Labels, want)
				}
			}
		}
	}
}

func TestStandardCSVIsReadAsWritten(t *testing.T) {
	lawtest.Check(t, 40, func(t *rapid.T) {
		value := rapid.StringMatching(`[a",][a",; \n]{0,6}[a",]`).Draw(t, "value")
		var text strings.Builder
		if err := csv.NewWriter(&text).WriteAll([][]string{{"store", "label.a", "op", "throughput", "label.b"}, {"s", value, "set", "1", value}}); err != nil {
			t.Fatal(err)
		}
		runs, _, err := importText("a.csv", text.String())
		if err != nil || len(runs) != 1 || runs[0].Labels["a"] != value || runs[0].Labels["b"] != value {
			t.Fatalf("got %v (error: %v)", runs, err)
		}
	})
}

func TestAFenceIsNoFailedRun(t *testing.T) {
	runs, _, err := readTable(exchange.NewImporter(shipped), "```csv\nop,rps\nget,5\n```\n", "store=s")
	if err != nil || len(runs) != 1 {
		t.Errorf("got %d runs, %v", len(runs), err)
	}
}
