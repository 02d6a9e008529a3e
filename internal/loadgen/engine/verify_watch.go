package engine

import (
	"cmp"
	"fmt"

	"github.com/benchctl/benchctl/internal/loadgen/verify/ledger"
	"github.com/benchctl/benchctl/internal/model/record"
)

// received summarizes the events that watchers received in a phase.
type received struct {
	Watchers     int
	Told, Missed int64  // changes received and missed, summed over all watchers
	Changes      int64  // acknowledged changes
	Uneven       bool   // the watchers of some groups expected fewer changes
	Broken       string // how the store violated its guarantee; empty if it did not
	Ended        string // which watch ended early, so that its events cannot be checked; empty if none did
}

// add merges in the results of another load generator.
func (r *received) add(other received) {
	r.Watchers += other.Watchers
	r.Told += other.Told
	r.Missed += other.Missed
	r.Broken = cmp.Or(r.Broken, other.Broken)
	r.Ended = cmp.Or(r.Ended, other.Ended)
}

func (r *received) verdict() record.Verdict {
	v := record.Verdict{Property: propertyWatch, Result: record.Held, Checked: r.Told}
	expected := fmt.Sprint(r.Changes)
	if r.Uneven {
		expected = "up to " + expected
	}
	v.Detail = fmt.Sprintf("%d watchers received %d events in total and missed %d; %s were expected per watcher", r.Watchers, r.Told, r.Missed, expected)
	switch {
	case r.Broken != "":
		v.Result, v.Detail = record.Violated, r.Broken
	case r.Ended != "": // without a checked event, the run fails as unverified
		return record.Verdict{Property: propertyWatch, Result: record.Undecided, Detail: r.Ended}
	}
	return v
}

// received checks the watch guarantee: each watcher must have received every change in order.
// If the driver declares that watches coalesce, each watcher needs to receive only the
// last change of every key.
func (on *watching) received() *received {
	coalesces := on.engine.guarantees.WatchCoalesces
	r := &received{Watchers: len(on.watchers)}
	violate := func(format string, args ...any) {
		if r.Broken == "" {
			r.Broken = fmt.Sprintf(format, args...)
		}
	}
	expected := ledger.Expect(on.ledgers())
	var of *audience
	var minEvents, maxEvents int64
	for i, w := range on.watchers {
		if w.audience != of {
			of = w.audience
			changes := on.changes(of)
			minEvents, maxEvents = changes.Acknowledged, changes.Acknowledged+changes.Doubtful
		}
		r.Uneven = r.Uneven || i > 0 && minEvents != r.Changes
		r.Changes = max(r.Changes, minEvents)
		told, missed := w.told.Load(), w.missed.Load()
		r.Told, r.Missed = r.Told+told, r.Missed+missed
		short := !coalesces && told+missed < minEvents
		key := w.behind(expected)
		switch {
		case w.disorder != "":
			violate("watcher %d: %s", w.number, w.disorder)
		case told+missed > maxEvents:
			violate("watcher %d received %d events and missed %d, but there were only %d changes", w.number, told, missed, maxEvents)
		case on.hasFaults && w.broke.Load(): // the driver reported the end; the gap already counts as missed events
			continue
		case w.broke.Load() && (short || key != ""): // the store owes no events to a watch that has ended
			r.Ended = fmt.Sprintf("watcher %d lost its connection, or the store cancelled its watch, after %d of %d events", w.number, told, minEvents)
			continue
		case short:
			violate("watcher %d received %d events and is known to have missed %d, but %d changes were acknowledged", w.number, told, missed, minEvents)
		}
		if key != "" {
			violate("watcher %d did not receive the last change of %s", w.number, key)
		}
	}
	return r
}

// behind returns a key whose last write the watcher has not received, or "".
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
