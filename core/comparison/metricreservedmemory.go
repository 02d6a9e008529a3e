package comparison

import (
	"slices"
	"strings"

	"github.com/benchctl/benchctl/internal/analysis/finding"
	"github.com/benchctl/benchctl/internal/values/jvmheap"
	"github.com/benchctl/benchctl/internal/values/metric"
	"github.com/benchctl/benchctl/internal/values/phrase"
)

// A JVM fills the heap that it is given, whatever its data needs. This file keeps such memory usage
// from being ranked against that of another store.

// reservedMemory is the result of Cell.Incomparable for such a difference.
const reservedMemory = "reserved memory"

// ReservedMemory returns the setting that reserves the servers' memory, such as "heap=512m", or "".
// If a JVM flag overrides the option, the size is that of the flag.
func (r *Run) ReservedMemory() string {
	size := jvmheap.Size(r.Setup)
	if size == "" {
		return ""
	}
	return "heap=" + size
}

// ReservedMemory names the options that reserve memory in the workload's runs, such as
// "zookeeper.heap=512m", or returns "".
func (l *Workload) ReservedMemory() string {
	var options []string
	for _, s := range l.Series {
		options = append(options, reservationOf(metric.Memory, s.Rows).option)
	}
	return joinOptions(options...)
}

// Ranks reports whether the workload's series can be ranked by a metric. Different stores cannot be
// ranked by memory that a setting reserves.
func (l *Workload) Ranks(name string) bool {
	otherStore := func(r *Run) bool { return r.Store != l.Runs[0].Store }
	reserves := func(r *Run) bool { return r.ReservedMemory() != "" }
	return name != metric.Memory || !slices.ContainsFunc(l.Runs, otherStore) || !slices.ContainsFunc(l.Runs, reserves)
}

// reservation is the store of one side of a result, and the option that decides the result, if any.
type reservation struct{ store, option string }

// reservationOf returns the reservation of the rows of one setup. It is empty for other metrics than memory.
func reservationOf(name string, rows []*Row) reservation {
	if name != metric.Memory || len(rows) == 0 {
		return reservation{}
	}
	setting := rows[0].ReservedMemory()
	return reservation{rows[0].Store, phrase.If(setting != "", rows[0].Store+"."+setting)}
}

// group is equal for the sides that can be ranked against each other.
func (r reservation) group() string { return phrase.If(r.option != "", r.store) }

// against names the options that keep two sides from being ranked, or returns "".
func (r reservation) against(other reservation) string {
	if r.store == other.store {
		return ""
	}
	return joinOptions(r.option, other.option)
}

func joinOptions(options ...string) string {
	options = slices.DeleteFunc(options, func(option string) bool { return option == "" })
	slices.Sort(options)
	return strings.Join(slices.Compact(options), ", ")
}

// noteReservedMemory names the setting behind the memory usage, if the result table shows that metric.
func (s *Summary) noteReservedMemory(l *Workload) {
	shown := l.Answers.Has(metric.Memory) || slices.Contains(l.requested, metric.Memory)
	if shown && l.ReservedMemory() != "" {
		s.Notes = append(s.Notes, phrase.Capitalize(finding.StateReservedMemory(l.ReservedMemory()))+".")
	}
}
