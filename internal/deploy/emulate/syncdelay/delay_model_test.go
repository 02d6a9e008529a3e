package syncdelay

import (
	"math/rand/v2"
	"testing"
	"time"
)

func TestConcurrentSyncs(t *testing.T) {
	const write = 10
	overwrite := work{data: true}
	grow := work{data: true, metadata: true}
	type request struct {
		file       int
		work       work
		began, end time.Duration
	}
	for name, requests := range map[string][]request{
		"files overlap":                         {{0, overwrite, 100, 110}, {1, overwrite, 101, 111}},
		"one file is written in turns":          {{0, overwrite, 100, 110}, {0, overwrite, 101, 120}, {0, overwrite, 102, 120}},
		"waiting syncs share the next commit":   {{0, grow, 100, 130}, {1, grow, 101, 150}, {2, grow, 115, 150}, {0, grow, 130, 170}},
		"an overwrite ignores the journal":      {{0, grow, 100, 130}, {1, overwrite, 112, 122}},
		"a clean file waits for its other sync": {{0, grow, 100, 130}, {0, work{}, 105, 130}, {0, work{}, 140, 140}},
	} {
		var journal batches
		var files [3]schedule
		for _, r := range requests {
			if got := files[r.file].add(r.began, r.work, write, &journal); got != r.end {
				t.Errorf("%s: the sync at %d ends at %d, want %d", name, r.began, got, r.end)
			}
		}
	}
}

// However many requests arrive, each waits for its own batch and for at most one other.
func TestBatchesBuildNoBacklog(t *testing.T) {
	const duration = 100
	random := rand.New(rand.NewPCG(1, 2))
	var b batches
	for at := time.Duration(1); at < 100_000; at += time.Duration(random.IntN(150)) {
		if took := b.join(at, duration) - at; took < duration || took > 2*duration {
			t.Fatalf("the request at %d took %d", at, took)
		}
	}
}
