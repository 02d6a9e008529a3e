package exchange_test

import (
	"bytes"
	"testing"
	"time"

	"github.com/benchctl/benchctl/internal/app/exchange"
)

func TestAnExportOfSamplesSkipsPrunedRuns(t *testing.T) {
	a := measured(t, 1)
	all := ids(t, a)
	prunable, err := a.Prunable(t.Context(), time.Now().Add(time.Hour), all[0])
	if err != nil {
		t.Fatal(err)
	}
	_, err = a.Prune(t.Context(), prunable, func(string, int, int) {})
	if err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct {
		of     exchange.Of
		format exchange.Format
		pruned int
	}{
		{exchange.Samples, exchange.CSV, 1},
		{exchange.Samples, exchange.Parquet, 1},
		{exchange.Seconds, exchange.HDRLog, 1},
		{exchange.Seconds, exchange.CSV, 0},
		{exchange.Summaries, exchange.HDRLog, 0},
	} {
		t.Run(string(c.of)+" as "+string(c.format), func(t *testing.T) {
			export := func(runs []int64) (exchange.Written, []byte) {
				var out bytes.Buffer
				written, err := exchange.Write(t.Context(), a, runs, c.of, c.format, exchange.Include{Invalid: true}, &out, nil)
				if err != nil {
					t.Fatal(err)
				}
				return written, out.Bytes()
			}
			written, got := export(all)
			_, want := export(all[c.pruned:])
			if written.Pruned != c.pruned || written.Rows == 0 || !bytes.Equal(got, want) {
				t.Errorf("got %+v and %d bytes, want %d pruned runs and %d bytes", written, len(got), c.pruned, len(want))
			}
		})
	}
	laid, err := exchange.Lay(t.Context(), a, all, exchange.Samples, t.TempDir(), nil)
	if err != nil || laid.Pruned != 1 || laid.Written != len(all)-1 {
		t.Errorf("the directory export gave %+v, %v", laid, err)
	}
}
