package engine

import (
	"cmp"
	"fmt"

	"github.com/benchctl/benchctl/core/engine/internal/ledger"
	"github.com/benchctl/benchctl/core/record"
)

// heard is what watchers were told in a phase.
type heard struct {
	Watchers     int
	Told, Missed int64  // changes, by all watchers together
	Changes      int64  // that were acknowledged
	Broken       string // how the store has broken its promise; empty: it has not
}

// add adds what those of another load generator were told.
func (h *heard) add(other heard) {
	h.Watchers += other.Watchers
	h.Told += other.Told
	h.Missed += other.Missed
	h.Broken = cmp.Or(h.Broken, other.Broken)
}

func (h *heard) verdict() record.Verdict {
	v := record.Verdict{Property: propertyWatch, Result: record.Held, Checked: h.Told}
	v.Detail = fmt.Sprintf("%d watchers were told of %d changes in all, and missed %d; there were %d for each", h.Watchers, h.Told, h.Missed, h.Changes)
	if h.Broken != "" {
		v.Result, v.Detail = record.Violated, h.Broken
	}
	return v
}

// heard says whether the watchers were told what they were promised: every
// change in order, or where the driver says that watches coalesce, the last
// one of every key.
func (on *watching) heard() *heard {
	changes := on.changes()
	least, most := changes.Acknowledged, changes.Acknowledged+changes.Doubtful
	coalesces := on.engine.guarantees.WatchCoalesces
	h := &heard{Watchers: len(on.watchers), Changes: least}
	violate := func(format string, args ...any) {
		if h.Broken == "" {
			h.Broken = fmt.Sprintf(format, args...)
		}
	}
	expected := ledger.Expect(on.ledgers())
	for _, w := range on.watchers {
		told, missed := w.told.Load(), w.missed.Load()
		h.Told, h.Missed = h.Told+told, h.Missed+missed
		switch {
		case w.disorder != "":
			violate("watcher %d: %s", w.number, w.disorder)
		case told+missed > most:
			violate("watcher %d was told of %d changes and %d that it missed, and there were %d", w.number, told, missed, most)
		case on.suffers && w.broke.Load(): // it said so: what came until it began anew is counted as missed
			continue
		case !coalesces && told+missed < least:
			violate("watcher %d was told of %d changes and %d that it missed, and %d were acknowledged%s", w.number, told, missed, least, w.why())
		}
		if key := w.behind(expected); key != "" {
			violate("watcher %d was not told of the last change of %s%s", w.number, key, w.why())
		}
	}
	on.engine.missed += h.Missed
	return h
}

// why says what is known of a watcher that has missed something.
func (w *watcher) why() string {
	if w.broke.Load() {
		return ": the store or its driver ended the watch"
	}
	return ""
}

// behind returns a key whose last write the watcher was not told of.
func (w *watcher) behind(expected map[string]ledger.Expectation) string {
	for key, e := range expected {
		seen, ok := w.last[key]
		if !ok || e.Absent {
			continue
		}
		found := false
		for _, write := range e.Writes {
			found = found || seen == stamp{write.Thread, write.Number}
		}
		if !found {
			return key
		}
	}
	return ""
}
