package conformance

import (
	"bytes"
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"text/tabwriter"
	"time"
	"unicode/utf8"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/deploy/client"
)

// history records the operations of a case's sessions and their results.
type history struct {
	began time.Time

	mu         sync.Mutex
	operations []client.Operation
	writes     int                     // number of completed operations other than reads
	written    time.Time               // when the last write completed
	current    map[*client.Session]int // number of writes that each session is known to have seen
}

func (h *history) add(o client.Operation) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.operations = append(h.operations, o)
	op, _ := sample.ParseOp(o.Name) // get-version and sync are requests, but not operations of a workload
	if op.DependsOn() != sample.OnReads && o.Name != "get-version" && o.Name != "sync" {
		h.writes++
		h.written = o.To
	}
}

// lastWrite returns the number of completed writes and when the last one completed.
func (h *history) lastWrite() (writes int, ended time.Time) {
	h.mu.Lock()
	defer h.mu.Unlock()
	return h.writes, h.written
}

// sees records that a session has seen the given number of writes.
func (h *history) sees(s *client.Session, writes int) {
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.current == nil {
		h.current = map[*client.Session]int{}
	}
	h.current[s] = writes
}

// seen reports whether a session has seen all writes.
func (h *history) seen(s *client.Session) bool {
	h.mu.Lock()
	defer h.mu.Unlock()
	writes, asked := h.current[s]
	return asked && writes == h.writes
}

// all returns the operations completed so far.
func (h *history) all() []client.Operation {
	h.mu.Lock()
	defer h.mu.Unlock()
	return slices.Clone(h.operations)
}

// latest returns the key of the last completed operation, or "" if it has no key.
func (h *history) latest() string {
	h.mu.Lock()
	defer h.mu.Unlock()
	if last := len(h.operations) - 1; last >= 0 && len(h.operations[last].Keys) > 0 {
		return h.operations[last].Keys[0]
	}
	return ""
}

// maxSteps is the maximum number of operations shown for a failure.
const maxSteps = 20

// of returns the most recent operations that affect a key. These are the operations on the
// key or on a prefix of it, and the closing of sessions. An empty key matches all
// operations.
func (h *history) of(key string) []client.Operation {
	var some []client.Operation
	for _, o := range h.all() {
		mayAffectAnyKey := len(o.Keys) == 0 && o.Name != "sync" && o.Name != "open-session"
		concerns := key == "" || mayAffectAnyKey
		for _, k := range slices.Concat(o.Keys, o.Listed) {
			isAncestor := strings.HasSuffix(k, "/") && strings.HasPrefix(key, k)
			concerns = concerns || k == key || isAncestor
		}
		if last := len(some) - 1; concerns && last >= 0 && again(some[last], o) {
			some[last] = o
		} else if concerns {
			some = append(some, o)
		}
	}
	return some[max(0, len(some)-maxSteps):]
}

// again reports whether o repeats the previous read with the same result.
func again(before, o client.Operation) bool {
	return o.Name == "get" && before.Name == o.Name && before.Session == o.Session && answer(before) == answer(o)
}

// Step is one operation of a history that shows a failure.
type Step struct {
	Session   int
	From      time.Duration // since the store was opened
	To        time.Duration
	Operation string
	Key       string
	Value     string
	Answer    string
}

// steps formats operations as Steps, sorted by start time.
func steps(operations []client.Operation, began time.Time) []Step {
	var all []Step
	for _, o := range operations {
		s := Step{Session: o.Session, From: o.From.Sub(began), To: o.To.Sub(began), Operation: o.Name, Answer: answer(o)}
		s.Key = some(o.Keys)
		if len(o.Values) > 0 && o.Values[0] != nil {
			s.Value = shown(o.Values[0])
		}
		all = append(all, s)
	}
	slices.SortStableFunc(all, func(a, b Step) int { return cmp.Compare(a.From, b.From) })
	return all
}

// answer returns a short description of an operation's result.
func answer(o client.Operation) string {
	switch {
	case o.Err != nil:
		return driver.Classify(o.Err).String()
	case o.Event() && o.Found == nil:
		return ""
	case o.Name == "list", o.Name == "range":
		return fmt.Sprintf("%d keys", len(o.Listed))
	case len(o.Listed) > 0:
		return o.Listed[0]
	case o.Found != nil || strings.HasPrefix(o.Name, "get"):
		return shown(o.Found)
	}
	return "ok"
}

// shown formats a value for display.
func shown(value []byte) string {
	const maxBytes = 24
	if len(value) > maxBytes || !utf8.Valid(value) || bytes.ContainsAny(value, "\x00") {
		return fmt.Sprintf("%d bytes", len(value))
	}
	return strconv.Quote(string(value))
}

// caseDirectory matches the prefix shared by all keys of a case.
var caseDirectory = regexp.MustCompile(`^.*/check-[a-z0-9]+-[a-z-]+/`)

// Table formats steps one per line, with keys relative to the case's prefix.
func Table(history []Step) string {
	if len(history) == 0 {
		return ""
	}
	directory := ""
	for _, s := range history {
		if found := caseDirectory.FindString(s.Key); found != "" {
			directory = found
		}
	}
	var text strings.Builder
	table := tabwriter.NewWriter(&text, 0, 0, 2, ' ', 0)
	fmt.Fprintf(table, "session\tfrom (s)\tto (s)\toperation\tkey under %s\tvalue\tresult\n", directory)
	for _, s := range history {
		below := func(text string) string { return strings.ReplaceAll(text, directory, "") }
		fmt.Fprintf(table, "%d\t%.6f\t%.6f\t%s\t%s\t%s\t%s\n", s.Session, s.From.Seconds(), s.To.Seconds(), s.Operation, below(s.Key), s.Value, below(s.Answer))
	}
	_ = table.Flush() // writing to a strings.Builder cannot fail
	return text.String()
}
