package engine

import (
	"math"
	"testing"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/loadgen/protocol"
	"github.com/benchctl/benchctl/internal/model/load"
)

// TestSpaceGuardStopsBeforeTheLimit simulates a store that grows at a constant rate, and
// reports its usage periodically and with a delay.
func TestSpaceGuardStopsBeforeTheLimit(t *testing.T) {
	const mb = 1 << 20
	for name, c := range map[string]struct {
		limit, rate   float64 // bytes, and bytes a second
		period, delay time.Duration
	}{
		"slow growth":          {64 * mb, mb, time.Millisecond, 0},
		"small quota":          {64 * mb, 20 * mb, 100 * time.Millisecond, 0},
		"small quota and fast": {64 * mb, 200 * mb, 100 * time.Millisecond, 0},
		"large quota and fast": {2048 * mb, 400 * mb, 100 * time.Millisecond, 0},
		"rare updates":         {1024 * mb, 20 * mb, 10 * time.Second, 0},
		"delayed usage report": {256 * mb, 40 * mb, time.Millisecond, time.Second},
	} {
		// The run is charged for this multiple of the growth, and must get to use `least`.
		for cause, by := range map[string]struct{ charged, min float64 }{
			"other clients": {0, 0.25}, "cost too low": {0.5, 0.25}, "exact cost": {1, 0.7}, "cost too high": {2, 0.4},
		} {
			t.Run(name+"/"+cause, func(t *testing.T) {
				space := driver.Space{Limit: int64(c.limit)}
				g := &spaceGuard{meter: newMeter(driver.WriteCost{History: true}, 1), share: 1}
				if _, err := g.begin(t.Context(), &protocol.StorageTerms{Space: &space}); err != nil {
					t.Fatal(err)
				}
				zero, now, poll := time.Now(), time.Duration(0), g.interval()
				writes := []write{{bytes: int64(by.charged * c.rate / 1000)}}
				for ; now < time.Hour && g.reserve(g.price(writes)); now += time.Millisecond {
					if now >= poll {
						reading := space
						reading.Used = int64(c.rate * max(0, now-c.delay).Truncate(c.period).Seconds())
						if g.add(reading, zero.Add(now), g.held.Load()) {
							break
						}
						poll = now + g.interval()
					}
					g.settle(writes, sample.OK)
				}
				if c.period > spaceLag { // the guard also keeps two steps of the reported usage free
					by.min = min(by.min, 0.5)
				}
				if used := c.rate * now.Seconds() / c.limit; used > 0.95 || used < by.min {
					t.Errorf("stopped with %.0f %% in use", 100*used)
				}
			})
		}
	}
}

func TestMeter(t *testing.T) {
	type op struct {
		kind   writeKind
		key    string
		bytes  int64
		status sample.Status
	}
	plain, history := driver.WriteCost{Copies: 2, Overhead: 10}, driver.WriteCost{Copies: 2, Overhead: 10, History: true}
	create := op{storesKey, "a", 100, sample.OK}
	for name, c := range map[string]struct {
		cost             driver.WriteCost
		ops              []op
		charged, lasting int64
	}{
		"overwrite":              {plain, []op{create, create}, 210, 210},
		"larger overwrite":       {plain, []op{create, {storesKey, "a", 500, sample.OK}}, 1010, 1010},
		"uncertain overwrite":    {plain, []op{create, {storesKey, "a", 5, sample.Timeout}}, 210, 210},
		"two keys":               {plain, []op{create, {storesKey, "b", 100, sample.OK}}, 420, 420},
		"delete":                 {plain, []op{create, {deletesKey, "a", 1, sample.OK}}, 0, 0},
		"uncertain delete":       {plain, []op{create, {deletesKey, "a", 1, sample.Timeout}}, 210, 210},
		"delete of another key":  {plain, []op{create, {deletesKey, "b", 1, sample.OK}}, 210, 210},
		"sequential keys":        {plain, []op{{addsKey, "a", 100, sample.OK}, {addsKey, "a", 100, sample.OK}}, 420, 420},
		"recipe":                 {plain, []op{{temporaryKey, "a", 100, sample.OK}}, 0, 0},
		"failed recipe":          {plain, []op{{temporaryKey, "a", 100, sample.Timeout}}, 210, 210},
		"history":                {history, []op{create, create, {deletesKey, "a", 1, sample.OK}}, 432, 432},
		"rejected write":         {history, []op{{storesKey, "a", 100, sample.Exists}}, 0, 0},
		"recent writes":          {driver.WriteCost{Copies: 1, Recent: 2, RecentCopies: 3}, []op{create, create, create}, 700, 100},
		"a cost that is invalid": {driver.WriteCost{Copies: math.NaN(), Overhead: -500}, []op{create}, 100, 100},
	} {
		m := newMeter(c.cost, 1)
		m.ceiling.Store(math.MaxInt64)
		for _, o := range c.ops {
			writes := []write{{o.kind, []byte(o.key), o.bytes}}
			m.reserve(m.price(writes))
			m.settle(writes, o.status)
		}
		if m.charged.Load() != c.charged || m.lasting() != c.lasting {
			t.Errorf("%s: charged %d and %d lasting, want %d and %d", name, m.charged.Load(), m.lasting(), c.charged, c.lasting)
		}
	}
}

func TestRecentWritesAreLogEntries(t *testing.T) {
	transaction := []write{{storesKey, []byte("a"), 100}, {storesKey, []byte("b"), 100}, {storesKey, []byte("c"), 100}}
	for _, status := range []sample.Status{sample.OK, sample.Exists} {
		m := newMeter(driver.WriteCost{Copies: 1, Recent: 2, RecentCopies: 3}, 1)
		m.ceiling.Store(math.MaxInt64)
		for _, writes := range [][]write{transaction, transaction, transaction, nil} {
			m.reserve(m.price(writes))
			m.settle(writes, status)
		}
		if got, want := m.charged.Load()-m.lasting(), int64(2*3*300); got != want {
			t.Errorf("%v: the recent writes take %d bytes, want %d", status, got, want)
		}
	}
}

// Every operation that changes the store is charged, and charging does not allocate.
func TestEveryWriteIsCharged(t *testing.T) {
	for _, op := range sample.Ops() {
		if op.Instead() != "" {
			continue
		}
		l := &load.Load{
			Keys: load.Keys{Space: load.SpaceShared, Choose: load.ChooseUniform, Count: 100}, Values: load.Values{Size: 1000},
			Phases: []load.Phase{{Mix: []load.Share{{Op: sample.OpCreate, Weight: 1}}}, {Mix: []load.Share{{Op: op, Weight: 1}}}},
		}
		values := 0
		switch {
		case op.Several():
			l.Phases[1].KeysPerTransaction, values = 5, 3
		case op.TakesValue():
			values = 1
		}
		w := &worker{operations: load.NewGenerator(l, 1, 0, 1, "/p"), writes: make([]write, 0, 5)}
		w.guard = &spaceGuard{meter: newMeter(driver.WriteCost{Copies: 1, Recent: 5, RecentCopies: 0.001}, 1)}
		w.guard.ceiling.Store(math.MaxInt64)
		w.operations.StartPhase(0)
		w.operations.Next() // a key to delete
		w.operations.StartPhase(1)
		if got, ok := w.operations.Next(); !ok || got != op {
			t.Fatalf("generated %s, want %s", got, op)
		}
		var price int64
		allocations := testing.AllocsPerRun(10, func() {
			price = w.price(w.operations, op)
			w.guard.admit(price)
			w.guard.settle(w.writes, sample.OK)
		})
		if allocations > 0 || (price > 0) != op.Writes() || price < int64(1000*values) {
			t.Errorf("%s: price %d with %v allocations", op, price, allocations)
		}
	}
}
