package cmdenv

import (
	"fmt"
	"strings"
)

// wrapHanging wraps text at spaces, and indents the lines after the first.
func wrapHanging(text string, width int) (lines []string) {
	line := ""
	for word := range strings.FieldsSeq(text) {
		switch {
		case line == "":
			line = word
		case len([]rune(line+" "+word)) > width:
			lines = append(lines, line)
			line = "  " + word
		default:
			line += " " + word
		}
	}
	return append(lines, line)
}

// WriteHelpRow writes a label, and wraps a text in the columns to its right.
func WriteHelpRow(b *strings.Builder, label, text string) {
	for _, line := range wrapHanging(text, UsualWidth-len(label)) {
		fmt.Fprintln(b, label+strings.TrimSpace(line))
		label = strings.Repeat(" ", len(label))
	}
}
