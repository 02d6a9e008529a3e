package ycsbfile

import (
	"regexp"
	"strconv"
	"strings"
)

// property is a value and the line on which its entry starts.
type property struct {
	value string
	line  int
}

const blanks = " \t\f"

// entryPattern splits an entry at the first unescaped separator: `=`, `:` or a blank.
var entryPattern = regexp.MustCompile(`^((?:\\.|[^\\=: \t\f])*)[ \t\f]*[=:]?(.*)$`)

// parseProperties parses the syntax of java.util.Properties, in which the last entry for a
// key wins. Unlike Java, it trims values. Lines must end in LF.
func parseProperties(text string) map[string]property {
	properties := map[string]property{}
	lines := strings.Split(text, "\n")
	for i := 0; i < len(lines); i++ {
		first, line := i+1, strings.TrimLeft(lines[i], blanks)
		if strings.TrimSpace(line) == "" || line[0] == '#' || line[0] == '!' {
			continue
		}
		var entry strings.Builder
		for (len(line)-len(strings.TrimRight(line, `\`)))%2 == 1 { // continued on the next line
			entry.WriteString(line[:len(line)-1])
			line = ""
			if i++; i < len(lines) {
				line = strings.TrimLeft(lines[i], blanks)
			}
		}
		entry.WriteString(line)
		parts := entryPattern.FindStringSubmatch(entry.String())
		properties[unescape(parts[1])] = property{strings.TrimSpace(unescape(parts[2])), first}
	}
	return properties
}

var escapePattern = regexp.MustCompile(`\\(u[0-9A-Fa-f]{4}|[^u])`)

// unescape resolves escapes. It keeps a malformed \u escape, so that an error can show it.
func unescape(text string) string {
	return escapePattern.ReplaceAllStringFunc(text, func(escape string) string {
		if strings.ContainsAny(escape[1:2], "utnrf") {
			if r, _, _, err := strconv.UnquoteChar(escape, 0); err == nil {
				return string(r)
			}
		}
		return escape[1:]
	})
}
