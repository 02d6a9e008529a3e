package yamlfile

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"
)

// Place is a position in a file. Lines and columns start at 1.
type Place struct{ Line, Column int }

// Error is an error at a position in a file. If the file has several errors, the fields
// describe the first one, and [Error.All] returns them all.
type Error struct {
	File         string
	Line, Column int // starting at 1
	Msg          string
	Cause        string // for an invalid parameter value: Msg without the name and the value

	next *Error
}

// maxShown is the number of errors in one message.
const maxShown = 30

// Error returns a line for each error.
func (e *Error) Error() string {
	all := e.All()
	var lines []string
	for _, one := range all[:min(len(all), maxShown)] {
		lines = append(lines, fmt.Sprintf("%s:%d:%d: %s", one.File, one.Line, one.Column, one.Msg))
	}
	if more := len(all) - maxShown; more > 0 {
		lines = append(lines, fmt.Sprintf("and %d more", more))
	}
	return strings.Join(lines, "\n")
}

// All returns each of the file's errors on its own.
func (e *Error) All() (all []*Error) {
	for ; e != nil; e = e.next {
		one := *e
		one.next = nil
		all = append(all, &one)
	}
	return all
}

// Errorf returns an Error at a position.
func Errorf(file string, at Place, format string, args ...any) *Error {
	return &Error{File: file, Line: at.Line, Column: at.Column, Msg: oneLine(fmt.Sprintf(format, args...))}
}

// Join returns an *Error that holds the distinct errors in order of position, or nil if
// there are none.
func Join(errs []*Error) error {
	var all []*Error
	seen := map[Error]bool{}
	for _, e := range errs {
		for _, one := range e.All() {
			if !seen[*one] {
				seen[*one] = true
				all = append(all, one)
			}
		}
	}
	if len(all) == 0 {
		return nil
	}
	slices.SortStableFunc(all, func(a, b *Error) int {
		return cmp.Or(cmp.Compare(a.File, b.File), cmp.Compare(a.Line, b.Line), cmp.Compare(a.Column, b.Column))
	})
	for i, e := range all[1:] {
		all[i].next = e
	}
	return all[0]
}

// within clamps the error's position to the text, because the YAML library may report a
// position past the end of the line or file.
func (e *Error) within(lines []string) {
	if e.Line > len(lines) {
		e.Line, e.Column = len(lines), math.MaxInt
	}
	e.Column = min(e.Column, utf8.RuneCountInString(lines[e.Line-1])+1)
}

// oneLine replaces line breaks and control characters with spaces, and omits the middle of
// a message that quotes a huge value.
func oneLine(message string) string {
	const longest, kept = 1000, 120
	if len(message) > longest {
		message = strings.ToValidUTF8(message[:kept]+"..."+message[len(message)-kept:], "")
	}
	return strings.Join(strings.FieldsFunc(message, func(r rune) bool { return unicode.IsControl(r) || r == '\u2028' || r == '\u2029' }), " ")
}
