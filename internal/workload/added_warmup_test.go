package workload

import (
	"fmt"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/internal/model/load"
)

const (
	threadKeys = "name: n\nversion: 1\nvalues: {size: 5}\nkeys: {space: thread}\nphases:\n"
	sharedKeys = "name: n\nversion: 1\nvalues: {size: 5}\nkeys: {space: shared, count: 9}\nphases:\n"
	filledKeys = sharedKeys + "- " + fillPhase + "\n"
)

// outline lists the phases of a load, with the operations and the rate of each added one.
func outline(l *load.Load) string {
	var phases []string
	for _, p := range l.Phases {
		if !strings.HasSuffix(p.Name, addedSuffix) {
			phases = append(phases, p.Name)
			continue
		}
		text := fmt.Sprintf("%v", (&load.Load{Phases: []load.Phase{p}}).Ops())
		if rate := l.Offered(p, 1); rate > 0 {
			text += fmt.Sprint("@", rate)
		}
		phases = append(phases, text)
	}
	return strings.Join(phases, " ")
}

func TestAddedWarmUps(t *testing.T) {
	for name, c := range map[string]struct{ source, want string }{
		"each new operation": {
			filledKeys + "- {name: a, mix: {put: 1}, for: 1s}\n- {name: b, mix: {get: 1}, ops: 5}\n- {name: c, mix: {put: 1, get: 1}, total-ops: 5}",
			"fill [put] a [get] b c",
		},
		"own keys of threads": {
			threadKeys + "- {name: a, mix: {create: 1}, ops: 5}\n- {name: b, mix: {set: 1}, ops: 5}\n- {name: c, mix: {delete: 1}, ops: 5}",
			"[create] a [create set] b [create] c",
		},
		"deletes keep their keys": {sharedKeys + "- {name: a, mix: {create: 1}, ops: 5}\n- {name: b, mix: {delete: 1}, ops: 5}", "[create] a [create] b"},
		"puts of new keys":        {sharedKeys + "- {name: a, mix: {put: 1}, ops: 5}", "[create] a"},
		"a measured fill":         {sharedKeys + "- {name: a, mix: {create: 1}, fill: true}\n- {name: b, mix: {put: 1}, ops: 5}", "[create] a [put] b"},
		"sequential keys":         {sharedKeys + "- {name: a, mix: {create-sequential: 1}, ops: 5}", "[create] a"},
		"a ramp":                  {threadKeys + "- {name: a, mix: {create: 1}, for: 1s, rate: 10, rate-to: 99, steps: 2}", "[create]@10 a"},
		"a search":                {threadKeys + "- {name: a, mix: {create: 1}, for: 1s, rate: 10, rate-to: 99, until: p99 < 1s}", "[create]@10 a"},
		"watchers":                {filledKeys + "- {name: a, mix: {set: 1}, for: 1s}\n- {name: b, mix: {set: 1}, for: 1s, watchers: 2}", "fill [set] a [set watch] b"},
		"only waiting":            {threadKeys + "- {name: a, mix: {expire: 1}, ops: 1}", "a"},
		"after faults": {
			filledKeys + "- {name: a, mix: {set: 1}, for: 9s, faults: [{do: kill, to: leader, at: 1s}]}\n- {name: b, mix: {get: 1}, for: 1s}",
			"fill [set] a b",
		},
		"after leased keys": {threadKeys + "- {name: a, mix: {create-leased: 1}, ops: 5}\n- {name: b, mix: {get: 1}, ops: 5}", "[create-leased] a b"},
		"groups": {
			filledKeys + "- {name: a, for: 1s, groups: [{name: g, threads: auto, mix: {set: 1}, rate: 7}, {name: h, threads: 1, mix: {list: 1}, rate: 1}]}",
			"fill [set list]@8 a",
		},
	} {
		t.Run(name, func(t *testing.T) {
			d := parsed(t, c.source)
			params := map[string]string{paramWarmUp: "auto:2s-3m"}
			l, _, err := d.Bind(params)
			if err != nil {
				t.Fatal(err)
			}
			if got := outline(l); got != c.want {
				t.Errorf("phases: %s, want %s", got, c.want)
			}
			err = l.Validate()
			if err != nil {
				t.Error(err)
			}
			fatal, partial := d.missingKeys(l)
			if len(fatal)+len(partial) > 0 {
				t.Errorf("missing keys: %v %v", fatal, partial)
			}
			for _, params := range []map[string]string{nil, {paramWarmUp: "0s"}} {
				l, _, err = d.Bind(params)
				if err != nil || l.WarmsUpUntilSteady() {
					t.Errorf("parameters %v add a warm-up, or fail: %v", params, err)
				}
			}
		})
	}
}

func TestAddedWarmUpParameter(t *testing.T) {
	const measured = "- {name: a, mix: {get: 1}, ops: 5}"
	if parsed(t, filledKeys+"- {name: w, warmup: true, mix: {get: 1}, for: 1s}\n"+measured).Takes(paramWarmUp) {
		t.Error("a workload with its own warm-up takes another")
	}
	unfilled := parsed(t, sharedKeys+measured)
	for _, value := range []string{"-1s", "soon", "auto:2s-1s", "2000000h"} {
		_, _, err := unfilled.Bind(map[string]string{paramWarmUp: value})
		if err == nil {
			t.Errorf("warmup=%s is accepted", value)
		}
	}
	_, without := unfilled.Check(nil)
	warnings, with := unfilled.Check(map[string]string{paramWarmUp: "1s"})
	if with == nil || fmt.Sprint(with) != fmt.Sprint(without) || len(warnings) > 0 {
		t.Errorf("the warm-up changes the check from %v to %v %q", without, with, warnings)
	}
}
