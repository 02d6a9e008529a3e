package workload

import (
	"errors"
	"fmt"
	"slices"
	"testing"
)

func positions(err error) (at []string) {
	if mistake, ok := errors.AsType[*Error](err); ok {
		for _, e := range mistake.All() {
			at = append(at, fmt.Sprintf("%d:%d", e.Line, e.Column))
		}
	}
	return at
}

func TestAllErrorsAtOnce(t *testing.T) {
	_, err := Parse("w.yaml", []byte(`name: My Load
summary: s
params:
  time: {default: 10s}
keys: {space: shared, count: many, choose: uniform, skew: 1, fan-out: 3}
values: {sise: -1}
phases:
  - name: read
    mix: {get: 9, set: 1}
    for: $time
    per: thread
    think: soon
    steps: 3
  - name: more
    mix: {get: 1}
    for: 10
answers: {figures: [p98, p97]}
`))
	want := []string{"1:1", "1:7", "4:3", "5:30", "5:59", "5:71", "6:10", "6:16", "9:10", "11:10", "12:12", "13:12", "15:10", "16:10", "17:21", "17:26"}
	if got := positions(err); !slices.Equal(got, want) {
		t.Errorf("errors at %v, want %v:\n%v", got, want, err)
	}
}

func TestCheckFindsMissingKeys(t *testing.T) {
	const shared, thread, fill = "space: shared, count: 9", "space: thread", "{name: f, warmup: true, mix: {create: 1}, fill: true}, "
	phase := func(name, mix string) string { return "{name: " + name + ", ops: 9, mix: {" + mix + "}}, " }
	warmUp := func(mix string) string { return phase("w, warmup: true", mix) }
	groups := func(keys string) string {
		return "{name: p, ops: 9, groups: [{name: a, threads: 1, mix: {put: 1}, keys: {" + shared + "}}, {name: b, threads: 1, mix: {get: 1}" + keys + "}]}"
	}
	for name, c := range map[string]struct {
		keys, phases     string
		errors, warnings int
	}{
		"reads without a fill":        {shared, phase("p", "get: 9, set: 1"), 1, 0},
		"transactions without a fill": {shared, phase("p", "transaction: 1") + phase("q", "multi: 1"), 2, 0},
		"a fill":                      {shared, fill + phase("p", "get: 1"), 0, 0},
		"a fill that comes late":      {shared, phase("p", "get: 1") + fill, 1, 0},
		"two fills":                   {shared, fill + "{name: p, mix: {create: 1}, fill: true}", 1, 0},
		"create instead of a fill":    {shared, warmUp("create: 1") + phase("p", "get: 1"), 1, 0},
		"put instead of a fill":       {shared, warmUp("put: 1") + phase("p", "get: 1"), 0, 0},
		"only some operations fail":   {shared, phase("p", "get: 1, create: 1"), 0, 1},
		"only the warm-up fails":      {shared, warmUp("get: 1") + phase("p", "put: 1"), 0, 1},
		"the latest keys":             {shared + ", choose: latest", phase("p", "get: 1, create: 1"), 0, 0},
		"deletes of shared keys":      {shared, fill + phase("p", "delete: 1"), 1, 0},
		"deletes of own keys":         {shared, phase("p", "create: 1") + phase("q", "delete: 1"), 0, 0},
		"no keys needed":              {shared, phase("p", "lock: 1, list: 1"), 0, 0},
		"a thread without keys":       {thread, phase("p", "set: 1, delete: 1"), 1, 0},
		"create in the mix":           {thread, phase("p", "get: 1, create: 1"), 0, 0},
		"put in the mix":              {thread, phase("p", "get: 1, put: 1"), 0, 1},
		"put earlier":                 {thread, phase("p", "put: 1") + phase("q", "get: 1"), 0, 0},
		"keys of the warm-up":         {thread, warmUp("create: 1") + phase("p", "get: 1"), 1, 0},
		"a tree without keys":         {thread + ", depth: 1", phase("p", "list: 1"), 1, 0},
		"keys of another group":       {shared, groups(", keys: a"), 0, 0},
		"a group with other keys":     {shared, groups(""), 0, 1},
	} {
		t.Run(name, func(t *testing.T) {
			warnings, err := parsed(t, "{name: w, version: 1, summary: s, source: s, values: {size: 1}, keys: {"+c.keys+"}, phases: ["+c.phases+"]}").Check(nil)
			if len(positions(err)) != c.errors || len(warnings) != c.warnings {
				t.Errorf("error %v, warnings %q", err, warnings)
			}
		})
	}
}
