package ycsb

import (
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/magiconair/properties"

	"github.com/benchctl/benchctl/internal/text/input"
	"github.com/benchctl/benchctl/internal/text/usererr"
)

// reader reads typed properties and collects every problem.
type reader struct {
	properties *properties.Properties
	known      []string          // the names of the properties that were looked up
	problems   map[string]string // the first problem of each property
}

// refuse records why a property cannot be used.
func (r *reader) refuse(name, format string, args ...any) {
	if r.problems[name] == "" {
		r.problems[name] = fmt.Sprintf(format, args...)
	}
}

func (r *reader) text(name, fallback string) string {
	r.known = append(r.known, name)
	if value, ok := r.properties.Get(name); ok {
		return strings.Trim(strings.TrimSpace(value), `"'`) // no valid value has quotes
	}
	return fallback
}

func (r *reader) integer(name string, fallback, minimum, maximum int64) int64 {
	n, ok := input.Int64(r.text(name, strconv.FormatInt(fallback, 10)))
	if !ok || n < minimum || n > maximum {
		r.refuse(name, "want a whole number from %d to %d", minimum, maximum)
		return max(fallback, minimum)
	}
	return n
}

func (r *reader) number(name string, fallback, minimum, maximum float64) float64 {
	n, err := strconv.ParseFloat(r.text(name, fmt.Sprint(fallback)), 64)
	if err != nil || !(minimum <= n && n <= maximum) {
		r.refuse(name, "want a number from %g to %g", minimum, maximum)
		return fallback
	}
	return n
}

func (r *reader) boolean(name string, fallback bool) bool {
	text := strings.ToLower(r.text(name, strconv.FormatBool(fallback)))
	if text != "true" && text != "false" {
		r.refuse(name, "want true or false")
		return fallback
	}
	return text == "true"
}

// choice reads a property that must have one of the given values. The first value is the
// default.
func (r *reader) choice(name string, values ...string) string {
	text := r.text(name, values[0])
	i := slices.IndexFunc(values, func(value string) bool { return strings.EqualFold(value, text) })
	if i < 0 {
		r.refuse(name, "benchctl supports only %s", strings.Join(values, ", "))
	}
	return values[max(i, 0)]
}

// unrelated lists properties that do not affect the load, although they resemble some that do.
var unrelated = []string{"maxscanrate", "readallfieldsbyname", "batchsize", "fieldnameprefix"}

// maxListed is the number of properties that a message names.
const maxListed = 20

// ignored returns a note that names the properties that were never looked up, or "". They
// configure YCSB's output or a database client, or YCSB ignores them too. A name that is close
// to a known one is refused instead, because its author expects it to change the load. The
// note has no values, which may be passwords.
func (r *reader) ignored() string {
	var names []string
	for _, name := range r.properties.Keys() {
		if slices.Contains(r.known, name) {
			continue
		}
		if meant := usererr.DidYouMean(name, r.known); meant != "" && !slices.Contains(unrelated, name) && !strings.Contains(name, ".") {
			r.refuse(name, "not a property of YCSB's core workload%s", meant)
		}
		if quoted := input.Quote(name); quoted != `"`+name+`"` {
			name = quoted
		}
		names = append(names, name)
	}
	if len(names) == 0 {
		return ""
	}
	if more := len(names) - maxListed; more > 0 {
		names = append(names[:maxListed], fmt.Sprintf("and %d more", more))
	}
	return "ignored the properties that do not affect the load: " + strings.Join(names, ", ")
}

// err returns the problems, ordered by name.
func (r *reader) err(file string) error {
	if len(r.problems) == 0 {
		return nil
	}
	var list strings.Builder
	for i, name := range slices.Sorted(maps.Keys(r.problems)) {
		if i == maxListed {
			fmt.Fprintf(&list, "\n  and %d more", len(r.problems)-i)
			break
		}
		if value, given := r.properties.Get(name); given {
			fmt.Fprintf(&list, "\n  %.100q: %s", name+"="+value, r.problems[name])
		} else {
			fmt.Fprintf(&list, "\n  %s is not set: %s", name, r.problems[name])
		}
	}
	return fmt.Errorf("%s has YCSB properties that benchctl cannot use:%s", file, list.String())
}
