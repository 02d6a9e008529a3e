package usererr

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"unicode"

	"github.com/benchctl/benchctl/internal/moreslices"
)

// NearestWord returns the known word that equals word ignoring case or, failing that, has the
// smallest edit distance from it. It returns "" if more than a third of the letters would
// have to change.
func NearestWord(word string, known []string) string {
	if len(word) > longest {
		return ""
	}
	for _, other := range known {
		if strings.EqualFold(word, other) {
			return other
		}
	}
	best := ""
	bestDistance := max(1, len([]rune(word))/3) + 1 // one more than the largest distance that is accepted
	for _, other := range known {
		if d := distance([]rune(word), []rune(other)); d < bestDistance {
			best, bestDistance = other, d
		}
	}
	return best
}

// DidYouMean returns " (did you mean X?)" for appending to an error message, or "" if no known
// word is close.
func DidYouMean(word string, known []string) string {
	if nearest := NearestWord(word, known); nearest != "" {
		return fmt.Sprintf(" (did you mean %s?)", nearest)
	}
	return ""
}

// DidYouMeanSetting is like [DidYouMean] for the name of an option or a parameter. Unless the name is a mere typo, it
// suggests the known name whose words fit best, such as "election" for "election-timeout".
func DidYouMeanSetting(name string, known []string) string {
	if len(name) > longest {
		return ""
	}
	const typo = 2
	best := NearestWord(name, known)
	if best == "" || distance([]rune(strings.ToLower(name)), []rune(strings.ToLower(best))) > typo {
		best = cmp.Or(bestByWords(name, known), bestByWords(strings.Join(wordsOf(name), ""), known))
	}
	if best == "" {
		return ""
	}
	return fmt.Sprintf(" (did you mean %s?)", best)
}

// bestByWords returns the known name with the most shared words and the fewest others, or "". Of equals, it
// prefers the one whose words come first in the given name. Many names end in the same word, such as
// "timeout", so a name must share its first word, or else all the given words.
func bestByWords(name string, known []string) (best string) {
	given := wordsOf(name)
	var bestScore, bestPlace int
	for _, other := range known {
		words := wordsOf(other)
		shared := moreslices.Filter(words, func(word string) bool { return placeOf(word, given) >= 0 })
		if len(shared) == 0 || shared[0] != words[0] && len(shared) < len(given) {
			continue
		}
		score := 2*len(shared) - len(words)
		place := placeOf(shared[0], given)
		if best == "" || score > bestScore || score == bestScore && place < bestPlace {
			best = other
			bestScore, bestPlace = score, place
		}
	}
	return best
}

func wordsOf(name string) []string {
	return strings.FieldsFunc(strings.ToLower(name), func(r rune) bool { return !unicode.IsLetter(r) && !unicode.IsDigit(r) })
}

// placeOf returns the index of the first word that equals a word, abbreviates it or extends it, or -1.
func placeOf(word string, words []string) int {
	const shortest = 3
	return slices.IndexFunc(words, func(other string) bool {
		return word == other || min(len(word), len(other)) >= shortest && (strings.HasPrefix(word, other) || strings.HasPrefix(other, word))
	})
}

// longest is the maximum length in bytes of a word that gets suggestions.
const longest = 64

// distance returns the edit distance, counting insertions, deletions, substitutions and
// swaps of adjacent letters.
func distance(a, b []rune) int {
	rows := make([][]int, len(a)+1)
	for i := range rows {
		rows[i] = make([]int, len(b)+1)
		rows[i][0] = i
	}
	for j := range rows[0] {
		rows[0][j] = j
	}
	for i := 1; i <= len(a); i++ {
		for j := 1; j <= len(b); j++ {
			replaced := rows[i-1][j-1]
			if a[i-1] != b[j-1] {
				replaced++
			}
			rows[i][j] = min(rows[i-1][j]+1, rows[i][j-1]+1, replaced)
			if i > 1 && j > 1 && a[i-1] == b[j-2] && a[i-2] == b[j-1] {
				rows[i][j] = min(rows[i][j], rows[i-2][j-2]+1)
			}
		}
	}
	return rows[len(a)][len(b)]
}
