package freshness

import (
	"bytes"
	"encoding/gob"
	"math"
	"math/rand/v2"
	"testing"
	"time"
)

func begun(writes, reads int) *Recorder {
	r := New(1, writes, reads)
	r.Begin(0, true)
	return r
}

// sent returns a recorder as another load generator receives it.
func sent(t *testing.T, r *Recorder, uncertainty time.Duration) (received *Recorder) {
	t.Helper()
	var data bytes.Buffer
	if err := gob.NewEncoder(&data).Encode(r); err != nil {
		t.Fatal(err)
	}
	if err := gob.NewDecoder(&data).Decode(&received); err != nil {
		t.Fatal(err)
	}
	received.Widen(uncertainty)
	return received
}

func TestOnlyProvenReadsCount(t *testing.T) {
	type pairs [][2]time.Duration
	const never = Unacknowledged
	for name, c := range map[string]struct {
		earlier, writes pairs // start and acknowledgement, before and in the phase
		reads           pairs // number of the write, and start
		uncertainty     time.Duration
		age             time.Duration
		backward        int64
	}{
		"fresh":                    {writes: pairs{{1, 2}, {10, 20}}, reads: pairs{{1, 50}}},
		"stale":                    {writes: pairs{{1, 2}, {10, 20}, {21, 30}}, reads: pairs{{0, 50}}, age: 30},
		"earliest acknowledgement": {writes: pairs{{1, 2}, {10, 40}, {11, 15}}, reads: pairs{{0, 50}}, age: 35},
		"write in flight":          {writes: pairs{{1, 2}, {10, 50}}, reads: pairs{{0, 50}}},
		"concurrent writes":        {writes: pairs{{1, 10}, {10, 20}}, reads: pairs{{1, 40}, {0, 50}}},
		"uncertain old write":      {writes: pairs{{1, never}, {10, 20}}, reads: pairs{{1, 40}, {0, 50}}, uncertainty: 1},
		"uncertain new write":      {writes: pairs{{1, 2}, {10, never}}, reads: pairs{{0, 50}}, uncertainty: 1},
		"backwards, but not stale": {writes: pairs{{1, 2}, {10, 90}}, reads: pairs{{1, 40}, {0, 50}, {1, 60}}, backward: 1},
		"earlier phase":            {earlier: pairs{{1, 2}}, writes: pairs{{10, 20}}, reads: pairs{{1, 30}, {0, 50}}, age: 30, backward: 1},
		"uncertain earlier write":  {earlier: pairs{{1, never}}, writes: pairs{{10, 20}}, reads: pairs{{1, 30}, {0, 50}}},
		"unknown write":            {writes: pairs{{1, 2}, {10, 20}}, reads: pairs{{7, 50}}},
		"uncertain clocks":         {writes: pairs{{1, 2}, {10, 20}}, reads: pairs{{0, 50}}, uncertainty: 3, age: 24},
		"within the uncertainty":   {writes: pairs{{1, 2}, {10, 20}}, reads: pairs{{0, 26}}, uncertainty: 3},
	} {
		t.Run(name, func(t *testing.T) {
			writer, reader, key, number := New(1, 8, 0), begun(0, 8), []byte("k"), int64(0)
			for phase, writes := range []pairs{c.earlier, c.writes} {
				writer.Begin(number, phase == 1)
				for _, w := range writes {
					writer.Wrote(key, number, w[0], w[1])
					number++
				}
			}
			for _, r := range c.reads {
				reader.Read(key, Stamp{Number: int64(r[0])}, r[1])
			}
			got := Check([]*Recorder{sent(t, writer, c.uncertainty), sent(t, reader, c.uncertainty)})
			if got.Max != c.age || got.P99 != c.age || got.Stale > 0 != (c.age > 0) || got.Backward != c.backward || got.Checked != int64(len(c.reads)) {
				t.Errorf("got %+v, want an age of %d and %d backward reads", got, c.age, c.backward)
			}
		})
	}
}

// Each of 64 keys is overwritten every 6,400 ns. A slow thread reads a copy that is 1,600 ns old,
// so a quarter of its reads is stale. Another thread reads the original nine times as often.
func TestCopyOfKnownAge(t *testing.T) {
	const keys, every, lag, writes = 64, 100, 1600, 200_000
	for name, c := range map[string]struct{ writes, reads int }{
		"everything": {writes, 9 * writes}, "sampled reads": {writes, 1 << 15}, "sampled keys": {writes / 3, 9 * writes},
	} {
		writer, slow, fast, random := begun(c.writes, 0), begun(0, c.reads), begun(0, c.reads), rand.New(rand.NewPCG(1, 2))
		get := func(r *Recorder, at, age int64) {
			number := (at-age)/every - random.Int64N(keys)
			r.Read([]byte{byte(number % keys)}, Stamp{Number: number}, time.Duration(at))
		}
		for n := range int64(writes) {
			if writer.Wrote([]byte{byte(n % keys)}, n, time.Duration(n*every-1), time.Duration(n*every)); n > 2*keys {
				get(slow, n*every+random.Int64N(every), lag)
				for i := range int64(9) {
					get(fast, n*every+i, 0)
				}
			}
		}
		got := Check([]*Recorder{writer, slow, fast})
		if math.Abs(got.StaleFraction-0.025) > 0.001 || got.Max > lag || got.P99 < 0.98*lag || got.P99 >= got.Max || got.Backward > 0 ||
			got.KeysSampled != (c.writes < writes) || got.Checked == got.Reads != (name == "everything") {
			t.Errorf("%s: got %+v, want 2.5 %% stale by up to %d ns", name, got, lag)
		}
	}
}

func TestOneKeyWithTooManyWritesIsNotMeasured(t *testing.T) {
	r := begun(4, 100)
	for n := range int64(10) {
		r.Wrote([]byte("k"), n, time.Duration(3*n), time.Duration(3*n+1))
		r.Read([]byte("k"), Stamp{}, time.Duration(3*n+2))
	}
	if got := Check([]*Recorder{r}); got.Contended || !got.KeysSampled {
		t.Errorf("got %+v", got)
	}
}

func TestRecordingAllocatesNothing(t *testing.T) {
	r, key := begun(64, 64), make([]byte, 2)
	if n := testing.AllocsPerRun(1, func() {
		r.Begin(0, true)
		for n := range int64(10_000) {
			key[0], key[1] = byte(n), byte(n>>8)
			r.Wrote(key, n, time.Duration(n), time.Duration(n))
			r.Read(key, Stamp{Number: n}, time.Duration(n))
		}
	}); n > 0 {
		t.Errorf("%v allocations", n)
	}
}

func BenchmarkRecord(b *testing.B) {
	const capacity = 1 << 16
	r, key := begun(capacity, capacity), []byte("/benchctl/run-1/shared/00000001")
	b.ReportAllocs()
	for n := int64(0); b.Loop(); n++ {
		if n%capacity == 0 {
			r.Begin(n, true)
		}
		if n%2 == 0 {
			r.Wrote(key, n, time.Duration(n), time.Duration(n))
		} else {
			r.Read(key, Stamp{Number: n}, time.Duration(n))
		}
	}
}
