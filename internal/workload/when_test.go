package workload

import (
	"strings"
	"testing"
)

func TestWhenOmitsPhases(t *testing.T) {
	d, err := Parse("f", []byte(`name: w
version: 1
summary: s
source: s
params:
  first: {default: 1, help: h}
  delay: {default: 0s, help: h}
keys: {space: thread}
values: {size: 1}
phases:
  - {name: a, when: $first, mix: {create: 1}, for: 2s}
  - {name: b, when: $delay, mix: {create: 1}, for: 2s, faults: [{do: delay, by: $delay, to: any, at: 0s, for: 1s}]}
  - {name: c, when: false, mix: {create: 1}, for: 2s}
require: ['b:p99<1s']
`))
	if err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct{ first, delay, want string }{{"1", "0s", "a"}, {"2", "5ms", "ab"}, {"0", "5ms", "b"}, {"0", "0s", ""}, {"-1", "5ms", ""}} {
		l, _, err := d.Bind(map[string]string{"first": c.first, "delay": c.delay})
		got := ""
		for i := 0; err == nil && i < len(l.Phases); i++ {
			got += l.Phases[i].Name
		}
		if got != c.want || c.want == "" && (err == nil || !strings.Contains(err.Error(), "when")) {
			t.Errorf("%+v: phases %q, error %v", c, got, err)
		}
	}
}
