package comparison

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/benchctl/benchctl/core/format"
	"github.com/benchctl/benchctl/core/selection"
)

// kindsShown is how many kinds of warnings of single runs are kept.
const kindsShown = 12

// runWarnings says what runs themselves warn of. Warnings that differ only in their
// numbers and in what they are of are one: the worst of them, with the rows that have
// one, and in how many runs.
func runWarnings(runs []*Run, of ...*Workload) []string {
	var kinds []*alike
	known := map[string]*alike{}
	read := map[string]warning{} // many runs are warned of in the same words
	for _, load := range selection.GroupBy(runs, workloadHash) {
		keys := seriesKeys(load.Rows, of)
		for _, run := range load.Rows {
			for _, w := range run.Warnings {
				phase, text, named := run.warned(w)
				if _, is := read[text]; !is {
					read[text] = warning{text, quantities.ReplaceAllString(text, "0"), sizes(text)}
				}
				kind := read[text].kind
				if known[kind] == nil {
					known[kind] = &alike{runs: map[*Run]bool{}}
					kinds = append(kinds, known[kind])
				}
				known[kind].add(run, phase+run.name(keys), read[text], named)
			}
		}
	}
	slices.SortStableFunc(kinds, func(a, b *alike) int { return len(b.runs) - len(a.runs) })
	var warnings []string
	for _, k := range kinds {
		warnings = append(warnings, k.say(len(runs)))
	}
	if more := len(warnings) - kindsShown; more > 1 {
		warnings = append(warnings[:kindsShown], fmt.Sprintf("and %s of single runs: `benchctl runs` counts them, `benchctl show RUN` prints them", format.Count(more, "other warning")))
	}
	return warnings
}

// seriesKeys tell the series among runs apart. To find them takes a look at every key of
// every run, so a workload of just these runs is asked first.
func seriesKeys(runs []*Run, known []*Workload) []string {
	for _, l := range known {
		if l.united == "" && slices.Equal(l.Runs, runs) {
			return l.Keys
		}
	}
	return selection.Series(runs)
}

// warning is what is said of a run, taken apart.
type warning struct {
	text string
	kind string    // the text without its numbers
	how  []float64 // those numbers
}

// alike are warnings that say the same of other rows, or more of it.
type alike struct {
	worst  warning
	differ bool     // in their numbers
	named  bool     // they say what they are of
	places []string // the worst first
	runs   map[*Run]bool
}

// add adds a warning. What it names first says how bad it is.
func (k *alike) add(run *Run, place string, w warning, named bool) {
	worse := len(k.runs) == 0 || slices.Compare(w.how, k.worst.how) > 0
	k.differ = k.differ || len(k.runs) > 0 && w.text != k.worst.text
	k.named, k.runs[run] = k.named || named, true
	at := slices.Index(k.places, place)
	switch {
	case worse:
		k.worst = w
		if at >= 0 {
			k.places = slices.Delete(k.places, at, at+1)
		}
		k.places = slices.Insert(k.places, 0, place)
	case at < 0:
		k.places = append(k.places, place)
	}
}

// say says it of what has it: of the worst where they differ, of all where only the
// runs do, and of nothing if it is said of all of them.
func (k *alike) say(all int) string {
	n, of := len(k.runs), fmt.Sprintf("in %s of %s", format.Integer(len(k.runs)), format.Count(all, "run"))
	switch {
	case k.differ:
		return fmt.Sprintf("%s: %s (the worst, %s)", k.places[0], k.worst.text, of)
	case n == all && !k.named:
		return k.worst.text
	case n == 1:
		return few(k.places, "; ") + ": " + k.worst.text
	}
	return fmt.Sprintf("%s: %s (%s)", few(k.places, "; "), k.worst.text, of)
}

// quantities are numbers with their unit.
var quantities = regexp.MustCompile(`([0-9][0-9.,]*)( ?(ns|µs|ms|s|%)\b)?`)

// sizes are the numbers of a text, durations in nanoseconds.
func sizes(text string) []float64 {
	units := map[string]float64{"µs": 1e3, "ms": 1e6, "s": 1e9}
	var all []float64
	for _, found := range quantities.FindAllStringSubmatch(text, -1) {
		size, err := strconv.ParseFloat(strings.TrimRight(strings.ReplaceAll(found[1], ",", ""), "."), 64)
		if err != nil {
			continue // an address
		}
		if unit := units[found[3]]; unit > 0 {
			size *= unit
		}
		all = append(all, size)
	}
	return all
}

// warned takes from a warning what names its run, and puts the phase apart: a run names
// itself by what told it apart in its own experiment, which may be less than does here.
func (r *Run) warned(w string) (phase, text string, named bool) {
	of, text, named := strings.Cut(w, ": ")
	phase, setup, on := strings.Cut(of, " on ")
	if !on {
		phase, setup = "", of
	}
	if !named || !strings.HasPrefix(setup, r.Store+", ") {
		return "", w, false
	}
	if i := strings.LastIndex(setup, ", phase "); i >= 0 {
		phase = setup[i+len(", phase "):]
	}
	if phase != "" {
		phase += " on "
	}
	return phase, text, true
}

// name names the run by the values of keys.
func (r *Run) name(keys []string) string {
	values := make([]string, len(keys))
	for i, key := range keys {
		values[i] = r.Value(key)
	}
	return selection.Name(keys, values)
}
