package profiles

import (
	"bytes"
	"compress/gzip"
	"errors"
	"testing"

	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/text/limits"
)

func gzipped(t *testing.T, data []byte) []byte {
	t.Helper()
	var b bytes.Buffer
	w, _ := gzip.NewWriterLevel(&b, gzip.BestSpeed)
	if _, err := w.Write(data); err != nil || w.Close() != nil {
		t.Fatal(err)
	}
	return b.Bytes()
}

func TestLimitsCountUnpackedData(t *testing.T) {
	emptySample := []byte{sampleField<<3 | 2, 0}
	for limit, data := range map[limits.Limit][]byte{
		limits.ProfileSize:    gzipped(t, make([]byte, limits.ProfileSize.Max+1)),
		limits.ProfileEntries: gzipped(t, bytes.Repeat(emptySample, limits.ProfileEntries.Int()+1)),
	} {
		_, captured := Join(nil, [][]byte{data})
		_, archived := Mean([]record.Profile{{Data: data}})
		for _, err := range []error{captured, archived} {
			if exceeded, ok := errors.AsType[*limits.Error](err); !ok || exceeded.Limit != limit {
				t.Errorf("%s: %v", limit.Name, err)
			}
		}
	}
	if _, err := Join(nil, [][]byte{gzipped(t, gzipped(t, emptySample))}); err == nil {
		t.Error("a profile was decompressed twice")
	}
}

func TestPartsAreMergedOnceTheyExceedALimit(t *testing.T) {
	var all adder
	for range 3 {
		if _, err := all.add(heap(t, map[string][]int64{"a b": {5, 1}})); err != nil {
			t.Fatal(err)
		}
		all.held.bytes += limits.ProfileSize.Max
	}
	held := len(all.parts)
	sum, err := all.total()
	if err != nil || held != 2 || len(sum.Sample) != 1 || sum.Sample[0].Value[0] != 15 {
		t.Errorf("%d parts are held, with the sum %v: %v", held, sum, err)
	}
}
