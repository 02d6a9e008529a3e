package explain

import (
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/internal/model/profiles"
	"github.com/benchctl/benchctl/internal/model/record"
)

// server is a model of a store under two seconds of writes from ten threads.
type server struct {
	rate, fsync, commitsPerWrite, gcPause, compactionSleep, encode float64
	extra                                                          bool // has a metric that the baseline lacks
}

var usual = server{rate: 5000, fsync: 4e-4, gcPause: 2e-5, compactionSleep: 0.01, encode: 1e-6}

func (s server) run(random *rand.Rand, block int, drift float64) Phase {
	noise := func() float64 { return math.Exp(0.15 * random.NormFloat64()) }
	speed := drift * noise()
	ops := 2 * s.rate * speed
	r := Phase{Block: block, Ops: ops, Writes: ops, Seconds: 2, Mean: 20 / ops, P99: 60 / ops}
	add := func(kind record.MetricKind, topic, name, label, unit string, value, count float64) {
		r.Catalog = append(r.Catalog, record.ServerMetric{Name: name, Kind: kind, Unit: unit, Topic: topic, Label: label})
		r.Readings = append(r.Readings, record.ServerPhase{Node: "n1", Metric: name, Value: value, Count: count})
	}
	add(record.Histogram, "disk", "wal_fsync", "WAL fsync time", seconds, ops/5*s.fsync*noise()/speed, ops/5)
	add(record.Counter, "batching", "backend_commits", "backend commits", "", 20+ops*s.commitsPerWrite, 0)
	add(record.Histogram, "memory", "gc_pause", "GC pause", seconds, 10*s.gcPause*noise(), 10)
	add(record.Counter, "consensus", "leader_changes", "leader changes", "", float64(random.IntN(10)/9), 0)
	pause := 0.015 * noise() / speed
	add(record.Histogram, "compaction", "compaction_pause", "compaction pause", seconds, 30*pause, 30)
	add(record.Histogram, "compaction", "compaction_duration", "compaction duration", seconds, 30*(pause+s.compactionSleep), 1)
	for i := range 30 {
		add(record.Counter, fmt.Sprint("topic", i%5), fmt.Sprint("noise", i), "events", "", ops*noise(), 0)
	}
	if s.extra {
		add(record.Counter, "leases", "extra", "extras", "", 100*ops, 0)
	}
	encode, rest := int64(1e9*ops*s.encode*noise()), int64(1e9*ops*1e-4*noise())
	r.Profiles = map[string]profiles.Table{"cpu": {Unit: "nanoseconds", Total: encode + rest, Functions: map[string]profiles.Value{
		"example.com/db.encode": {Cumulative: encode}, "example.com/db.put": {Cumulative: encode + rest/20}, "main.main": {Cumulative: encode + rest},
	}}}
	return r
}

func experiment(seed uint64, repeats int, other server) []Case {
	random := rand.New(rand.NewPCG(seed, 1))
	var c Case
	for block := range repeats {
		drift := math.Exp(0.15 * random.NormFloat64())
		c.Sides[0], c.Sides[1] = append(c.Sides[0], usual.run(random, block, drift)), append(c.Sides[1], other.run(random, block, drift))
	}
	return []Case{c}
}

func TestTheCauseComesFirst(t *testing.T) {
	for _, c := range []struct {
		first   string // empty if nothing should be listed
		repeats int
		change  func(*server)
	}{
		{"backend commits per write rose", 4, func(s *server) { s.rate, s.commitsPerWrite = 1000, 1 }},
		{"mean WAL fsync time rose", 4, func(s *server) { s.rate, s.fsync = 450, 0.01 }},
		{"mean gap between compaction pauses fell", 4, func(s *server) { s.compactionSleep = 0 }},
		{"CPU time per operation in db.encode rose", 4, func(s *server) { s.encode = 1e-4 }},
		{"", 6, func(s *server) { s.gcPause *= 20 }},
		{"", 6, func(s *server) { s.extra = true }},
		{"", 3, func(s *server) { s.commitsPerWrite = 1 }},
	} {
		other, right := usual, 0
		c.change(&other)
		for seed := range uint64(40) {
			found, _ := Find(experiment(seed, c.repeats, other))
			if len(found) == 0 && c.first == "" || len(found) > 0 && c.first != "" && strings.HasPrefix(found[0].Text, c.first) {
				right++
			}
		}
		if right < 36 {
			t.Errorf("%+v: %q is first in %d of 40 experiments", other, c.first, right)
		}
	}
}

func TestFalsePositiveRate(t *testing.T) {
	const experiments = 200
	for _, repeats := range []int{4, 6} {
		alarms := 0
		for seed := range uint64(experiments) {
			if found, _ := Find(experiment(seed, repeats, usual)); len(found) > 0 {
				alarms++
			}
		}
		t.Logf("%d repeats: %d of %d", repeats, alarms, experiments)
		if alarms > experiments/20 {
			t.Errorf("%d repeats: identical sides have findings in %d of %d experiments", repeats, alarms, experiments)
		}
	}
}

func TestTimerEventsAreAConsequence(t *testing.T) {
	slow := usual
	slow.rate, slow.fsync = 200, 0.02
	found, _ := Find(experiment(1, 6, slow))
	if len(found) < 2 || found[0].Consequence || found[len(found)-1].Name != "backend_commits" || !found[len(found)-1].Consequence {
		t.Errorf("found %+v", found)
	}
}

func TestNodesAndFolding(t *testing.T) {
	var c Case
	for side, slowest := range []float64{0.001, 0.02} {
		for block := range Fewest {
			r := Phase{Block: block, Ops: 200, Writes: 100, Reads: 100, Seconds: 2, Mean: slowest, Catalog: []record.ServerMetric{
				{Name: "fsync", Kind: record.Histogram, Unit: seconds, Topic: "disk", Label: "fsync time"},
				{Name: "pages", Kind: record.Counter, Topic: "disk", Label: "pages"},
			}}
			for _, fsync := range []float64{0.001, slowest} {
				r.Readings = append(r.Readings, record.ServerPhase{Metric: "fsync", Value: 90 * fsync, Count: 90},
					record.ServerPhase{Metric: "pages", Value: float64(100 + 100*side)})
			}
			c.Sides[side] = append(c.Sides[side], r)
		}
	}
	found, compared := Find([]Case{c})
	if len(found) != 1 || len(found[0].Related) != 1 || compared != 2 {
		t.Fatalf("found %+v among %d", found, compared)
	}
	want := []string{"mean fsync time rose from 1.00 ms to 20.0 ms", "pages per write rose from 2.00 to 4.00"}
	if got := []string{found[0].Text, found[0].Related[0].Text}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestCountersPerOperation(t *testing.T) {
	counter := func(topic, name, label string) record.ServerMetric {
		return record.ServerMetric{Name: name, Kind: record.Counter, Topic: topic, Label: label}
	}
	applies, proposals := counter("requests", "applies", "applied proposals"), counter("consensus", "proposals", "proposals")
	for name, test := range map[string]struct {
		catalog []record.ServerMetric // the first metric is 100 on each of three nodes
		want    float64
	}{
		"a Raft index":               {[]record.ServerMetric{proposals, applies}, 100. / 100},
		"the applied index":          {[]record.ServerMetric{applies}, 100. / 400},
		"proposals of three leaders": {[]record.ServerMetric{proposals}, 300. / 100},
		"fsyncs":                     {[]record.ServerMetric{counter("batching", "wal_fsyncs", "WAL fsyncs"), applies}, 300. / 100},
		"ranges":                     {[]record.ServerMetric{counter("requests", "ranges", "range reads")}, 300. / 400},
		"socket reads":               {[]record.ServerMetric{counter("batching", "socket_reads", "socket reads")}, 300. / 400},
		"read indexes":               {[]record.ServerMetric{counter("consensus", "slow_read_indexes", "slow read indexes")}, 300. / 300},
	} {
		r := Phase{Ops: 400, Writes: 100, Reads: 300, Seconds: 1, Catalog: test.catalog}
		r.Readings = slices.Repeat([]record.ServerPhase{{Metric: test.catalog[0].Name, Value: 100}}, 3)
		if signals := metricsOf(0, Case{Sides: [2][]Phase{{r}, {r}}}); len(signals) != 1 || signals[0].values[0][0] != test.want {
			t.Errorf("%s: %+v, want the value %v", name, signals, test.want)
		}
	}
}

// The readings are from etcd 3.5.15 and 3.5.16 on a busy machine. The fourth repeat is a copy
// of the noisiest one.
func TestCompactionWithoutGaps(t *testing.T) {
	var c Case
	for side, runs := range [2][][2]float64{
		{{7.468, 8.648}, {4.74, 5.778}, {2.062, 3.013}, {7.468, 8.648}},
		{{5.2, 5.249}, {3.998, 4.049}, {4.431, 4.484}, {5.2, 5.249}},
	} {
		for block, took := range runs {
			r := Phase{Block: block, Ops: 4000, Seconds: 8, Mean: 0.01}
			for i, name := range []string{"compaction_pause", "compaction_duration"} {
				r.Catalog = append(r.Catalog, record.ServerMetric{Name: name, Kind: record.Histogram, Unit: seconds, Topic: "compaction"})
				r.Readings = append(r.Readings, record.ServerPhase{Metric: name, Value: took[i], Count: []float64{84, 1}[i]})
			}
			c.Sides[side] = append(c.Sides[side], r)
		}
	}
	if found, _ := Find([]Case{c}); len(found) != 1 || found[0].Text != "mean gap between compaction pauses fell from 13.2 ms to 595 µs" {
		t.Errorf("found %+v", found)
	}
}
