package escape

import (
	"fmt"
	"regexp"
	"strings"
	"unicode/utf8"

	"github.com/benchctl/benchctl/internal/text/format"
)

// plainWord matches the words that no shell interprets.
var plainWord = regexp.MustCompile(`^[A-Za-z0-9_@%+:,./-][A-Za-z0-9_@%+=:,./-]*$`)

// Shell quotes one argument for a POSIX shell. The result has no control characters
// other than newlines, so it survives being displayed, copied and pasted.
func Shell(word string) string {
	if plainWord.MatchString(word) {
		return word
	}
	return ShellLine("'" + strings.ReplaceAll(word, "'", `'\''`) + "'")
}

// ShellLine makes an archived command line safe to display. Earlier releases stored
// control characters and invalid bytes verbatim, between single quotes. ShellLine replaces
// those bytes with printf calls. The $'…' syntax would be shorter, but dash does not
// support it.
func ShellLine(line string) string {
	var b strings.Builder
	inPrintf := false
	for len(line) > 0 {
		r, size := utf8.DecodeRuneInString(line)
		hidden := r == '\t' || invalid(r, size) || format.Steers(r)
		switch {
		case hidden && !inPrintf:
			b.WriteString(`'"$(printf '`)
		case !hidden && inPrintf:
			b.WriteString(`')"'`)
		}
		inPrintf = hidden
		for i := range size {
			if hidden {
				fmt.Fprintf(&b, `\%03o`, line[i])
			} else {
				b.WriteByte(line[i])
			}
		}
		line = line[size:]
	}
	if inPrintf {
		b.WriteString(`')"'`)
	}
	return b.String()
}
