package input

import (
	"fmt"
	"strings"
	"unicode/utf8"

	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/text/limits"
)

// Note validates the text of a note and returns it as one line, with single spaces. An empty note is valid.
func Note(s string) (string, error) {
	if !utf8.ValidString(s) {
		return "", fmt.Errorf("note %s is not valid UTF-8", Quote(s))
	}
	s = strings.Join(strings.Fields(Trim(s)), " ")
	for _, r := range s {
		if format.Steers(r) {
			return "", fmt.Errorf("note %s contains the control character %U", Quote(s), r)
		}
	}
	err := limits.NoteLength.Check(int64(utf8.RuneCountInString(s)))
	if err != nil {
		return "", err
	}
	return s, nil
}
