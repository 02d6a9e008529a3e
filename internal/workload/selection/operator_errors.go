package selection

import (
	"fmt"
	"regexp"
	"time"
)

// comparison is a condition in the syntax of another language, such as threads>10. [Parse] always rejects it.
type comparison struct{ key, op, operand string }

var comparisonPattern = regexp.MustCompile(`^([^<>=!~]*)([<>=!~]+)(.*)`)

func cutComparison(word string) (c comparison, found bool) {
	m := comparisonPattern.FindStringSubmatch(word)
	if m == nil {
		return c, false
	}
	return comparison{key: m[1], op: m[2], operand: m[3]}, true
}

// term returns the nearest term in the syntax of selections, or "" if there is none. It may be invalid.
func (c comparison) term() string {
	above := c.op == ">" || c.op == ">="
	below := c.op == "<" || c.op == "<="
	ordered := quantityOf(normalForm(c.key, c.operand)).known()
	switch {
	case c.key == "" || c.operand == "":
		return ""
	case c.op == "=" || c.op == "==":
		return c.key + ":" + c.operand
	case c.op == "!=" || c.op == "<>":
		return "NOT " + c.key + ":" + c.operand
	case c.op == "~" || c.op == "=~":
		return c.key + ":/" + c.operand + "/"
	case above && takesDates(c.key):
		return Since + ":" + c.operand
	case below && takesDates(c.key):
		return Until + ":" + c.operand
	case above && ordered:
		return c.key + ":" + c.operand + ".."
	case below && ordered:
		return c.key + ":.." + c.operand
	}
	return ""
}

// reject returns the error for the comparison. It suggests a term only if that term is valid.
func (c comparison) reject(written string) error {
	if c.key != "" && !isKey(c.key) {
		return &UnknownKey{Key: c.key, written: c}
	}
	term := c.term()
	if term == "" {
		return fmt.Errorf("invalid term %q: write key:value, a range such as threads:10..50, or NOT before a term to exclude", written)
	}
	if err := checkTerm(term); err != nil {
		return err
	}
	if c.op == "<" || c.op == ">" {
		return fmt.Errorf("invalid term %q: write %s (which includes %s)", written, term, c.operand)
	}
	return fmt.Errorf("invalid term %q: write %s", written, term)
}

// checkTerm returns the error that a term would get in any archive. Its values may be short forms.
func checkTerm(term string) error {
	anyArchive := Shorthand{
		Now:    time.Now(),
		Newest: func(string) ([]int64, error) { return []int64{2, 1}, nil },
		Values: func([]string, func([]string)) error { return nil },
		Given:  func() ([]string, error) { return nil, nil },
	}
	expanded, err := anyArchive.Expand(term)
	if err != nil {
		return err
	}
	_, err = compile(expanded.Text)
	return err
}
