package workload

import (
	"encoding/binary"
	"strings"
	"testing"
	"unicode/utf16"
)

func TestEncodingDoesNotChangeTheHash(t *testing.T) {
	clean, err := Parse("w.yaml", []byte(valid))
	if err != nil {
		t.Fatal(err)
	}
	crlf := strings.ReplaceAll(valid, "\n", "\r\n")
	utf16In := func(order binary.AppendByteOrder) (data []byte) {
		for _, unit := range utf16.Encode([]rune("\ufeff" + crlf)) {
			data = order.AppendUint16(data, unit)
		}
		return data
	}
	for name, source := range map[string][]byte{
		"byte order mark": []byte("\ufeff" + valid),
		"CRLF":            []byte(crlf),
		"CR":              []byte(strings.ReplaceAll(valid, "\n", "\r")),
		"UTF-16LE":        utf16In(binary.LittleEndian),
		"UTF-16BE":        utf16In(binary.BigEndian),
	} {
		d, err := Parse("w.yaml", source)
		if err != nil || d.SHA256() != clean.SHA256() || string(d.Text()) != valid {
			t.Errorf("%s: the definition differs (error %v)", name, err)
		}
	}
}

func TestWholeNumbersWithAPoint(t *testing.T) {
	parse := func(from, to string) (*Definition, error) {
		return Parse("w.yaml", []byte(strings.Replace(valid, from, to, 1)))
	}
	clean, _ := parse("", "")
	if d, err := parse("count: 10", "count: 10.0"); err != nil || d.SHA256() != clean.SHA256() {
		t.Errorf("10.0 differs from 10 (error %v)", err)
	}
	if _, err := parse("count: 10", "count: 10.000"); err == nil {
		t.Error("the ambiguous 10.000 was accepted")
	}
	// The type of a parameter is part of the hash.
	if d, err := parse("default: 90", "default: 90.0"); err != nil || d.Params[0].Type != ParamFloat {
		t.Errorf("a default of 90.0 does not declare a float (error %v)", err)
	}
}
