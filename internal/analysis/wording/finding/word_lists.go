package finding

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/text/format"
)

// maxNamed is the maximum number of items that a sentence names. For a longer list, the
// sentence gives only the count.
const maxNamed = 3

// List joins words as in "a, b and c".
func List(words []string) string { return listWith(words, " and ") }

// ListAlternatives joins words as in "a, b or c".
func ListAlternatives(words []string) string { return listWith(words, " or ") }

func listWith(words []string, conjunction string) string {
	if last := len(words) - 1; last > 0 {
		return strings.Join(words[:last], ", ") + conjunction + words[last]
	}
	return strings.Join(words, "")
}

// CountRange formats the range of some counts, as in "6" or "4 to 6".
func CountRange(counts []int) string {
	low, high := slices.Min(counts), slices.Max(counts)
	return format.If(low < high, format.Integer(low)+" to ") + format.Integer(high)
}

func beginsWithName(text string, names []string) bool {
	return slices.ContainsFunc(names, func(name string) bool {
		rest, found := strings.CutPrefix(text, name)
		return found && (rest == "" || !unicode.IsLetter(rune(rest[0])))
	})
}

// lowerUnlessNamed turns a sentence into a clause.
func lowerUnlessNamed(text string, names []string) string {
	if text == "" || beginsWithName(text, names) {
		return text
	}
	return strings.ToLower(text[:1]) + text[1:]
}

func every[T any](all []T, holds func(T) bool) bool {
	return !slices.ContainsFunc(all, func(one T) bool { return !holds(one) })
}

// prefix puts words before a text, unless the text is empty.
func prefix(words, text string) string {
	if text == "" {
		return ""
	}
	return words + text
}

// join joins the texts that are not empty.
func join(separator string, texts ...string) string {
	return strings.Join(nonEmpty(texts...), separator)
}

func nonEmpty(texts ...string) []string {
	return moreslices.Filter(texts, func(text string) bool { return text != "" })
}

func withFullStops(texts []string) (sentences []string) {
	for _, text := range texts {
		sentences = append(sentences, text+".")
	}
	return sentences
}

// listable reports whether n names like the given one make a readable list.
func listable(n int, name string) bool {
	return n <= 1 || n <= maxNamed && !strings.Contains(name, ",")
}

// nameSides lists a few sides, or counts many.
func (w writer) nameSides(sides []int) string {
	if len(sides) > maxNamed {
		return fmt.Sprintf("%s and %d others", w.Sides[sides[0]], len(sides)-1)
	}
	names := make([]string, len(sides))
	for i, side := range sides {
		names[i] = w.Sides[side]
	}
	return List(names)
}

// The limits of a short sentence.
const (
	maxCharacters = 100
	maxNumbers    = 2
)

var number = regexp.MustCompile(`\b\d+([.,]\d+)*`)

// isShort reports whether a text can open an answer. The settings in a side's name count as numbers, but
// a version such as 3.7.4 does not.
func isShort(text string) bool {
	numbers := slices.DeleteFunc(number.FindAllString(text, -1), func(n string) bool { return strings.Count(n, ".") > 1 })
	return len(numbers) <= maxNumbers && utf8.RuneCountInString(text) <= maxCharacters
}

// Between joins the formatted ends of a range, and names a common unit once, as in "11–31 ms".
func Between(low, high string) string {
	const digits = "0123456789.,"
	unit := strings.TrimLeft(low, digits)
	switch {
	case low == high:
		return low
	case unit == strings.TrimLeft(high, digits):
		return strings.TrimSuffix(low, unit) + "–" + high
	}
	return low + " to " + high
}
