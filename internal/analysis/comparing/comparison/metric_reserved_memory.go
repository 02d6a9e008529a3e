package comparison

import (
	"slices"
	"strings"

	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/model/storeoption"
)

// A JVM fills the heap that it is given, whatever its data needs. This file keeps such memory usage
// from being ranked against that of another store.

// ReservedMemory is the result of difference.Cell.Incomparable for such a difference.
const ReservedMemory = "reserved memory"

// ReservedMemory returns the setting that reserves the servers' memory, such as "heap=512m", or "".
// If a JVM flag overrides the option, the size is that of the flag.
func (r *ComparedRun) ReservedMemory() string {
	size := storeoption.HeapSize(r.Setup)
	if size == "" {
		return ""
	}
	return "heap=" + size
}

// ReservedMemory names the options that reserve memory in the workload's runs, such as
// "zookeeper.heap=512m", or returns "".
func (w *Workload) ReservedMemory() string {
	var options []string
	for _, s := range w.Series {
		options = append(options, ReservationOf(metric.Memory, s.Rows).option)
	}
	return JoinOptions(options...)
}

// Ranks reports whether the workload's series can be ranked by a metric. Different stores cannot be
// ranked by memory that a setting reserves.
func (w *Workload) Ranks(name string) bool {
	otherStore := func(r *ComparedRun) bool { return r.Store != w.Runs[0].Store }
	reserves := func(r *ComparedRun) bool { return r.ReservedMemory() != "" }
	return name != metric.Memory || !slices.ContainsFunc(w.Runs, otherStore) || !slices.ContainsFunc(w.Runs, reserves)
}

// Reservation is the store of one side of a result, and the option that decides the result, if any.
type Reservation struct{ store, option string }

// ReservationOf returns the reservation of the rows of one setup. It is empty for other metrics than memory.
func ReservationOf(name string, rows []*Row) Reservation {
	if name != metric.Memory || len(rows) == 0 {
		return Reservation{}
	}
	r := Reservation{store: rows[0].Store}
	if setting := rows[0].ReservedMemory(); setting != "" {
		r.option = r.store + "." + setting
	}
	return r
}

// Group is equal for the sides that can be ranked against each other.
func (r Reservation) Group() string {
	if r.option == "" {
		return ""
	}
	return r.store
}

// Against names the options that keep two sides from being ranked, or returns "".
func (r Reservation) Against(other Reservation) string {
	if r.store == other.store {
		return ""
	}
	return JoinOptions(r.option, other.option)
}

// JoinOptions returns the distinct options that are not empty, sorted and separated by commas. It modifies its argument.
func JoinOptions(options ...string) string {
	options = slices.DeleteFunc(options, func(option string) bool { return option == "" })
	slices.Sort(options)
	return strings.Join(slices.Compact(options), ", ")
}
