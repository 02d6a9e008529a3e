package input

import (
	"errors"
	"fmt"
	"strconv"
	"strings"
	"unicode/utf8"
)

// Decimal is the set of decimal marks that a file is known to use.
type Decimal uint8

// The decimal marks.
const (
	Point Decimal = 1 << iota // 1,234.5
	Comma                     // 1.234,5
)

// Observe adds a decimal mark to the set if the number is valid only with that mark. For
// example, 12,5 and 1.234.567 are valid only with a decimal comma, whereas 12 and 1,234
// are valid with either mark.
func (d *Decimal) Observe(text string) {
	if !strings.ContainsAny(text, ".,") {
		return
	}
	_, withPoint := parseNumber(text, '.')
	_, withComma := parseNumber(text, ',')
	switch {
	case withPoint && !withComma:
		*d |= Point
	case withComma && !withPoint:
		*d |= Comma
	}
}

// Number parses a finite number with either decimal mark and optional thousands
// separators. A number that can be read both ways, such as 1.234, is an error unless d
// holds exactly one mark. The error's message has no subject, because the caller puts the
// quoted text in front of it.
func (d Decimal) Number(text string) (float64, error) {
	point, withPoint := parseNumber(text, '.')
	comma, withComma := parseNumber(text, ',')
	switch {
	case !withPoint && !withComma:
		return 0, errors.New("is not a number")
	case !withComma, withPoint && (point == comma || d == Point):
		return point, nil
	case !withPoint, d == Comma:
		return comma, nil
	}
	small, large := min(point, comma), max(point, comma)
	fraction := strconv.FormatFloat(small, 'f', -1, 64)
	if _, decimals, _ := strings.Cut(fraction, "."); len(decimals) == 3 {
		fraction += "0" // three decimals would look like a group of thousands again
	}
	return 0, fmt.Errorf("is ambiguous: write %s or %s", strconv.FormatFloat(large, 'f', -1, 64), fraction)
}

func parseNumber(text string, mark byte) (float64, bool) {
	sign := ""
	if strings.HasPrefix(text, "-") || strings.HasPrefix(text, "+") {
		sign, text = text[:1], text[1:]
	}
	end := strings.IndexAny(text, string(mark)+"eE")
	if end < 0 {
		end = len(text)
	}
	digits, ok := ungroup(text[:end])
	rest := text[end:]
	if rest != "" && rest[0] == mark {
		rest = "." + rest[1:]
	}
	if !ok || strings.Contains(rest, "_") { // ParseFloat has its own rules for underscores
		return 0, false
	}
	x, err := strconv.ParseFloat(sign+digits+rest, 64)
	return x, err == nil
}

// ungroup removes the thousands separators from the integer part of a number.
func ungroup(text string) (string, bool) {
	notDigit := func(r rune) bool { return r < '0' || r > '9' }
	first := strings.IndexFunc(text, notDigit)
	if first < 0 {
		return text, true
	}
	separator, _ := utf8.DecodeRuneInString(text[first:])
	if first == 0 || first > 3 || text[0] == '0' || !strings.ContainsRune(".,_'\u2019 \u00A0\u2009\u202F", separator) {
		return "", false
	}
	groups := strings.Split(text, string(separator))
	for _, group := range groups[1:] {
		if len(group) != 3 || strings.ContainsFunc(group, notDigit) {
			return "", false
		}
	}
	return strings.Join(groups, ""), true
}
