package conformance

import (
	"bytes"
	"fmt"
	"slices"
	"strconv"
	"sync/atomic"

	"github.com/benchctl/benchctl/internal/deploy/client"
)

const provenRange = "reads pages from one snapshot"

func readsRange(t *trial) (string, string) {
	s := t.session()
	var all []string
	for i := range 7 {
		key := t.key("in/" + strconv.Itoa(i))
		t.must("create", s.Create(t.ctx, key, key))
		all = append(all, string(key))
	}
	t.must("create", s.Create(t.ctx, t.key("inner/0"), nil))
	t.current(s)
	for _, limit := range []int{0, 1, 5, 7, 9} {
		want := all
		if limit > 0 {
			want = all[:min(limit, len(all))]
		}
		for _, pageSize := range []int{0, 1, 3, 7} {
			what := fmt.Sprintf("range with limit %d and page size %d", limit, pageSize)
			keys, values, err := s.Range(t.ctx, t.key("in/"), limit, pageSize)
			t.must(what, err)
			if !slices.Equal(keys, want) {
				t.failf("%s returned %d keys, want the first %d in ascending order: %s", what, len(keys), len(want), some(keys))
			}
			for i, key := range keys {
				if string(values[i]) != key {
					t.failAt(key, "%s returned the wrong value %s for %s", what, shown(values[i]), key)
				}
			}
		}
	}
	keys, _, err := s.Range(t.ctx, t.key("empty/"), 0, 2)
	t.must("range of an empty prefix", err)
	if len(keys) > 0 {
		t.failf("range of an empty prefix returned %s", some(keys))
	}
	return provenRange, ""
}

// rangeSnapshot reads ranges while a writer repeatedly writes an increasing counter to all
// keys, in ascending key order. In a consistent snapshot, no key has a higher counter than
// the key before it.
func rangeSnapshot(t *trial) (string, string) {
	const ranges = 20
	all := t.sessions(2)
	keys := t.numbered(all[0], 4, "0")
	t.current(all[1])
	var done atomic.Bool
	t.together(all, func(i int, s *client.Session) {
		defer done.Store(true)
		for count := 1; i == 0 && !done.Load(); count++ { // session 0 writes until the other session has read its ranges
			for _, key := range keys {
				t.must("set", s.Set(t.ctx, key, fmt.Appendf(nil, "%09d", count)))
			}
		}
		for n := 0; n < ranges && !done.Load(); n++ {
			_, values, err := s.Range(t.ctx, t.key(""), 0, 1)
			t.must("range", err)
			if len(values) != len(keys) || !slices.IsSortedFunc(values, func(a, b []byte) int { return bytes.Compare(b, a) }) {
				t.failf("a range in pages returned the values %q, which the %d keys never had at the same time", values, len(keys))
			}
		}
	})
	return provenRange, fmt.Sprintf("%d ranges in pages, concurrent with writes", ranges)
}
