// Package spelling suggests corrections for misspelled words.
package spelling

import (
	"fmt"
	"strings"
)

// Nearest returns the known word that equals word ignoring case or, failing that, has the
// smallest edit distance from it. It returns "" if more than a third of the letters would
// have to change.
func Nearest(word string, known []string) string {
	if len(word) > longest {
		return ""
	}
	for _, other := range known {
		if strings.EqualFold(word, other) {
			return other
		}
	}
	best, least := "", max(1, len([]rune(word))/3)+1
	for _, other := range known {
		if d := distance([]rune(word), []rune(other)); d < least {
			best, least = other, d
		}
	}
	return best
}

// Meant returns " (did you mean X?)" for appending to an error message, or "" if no known
// word is close.
func Meant(word string, known []string) string {
	if nearest := Nearest(word, known); nearest != "" {
		return fmt.Sprintf(" (did you mean %s?)", nearest)
	}
	return ""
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
