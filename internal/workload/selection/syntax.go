package selection

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/benchctl/benchctl/internal/model/dimension"
	"github.com/benchctl/benchctl/internal/model/hardware"
)

// Keywords that select by time. Since and Until apply to a run's start time.
const (
	Since = "since"
	Until = "until"
	Last  = "last"
)

// translation converts an expression to benchproc's filter syntax.
type translation struct {
	*Expression
	rest    string
	out     strings.Builder
	groups  []openGroup
	negated bool // the next term is negated
	or      bool // there is an OR outside of parentheses
}

func translate(e *Expression) (string, error) {
	t := &translation{Expression: e, rest: e.text}
	for t.rest != "" {
		if err := t.next(); err != nil {
			return "", err
		}
	}
	switch {
	case t.negated:
		return "", errors.New("NOT must be followed by a term to exclude, such as NOT op:delete")
	case t.or && e.last > 0:
		return "", errors.New("last:N cannot be combined with a top-level OR: write alternatives with commas, such as store:etcd,zookeeper, or in parentheses")
	case t.or:
		e.required = nil
	}
	return t.out.String(), nil
}

// next translates the next token or term.
func (t *translation) next() error {
	r, size := utf8.DecodeRuneInString(t.rest)
	switch {
	case unicode.IsSpace(r):
		t.emit(" ", size)
	case r == '(':
		t.openGroup()
		t.negated = false
		t.emit("(", size)
	case r == ')':
		t.emit(")", size)
		t.closeGroup()
	case r == '-':
		t.negated = !t.negated
		t.emit("-", size)
	case r == '*':
		t.negated = false
		t.emit("*", size)
	default:
		return t.term()
	}
	return nil
}

func (t *translation) emit(text string, read int) {
	t.out.WriteString(text)
	t.rest = t.rest[read:]
}

// term translates AND, OR, NOT or key:value.
func (t *translation) term() error {
	before := t.rest
	key, plain, err := t.word(":,()")
	if err != nil {
		return err
	}
	if !strings.HasPrefix(t.rest, ":") {
		return t.operator(key, plain)
	}
	t.rest = t.rest[1:]
	values, err := t.values(key)
	if err != nil {
		return fmt.Errorf("%s: %w", key, err)
	}
	text := before[:len(before)-len(t.rest)]
	if key == Last {
		return t.lastRuns(text, values)
	}
	if maskLabels(key, values) { // reports and charts quote the selection
		text = formatTerm(key, values)
		t.text = strings.TrimSuffix(t.text, before) + text + t.rest
	}
	if err := checkNumbers(key, values); err != nil {
		return err
	}
	addAliases(key, values)
	first := len(t.choices)
	parts, err := t.parts(key, values)
	if err != nil {
		return err
	}
	for i := first; i < len(t.choices); i++ {
		t.choices[i].negated = t.excluded()
	}
	t.classify(key, values, text)
	if t.negated {
		text = "NOT " + text
	} else if len(t.groups) == 0 {
		t.require(key, values)
	}
	t.negated = false
	t.terms = append(t.terms, text)
	t.out.WriteString("(" + strings.Join(parts, " OR ") + ")")
	return nil
}

// operator translates AND, OR or NOT. Any other word gets an explanatory error.
func (t *translation) operator(word string, plain bool) error {
	switch {
	case !plain || word == "":
		if word == "" {
			word = t.rest
		}
	case word == "AND":
		t.out.WriteString("AND")
		return nil
	case word == "OR":
		t.or = t.or || len(t.groups) == 0
		t.out.WriteString("OR")
		return nil
	case word == "NOT":
		t.negated = !t.negated
		t.out.WriteString("-")
		return nil
	case slices.Contains([]string{"AND", "OR", "NOT"}, strings.ToUpper(word)):
		return fmt.Errorf("%s must be in upper case: %s", word, strings.ToUpper(word))
	}
	written := word + moreValues.FindString(t.rest)
	if c, found := cutComparison(written); found {
		return c.reject(written)
	}
	return fmt.Errorf("invalid term %q: want key:value, such as store:etcd; quote a value that contains a space, such as 'label.host:\"a b\"'", word)
}

// moreValues matches the rest of a list of values.
var moreValues = regexp.MustCompile(`^,[^\s()]+`)

// lastRuns records last:N, which is not part of the benchproc filter.
func (t *translation) lastRuns(text string, values []value) error {
	n := 0
	if len(values) == 1 {
		n, _ = strconv.Atoi(values[0].text)
	}
	switch {
	case n < 1:
		return fmt.Errorf("%s: want the number of most recent runs, such as last:5", text)
	case len(t.groups) > 0 || t.negated:
		return fmt.Errorf("%s applies to the whole selection, so it cannot be inside parentheses or follow NOT", text)
	case t.last > 0:
		return fmt.Errorf("%s: last is given twice", text)
	}
	t.last = n
	return nil
}

// parts translates a term into benchproc alternatives, to be joined with OR.
func (t *translation) parts(key string, values []value) ([]string, error) {
	switch key {
	case hardwareWord:
		return t.hardwareParts(values)
	case machineKey:
		return t.eitherKeyParts(key, controllerKey, values)
	case phaseKey:
		return t.eitherKeyParts(key, storedPhaseKey, values)
	case stateKey:
		return t.stateParts(values)
	}
	return t.keyParts(key, values)
}

// stateParts translates a term on the state, whose value "invalid" tests [InvalidRun].
func (t *translation) stateParts(values []value) (parts []string, _ error) {
	for _, v := range values {
		key := stateKey
		if v.text == invalidState {
			key = InvalidRun
			v = value{text: "true", plain: true}
		}
		own, err := t.keyParts(key, []value{v})
		if err != nil {
			return nil, err
		}
		parts = append(parts, own...)
	}
	return parts, nil
}

// eitherKeyParts lets the values of a term match its own key or another key.
func (t *translation) eitherKeyParts(key, other string, values []value) ([]string, error) {
	first := len(t.choices)
	ofKey, err := t.keyParts(key, values)
	if err != nil {
		return nil, err
	}
	end := len(t.choices)
	ofOther, err := t.keyParts(other, values)
	t.choices = t.choices[:end]
	for i := first; i < end; i++ {
		t.choices[i].otherKeys = []int{t.index(other)}
	}
	return append(ofKey, ofOther...), err
}

// keyParts translates a term that tests only the key that it names.
func (t *translation) keyParts(key string, values []value) ([]string, error) {
	named := key
	if key == Since || key == Until {
		key = Started
	}
	if _, known := Lookup(key); !known {
		return nil, &UnknownKey{Key: key}
	}
	index := t.index(key)
	var parts []string
	added := map[string]bool{}
	for _, v := range values {
		c := choice{text: v.term(named), keys: []int{index}, value: v.text, aliases: v.aliases, listed: slices.Contains(ValuesOfKey(key), v.text)}
		if v.regexp {
			parts = append(parts, strconv.Quote(key)+":/"+v.text+"/")
			t.choices = append(t.choices, c)
			continue
		}
		if v.unmasked != "" {
			parts = append(parts, strconv.Quote(key)+":"+strconv.Quote(v.unmasked))
		}
		for _, alias := range v.aliases {
			if !added[alias] {
				added[alias] = true
				parts = append(parts, strconv.Quote(key)+":"+strconv.Quote(alias))
			}
		}
		group, op, grouped := strings.Cut(v.text, "/")
		grouped = grouped && key == "op" && slices.Contains(ValuesOfKey(key), op)
		name, version, versioned := cutVersion(key, v.text)
		s, ranged, err := v.meaning(named)
		c.exact = !ranged
		switch {
		case err != nil:
			return nil, err
		case grouped:
			c = choice{text: ClientGroup + ":" + group, keys: []int{t.index(ClientGroup)}, value: group, exact: true}
			c.otherKeys = []int{index} // an imported operation has the whole name
			c.aliases = []string{v.text}
			parts = append(parts, "op:"+strconv.Quote(v.text))
			parts = append(parts, "("+ClientGroup+":"+strconv.Quote(group)+" AND op:"+strconv.Quote(op)+")")
		case versioned:
			c.keys = append(c.keys, t.index("workload-version"))
			parts = append(parts, "(workload:"+strconv.Quote(name)+" AND workload-version:"+strconv.Quote(version)+")")
		case !ranged:
			parts = append(parts, strconv.Quote(key)+":"+strconv.Quote(v.text))
		default:
			name := fmt.Sprintf("range%d", len(t.spans))
			t.spans = append(t.spans, spanOf{index, name, s})
			parts = append(parts, name+":"+within)
		}
		t.choices = append(t.choices, c)
	}
	return parts, nil
}

// index returns a key's position in the expression's keys, adding it if necessary.
func (t *translation) index(key string) int {
	i := slices.Index(t.keys, key)
	if i < 0 {
		i = len(t.keys)
		t.keys = append(t.keys, key)
	}
	return i
}

// versionSign separates a workload's name from its version.
const versionSign = "@"

// cutVersion splits a workload value of the form name@version.
func cutVersion(key, text string) (name, version string, ok bool) {
	name, version, ok = strings.Cut(text, versionSign)
	_, err := strconv.Atoi(version)
	return name, version, ok && key == "workload" && err == nil
}

// words returns the fixed keys and keywords that may precede a colon.
func words() []string {
	all := []string{Since, Until, Last, hardwareWord}
	for _, key := range Keys {
		all = append(all, key.Name)
	}
	return all
}

// isKey reports whether a word may precede a colon.
func isKey(word string) bool {
	_, known := Lookup(word)
	return known || slices.Contains(words(), word)
}

// values parses the values after a colon: either comma-separated, or in parentheses and
// separated by OR.
func (t *translation) values(key string) ([]value, error) {
	if !strings.HasPrefix(t.rest, "(") {
		return t.alternatives(key)
	}
	t.rest = t.rest[1:]
	var all []value
	for {
		t.rest = strings.TrimLeftFunc(t.rest, unicode.IsSpace)
		some, err := t.alternatives(key)
		if err != nil {
			return nil, err
		}
		all = append(all, some...)
		t.rest = strings.TrimLeftFunc(t.rest, unicode.IsSpace)
		if rest, closed := strings.CutPrefix(t.rest, ")"); closed {
			t.rest = rest
			return all, nil
		}
		rest, or := strings.CutPrefix(t.rest, "OR ")
		if !or {
			return nil, errors.New("invalid value list: want OR inside parentheses, such as (10 OR 50), or commas without parentheses, such as 10,50")
		}
		t.rest = rest
	}
}

func (t *translation) alternatives(key string) ([]value, error) {
	var all []value
	for {
		v, err := t.value(key)
		if err != nil {
			return nil, err
		}
		all = append(all, v)
		rest, more := strings.CutPrefix(t.rest, ",")
		if !more {
			return all, nil
		}
		t.rest = rest
	}
}

func (t *translation) value(key string) (value, error) {
	if takesDates(key) {
		if date := spacedDate.FindString(t.rest); date != "" {
			t.rest = t.rest[len(date):]
			return value{text: date, plain: true}, nil
		}
	}
	takesPaths := key == dimension.LogDir.Key || key == hardware.MountKey
	if strings.HasPrefix(t.rest, "/") && !takesPaths {
		end := endOfRegexp(t.rest)
		if end < 0 {
			return value{}, errors.New("the regular expression has no closing /")
		}
		v := value{text: t.rest[1:end], regexp: true}
		t.rest = t.rest[end+1:]
		return v, nil
	}
	text, plain, err := t.word(",()")
	if err == nil && plain && text == "" {
		err = errors.New(`a value is missing; write "" to match an empty value`)
	}
	return value{text: text, plain: plain}, err
}

// word reads a quoted word, or a bare word up to a space or one of the characters in
// `signs`.
func (t *translation) word(signs string) (word string, plain bool, err error) {
	if strings.HasPrefix(t.rest, `"`) {
		quoted, err := strconv.QuotedPrefix(t.rest)
		if err != nil {
			return "", false, errors.New(`unclosed quote or unknown escape sequence; write a quote inside a value as \"`)
		}
		t.rest = t.rest[len(quoted):]
		word, err = strconv.Unquote(quoted)
		return word, false, err
	}
	end := strings.IndexFunc(t.rest, func(r rune) bool { return unicode.IsSpace(r) || strings.ContainsRune(signs, r) })
	if end < 0 {
		end = len(t.rest)
	}
	word, t.rest = t.rest[:end], t.rest[end:]
	return word, true, nil
}

// endOfRegexp returns the index of the slash that ends a regular expression by benchproc's
// rules, or -1.
func endOfRegexp(text string) int {
	classes, groups := 0, 0
	for i := 1; i < len(text); i++ {
		switch c := text[i]; {
		case c == '/' && classes == 0 && groups == 0:
			return i
		case c == '\\':
			i++
		case c == '[':
			classes++
		case c == ']':
			classes = max(0, classes-1)
		case c == '(' && classes == 0:
			groups++
		case c == ')' && classes == 0:
			groups--
		}
	}
	return -1
}
