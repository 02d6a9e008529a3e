package docs_test

import (
	"regexp"
	"slices"
	"strings"
	"testing"
)

var (
	tableRows    = regexp.MustCompile(`(?m)(^ *\|.*\n?)+`)
	delimiterRow = regexp.MustCompile(`^ *\|( *:?-+:? *\|)+$`)
)

// columnCount counts as GitHub does, where an unescaped pipe ends a cell even in a code span.
func columnCount(row string) int {
	return strings.Count(row, "|") - strings.Count(row, `\|`) - 1
}

func TestTablesAreWellFormed(t *testing.T) {
	tables := 0
	for _, page := range slices.Concat(pages(t), otherPages) {
		text := fenced.ReplaceAllString(read(t, page), "")
		for _, table := range tableRows.FindAllString(text, -1) {
			tables++
			rows := strings.Split(strings.TrimSpace(table), "\n")
			if len(rows) < 2 || !delimiterRow.MatchString(rows[1]) {
				t.Errorf("%s: no delimiter row follows %q", page, rows[0])
			}
			want := columnCount(rows[0])
			for _, row := range rows[1:] {
				if got := columnCount(row); got != want {
					t.Errorf("%s: %d columns, want %d: %q", page, got, want, row)
				}
			}
		}
	}
	if tables == 0 {
		t.Error("no table was found")
	}
}
