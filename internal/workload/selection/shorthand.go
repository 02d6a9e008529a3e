package selection

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode"

	"github.com/benchctl/benchctl/internal/model/dimension"
	"github.com/benchctl/benchctl/internal/model/storename"
	"github.com/benchctl/benchctl/internal/text/limits"
	"github.com/benchctl/benchctl/internal/text/usererr"
)

// Shorthand expands the short forms that people type into terms that [Parse] accepts:
//
//	etcd nats       store:etcd,nats
//	ZooKeeper       store:zookeeper, also as a value of store
//	config=before   label.config:before, or another key of that name
//	3               experiment:3
//	last, previous  experiment:N, also as values of experiment and run
//	yesterday       started:DATE, as do today and a date
//	since:30d       since:TIMESTAMP
//
// The expansion keeps its meaning as time passes and the archive grows, so it can be recorded.
// The functions are called only if a short form needs them.
type Shorthand struct {
	Now time.Time
	// Newest returns the numbers of all experiments, or of at least the two newest runs, the
	// newest first. The key is "experiment" or "run".
	Newest func(key string) ([]int64, error)
	// Values calls `take` with each run's values for the keys.
	Values func(keys []string, take func(values []string)) error
	// Given returns the keys of the runs' parameters, options, variables and labels.
	Given func() ([]string, error)
	// KeyedNumbers rejects a number, `last` and `previous` without a key. It is for commands
	// in which mistaking a run for an experiment would do damage.
	KeyedNumbers bool
}

// Expansion is a selection without short forms.
type Expansion struct {
	Text string
	// Notes say which runs or experiments the relative words stood for.
	Notes []string
	// Lists holds the keys that got several values from words without a key.
	Lists []string
}

// ShorthandError is the error for a word that has no meaning or several.
type ShorthandError struct{ text string }

func (e *ShorthandError) Error() string { return e.text }

func shorthandErrorf(format string, args ...any) error {
	return &ShorthandError{fmt.Sprintf(format, args...)}
}

const (
	experimentKey = "experiment"
	runKey        = "run"
	storeKey      = "store"
)

// namedBy lists the keys whose values may be written alone. A word belongs to the first group
// that has it, so the workload `lock` hides the operation, and a store hides a setup named after it.
var namedBy = [][]string{{"store", "workload"}, {LabelPrefix + SetupLabel}, {"state", "op"}}

// expander is the state of one expansion.
type expander struct {
	Shorthand
	Expansion
	scan   translation
	names  map[string]map[string]bool // by key; nil until a name is looked up
	stores storename.Names            // read with the names
	newest map[string][]int64

	resolved int           // counts the relative words that became numbers
	baseline *baselineText // nil unless the selection applies to two archives
}

// Expand returns the selection with its short forms expanded. It leaves syntax errors to [Parse].
func (s Shorthand) Expand(text string) (Expansion, error) { return s.expand(text, nil) }

func (s Shorthand) expand(text string, baseline *baselineText) (Expansion, error) {
	if limits.SelectionLength.Check(int64(len(text))) != nil {
		return Expansion{Text: text}, nil
	}
	e := &expander{Shorthand: s, scan: translation{rest: text}, newest: map[string][]int64{}, baseline: baseline}
	var out strings.Builder
	open := "" // the key of the preceding term, if the next word may join its values
	negated := false
	for e.scan.rest != "" {
		gap := e.skipSigns()
		if strings.TrimSpace(gap) != "" {
			open = ""
			negated = strings.HasSuffix(strings.TrimSpace(gap), "-")
		}
		before := e.scan.rest
		key, sign, values, ok := e.scanTerm()
		written := before[:len(before)-len(e.scan.rest)]
		if !ok {
			out.WriteString(gap + before)
			if baseline != nil {
				baseline.add(gap, before, false)
			}
			break
		}
		resolved := e.resolved
		term, err := written, error(nil)
		switch {
		case sign == ":":
			term, err = e.expandValues(key, values, written)
		case sign == "=":
			term, err = e.expandSetting(key, values, written)
		case !isOperator(written):
			key, term, err = e.expandWords(values, written)
		}
		if err != nil {
			return Expansion{}, err
		}
		if sign != "" {
			key = ""
		}
		joined := key != "" && key == open
		if joined {
			gap, term = ",", strings.TrimPrefix(term, key+":")
		}
		isList := key != "" && (joined || len(values) > 1)
		if isList && !negated && !slices.Contains(e.Lists, key) {
			e.Lists = append(e.Lists, key)
		}
		out.WriteString(gap + term)
		if baseline != nil {
			baseline.add(gap, term, e.resolved > resolved)
		}
		open = key
		if negated {
			open = ""
		}
		negated = written == "NOT"
	}
	e.Text = out.String()
	return e.Expansion, nil
}

// skipSigns consumes and returns the spaces and signs before the next term.
func (e *expander) skipSigns() string {
	before := e.scan.rest
	e.scan.rest = strings.TrimLeftFunc(before, func(r rune) bool { return unicode.IsSpace(r) || strings.ContainsRune("()-*", r) })
	return before[:len(before)-len(e.scan.rest)]
}

// scanTerm consumes key:values, name=values or values alone, and returns the sign between the two. `ok` is false at
// the end and at a syntax error.
func (e *expander) scanTerm() (key, sign string, values []value, ok bool) {
	before := e.scan.rest
	if setting := settingPattern.FindStringSubmatch(before); setting != nil {
		e.scan.rest = before[len(setting[1])+len("="):]
		values, err := e.scan.alternatives(dimension.LogDir.Key) // a slash begins a path, and no pattern
		return setting[1], "=", values, err == nil
	}
	key, _, err := e.scan.word(":,()")
	if err != nil || key == "" {
		return "", "", nil, false
	}
	if rest, found := strings.CutPrefix(e.scan.rest, ":"); found {
		e.scan.rest = rest
		values, err = e.scan.values(key)
		return key, ":", values, err == nil
	}
	e.scan.rest = before
	values, err = e.scan.alternatives("")
	return "", "", values, err == nil && !slices.ContainsFunc(values, func(v value) bool { return v.regexp })
}

// isOperator reports whether Parse reads a word as an operator, or as a mistaken one.
func isOperator(word string) bool {
	_, compares := cutComparison(word)
	return compares || slices.Contains([]string{"AND", "OR", "NOT"}, strings.ToUpper(word))
}

// expandValues replaces the relative numbers and times in the values of a term.
func (e *expander) expandValues(key string, values []value, written string) (string, error) {
	changed := false
	for i, v := range values {
		if key == storeKey && !v.regexp && v.text != strings.ToLower(v.text) {
			err := e.readNames()
			if err != nil {
				return "", err
			}
			values[i].text = e.storeNamed(v.text)
			changed = changed || values[i].text != v.text
			continue
		}
		if !v.plain {
			continue
		}
		ends := strings.SplitN(v.text, "..", 2)
		for j, end := range ends {
			var err error
			switch key {
			case experimentKey, runKey:
				ends[j], err = e.resolveNumber(key, end)
			case Since, Until, Started:
				ends[j], err = e.resolveTime(key, end, key != Started || len(ends) == 2)
			}
			if err != nil {
				return "", err
			}
		}
		values[i].text = strings.Join(ends, "..")
		changed = changed || values[i].text != v.text
	}
	if !changed {
		return written, nil
	}
	return formatTerm(key, values), nil
}

func (e *expander) note(text string) {
	if !slices.Contains(e.Notes, text) {
		e.Notes = append(e.Notes, text)
	}
}

var numbersPattern = regexp.MustCompile(`^(\d+|last|latest|previous)(\.\.(\d+|last|latest|previous)?)?$`)

// expandWords returns the key and the term for values that were written without a key.
func (e *expander) expandWords(values []value, written string) (key, term string, err error) {
	for i, v := range values {
		own, err := e.keyOf(v)
		if store := e.storeNamed(v.text); err != nil && store != v.text { // any other meaning comes first
			own, err = storeKey, nil
			values[i].text = store
		}
		if err != nil {
			return "", "", err
		}
		if key != "" && own != key {
			return "", "", shorthandErrorf("%q mixes values of %s and %s: separate them with a space", written, key, own)
		}
		key = own
	}
	term, err = e.expandValues(key, values, formatTerm(key, values))
	return key, term, err
}

// keyOf returns the key that a word is a value of.
func (e *expander) keyOf(v value) (string, error) {
	if v.plain && numbersPattern.MatchString(v.text) {
		return experimentKey, e.checkExperiment(v.text)
	}
	if err := e.readNames(); err != nil {
		return "", err
	}
	var all []string
	for _, group := range namedBy {
		var found, terms []string
		for _, key := range group {
			name := v.text
			if unversioned, _, versioned := cutVersion(key, name); versioned {
				name = unversioned
			}
			if e.names[key][name] {
				found, terms = append(found, key), append(terms, v.term(key))
			}
			for name := range e.names[key] {
				all = append(all, name)
			}
		}
		if len(found) > 1 {
			return "", shorthandErrorf("%q is ambiguous: write %s", v.text, strings.Join(terms, " or "))
		}
		if len(found) == 1 {
			return found[0], nil
		}
	}
	if v.plain && timePattern.MatchString(v.text) {
		return Started, nil
	}
	slices.Sort(all)
	meant := ""
	if name := usererr.NearestWord(v.text, append(all, Last, "today", "yesterday")); name != "" {
		meant = " (did you mean " + asWord(name) + "?)"
	}
	return "", shorthandErrorf("invalid term %q: the archive has no store, workload or setup of that name%s; "+
		"write key:value, such as nodes:3, and quote a value that contains a space, such as 'label.host:\"a b\"'", v.text, meant)
}

// asWord quotes a name that would not be read as one word.
func asWord(name string) string {
	if strings.ContainsAny(name, ` :,()"<>=!~`) {
		return strconv.Quote(name)
	}
	return name
}

// checkExperiment checks that a word without a key can be read as an experiment or a range of them.
func (e *expander) checkExperiment(word string) error {
	_, relative := fromNewest[word]
	switch {
	case e.KeyedNumbers, e.baseline != nil && !relative:
		return shorthandErrorf("%q is ambiguous here: write experiment:%[1]s or run:%[1]s", word)
	case relative:
		return e.checkNoCount(word)
	}
	if n, err := strconv.ParseInt(word, 10, 64); err == nil {
		numbers, err := e.numbers(experimentKey)
		if err != nil {
			return err
		}
		if !slices.Contains(numbers, n) {
			return e.missingExperiment(n)
		}
	}
	return nil
}

// missingExperiment returns the error for a number that no experiment has. A run may have it.
func (e *expander) missingExperiment(n int64) error {
	number := strconv.FormatInt(n, 10)
	isRun := false
	err := e.Values([]string{runKey}, func(values []string) { isRun = isRun || values[0] == number })
	if err != nil {
		return err
	}
	if !isRun {
		return shorthandErrorf("the archive has no experiment %d, and no run of that number", n)
	}
	return shorthandErrorf("the archive has no experiment %d: a number alone names an experiment, so write run:%[1]d for a run", n)
}

// readNames reads the values that may be written alone, in one pass over the runs.
func (e *expander) readNames() error {
	if e.names != nil {
		return nil
	}
	e.names = map[string]map[string]bool{}
	var archived []string
	for _, key := range slices.Concat(namedBy...) {
		e.names[key] = map[string]bool{}
		for _, name := range ValuesOfKey(key) {
			e.names[key][name] = true
		}
		if len(e.names[key]) == 0 {
			archived = append(archived, key)
		}
	}
	reported := map[[2]string]bool{}
	return e.Values(append(archived, "store-version"), func(values []string) {
		for i, name := range values[:len(archived)] {
			if names := e.names[archived[i]]; name != "" && !names[name] {
				names[strings.Clone(name)] = true
			}
		}
		store := values[slices.Index(archived, storeKey)]
		version := values[len(archived)]
		if !reported[[2]string{store, version}] {
			reported[[2]string{store, version}] = true
			e.stores.Add(store, version, true) // without a version in its name
		}
	})
}
