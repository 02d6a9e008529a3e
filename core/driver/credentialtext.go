package driver

import (
	"bytes"
	"encoding/binary"
	"unicode/utf16"
)

// decodeText converts UTF-16, which Windows PowerShell writes, to UTF-8, and removes a byte
// order mark. It returns false for binary data. Without a mark, UTF-16 must begin with a Latin
// character.
func decodeText(content []byte) (text []byte, ok bool) {
	var order binary.ByteOrder
	switch {
	case len(content) < 2 || len(content)%2 == 1:
	case content[0] == 0xff && content[1] == 0xfe, content[1] == 0:
		order = binary.LittleEndian
	case content[0] == 0xfe && content[1] == 0xff, content[0] == 0:
		order = binary.BigEndian
	}
	if order != nil {
		units := make([]uint16, len(content)/2)
		for i := range units {
			units[i] = order.Uint16(content[2*i:])
		}
		content = []byte(string(utf16.Decode(units)))
	}
	return bytes.TrimPrefix(content, []byte("\ufeff")), bytes.IndexByte(content, 0) < 0
}
