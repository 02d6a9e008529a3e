package cmdenv

import (
	"fmt"
	"strings"
)

// WriteHelpRow writes a label, and wraps a text in the columns to its right.
func WriteHelpRow(b *strings.Builder, label, text string) {
	for _, line := range wrapHanging(text, UsualWidth-len(label)) {
		fmt.Fprintln(b, label+strings.TrimSpace(line))
		label = strings.Repeat(" ", len(label))
	}
}
