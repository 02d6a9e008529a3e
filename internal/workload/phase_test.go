package workload

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/model/load"
)

// The key spaces used by the cases below.
const (
	own      = "space: thread"
	together = "space: shared, count: 10"
)

// withPhase returns a definition with one phase, whose fields start at line 8, column 15.
func withPhase(keys, phase string) string {
	return "name: one\nversion: 1\nsummary: s\nsource: t\nkeys: {" + keys + "}\nvalues: {size: 2000000}\nphases:\n  - {name: p, " + phase + "}\n"
}

var phaseMistakes = map[string]struct{ keys, phase, want string }{
	"locks of a thread":     {own, "ops: 1, mix: {lock: 1}", "8:28: phase p: lock chooses from locks that the threads share: it needs `space: shared`"},
	"watching a thread":     {own, "ops: 1, mix: {get: 1}, watchers: 2", "8:48: phase p: `watchers` needs `space: shared`"},
	"too many watchers":     {together, "ops: 1, mix: {get: 1}, watchers: 10001", "8:48: watchers: 10001 is not between 0 and 10000"},
	"native without a lock": {own, "ops: 1, mix: {get: 1}, native: true", "8:38: phase p: `native` needs lock or election in the mix"},
	"no transaction":        {own, "ops: 1, mix: {get: 1}, keys-per-transaction: 2", "8:60: phase p: `keys-per-transaction` needs transaction or multi in the mix: add the operation, or remove the field"},
	"one key":               {own, "ops: 1, mix: {transaction: 1}, keys-per-transaction: 1", "8:68: keys-per-transaction: 1 is not between 2 and 100"},
	"keys there are not":    {together, "ops: 1, mix: {transaction: 1}, keys-per-transaction: 11", "8:68: phase p: a transaction of 11 keys needs more than the 10 shared keys: raise `count`"},
	"think in an open loop": {own, "for: 1s, mix: {get: 1}, think: 1ms, rate: 5", "8:46: phase p: `think` (closed loop) and `rate` (open loop) cannot be combined: remove one"},
	"negative think":        {own, "for: 1s, mix: {get: 1}, think: -1ms", "8:46: think: -1ms is negative"},
	"think of what":         {own, "for: 1s, mix: {get: 1}, think: long", `8:46: think: "long" is not a duration such as 500ms, 10s or 2m`},
	"no rate":               {own, "for: 1s, mix: {get: 1}, rate: 0", "8:45: rate: 0 is not between 0.001 and 10000000"},
	"ramp from nothing":     {own, "for: 1s, mix: {get: 1}, rate-to: 5", "8:48: phase p: `rate-to` needs `rate`, the starting rate of the ramp"},
	"per of nothing":        {own, "for: 1s, mix: {get: 1}, per: total", "8:44: phase p: `per` needs `rate`"},
	"arrivals of nothing":   {own, "for: 1s, mix: {get: 1}, arrivals: poisson", "8:49: phase p: `arrivals` needs `rate`"},
	"per whom":              {own, "for: 1s, mix: {get: 1}, rate: 5, per: node", `8:53: per: "node" is not one of total, thread`},
	"arrivals of whom":      {own, "for: 1s, mix: {get: 1}, rate: 5, arrivals: often", `8:58: arrivals: "often" is not one of constant, poisson`},
	"ramp without time":     {own, "ops: 5, mix: {get: 1}, rate: 5, rate-to: 6", "8:56: phase p: a ramp needs a phase with a duration: set `for`"},
	"threads without time":  {own, "ops: 5, mix: {get: 1}, active-to: 6", "8:49: phase p: a ramp needs a phase with a duration: set `for`"},
	"no threads":            {own, "ops: 5, mix: {get: 1}, active: 0", "8:46: active: 0 is not between 1 and 1000000"},
	"steps of nothing":      {own, "for: 1s, mix: {get: 1}, rate: 5, steps: 3", "8:55: phase p: `steps` needs a ramp: set `rate-to` or `active-to`"},
	"one step":              {own, "for: 1s, mix: {get: 1}, rate: 5, rate-to: 6, steps: 1", "8:67: steps: 1 is not between 2 and 1000"},
	"some fill":             {together, "fill: true, mix: {create: 1}, active: 3", "8:53: phase p: a fill phase uses all threads: remove `active`"},
	"search without rates":  {own, "for: 1s, mix: {get: 1}, until: p99 < 1ms", "8:46: phase p: `until` needs `rate` and `rate-to`, the range to search"},
	"search with think":     {own, "for: 1s, mix: {get: 1}, until: p99 < 1ms, think: 1s", "8:46: phase p: `until` needs `rate` and `rate-to`, the range to search"},
	"search downwards":      {own, "for: 1s, mix: {get: 1}, rate: 5, rate-to: 4, until: p99 < 1ms", "8:57: phase p: `until` searches upwards: set `rate-to` above `rate`"},
	"search without time":   {own, "ops: 5, mix: {get: 1}, rate: 5, rate-to: 6, until: p99 < 1ms", "8:66: phase p: `until` needs a phase with a duration: set `for`"},
	"search with a ramp":    {own, "for: 1s, mix: {get: 1}, rate: 5, rate-to: 6, active-to: 2, until: p99 < 1ms", "8:71: phase p: `until` needs a fixed number of threads: remove `active-to`"},
	"search for nothing":    {own, "for: 1s, mix: {get: 1}, rate: 5, rate-to: 6, until: 10ms", `8:67: until: invalid latency target "10ms": want a form such as p99 < 10ms`},
	"search the wrong way":  {own, "for: 1s, mix: {get: 1}, rate: 5, rate-to: 6, until: p99 > 10ms", `8:67: until: invalid latency target "p99 > 10ms": want a form such as p99 < 10ms`},
	"unknown statistic":     {own, "for: 1s, mix: {get: 1}, rate: 5, rate-to: 6, until: p98 < 10ms", `8:67: until: "p98" is not one of p50, p90, p95, p99, p999, max, mean`},
	"search below nothing":  {own, "for: 1s, mix: {get: 1}, rate: 5, rate-to: 6, until: p99 < 0s", `8:67: until: invalid duration "0s": want a positive value such as 10ms`},
	"no such fault":         {own, "for: 9s, mix: {get: 1}, faults: [{do: burn, to: any, at: 1s}]", `8:53: do: "burn" is not one of ` + load.ActionNames().String()},
	"a fault of nobody":     {own, "for: 9s, mix: {get: 1}, faults: [{do: kill, at: 1s}]", "8:53: kill needs a target (`to`): one of " + load.Targets.String() + ", or a node number"},
	"a fault of whom":       {own, "for: 9s, mix: {get: 1}, faults: [{do: kill, to: 0, at: 1s}]", `8:63: to: "0" is not one of ` + load.Targets.String() + `, or a node number starting at 1`},
	"no faults":             {own, "for: 9s, mix: {get: 1}, faults: []", "8:39: `faults` is empty: add a fault, such as {do: kill, to: leader, at: 5s}, or remove the field"},
	"a fault of nothing":    {own, "for: 9s, mix: {get: 1}, faults: [{to: any, at: 1s}]", "8:48: a fault needs an action (`do`): one of " + load.ActionNames().String()},
	"a fault without time":  {own, "for: 9s, mix: {get: 1}, faults: [{do: kill, to: any}]", "8:48: a fault needs exactly one of `at` and `every`"},
	"a fault at two times":  {own, "for: 9s, mix: {get: 1}, faults: [{do: kill, to: any, at: 0s, every: 2s}]", "8:48: a fault needs exactly one of `at` and `every`"},
	"a fault before":        {own, "for: 9s, mix: {get: 1}, faults: [{do: kill, to: any, at: -1s}]", "8:72: at: -1s is negative"},
	"a fault after the end": {own, "for: 9s, mix: {get: 1}, faults: [{do: kill, to: any, at: 9s}]", "8:72: kill is scheduled at 9s, but the phase ends after 9s: inject it earlier, or lengthen the phase"},
	"a fault too rarely":    {own, "for: 9s, mix: {get: 1}, faults: [{do: kill, to: any, every: 1m}]", "8:75: kill is scheduled at 1m0s, but the phase ends after 9s: inject it earlier, or lengthen the phase"},
	"each at once":          {own, "for: 9s, mix: {get: 1}, faults: [{do: kill, to: each, at: 1s}]", "8:63: target `each` picks the next node on every repetition: use `every` instead of `at`"},
	"a pause of no time":    {own, "for: 9s, mix: {get: 1}, faults: [{do: pause, to: any, at: 1s}]", "8:53: pause needs a duration, such as @1s+5s (in YAML, `for: 5s`)"},
	"a fault without end":   {own, "for: 9s, mix: {get: 1}, faults: [{do: kill, to: any, every: 1s, for: 1s}]", "8:84: a fault that lasts 1s and repeats every 1s never ends: make `for` shorter than `every`"},
	"a fault at no time":    {own, "for: 9s, mix: {get: 1}, faults: [{do: kill, to: any, at: soon}]", `8:72: at: "soon" is not a duration such as 500ms, 10s or 2m, or a percentage of the phase such as 25%`},
	"a share of no time":    {own, "ops: 9, mix: {get: 1}, faults: [{do: kill, to: any, at: 10%}]", "8:71: at: 10% needs a phase with a duration (`for`): use a time such as 5s"},
	"faults in a search":    {own, "for: 9s, mix: {get: 1}, rate: 5, rate-to: 9, until: p99 < 1s, faults: [{do: kill, to: any, at: 1s}]", "8:5: phase p: faults would distort a rate search: remove `until` or `faults`"},
	"faults in a fill":      {together, "fill: true, mix: {create: 1}, faults: [{do: kill, to: any, at: 1s}]", "8:5: phase p: a fill phase cannot have faults: move them to another phase"},
	"too many bytes":        {own, "ops: 1, mix: {transaction: 1}, keys-per-transaction: 9", "8:68: phase p: a transaction of 9 keys can hold 18000000 bytes of values, above the limit of 16777216: use smaller values or fewer keys"},
}

func TestInvalidPhases(t *testing.T) {
	for name, c := range phaseMistakes {
		t.Run(name, func(t *testing.T) {
			// Most of these phases also read keys that do not exist.
			if _, err := Parse("w.yaml", []byte(withPhase(c.keys, c.phase))); err == nil || !slices.Contains(strings.Split(err.Error(), "\n"), "w.yaml:"+c.want) {
				t.Errorf("got  %v\nwant w.yaml:%s", err, c.want)
			}
		})
	}
}

func TestBindPhase(t *testing.T) {
	get := []load.Share{{Op: sample.OpGet, Weight: 1}}
	cases := map[string]struct {
		phase string
		want  load.Phase
	}{
		"transactions": {
			"ops: 1, mix: {transaction: 1}, watchers: 3",
			load.Phase{Ops: 1, Mix: []load.Share{{Op: sample.OpTransaction, Weight: 1}}, KeysPerTransaction: 2, Watchers: 3},
		},
		"a closed loop with pauses": {
			"for: 2s, mix: {get: 1}, think: 5ms, active: 1, active-to: 4, steps: 2",
			load.Phase{For: 2 * time.Second, Mix: get, Think: 5 * time.Millisecond, Active: 1, ActiveTo: 4, Steps: 2},
		},
		"no pauses": {
			"for: 2s, mix: {get: 1}, think: 0s, rate: 0.5",
			load.Phase{For: 2 * time.Second, Mix: get, Rate: 0.5, Per: load.PerTotal, Arrivals: load.ProcessConstant},
		},
		"a ramp": {
			"for: 2s, mix: {get: 1}, rate: 100, rate-to: 50, per: thread, arrivals: poisson, active: 3",
			load.Phase{For: 2 * time.Second, Mix: get, Rate: 100, RateTo: 50, Per: load.PerThread, Arrivals: load.ProcessPoisson, Active: 3},
		},
		"a search": {
			"for: 2s, mix: {get: 1}, rate: 100, rate-to: 500, until: p999<1500us",
			load.Phase{For: 2 * time.Second, Mix: get, Rate: 100, RateTo: 500, Per: load.PerTotal, Arrivals: load.ProcessConstant, Steps: 10, Until: &load.Bound{Of: "p999", Below: 1500 * time.Microsecond}},
		},
		"an open fill": {
			"fill: true, mix: {create: 1}, rate: 100",
			load.Phase{Fill: true, Mix: []load.Share{{Op: sample.OpCreate, Weight: 1}}, Rate: 100, Per: load.PerTotal, Arrivals: load.ProcessConstant},
		},
		"faults": {
			"for: 10s, mix: {get: 1}, faults: [{do: kill, to: leader, at: 10%, for: 2s}, {do: stop, to: 3, every: 4s}]",
			load.Phase{For: 10 * time.Second, Mix: get, Faulty: true, Faults: []load.PlannedFault{
				{Do: load.Kill, To: load.ToLeader, At: time.Second, For: 2 * time.Second}, {Do: load.Stop, To: "3", Every: 4 * time.Second},
			}},
		},
		"no transactions": {
			"ops: 1, mix: {transaction: 0, get: 1}, keys-per-transaction: 5",
			load.Phase{Ops: 1, Mix: []load.Share{{Op: sample.OpGet, Weight: 1}}},
		},
	}
	for name, c := range cases {
		t.Run(name, func(t *testing.T) {
			l, _, err := parsed(t, withPhase(together, c.phase)).Bind(nil)
			if err != nil {
				t.Fatal(err)
			}
			c.want.Name = "p"
			if diff := cmp.Diff(c.want, l.Phases[0]); diff != "" {
				t.Error(diff)
			}
			if err := l.Validate(); err != nil {
				t.Error(err)
			}
		})
	}
}

func TestInvalidPhaseParameters(t *testing.T) {
	source := strings.Replace(withPhase(own, "for: 1s, mix: {get: 1}, rate: $low, rate-to: 50, steps: $steps, until: $bound"), "keys:",
		"params: {low: {default: 10.0, help: h}, steps: {default: 4, help: h}, bound: {default: p99 < 10ms, help: h}}\nkeys:", 1)
	d := parsed(t, source)
	for given, want := range map[string]string{
		"low=0":     "9:45: rate (parameter low): 0 is not between 0.001 and 10000000",
		"low=50":    "9:60: phase p: `until` searches upwards: set `rate-to` above `rate`",
		"steps=1":   "9:71: steps (parameter steps): 1 is not between 2 and 1000",
		"bound=p99": `9:86: until (parameter bound): invalid latency target "p99": want a form such as p99 < 10ms`,
	} {
		name, value, _ := strings.Cut(given, "=")
		if _, _, err := d.Bind(map[string]string{name: value}); err == nil || err.Error() != "w.yaml:"+want {
			t.Errorf("%s:\ngot  %v\nwant w.yaml:%s", given, err, want)
		}
	}
}
