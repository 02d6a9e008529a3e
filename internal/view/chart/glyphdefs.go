package chart

import (
	"fmt"
	"regexp"
)

// This file writes the definitions of glyph outlines in SVG, and removes repeated ones from a page.
//
// Every chart defines all the glyphs that it uses, so a page may omit or reorder charts freely. Only the
// finished markup is deduplicated, which cannot remove a glyph's last definition.

// ID returns the element ID of a glyph. It is the same in every chart.
func ID(index int, bold bool) string {
	if bold {
		return fmt.Sprintf("bc-b%d", index)
	}
	return fmt.Sprintf("bc-%d", index)
}

// Definition returns the element that defines a glyph's outline.
func Definition(id, outline string) string {
	return fmt.Sprintf("<path id=\"%s\" d=\"%s\"/>\n", id, outline)
}

var definitions = regexp.MustCompile(Definition(`bc-b?\d+`, `[^"]*`))

// DeduplicateGlyphs keeps only the first of each set of equal definitions. The result must be shown as a whole.
func DeduplicateGlyphs(markup string) string {
	seen := map[string]bool{}
	return definitions.ReplaceAllStringFunc(markup, func(definition string) string {
		if seen[definition] {
			return ""
		}
		seen[definition] = true
		return definition
	})
}
