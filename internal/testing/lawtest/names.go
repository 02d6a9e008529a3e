package lawtest

import (
	"math/rand/v2"
	"slices"
	"strings"
)

// This file generates awkward names for tests of output formats.

// printable are fragments that mean something in at least one output format.
var printable = []string{
	"a", "get", "Get", "é", "世", "😀", "0", "8", "-8", "1.", "1)", " ", " ", "NULL", "null", "none", "benchctl", "`benchctl x`",
	"=", "+", "-", "@", "＝", "'", `"`, ",", ";", ":", "/", `\`, "%", "%20", "/op=", ".", "!", "?", "(", ")", "{", "}",
	"`", "```", "*", "**", "_", "~~", "#", "|", "<b>", "</b>", "<img src=x>", "&", "&amp;", "[a](b)", "![a](b)", "---", ">",
	"$", "$HOME", "$(echo x)",
}

// hidden lists control characters, invisible characters and invalid UTF-8. It omits NUL,
// which cannot occur in a command-line argument.
var hidden = []string{"\n", "\r", "\t", "\x1b[31m", "\x7f", "\u0085", "\u00a0", "\u2028", "\u202e", "\xe9", "\xe8", "\xff", "\xf0\x9f"}

// PrintableNames returns n different names of printable UTF-8, without spaces at their ends.
func PrintableNames(seed uint64, n int) []string { return names(seed, n, printable, strings.TrimSpace) }

// AnyNames returns n different names that may contain any bytes, like the names in an archive
// of an earlier release.
func AnyNames(seed uint64, n int) []string {
	return names(seed, n, slices.Concat(printable, hidden), strings.Clone)
}

func names(seed uint64, n int, fragments []string, finish func(string) string) []string {
	rng := rand.New(rand.NewPCG(seed, 0))
	seen := map[string]bool{"": true}
	var all []string
	for len(all) < n {
		var b strings.Builder
		for range 1 + rng.IntN(5) {
			b.WriteString(fragments[rng.IntN(len(fragments))])
		}
		if name := finish(b.String()); !seen[name] {
			all, seen[name] = append(all, name), true
		}
	}
	return all
}
