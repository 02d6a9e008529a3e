package ophistory

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"text/tabwriter"
	"time"

	"github.com/benchctl/benchctl/core/sample"
)

// maxLines is the maximum number of operations listed for a violation.
const maxLines = 200

// findings accumulates the results of the keys checked so far.
type findings struct {
	keys, operations int
	left             int      // operations that could not be checked
	unstamped        int      // keys whose values do not identify their writes
	tangled          []string // keys with a part that could not be checked
	share            float64
	ends             int64
}

// verdict summarizes the findings when no violation was found.
func (f *findings) verdict() Verdict {
	v := Verdict{Operations: f.operations - f.left, Ends: time.Duration(f.ends)}
	detail := fmt.Sprintf("%d operations since the run began, on %d keys (a %.3g %% sample of all keys), are linearizable", v.Operations, f.keys, 100*f.share)
	if f.left > 0 {
		detail += fmt.Sprintf(", and %d more could not be checked", f.left)
	}
	if f.ends != forever {
		detail += fmt.Sprintf(", up to t=%v, when the history reached its size limit", v.Ends.Round(time.Millisecond))
	}
	switch {
	case f.operations == 0:
		v.Result, detail = Undecided, "no checkable operation ran on the sampled keys"
	case len(f.tangled) > 0:
		v.Result = Undecided
		detail += fmt.Sprintf("; on %s", f.tangled[0])
		if more := len(f.tangled) - 1; more > 0 {
			detail += fmt.Sprintf(" and %d other keys", more)
		}
		detail += " too many operations were concurrent or unanswered: use more keys or fewer threads"
	case f.unstamped > 0:
		v.Result = Undecided
		detail += fmt.Sprintf("; %d keys had values of less than 8 bytes, too short to identify the writer: make all values larger", f.unstamped)
	}
	v.Detail = detail
	return v
}

// violated describes a violation.
func (f *findings) violated(k *key, shown history) Verdict {
	var last operation // the operation that cannot be linearized
	for _, o := range shown.operations {
		if !o.maybe && o.to >= last.to {
			last = o
		}
	}
	var detail strings.Builder
	fmt.Fprintf(&detail, "%s: no linearization exists for the operations completed by t=%.6f s, when a %s of thread %d ended",
		k.name, seconds(last.Return), last.Op, last.thread)
	listed := slices.Clone(shown.operations)
	for _, o := range shown.operations {
		w := k.writer(o.Read)
		switch {
		case o.Status == sample.OK && o.Read != Nothing && w == nil:
			fmt.Fprintf(&detail, "; nobody wrote %v", o.Read)
		case w != nil && !slices.ContainsFunc(listed, func(other operation) bool { return other.Operation == w.Operation && other.thread == w.thread }):
			listed = append(listed, *w)
		}
	}
	return Verdict{
		Result: Violated, Operations: f.operations - f.left, Ends: time.Duration(f.ends),
		Detail: detail.String(), History: lines(k.name, listed),
	}
}

// writer returns the operation that wrote a value or tried to, or nil if there is none.
func (h history) writer(v Value) *operation {
	for i := range h.operations {
		if o := &h.operations[i]; v != Nothing && o.Wrote == v {
			return o
		}
	}
	return nil
}

// lines formats operations as a table in call order, keeping only the last maxLines. The
// caller includes the writes of the values that were read.
func lines(key string, operations []operation) string {
	slices.SortStableFunc(operations, func(a, b operation) int { return cmp.Compare(a.Call, b.Call) })
	var text strings.Builder
	if left := len(operations) - maxLines; left > 0 {
		operations = operations[left:]
		fmt.Fprintf(&text, "%d earlier operations omitted\n", left)
	}
	table := tabwriter.NewWriter(&text, 0, 0, 2, ' ', 0)
	fmt.Fprintln(table, "thread\tfrom (s)\tto (s)\toperation\tkey\tvalue\tresult")
	for _, o := range operations {
		fmt.Fprintf(table, "%d\t%.9f\t%.9f\t%s\t%s\t%s\t%s\n", o.thread, seconds(o.Call), seconds(o.Return), o.Op, key, o.value(), o.Status)
	}
	_ = table.Flush() // writing to a strings.Builder cannot fail
	return text.String()
}

func seconds(ns int64) float64 { return float64(ns) / 1e9 }

// value formats the value that an operation read or wrote, or both.
func (o *operation) value() string {
	if o.conditional() && o.Status != sample.NotFound {
		return fmt.Sprintf("%v>%v", o.Read, o.Wrote)
	}
	if o.Op.Effect() == sample.EffectNone {
		return o.Read.String()
	}
	return o.Wrote.String()
}
