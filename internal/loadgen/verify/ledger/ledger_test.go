package ledger

import (
	"fmt"
	"testing"

	"github.com/google/go-cmp/cmp"
)

func key(i int) []byte { return fmt.Appendf(nil, "/run/t/%08d", i) }

func TestTheLastWriteIsExpected(t *testing.T) {
	a, b := New(7, 100, 32), New(7, 100, 32)
	a.Wrote(key(1), Write{Number: 0})
	a.Wrote(key(1), Write{Number: 1})
	a.Wrote(key(2), Write{Number: 2})
	a.Deleted(key(2))
	a.Wrote(key(3), Write{Number: 3})
	b.Wrote(key(3), Write{Number: 0})
	a.Wrote(key(4), Write{Number: 4})
	b.Doubt(key(4))
	b.Doubt(key(5))
	b.Wrote(key(5), Write{Number: 1}) // the uncertain write may still take effect later
	a.Wrote(append(key(6), "that is too long for this ledger"...), Write{Number: 5})
	want := map[string]Expectation{
		string(key(1)): {Writes: []Write{{Number: 1}}},
		string(key(2)): {Absent: true},
		string(key(3)): {Writes: []Write{{Number: 3}, {Thread: 1}}},
	}
	if diff := cmp.Diff(want, Expect([]*Ledger{a, b})); diff != "" {
		t.Error(diff)
	}
}

func TestSupersededWriteIsNotExpected(t *testing.T) {
	a, b, l := New(7, 100, 32), New(7, 100, 32), New(7, 100, 32)
	a.Wrote(key(1), Write{Number: 4, From: 10, To: 20})
	b.Wrote(key(1), Write{Number: 5, From: 19, To: 30}) // concurrent with a's write
	l.Wrote(key(1), Write{Number: 6, From: 21, To: 25}) // after a's write, concurrent with b's
	want := map[string]Expectation{string(key(1)): {Writes: []Write{{1, 5, 19, 30}, {2, 6, 21, 25}}}}
	if diff := cmp.Diff(want, Expect([]*Ledger{a, b, l})); diff != "" {
		t.Error(diff)
	}
}

func TestLatestWriteIsKnownDespiteUncertainWrites(t *testing.T) {
	a, b := New(7, 100, 32), New(7, 100, 32)
	a.Wrote(key(1), Write{Number: 1, From: 1, To: 2})
	b.Doubt(key(1))
	b.Wrote(key(1), Write{Number: 2, From: 3, To: 4})
	a.Wrote(key(2), Write{Number: 3, From: 5, To: 6})
	a.Doubt(key(2))
	b.Deleted(key(3))
	a.Wrote(key(3), Write{Number: 4, From: 7, To: 8})
	b.Doubt(key(4))
	want := map[string]Write{string(key(1)): {1, 2, 3, 4}, string(key(2)): {0, 3, 5, 6}}
	if diff := cmp.Diff(want, Latest([]*Ledger{a, b})); diff != "" {
		t.Error(diff)
	}
}

// TestTheChoiceIsTheSameForAllThreads uses one thread that writes far more keys than its
// ledger holds, and one that writes a few of those keys.
func TestTheChoiceIsTheSameForAllThreads(t *testing.T) {
	const room, many = 500, 200_000
	busy, idle := New(3, room, 32), New(3, room, 32)
	for i := range many {
		busy.Wrote(key(i), Write{Number: int64(i)})
	}
	for i := range 400 {
		idle.Wrote(key(i*400), Write{Number: int64(i)})
	}
	if busy.kept > room*2 || busy.kept < room/4 {
		t.Errorf("%d keys are kept where there is room for %d", busy.kept, room)
	}
	expected := Expect([]*Ledger{busy, idle})
	if len(expected) != busy.kept {
		t.Errorf("%d keys, want those that the busy one has chosen, %d", len(expected), busy.kept)
	}
	late := 0
	for k, e := range expected {
		var i int
		if _, err := fmt.Sscanf(k, "/run/t/%d", &i); err != nil {
			t.Fatal(err)
		}
		if i >= many/2 {
			late++
		}
		want := 1
		if i%400 == 0 && i/400 < 400 {
			want = 2
		}
		if len(e.Writes) != want || e.Writes[0].Number != int64(i) {
			t.Errorf("%s: %+v", k, e)
		}
	}
	if late < len(expected)/3 || late > len(expected)*2/3 {
		t.Errorf("%d of %d keys are of the run's second half", late, len(expected))
	}
	if share, kept := common([]*Ledger{busy, idle}).Share(), float64(busy.kept)/many; share < kept/2 || share > kept*2 {
		t.Errorf("share %v, and %v of the keys are kept", share, kept)
	}
}

func TestNothingIsAllocated(t *testing.T) {
	l := New(1, 64, 32)
	k, i := key(0), 0
	if n := testing.AllocsPerRun(10_000, func() {
		i++
		k = fmt.Appendf(k[:0], "/run/t/%08d", i)
		l.Wrote(k, Write{Number: int64(i)})
		l.Deleted(k)
	}); n > 1 { // formatting the key's number allocates once
		t.Errorf("%v allocations a write", n)
	}
}

func BenchmarkWrote(b *testing.B) {
	for name, room := range map[string]int{"all keys chosen": 1 << 16, "few keys chosen": 64} {
		b.Run(name, func(b *testing.B) {
			l := New(1, room, 32)
			keys := make([][]byte, 1<<14)
			for i := range keys {
				keys[i] = key(i)
				l.Wrote(keys[i], Write{})
			}
			b.ReportAllocs()
			for i := 0; b.Loop(); i++ {
				l.Wrote(keys[i&(len(keys)-1)], Write{Number: int64(i)})
			}
		})
	}
}
