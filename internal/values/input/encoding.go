// Package input handles all text that users write. It decodes files as editors and
// spreadsheets save them, parses numbers and dates, and validates names.
package input

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"unicode/utf16"
	"unicode/utf8"

	"golang.org/x/text/encoding/charmap"
)

// EncodingError reports a file that is not text in a supported encoding.
type EncodingError struct {
	Line  int // from 1
	Cause string
}

func (e *EncodingError) Error() string { return fmt.Sprintf("line %d: %s", e.Line, e.Cause) }

const byteOrderMark = "\uFEFF"

// Decode returns the text of a file as UTF-8 with LF line endings and no byte order mark.
// It accepts the encodings UTF-8 and UTF-16, and the line endings LF, CRLF and CR. Any
// error is an *EncodingError. Decode does not modify `data`, but may return a subslice of
// it.
func Decode(data []byte) ([]byte, error) {
	text, err := normalize(data)
	if err != nil {
		return nil, err
	}
	if at := firstInvalid(text); at >= 0 {
		return nil, errorAt(text, at, fmt.Sprintf("byte 0x%02X is not valid UTF-8; save the file as UTF-8", text[at]))
	}
	return text, nil
}

// DecodeLegacy is like Decode, but also accepts Windows-1252, in which spreadsheets may
// save files. That encoding cannot be distinguished from other single-byte encodings, so
// the caller should warn if `guessed` is true. A file that mixes UTF-8 with another
// encoding is still an error.
func DecodeLegacy(data []byte) (text []byte, guessed bool, err error) {
	text, err = Decode(data)
	if err == nil || hasMultibyteRune(data) {
		return text, false, err
	}
	raw, rawErr := normalize(data)
	if rawErr != nil {
		return nil, false, rawErr
	}
	text, rawErr = charmap.Windows1252.NewDecoder().Bytes(raw)
	if rawErr != nil || bytes.ContainsRune(text, utf8.RuneError) {
		return nil, false, err
	}
	return text, true, nil
}

// normalize does all of Decode's work except validating UTF-8.
func normalize(data []byte) ([]byte, error) {
	if bytes.HasPrefix(data, []byte("\xff\xfe\x00\x00")) || bytes.HasPrefix(data, []byte("\x00\x00\xfe\xff")) {
		return nil, &EncodingError{1, "UTF-32 is not supported; save the file as UTF-8"}
	}
	intact := true
	if order := utf16Order(data); order != nil {
		data, intact = fromUTF16(data, order)
	}
	for bytes.HasPrefix(data, []byte(byteOrderMark)) {
		data = data[len(byteOrderMark):]
	}
	if bytes.IndexByte(data, '\r') >= 0 {
		data = bytes.ReplaceAll(data, []byte("\r\n"), []byte("\n"))
		data = bytes.ReplaceAll(data, []byte("\r"), []byte("\n"))
	}
	if at := bytes.IndexByte(data, 0); at >= 0 {
		return nil, errorAt(data, at, "found a NUL byte, so this is not a text file")
	}
	if !intact {
		return nil, errorAt(data, len(data), "invalid or truncated UTF-16; save the file as UTF-8")
	}
	return data, nil
}

// utf16Order returns the byte order of UTF-16 text, or nil for other data.
// Without a byte order mark, the text must begin with two Latin characters.
func utf16Order(data []byte) binary.ByteOrder {
	switch {
	case bytes.HasPrefix(data, []byte("\xff\xfe")):
		return binary.LittleEndian
	case bytes.HasPrefix(data, []byte("\xfe\xff")):
		return binary.BigEndian
	case len(data) < 4:
		return nil
	case data[0] != 0 && data[1] == 0 && data[2] != 0 && data[3] == 0:
		return binary.LittleEndian
	case data[0] == 0 && data[1] != 0 && data[2] == 0 && data[3] != 0:
		return binary.BigEndian
	}
	return nil
}

// fromUTF16 converts data up to its first invalid code unit.
func fromUTF16(data []byte, order binary.ByteOrder) (text []byte, intact bool) {
	text = make([]byte, 0, len(data)/2)
	for len(data) >= 2 {
		r := rune(order.Uint16(data))
		data = data[2:]
		if utf16.IsSurrogate(r) {
			if len(data) < 2 {
				return text, false
			}
			if r = utf16.DecodeRune(r, rune(order.Uint16(data))); r == utf8.RuneError {
				return text, false
			}
			data = data[2:]
		}
		text = utf8.AppendRune(text, r)
	}
	return text, len(data) == 0
}

// firstInvalid returns the offset of the first byte that is not UTF-8, or -1.
func firstInvalid(text []byte) int {
	if utf8.Valid(text) {
		return -1
	}
	for at := 0; ; {
		r, size := utf8.DecodeRune(text[at:])
		if r == utf8.RuneError && size <= 1 {
			return at
		}
		at += size
	}
}

func hasMultibyteRune(data []byte) bool {
	for len(data) > 0 {
		_, size := utf8.DecodeRune(data)
		if size > 1 {
			return true
		}
		data = data[size:]
	}
	return false
}

func errorAt(text []byte, offset int, cause string) error {
	return &EncodingError{1 + bytes.Count(text[:offset], []byte("\n")), cause}
}
