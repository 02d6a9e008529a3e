package conformance

import "strconv"

// retainedRevisions is the most history that a store may exempt from compaction, as kine does.
const retainedRevisions = 1000

func compactHistory(t *trial) (string, string) {
	s := t.session()
	key := t.key("a")
	t.must("create", s.Create(t.ctx, key, nil))
	for tick := range 3 {
		value := strconv.Itoa(tick)
		t.must("set", s.Set(t.ctx, key, []byte(value)))
		compacted, err := s.CompactHistory(t.ctx, t.key(""))
		if tick == 1 && !compacted && err == nil {
			for range retainedRevisions {
				t.must("set", s.Set(t.ctx, key, []byte(value)))
			}
			compacted, err = s.CompactHistory(t.ctx, t.key(""))
		}
		t.must("compaction", err)
		if compacted != (tick > 0) {
			t.failf("tick %d of the only compacting session returned %v: every tick but the first must compact", tick+1, compacted)
		}
		t.reads(s, key, value, "a compaction")
	}
	return "keeps current values", ""
}
