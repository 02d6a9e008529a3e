package selection

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/core/spelling"
	"github.com/benchctl/benchctl/internal/values/calendar"
	"github.com/benchctl/benchctl/internal/values/dimension"
	"github.com/benchctl/benchctl/internal/values/secret"
)

// numbers are the keys whose values are whole numbers.
var numbers = []string{"nodes", "threads", "workload-version", "run", "experiment", "lost"}

// ValuesOfKey returns the allowed values of an enumerated key, and nil for other keys.
func ValuesOfKey(key string) []string {
	if d := dimension.Find(key); d != nil {
		return slices.Clone(d.Choices)
	}
	switch key {
	case "state":
		return []string{"running", "complete", "failed", "interrupted"}
	case "durability":
		return []string{"fsync", "interval", "memory", "not-known"}
	case "held-by":
		return []string{"all", "majority", "primary", "one", "not-known"}
	case "promised":
		return []string{"linearizable", "sequential", "stale", "not-known"}
	case Paired, "invalid":
		return []string{"true", "false"}
	case Origin:
		return []string{Measured, "external", "published"}
	case "op":
		var names []string
		for _, op := range sample.Ops() {
			names = append(names, op.String())
		}
		return names
	}
	return nil
}

// value is one value of a term.
type value struct {
	text   string
	plain  bool // unquoted
	regexp bool
	// unmasked is the value as written, if `text` is its masked form. It matches rows that were
	// not archived yet.
	unmasked string
	// aliases are other archived values that the value matches: see addAliases.
	aliases []string
}

// maskLabels converts the values of a label to their archived form, and reports whether any
// of them is a secret.
func maskLabels(key string, values []value) (masked bool) {
	name, isLabel := strings.CutPrefix(key, LabelPrefix)
	if !isLabel {
		return false
	}
	for i, v := range values {
		if _, ranged, _ := v.meaning(key); ranged || v.regexp {
			continue
		}
		if text := secret.Label(name, v.text); text != v.text {
			values[i], masked = value{text: text, unmasked: v.text}, true
		}
	}
	return masked
}

// formatTerm formats a term with several values.
func formatTerm(key string, values []value) string {
	texts := make([]string, len(values))
	for i, v := range values {
		texts[i] = strings.TrimPrefix(v.term(key), key+":")
	}
	if strings.ContainsAny(key, ` :,()"`) {
		key = strconv.Quote(key)
	}
	return key + ":" + strings.Join(texts, ",")
}

// term formats the value as a single key:value term.
func (v value) term(key string) string {
	switch {
	case v.regexp:
		return key + ":/" + v.text + "/"
	case v.plain:
		return key + ":" + v.text
	}
	return key + ":" + strconv.Quote(v.text)
}

// meaning parses the value as a range. `ranged` is false if the value is a literal.
// meaning rejects values that are invalid for the key.
func (v value) meaning(key string) (s span, ranged bool, err error) {
	if c, compares := cutComparison(v.text); v.plain && compares && c.key == "" {
		c.key = key
		return s, false, c.reject(v.term(key))
	}
	if known := ValuesOfKey(key); known != nil && !slices.Contains(known, v.text) {
		return s, false, fmt.Errorf("%s:%s: %s must be one of %s%s", key, v.text, key, strings.Join(known, ", "), spelling.Meant(v.text, known))
	}
	if takesDates(key) {
		s, err = dates(key, v.text)
		return s, true, err
	}
	from, to, ranged := strings.Cut(v.text, "..")
	if !ranged || !v.plain {
		unknown := v.text == "" && (key == "nodes" || key == "threads") // in imported runs
		if _, err := strconv.Atoi(normalForm(key, v.text)); err != nil && !unknown && slices.Contains(numbers, key) {
			return s, false, fmt.Errorf("%s:%s: %s must be an integer, such as %s:10, or a range, such as %s:10..50, %s:10.. or %s:..50",
				key, v.text, key, key, key, key, key)
		}
		return s, false, nil
	}
	s.from, s.to = quantityOf(normalForm(key, from)), quantityOf(normalForm(key, to))
	if from == "" && to == "" || from != "" && !s.from.known() || to != "" && !s.to.known() || from != "" && to != "" && s.from.unit != s.to.unit {
		if slices.Contains(numbers, key) {
			return s, false, fmt.Errorf("invalid range %s:%s: write %s:10..50, %s:10.. or %s:..50", key, v.text, key, key, key)
		}
		return s, false, nil // a literal that contains "..", such as a path
	}
	return s, true, s.ordered(key, v.text)
}

// span is an inclusive range. One end may be unbounded.
type span struct{ from, to quantity }

// quantity is a number, duration or timestamp.
type quantity struct {
	unit unit
	size float64
	// wallClock marks a reading of the local clock, whose size is counted as if that clock showed UTC. It
	// is no instant, because daylight saving time skips some readings, even midnight, and repeats others.
	wallClock bool
}

// sizeLike returns the size of q in a form that can be compared with that of another quantity.
func (q quantity) sizeLike(other quantity) float64 {
	if q.wallClock || !other.wallClock {
		return q.size
	}
	at := time.UnixMilli(int64(math.Round(1000 * q.size)))
	_, offset := calendar.Local(at).Zone()
	return momentOf(at.Add(time.Duration(offset) * time.Second)).size
}

type unit int

const (
	none unit = iota // not a quantity
	number
	duration
	moment // seconds since 1970
)

func (q quantity) known() bool { return q.unit != none }

// quantityOf parses a number, a duration or an RFC 3339 timestamp.
func quantityOf(text string) quantity {
	if n, err := strconv.ParseFloat(text, 64); err == nil {
		return quantity{unit: number, size: n}
	}
	if d, err := time.ParseDuration(text); err == nil {
		return quantity{unit: duration, size: d.Seconds()}
	}
	if at, err := time.Parse(time.RFC3339Nano, text); err == nil {
		return momentOf(at)
	}
	return quantity{}
}

func momentOf(at time.Time) quantity {
	return quantity{unit: moment, size: float64(at.UnixMilli()) / 1000}
}

func (s span) holds(value string) bool { return s.contains(quantityOf(value)) }

func (s span) contains(q quantity) bool {
	unit := cmp.Or(s.from.unit, s.to.unit)
	return q.unit == unit && (!s.from.known() || q.sizeLike(s.from) >= s.from.size) && (!s.to.known() || q.sizeLike(s.to) <= s.to.size)
}

func (s span) ordered(key, text string) error {
	if s.from.known() && s.to.known() && s.from.sizeLike(s.to) > s.to.sizeLike(s.from) {
		return fmt.Errorf("range %s:%s ends before it begins: write the lower bound first", key, text)
	}
	return nil
}
