package quota

import (
	"math/rand/v2"
	"strings"
	"testing"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/model/load"
)

const mib = 1 << 20

// Sizes without a name never raise a bound, nor does an incomplete statement.
func TestWrongSizesRaiseNothing(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	size := func() int64 { return random.Int64N(1 << random.IntN(42)) }
	for _, store := range []string{"etcd", "kine", "zookeeper", "consul", "nats", "redis", "other"} {
		for range 300 {
			spaces := []*driver.Space{
				nil,
				{Unlimited: true},
				{Used: size(), Unlimited: true},
				{Used: size()},
				{Used: size(), Limit: 1 + size()},
				{Used: size(), Limit: 1 + size(), Estimated: true},
			}
			for _, space := range spaces {
				s := Statement{Limit: size(), Free: size(), Named: map[string]int64{}}
				for _, name := range names() {
					s.Named[name] = size()
				}
				resource := ResourceOf(store, space)
				if space == nil || space.Limit == 0 {
					needed := resource.figures(space)
					delete(s.Named, needed[random.IntN(len(needed))].name)
				} else {
					if room := Plan(store, space, s).Room(space); room > (Policy{Limit: space.Limit}).Room(space) {
						t.Fatalf("%s with %+v and %+v has room for %d bytes", store, space, s, room)
					}
					delete(s.Named, resource.memory.name)
				}
				without := Plan(store, space, Statement{})
				with := Plan(store, space, s)
				if with.Room(space) > without.Room(space) || with.Spare(space, 0) > without.Spare(space, 0) || s.Free > 1 && with.Room(space) > s.Free/2 {
					t.Fatalf("%s with %+v and %+v: %+v, and %+v by default", store, space, s, with, without)
				}
			}
		}
	}
}

func TestNamedLimitsSetTheRoom(t *testing.T) {
	type sizes = map[string]int64
	hidden := &driver.Space{Used: 10 * mib}
	unlimited := &driver.Space{Unlimited: true}
	for name, c := range map[string]struct {
		store string
		space *driver.Space
		named sizes
		want  int64
	}{
		"quota":            {"etcd", hidden, sizes{"quota-backend-bytes": 100 * mib}, 62 * mib},
		"kine on etcd":     {"kine", hidden, sizes{"unused-disk": 1000 * mib}, HiddenBudget},
		"heap":             {"zookeeper", hidden, sizes{"heap": 600 * mib, "memory-limit": 800 * mib}, 278 * mib},
		"heap and usage":   {"zookeeper", nil, sizes{"heap": 600 * mib, "used-heap": 100 * mib, "memory-limit": 800 * mib}, 110 * mib},
		"full heap":        {"zookeeper", nil, sizes{"heap": 400 * mib, "used-heap": 350 * mib}, 1},
		"other accounts":   {"nats", hidden, sizes{"max_file_store": 100 * mib, "used-max_file_store": 40 * mib}, 20 * mib},
		"understated use":  {"nats", hidden, sizes{"max_file_store": 100 * mib, "used-max_file_store": 1}, 35 * mib},
		"disk":             {"kine", unlimited, sizes{"unused-disk": 1000 * mib}, 500 * mib},
		"memory":           {"redis", unlimited, sizes{"unused-memory": 1000 * mib}, 500 * mib},
		"memory and disk":  {"consul", unlimited, sizes{"unused-memory": 400 * mib, "unused-disk": 1000 * mib}, 200 * mib},
		"only a small one": {"consul", unlimited, sizes{"unused-disk": 10 * mib}, 5 * mib},
	} {
		if got := Plan(c.store, c.space, Statement{Named: c.named}).Room(c.space); got != c.want {
			t.Errorf("%s: room for %d, want %d", name, got, c.want)
		}
	}
}

// The data still fits if the stated limit is a tenth too high, and the stated usage a tenth too low.
func TestStatedSizesHaveAMargin(t *testing.T) {
	const limit = 300 * mib
	for store, usable := range map[string]int64{"etcd": limit, "redis": limit, "nats": limit, "other": limit, "zookeeper": limit * 2 / 3} {
		for used := int64(mib); used < usable; used += mib {
			for _, space := range []*driver.Space{nil, {Used: used}} {
				r := ResourceOf(store, space)
				stated := Statement{Named: map[string]int64{r.limit.name: limit * 11 / 10, r.usage().name: used * 9 / 10}}
				stated.Named[r.memory.name] = 10 * limit
				if room := Plan(store, space, stated).Room(space); used+room > usable {
					t.Fatalf("%s with %d MiB in use has room for %d bytes", store, used/mib, room)
				}
			}
		}
	}
}

func FuzzParseNamed(f *testing.F) {
	f.Add("heap=100,used-heap=0")
	f.Add("heap=1,,=")
	f.Fuzz(func(t *testing.T, text string) {
		named, err := ParseNamed(text)
		if err == nil && len(named) != strings.Count(text, ",")+1 {
			t.Errorf("%q lost a pair: %v", text, named)
		}
	})
}

func TestShortenedPhaseStatesNoPrecision(t *testing.T) {
	phase := load.Phase{Name: "set", For: time.Minute}
	current := Shortened(phase, 400, time.Second)
	if _, stated := current.Numbers["fraction"]; stated || strings.ContainsAny(current.Text, "±%") {
		t.Errorf("%+v", current)
	}
}
