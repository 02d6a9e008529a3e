package workload

import (
	"strings"
	"testing"
	"time"
)

const withHold = `name: jobs
version: 1
threads: auto
keys: {space: shared, count: 10}
values: {size: 8}
phases:
  - {name: jobs, for: 1s, mix: {lock: 1}, hold: 5ms, rate: 200}
`

func TestHoldAndAutomaticThreads(t *testing.T) {
	d, err := Parse("f", []byte(withHold))
	if err != nil {
		t.Fatal(err)
	}
	l, _, err := d.Bind(map[string]string{"warmup": "1s"})
	if err != nil || l.Phases[0].HoldFor != 5*time.Millisecond || l.Phases[1].HoldFor != 5*time.Millisecond {
		t.Fatalf("%+v: %v", l, err)
	}
	for _, c := range []struct{ from, to, problem string }{ // if a case expects no error, its edit must change the hash
		{"hold: 5ms", "hold: 6ms", ""},
		{"threads: auto\n", "", ""},
		{"lock: 1", "election: 1", ""},
		{"lock: 1", "lock: 0, create: 1", ""},
		{"lock: 1", "create: 1", "`hold` needs lock or election"},
		{"hold: 5ms", "hold: -5ms", "negative"},
		{"threads: auto", "threads: 8", "can only be auto"},
		{"rate: 200", "rate: 200, per: thread", "needs the total rate"},
		{"mix: {lock: 1}, hold: 5ms, rate: 200", "groups: [{name: a, threads: 1, mix: {lock: 1}, hold: 5ms}]", "move `threads` into a group"},
	} {
		changed, err := Parse("f", []byte(strings.Replace(withHold, c.from, c.to, 1)))
		if c.problem == "" && (err != nil || changed.SHA256() == d.SHA256()) || c.problem != "" && (err == nil || !strings.Contains(err.Error(), c.problem)) {
			t.Errorf("%s: error %v, want %q", c.to, err, c.problem)
		}
	}
}
