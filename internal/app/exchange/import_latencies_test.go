package exchange_test

import (
	"errors"
	"fmt"
	"testing"

	"github.com/benchctl/benchctl/internal/app/exchange"
)

func TestRoundingMayPutPercentilesOutOfOrder(t *testing.T) {
	// The cells are p50, p99 and max in milliseconds, and the results are in microseconds.
	for cells, want := range map[string]string{
		"3,3,2.6":          "2600 2600 2600",
		"150,,147.3":       "147300 0 147300",
		"90,1200,1163":     "90000 1163000 1163000",
		"2.4,2,9":          "2400 2400 9000",
		"1,2.4,2":          "1000 2400 2400",
		"0.003 s,,2600 us": "2600 0 2600",
		"3.0,,2.9":         "2900 0 2900",
		"1,2,3":            "1000 2000 3000",
		"3,,2.4":           "rejected",
		"3,,2":             "rejected",
		"100,,60":          "rejected",
		"151,,147":         "rejected",
		"2.44,2,2.41":      "rejected",
	} {
		runs, _, err := readTable(exchange.NewImporter(shipped), "db,op,rps,median,p99,max\ns,get,5,"+cells+"\n", "latency_unit=ms")
		got := "rejected"
		if !errors.Is(err, exchange.ErrGiven) {
			s := runs[0].Summaries[0]
			got = fmt.Sprint(s.P50NS/1000, s.P99NS/1000, s.MaxNS/1000)
		}
		if got != want {
			t.Errorf("%s: got %s (%v), want %s", cells, got, err, want)
		}
	}
}
