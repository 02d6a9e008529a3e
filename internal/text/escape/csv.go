package escape

import (
	"regexp"
	"strings"
	"unicode"
	"unicode/utf8"
)

// CSVCell returns the content of a text cell, before quoting. It prepends an apostrophe to
// text that a spreadsheet would evaluate as a formula. It does the same if such text
// already has leading apostrophes, so that FromCSVCell can undo the change exactly.
func CSVCell(text string) string {
	text = UTF8(text)
	if formula(strings.TrimLeft(text, "'")) {
		return "'" + text
	}
	return text
}

// FromCSVCell removes the apostrophe that CSVCell added. Any other cell is unchanged.
func FromCSVCell(cell string) string {
	if strings.HasPrefix(cell, "'") && formula(strings.TrimLeft(cell, "'")) {
		return cell[1:]
	}
	return cell
}

var negativeNumber = regexp.MustCompile(`^-([0-9]+\.?[0-9]*|\.[0-9]+)([eE][-+]?[0-9]+)?$`)

// formula reports whether a spreadsheet may treat the text as a formula. Some spreadsheets
// skip leading spaces, and some accept full-width forms of the signs.
func formula(text string) bool {
	first, _ := utf8.DecodeRuneInString(strings.TrimLeftFunc(text, unicode.IsSpace))
	switch first {
	case '=', '+', '@', '＝', '＋', '－', '＠':
		return true
	case '-':
		return !negativeNumber.MatchString(text)
	}
	return false
}

// AppendCSV appends CSVCell(text) as a field, in quotes if it needs them. Semicolons and
// tabs are quoted too, because spreadsheets split unquoted fields at them.
func AppendCSV(to []byte, text string) []byte {
	cell := CSVCell(text)
	if !strings.ContainsAny(cell, "\",;\t\r\n") && len(strings.TrimSpace(cell)) == len(cell) {
		return append(to, cell...)
	}
	to = append(to, '"')
	for i := range len(cell) {
		if cell[i] == '"' {
			to = append(to, '"')
		}
		to = append(to, cell[i])
	}
	return append(to, '"')
}
