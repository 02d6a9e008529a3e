package finding

import (
	"slices"

	"github.com/benchctl/benchctl/internal/text/format"
)

// This file states the conditions under which the leader's failures were measured.

// StateTimeout returns the failure-detection timeout as in " (10 s timeout)". It returns "" if that is not
// declared, and for a crash, which some stores notice without it.
func (s FailingStore) StateTimeout(silence bool) string {
	if silence && s.Detection > 0 {
		return " (" + format.ExactDuration(s.Detection) + " timeout)"
	}
	return ""
}

// OtherTimeouts returns a sentence with the recorded settings of the stores for which
// [FailingStore.StateTimeout] has no length, or "".
func (f LeaderFailures) OtherTimeouts() string {
	var others []FailingStore
	for _, s := range f.Stores {
		if s.Silence != nil && s.Detection == 0 {
			s.Option = ""
			others = append(others, s)
		}
	}
	return stateSettings(others)
}

func stateSettings(stores []FailingStore) string {
	var settings []string
	for _, s := range stores {
		if s.Setting != "" {
			settings = append(settings, s.Label+"'s "+s.Setting+prefix(" with the option ", s.Option))
		}
	}
	if settings == nil {
		return ""
	}
	return "The wait for a silent leader is set by " + List(settings) + "."
}

// Repeats returns a clause on how often each failure was measured, or "" if none was.
func (f LeaderFailures) Repeats() string {
	var counts []int
	for _, line := range slices.Concat(f.Lines(false), f.Lines(true)) {
		r := f.Stores[line.Store].After(line.silence)
		if r != nil {
			counts = append(counts, r.Repeats)
		}
		if line.Library != nil {
			counts = append(counts, line.Library.Repeats)
		}
	}
	if counts == nil {
		return ""
	}
	if slices.Max(counts) == 1 {
		return "each failure was measured once"
	}
	return "each failure is the worst of " + CountRange(counts) + " measurements"
}

// RepeatsAndRate says how often the failures were measured, and under which load of the libraries' clients.
func (f LeaderFailures) RepeatsAndRate() string {
	if f.MixesClients() {
		return f.Repeats() + ", with " + f.LibraryLoad()
	}
	return f.Repeats() + f.LibraryRate()
}

// LibraryLoad names the libraries' clients and their rate. It names their stores too, unless all had such clients.
func (f LeaderFailures) LibraryLoad() string {
	load := f.NameClients() + f.LibraryRate()
	if !f.MixesClients() {
		return load
	}
	var stores []string
	for _, s := range f.Stores {
		if s.HasLibrary() {
			stores = append(stores, s.Label)
		}
	}
	return load + " (only on " + List(stores) + ")"
}

// LibraryRate returns the recorded rate of the libraries' clients as in " at 200 requests/s", or "".
func (f LeaderFailures) LibraryRate() string {
	var rates []string
	for _, s := range f.Stores {
		l := s.Library()
		if l != nil && l.Rate > 0 && !slices.Contains(rates, format.Number(l.Rate)) {
			rates = append(rates, format.Number(l.Rate))
		}
	}
	if rates == nil {
		return ""
	}
	return " at " + List(rates) + " requests/s"
}

// WithLoopback adds a caveat to a clause if some clients had to recover from a silence on loopback. Linux sizes a send
// buffer by the MTU, which is 64 KiB there, and some clients and servers leave a silent peer only when that buffer is full.
func (f LeaderFailures) WithLoopback(clause string) string {
	affected := func(s FailingStore) bool {
		return s.Silence != nil && s.Silence.Loopback && !s.Silence.Store.NoFailover
	}
	return clause + format.If(slices.ContainsFunc(f.Stores, affected), " (loopback prolongs a silence for some clients)")
}

// Comparable reports whether the stores went through the same failure, undisturbed.
func (f LeaderFailures) Comparable(silence bool) bool {
	return !slices.ContainsFunc(f.Stores, func(s FailingStore) bool {
		return s.Disturbed || silence && s.froze() != f.Stores[0].froze()
	})
}
