package format

import (
	"slices"
	"strconv"
	"strings"

	"github.com/benchctl/benchctl/internal/moreslices"
)

// This file joins the parts of sentences.

// If returns the text if it is needed, or else "".
func If(needed bool, text string) string {
	if !needed {
		return ""
	}
	return text
}

// Capitalize capitalizes a text, unless it starts with a percentile such as p99. It must not start
// with the name of a store or setup, which keeps its case.
func Capitalize(text string) string {
	startsLowerCase := text != "" && 'a' <= text[0] && text[0] <= 'z'
	isPercentile := len(text) > 1 && '0' <= text[1] && text[1] <= '9'
	if !startsLowerCase || isPercentile {
		return text
	}
	return strings.ToUpper(text[:1]) + text[1:]
}

// JoinNames joins the names that are not empty with commas.
func JoinNames(names ...string) string {
	return strings.Join(moreslices.Filter(names, func(name string) bool { return name != "" }), ", ")
}

// JoinFew joins the first few names, and counts the others.
func JoinFew(names []string, between string) string {
	const maxNames = 6
	if more := len(names) - maxNames; more > 1 {
		names = append(slices.Clone(names[:maxNames]), "and "+Integer(more)+" more")
	}
	return strings.Join(names, between)
}

// ThreeDigits rounds a number to three significant digits.
func ThreeDigits(x float64) float64 {
	rounded, _ := strconv.ParseFloat(strconv.FormatFloat(x, 'g', 3, 64), 64) // it parses all that it formats
	return rounded
}
