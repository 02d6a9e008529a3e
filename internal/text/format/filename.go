package format

import "strings"

// longestName is the maximum length of FileName's result.
const longestName = 60

// FileName makes text safe to use in a file name. It keeps ASCII letters, digits, hyphens,
// underscores and dots, replaces other characters with hyphens, and strips leading dots
// and hyphens. Different texts may give the same name.
func FileName(text string) string {
	name := strings.Map(func(r rune) rune {
		switch {
		case 'a' <= r && r <= 'z', 'A' <= r && r <= 'Z', '0' <= r && r <= '9', r == '-', r == '_', r == '.':
			return r
		}
		return '-'
	}, text)
	name = strings.TrimLeft(name[:min(len(name), longestName)], ".-")
	if name == "" {
		return "unnamed"
	}
	return name
}
