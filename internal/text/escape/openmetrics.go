package escape

import (
	"strings"
	"unicode"
)

var openMetrics = strings.NewReplacer(`\`, `\\`, `"`, `\"`, "\n", `\n`)

// OpenMetrics escapes a label value, without the quotes around it.
func OpenMetrics(value string) string { return openMetrics.Replace(UTF8(value)) }

// HDRTag escapes one part of a tag in an HdrHistogram log. A comma or a space would end
// the tag, and slashes separate its parts.
func HDRTag(part string) string {
	return percent(part, func(r rune) bool { return r == ',' || r == '/' || unicode.IsSpace(r) })
}
