package workload

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/internal/model/load"
)

const grouped = `name: grouped
version: 1
summary: s
source: s
params:
  n: {default: 2, help: h}
phases:
  - {name: fill, warmup: true, mix: {create: 1}, fill: true}
  - name: one
    for: 1s
    groups:
      - {name: a, threads: $n, mix: {set: 1}, rate: 50, keys: {space: shared, count: 9}, values: {size: 10}, watchers: 1}
      - {name: b, threads: 3, mix: {get: 1}, keys: a, target: leader, watchers: 2}
  - {name: two, ops: 5, groups: [{name: b, mix: {list: 1}, watchers: 4}]}
`

func TestGroupsTakeThreadNumbersInOrder(t *testing.T) {
	d, err := Parse("f", []byte(grouped))
	if err != nil {
		t.Fatal(err)
	}
	for n, want := range map[string]struct {
		threads, watchers, first, firstWatcher int
		filler                                 string
	}{"2": {5, 5, 2, 1, "a"}, "0": {3, 4, 0, 0, "b"}} {
		bound, _, err := d.Bind(map[string]string{"n": n})
		if err != nil {
			t.Fatal(err)
		}
		var l load.Load // as a plugin receives it
		document, _ := json.Marshal(bound)
		if err := json.Unmarshal(document, &l); err != nil {
			t.Fatal(err)
		}
		if err := l.Validate(); err != nil {
			t.Fatal(err)
		}
		m := l.GroupOf(want.threads-1, want.threads)
		if l.GroupThreads() != want.threads || l.Watchers() != want.watchers || m.First != want.first || m.FirstWatcher != want.firstWatcher || m.Owner != "a" || m.Values.Size != 10 {
			t.Errorf("n=%s: %+v, want %+v", n, l.Members(0), want)
		}
		if fill := l.Phases[0].Groups; len(fill) != 1 || fill[0].Name != want.filler {
			t.Errorf("n=%s: %+v fill the keys, want %s", n, fill, want.filler)
		}
	}
}

func TestGroupsInTheHash(t *testing.T) {
	hash := func(from, to string) string {
		d, err := Parse("f", []byte(strings.Replace(grouped, from, to, 1)))
		if err != nil {
			t.Fatal(err)
		}
		return d.SHA256()
	}
	for _, c := range []struct {
		from, to string
		same     bool
	}{
		{"{name: b, mix", "{name: b, threads: 3, keys: a, mix", true},
		{"rate: 50", "rate: 50.0, target: any", true},
		{"rate: 50", "rate: 51", false},
		{"threads: 3", "threads: 4", false},
		{"leader", "followers", false},
		{"count: 9", "count: 9, length: 60", false},
		{"size: 10", "size: 11", false},
	} {
		if same := hash(c.from, c.to) == hash("", ""); same != c.same {
			t.Errorf("%s: same hash is %v", c.to, same)
		}
	}
}

func TestInvalidGroups(t *testing.T) {
	for _, c := range [][3]string{
		{"threads: 3, ", "", "group b needs `threads`"},
		{"threads: 3", "threads: -1", "13:28: threads: -1 is not between"},
		{"keys: a", "keys: c", `there is no group "c"`},
		{"keys: a", "keys: b", "group b declares no keys"},
		{"keys: a, ", "", "group b needs `keys`"},
		{"space: shared, count: 9", "space: thread", "need `space: shared`"},
		{", values: {size: 10}", "", "group a writes, so it needs `values`"},
		{"{name: b, mix", "{name: b, threads: 4, mix", "group b has a different `threads`"},
		{"{name: b, mix", "{name: b, keys: {space: thread}, mix", "group b has a different `keys`"},
		{"name: b, threads", "name: a, threads", "lists group a twice"},
		{"name: b, mix", "name: get, threads: 1, keys: a, mix", "get is the name of an operation"},
		{"ops: 5,", "ops: 5, rate: 1,", "move `rate` into a group"},
		{"fill: true", "ops: 1", "phase fill needs `groups`"},
		{"rate: 50", "rate: 50, think: 1s", "phase one, group a: `think`"},
		{"{list: 1}", "{barrier-enter: 1}", "a group cannot use it"},
		{"leader", "boss", `"boss" is not one of any, leader, followers`},
		{"threads: 3", "threads: 0", "phase two: none of its groups has a thread"},
		{"count: 9", "count: 9, length: 251", "length: 251 is not between"},
	} {
		if _, err := Parse("f", []byte(strings.Replace(grouped, c[0], c[1], 1))); err == nil || !strings.Contains(err.Error(), c[2]) {
			t.Errorf("%q: %v, want %q", c[1], err, c[2])
		}
	}
}
