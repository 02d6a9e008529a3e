package journal

import (
	"bytes"
	"encoding/gob"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/model/load"
)

func phase(ops ...sample.Op) load.Phase {
	p := load.Phase{Ops: 1}
	for _, op := range ops {
		p.Mix = append(p.Mix, load.Share{Op: op, Weight: 1 / float64(len(ops))})
		if op.Several() {
			p.KeysPerTransaction = 3
		}
	}
	return p
}

func newRun(threads int, keys load.Keys, phases ...load.Phase) Run {
	return Run{Load: &load.Load{Keys: keys, Values: load.Values{Size: 8}, Phases: phases}, Seed: 7, Threads: threads, Prefix: "/t", Limits: DefaultLimits}
}

var (
	ownKeys    = load.Keys{Space: load.SpaceThread, Choose: load.ChooseUniform}
	sharedKeys = load.Keys{Space: load.SpaceShared, Choose: load.ChooseLatest, Skew: 0.5, Count: 300}
	everything = phase(sample.OpCreate, sample.OpSet, sample.OpPut, sample.OpGet, sample.OpDelete, sample.OpTransaction, sample.OpCreateSequential)
)

// simulation executes the threads of a run, one operation at a time, on a map.
type simulation struct {
	journals     []*Journal
	store        map[string]Write
	acknowledged map[string]bool // keys with an acknowledged change
	doubted      map[string]bool // keys with an uncertain change
}

func simulate(r Run, ops int, uncertain float64) simulation {
	s := simulation{store: map[string]Write{}, acknowledged: map[string]bool{}, doubted: map[string]bool{}}
	random := rand.New(rand.NewPCG(1, 2))
	var generators []*load.Generator
	for thread := range r.Threads {
		s.journals, generators = append(s.journals, New(r)), append(generators, load.NewGenerator(r.Load, r.Seed, thread, r.Threads, r.Prefix))
	}
	var now time.Duration
	for stage := range r.Load.Phases {
		for thread, g := range generators {
			g.StartPhase(stage)
			s.journals[thread].Begin(stage)
		}
		for range ops {
			thread := random.IntN(r.Threads)
			g := generators[thread]
			op, ok := g.Next()
			if !ok {
				continue
			}
			now += 2
			keys, created := [][]byte{g.Key()}, fmt.Sprintf("%ss-%06d", g.Folder(), now)
			if op.Several() {
				keys = g.Keys()
			} else if op.Numbered() {
				keys[0] = []byte(created)
			}
			absent := slices.ContainsFunc(keys, func(key []byte) bool { _, ok := s.store[string(key)]; return !ok })
			outcome, applied := Acknowledged, op.Effect() != sample.EffectNone
			if absent && op != sample.OpPut && op.Effect() != sample.EffectCreate {
				outcome, applied = Rejected, false
			} else if applied && random.Float64() < uncertain {
				outcome, applied = Uncertain, random.IntN(2) == 0
			}
			for i, key := range keys {
				name := string(key)
				s.doubted[name] = s.doubted[name] || outcome == Uncertain
				if !applied {
					continue
				}
				if outcome == Acknowledged {
					s.acknowledged[name] = true
				}
				if s.store[name] = (Write{thread, g.LastWrite() - int64(len(keys)-1-i)}); op == sample.OpDelete {
					delete(s.store, name)
				}
			}
			s.journals[thread].Record(g, op, outcome, now, now+1, created)
		}
	}
	return s
}

// transferred returns a journal as another load generator receives it.
func transferred(t *testing.T, j *Journal) *Journal {
	t.Helper()
	var data bytes.Buffer
	var got Journal
	if err := gob.NewEncoder(&data).Encode(j); err != nil {
		t.Fatal(err)
	}
	if err := gob.NewDecoder(&data).Decode(&got); err != nil {
		t.Fatal(err)
	}
	return &got
}

func expect(r Run, journals []*Journal) (keys []Key, totals Totals) {
	totals = r.Expect(journals, func(k Key) { keys = append(keys, k) }, func() bool { return true })
	return keys, totals
}

// Within its limits, the expectation covers every acknowledged key, and allows exactly one
// state for a key without uncertain operations. Beyond the limits it is marked inexact,
// and still allows the true state.
func TestExpectationsMatchASimulatedStore(t *testing.T) {
	fill := load.Phase{Fill: true, Warmup: true, Mix: phase(sample.OpCreate).Mix}
	tree := ownKeys
	tree.Depth, tree.FanOut = 2, 4
	runs := map[string]Run{
		"own":      newRun(3, ownKeys, everything, phase(sample.OpGet), everything),
		"tree":     newRun(3, tree, everything),
		"shared":   newRun(3, sharedKeys, fill, everything, everything),
		"unfilled": newRun(3, sharedKeys, everything),
	}
	limits := map[string]func(*Limits){
		"default":      func(*Limits) {},
		"small pages":  func(l *Limits) { l.Page = 200 },
		"few outcomes": func(l *Limits) { l.Outcomes = 0 },
		"few numbers":  func(l *Limits) { l.Numbers = 0 },
		"few timings":  func(l *Limits) { l.Timings = 0 },
		"tiny pages":   func(l *Limits) { l.Page = 20 },
	}
	for name, r := range runs {
		for limit, change := range limits {
			t.Run(name+"/"+limit, func(t *testing.T) {
				change(&r.Limits)
				defer func() { r.Limits = DefaultLimits }()
				s := simulate(r, 3000, 0.03)
				s.journals[1] = transferred(t, s.journals[1])
				keys, totals := expect(r, s.journals)
				limited := totals.Unknown > 0
				for _, k := range keys {
					name := string(k.Name)
					value, present := s.store[name]
					if present && !k.AnyValue && !slices.Contains(k.Values, value) || !present && !k.MayBeAbsent || !s.acknowledged[name] {
						t.Fatalf("%s is %v, %v; expected is %+v", name, present, value, k)
					}
					states := len(k.Values)
					if k.MayBeAbsent {
						states++
					}
					if states != 1 && !k.Inexact && !s.doubted[name] {
						t.Fatalf("%s has no uncertain operation, and may be %+v", name, k)
					}
					limited = limited || k.Inexact
					delete(s.acknowledged, name)
				}
				if missed := int64(len(s.acknowledged)); missed > totals.Unknown {
					t.Errorf("%d acknowledged keys were not visited, and %d are reported", missed, totals.Unknown)
				}
				if limited && (limit == "default" || limit == "small pages") || !limited && (limit == "few outcomes" || limit == "few numbers") {
					t.Errorf("a limit was reached: %v", limited)
				}
				for _, d := range totals.Directories {
					var n int64
					for name := range s.store {
						if strings.HasPrefix(name, d.Prefix) {
							n++
						}
					}
					if n < d.Min || n > d.Max {
						t.Errorf("%+v has %d keys", d, n)
					}
				}
			})
		}
	}
}

func TestConcurrentWritesOfASharedKeyMayEachBeLast(t *testing.T) {
	for name, c := range map[string]struct {
		times [3][2]time.Duration
		widen time.Duration
		want  []int // threads whose write may be the key's final value
	}{
		"in order":         {times: [3][2]time.Duration{{10, 20}, {30, 40}, {50, 60}}, want: []int{2}},
		"in reverse":       {times: [3][2]time.Duration{{50, 60}, {30, 40}, {10, 20}}, want: []int{0}},
		"all overlap":      {times: [3][2]time.Duration{{10, 60}, {30, 40}, {35, 70}}, want: []int{0, 1, 2}},
		"one is overtaken": {times: [3][2]time.Duration{{10, 20}, {19, 30}, {21, 25}}, want: []int{1, 2}},
		"uncertain clock":  {times: [3][2]time.Duration{{10, 20}, {30, 40}, {50, 60}}, widen: 10, want: []int{1, 2}},
	} {
		r := newRun(3, load.Keys{Space: load.SpaceShared, Choose: load.ChooseUniform, Count: 1}, phase(sample.OpPut))
		var journals []*Journal
		for thread, times := range c.times {
			j, g := New(r), r.generator(thread)
			g.StartPhase(0)
			j.Begin(0)
			op, _ := g.Next()
			j.Record(g, op, Acknowledged, times[0], times[1], "")
			journals = append(journals, j)
		}
		journals[2].Timings.Widen(c.widen)
		keys, _ := expect(r, journals)
		var got []int
		for _, w := range keys[0].Values {
			got = append(got, w.Thread)
		}
		slices.Sort(got)
		if diff := cmp.Diff(c.want, got); diff != "" || keys[0].Inexact {
			t.Errorf("%s: %+v\n%s", name, keys[0], diff)
		}
	}
}

func TestAnUncertainWriteExcusesOnlyItself(t *testing.T) {
	const ack, uncertain = Acknowledged, Uncertain
	for name, c := range map[string]struct {
		outcomes []Outcome // outcomes of create, set and delete
		values   []int64
		absent   bool
	}{
		"set after an uncertain create": {[]Outcome{uncertain, ack}, []int64{1}, false},
		"uncertain set":                 {[]Outcome{ack, uncertain}, []int64{0, 1}, false},
		"delete after an uncertain set": {[]Outcome{ack, uncertain, ack}, nil, true},
		"uncertain delete":              {[]Outcome{ack, ack, uncertain}, []int64{1}, true},
		"rejected delete":               {[]Outcome{ack, ack, Rejected}, []int64{1}, false},
	} {
		r := newRun(1, ownKeys, phase(sample.OpCreate), phase(sample.OpSet), phase(sample.OpDelete))
		j, g := New(r), r.generator(0)
		for stage, outcome := range c.outcomes {
			g.StartPhase(stage)
			j.Begin(stage)
			op, _ := g.Next()
			j.Record(g, op, outcome, 0, 0, "")
		}
		keys, _ := expect(r, []*Journal{j})
		var got []int64
		for _, w := range keys[0].Values {
			got = append(got, w.Number)
		}
		if !slices.Equal(got, c.values) || keys[0].MayBeAbsent != c.absent {
			t.Errorf("%s: %+v", name, keys[0])
		}
	}
}

func TestOneDuplicateNumberIsFound(t *testing.T) {
	const numbers = 100_000
	for _, want := range []int64{-1, 0, 77_776} {
		r := newRun(2, sharedKeys, phase(sample.OpCreateSequential))
		journals := []*Journal{New(r), New(r)}
		for n := range int64(numbers) {
			key := fmt.Sprintf("/s-%010d", n)
			journals[n%2].Sequence.add([]byte("/s-"), key)
			if n == want {
				journals[1].Sequence.add([]byte("/s-"), key)
			}
		}
		if got, compared := Duplicate(journals); got != want || want < 0 && compared != numbers {
			t.Errorf("found %d among %d, want %d", got, compared, want)
		}
	}
}

// Recording continues until every part of the journal is full.
func TestRecordingAllocatesNothing(t *testing.T) {
	r := newRun(2, sharedKeys, everything)
	r.Limits = Limits{Outcomes: 8000, Numbers: 200}
	j, g := New(r), r.generator(0)
	g.StartPhase(0)
	j.Begin(0)
	var created []string
	for n := range 20_000 {
		created = append(created, fmt.Sprintf("/t/k/s-%010d", n))
	}
	next := 0
	allocations := testing.AllocsPerRun(1, func() {
		for range len(created) / 2 {
			op, _ := g.Next()
			j.Record(g, op, Outcome(next%5/4), 1, 2, created[next])
			next++
		}
	})
	if allocations > 0 || !j.Full || !j.Sequence.Closed || j.Timings.Free > 0 {
		t.Errorf("%v allocations; full: outcomes %v, numbers %v, timings %v", allocations, j.Full, j.Sequence.Closed, j.Timings.Free == 0)
	}
}

func BenchmarkRecord(b *testing.B) {
	r := newRun(2, load.Keys{Space: load.SpaceShared, Choose: load.ChooseUniform, Count: 1000}, phase(sample.OpSet))
	j, g := New(r), r.generator(0)
	g.StartPhase(0)
	j.Begin(0)
	op, _ := g.Next()
	b.ReportAllocs()
	for b.Loop() {
		j.Record(g, op, Acknowledged, 1, 2, "")
	}
}
