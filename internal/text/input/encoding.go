// Package input handles all text that users write. It decodes files as editors and
// spreadsheets save them, parses numbers and dates, and validates names.
package input

import (
	"bytes"
	"fmt"
	"unicode/utf8"

	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"
)

// EncodingError reports a file that is not text in a supported encoding.
type EncodingError struct {
	Line  int // from 1
	Cause string
}

func (e *EncodingError) Error() string { return fmt.Sprintf("line %d: %s", e.Line, e.Cause) }

// Decode returns the text of a file as UTF-8 with LF line endings and no byte order mark.
// It accepts UTF-8, UTF-16 with a byte order mark, and the line endings LF, CRLF and CR.
// The error for any other file is an *EncodingError.
func Decode(data []byte) ([]byte, error) {
	text, _, err := transform.Bytes(unicode.BOMOverride(transform.Nop), data)
	if err != nil {
		return nil, fmt.Errorf("decode text: %w", err)
	}
	if bytes.IndexByte(text, '\r') >= 0 {
		text = bytes.ReplaceAll(text, []byte("\r\n"), []byte("\n"))
		text = bytes.ReplaceAll(text, []byte("\r"), []byte("\n"))
	}
	// The decoder writes U+FFFD for invalid UTF-16, but valid UTF-8 may contain that character.
	isUTF8 := utf8.Valid(data)
	at := bytes.IndexFunc(text, func(r rune) bool { return r == 0 || r == utf8.RuneError && !isUTF8 })
	if at < 0 {
		return text, nil
	}
	cause := "this is not UTF-8 text; save the file as UTF-8"
	if text[at] == 0 {
		cause = "this is not UTF-8 text, because it has a NUL byte; remove that, or save the file as UTF-8"
	}
	return nil, &EncodingError{Line: 1 + bytes.Count(text[:at], []byte("\n")), Cause: cause}
}
