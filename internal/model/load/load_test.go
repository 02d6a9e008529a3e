package load

import (
	"encoding/json"
	"math"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/benchctl/benchctl/core/sample"
)

// everything returns a load that uses as many fields as one load can.
func everything() *Load {
	return &Load{
		Name: "w", Version: 1,
		Keys:   Keys{Space: SpaceShared, Choose: ChooseZipfian, Count: 10, Skew: 0.99, Depth: 2, FanOut: 3},
		Values: Values{Sizes: []SizeShare{{9, 0.25}, {100, 0.75}}, Compressible: 20},
		Phases: []Phase{
			{Name: "fill", Warmup: true, Mix: []Share{{sample.OpCreate, 1}}, Fill: true},
			{
				Name: "ramp", Mix: []Share{{sample.OpTransaction, 0.5}, {sample.OpLock, 0.5}}, For: time.Second,
				Rate: 10, RateTo: 20, Per: PerThread, Arrivals: ProcessPoisson, Steps: 3, Active: 1, ActiveTo: 5,
				KeysPerTransaction: 3, Watchers: 2,
			},
			{
				Name: "search", Mix: []Share{{sample.OpGet, 1}}, For: time.Second,
				Rate: 10, RateTo: 20, Per: PerTotal, Arrivals: ProcessConstant, Steps: 8, Until: &Bound{"p99", time.Millisecond},
			},
			{Name: "closed", Mix: []Share{{sample.OpGet, 1}}, Ops: 7, Think: time.Millisecond},
		},
	}
}

func TestLoadJSONRoundTrip(t *testing.T) {
	document, err := json.Marshal(everything())
	if err != nil {
		t.Fatal(err)
	}
	var got *Load
	if err := json.Unmarshal(document, &got); err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff(everything(), got); diff != "" {
		t.Error(diff)
	}
	if err := got.Validate(); err != nil {
		t.Error(err)
	}
}

// TestValidate covers invalid loads that no workload file could produce.
func TestValidate(t *testing.T) {
	const ramp, search, closed = 1, 2, 3
	cases := map[string]struct {
		spoil func(l *Load)
		want  string
	}{
		"space":           {func(l *Load) { l.Keys.Space = "" }, `keys: space: "" is not one of thread, shared`},
		"choice":          {func(l *Load) { l.Keys.Choose = "x" }, `keys: choose: "x" is not one of sequential, uniform, zipfian, latest, hotspot, scrambled-zipfian`},
		"count":           {func(l *Load) { l.Keys.Count = -1 }, "keys: count: -1 is not between 1 and 100000000"},
		"no count":        {func(l *Load) { l.Keys.Count = 0 }, "keys: a shared key space needs `count`, the number of keys that all threads share"},
		"no skew":         {func(l *Load) { l.Keys.Skew = 0 }, "keys: zipfian needs a skew above 0"},
		"skew":            {func(l *Load) { l.Keys.Skew = math.NaN() }, "keys: skew: NaN is not between 0.001 and 100"},
		"skew of others":  {func(l *Load) { l.Keys.Choose = ChooseUniform }, "keys: `skew` applies only to zipfian, scrambled-zipfian and latest, not to uniform: remove it"},
		"no hotspot":      {func(l *Load) { l.Keys.Choose, l.Keys.Skew = ChooseHotspot, 0 }, "keys: hotspot needs hot-keys and hot-ops above 0"},
		"hotspot":         {func(l *Load) { l.Keys.HotOps = 5 }, "keys: `hot-ops` applies only to hotspot, not to zipfian: remove it"},
		"depth":           {func(l *Load) { l.Keys.Depth = 17 }, "keys: depth: 17 is not between 0 and 16"},
		"no fan-out":      {func(l *Load) { l.Keys.FanOut = 0 }, "keys: `depth` needs `fan-out`, the number of subdirectories per directory"},
		"no depth":        {func(l *Load) { l.Keys.Depth = 0 }, "keys: `fan-out` needs `depth`, the number of directory levels in the key tree"},
		"size":            {func(l *Load) { l.Values = Values{Size: -1} }, "values: size: -1 is not between 0 and 16777216"},
		"size-to":         {func(l *Load) { l.Values = Values{Size: 5, SizeTo: 4} }, "values: size-to: 4 is less than size, which is 5"},
		"size and sizes":  {func(l *Load) { l.Values.Size = 4 }, "values: `size` and `sizes` cannot be combined: remove one"},
		"no sizes":        {func(l *Load) { l.Values.Sizes = []SizeShare{} }, "values: the fractions of sizes sum to 0, not 1"},
		"sizes of half":   {func(l *Load) { l.Values.Sizes[0].Weight = 0.5 }, "values: the fractions of sizes sum to 1.25, not 1"},
		"sizes backwards": {func(l *Load) { l.Values.Sizes[0].Size = 100 }, "values: `sizes` must be in ascending order, but 100 comes after 100"},
		"no share":        {func(l *Load) { l.Values.Sizes[0].Weight = 0 }, "values: `sizes`: size 9 has the invalid fraction 0"},
		"a size":          {func(l *Load) { l.Values.Sizes[1].Size = 1 << 30 }, "values: sizes: 1073741824 is not between 0 and 16777216"},
		"compressible":    {func(l *Load) { l.Values.Compressible = 101 }, "values: compressible: 101 is not between 0 and 100"},
		"no phases":       {func(l *Load) { l.Phases = nil }, "the workload has 0 phases: want 1 to 100"},
		"two ends":        {func(l *Load) { l.Phases[ramp].Ops = 4 }, "phase ramp: exactly one of `for`, `ops` and `fill` must be set"},
		"negative end":    {func(l *Load) { l.Phases[closed].Ops = -4 }, "phase closed: exactly one of `for`, `ops` and `fill` must be set"},
		"mix":             {func(l *Load) { l.Phases[closed].Mix = nil }, "phase closed: the mix is empty: name at least one operation"},
		"half a mix":      {func(l *Load) { l.Phases[closed].Mix[0].Weight = 0.5 }, "phase closed: the fractions of the mix sum to 0.5, not 1"},
		"no weight":       {func(l *Load) { l.Phases[closed].Mix[0].Weight = math.NaN() }, "phase closed: the mix gives get the invalid fraction NaN"},
		"operation":       {func(l *Load) { l.Phases[closed].Mix[0].Op = 99 }, "phase closed: the mix gives op-99 the invalid fraction 1"},
		"watch":           {func(l *Load) { l.Phases[closed].Mix[0].Op = sample.OpWatch }, "phase closed: watch cannot be used in a mix: set `watchers` in the phase to the number of watching sessions"},
		"fill":            {func(l *Load) { l.Phases[0].Mix[0].Op = sample.OpPut }, "phase fill: fill only creates keys: its mix can only be {create: 1}"},
		"lock":            {func(l *Load) { l.Keys.Space, l.Keys.Count, l.Phases = SpaceThread, 0, l.Phases[ramp:] }, "phase ramp: lock chooses from locks that the threads share: it needs `space: shared`"},
		"watchers":        {func(l *Load) { l.Phases[closed].Watchers = -1 }, "phase closed: watchers: -1 is not between 0 and 10000"},
		"transaction":     {func(l *Load) { l.Phases[ramp].KeysPerTransaction = 0 }, "phase ramp: the operation transaction needs the field `keys-per-transaction`"},
		"transactions":    {func(l *Load) { l.Phases[closed].KeysPerTransaction = 2 }, "phase closed: `keys-per-transaction` needs transaction or multi in the mix: add the operation, or remove the field"},
		"think":           {func(l *Load) { l.Phases[closed].Think = -1 }, "phase closed: think: -1ns is negative"},
		"think and rate":  {func(l *Load) { l.Phases[ramp].Think = 1 }, "phase ramp: `think` (closed loop) and `rate` (open loop) cannot be combined: remove one"},
		"rate":            {func(l *Load) { l.Phases[ramp].Rate = math.Inf(1) }, "phase ramp: rate: +Inf is not between 0.001 and 10000000"},
		"per":             {func(l *Load) { l.Phases[ramp].Per = "" }, `phase ramp: per: "" is not one of total, thread`},
		"arrivals":        {func(l *Load) { l.Phases[ramp].Arrivals = "x" }, `phase ramp: arrivals: "x" is not one of constant, poisson`},
		"no rate":         {func(l *Load) { l.Phases[ramp].Rate = 0 }, "phase ramp: `rate-to` needs `rate`, the starting rate of the ramp"},
		"steps":           {func(l *Load) { l.Phases[ramp].Steps = 1 }, "phase ramp: steps: 1 is not between 2 and 1000"},
		"steps of what":   {func(l *Load) { l.Phases[closed].Steps = 2 }, "phase closed: `steps` needs a ramp: set `rate-to` or `active-to`"},
		"active":          {func(l *Load) { l.Phases[ramp].Active = -1 }, "phase ramp: active: -1 is not between 1 and 1000000"},
		"bound":           {func(l *Load) { l.Phases[search].Until.Of = "p42" }, "phase search: `until` needs a statistic (one of p50, p90, p95, p99, p999, max, mean) and a latency above 0"},
		"bound of time":   {func(l *Load) { l.Phases[search].Until.Below = 0 }, "phase search: `until` needs a statistic (one of p50, p90, p95, p99, p999, max, mean) and a latency above 0"},
		"tries":           {func(l *Load) { l.Phases[search].Steps = 0 }, "phase search: `until` needs `steps`, the number of rates to try"},
	}
	for name, c := range cases {
		t.Run(name, func(t *testing.T) {
			l := everything()
			c.spoil(l)
			if err := l.Validate(); err == nil || err.Error() != c.want {
				t.Errorf("got  %v\nwant %s", err, c.want)
			}
		})
	}
}

func TestDuration(t *testing.T) {
	l := &Load{Phases: []Phase{{For: time.Second}, {For: 2 * time.Second, Steps: 7, Until: &Bound{}}, {For: time.Second, Steps: 3}}}
	if total, others := l.Duration(); total != 16*time.Second || others {
		t.Errorf("%v, others %v", total, others)
	}
	l.Phases = append(l.Phases, Phase{Fill: true})
	if total, others := l.Duration(); total != 16*time.Second || !others {
		t.Errorf("%v, others %v", total, others)
	}
}
