package input_test

import (
	"errors"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/internal/text/input"
)

func TestDecode(t *testing.T) {
	for name, data := range map[string]string{
		"plain":           "a\né😀\n",
		"byte order mark": "\uFEFFa\né😀\n",
		"CRLF":            "a\r\né😀\r\n",
		"CR":              "a\ré😀\r",
		"UTF-16LE":        "\xff\xfea\x00\r\x00\n\x00\xe9\x00\x3d\xd8\x00\xde\n\x00",
		"UTF-16BE":        "\xfe\xff\x00a\x00\n\x00\xe9\xd8\x3d\xde\x00\x00\n",
	} {
		if text, err := input.Decode([]byte(data)); err != nil || string(text) != "a\né😀\n" {
			t.Errorf("%s: got %q, %v", name, text, err)
		}
	}
	for data, line := range map[string]int{
		"a\r\nb\rcaf\xe9":               3,
		"a\x00\n\x00":                   1,
		"\uFEFFa\n\xe9":                 2,
		"a\nPK\x00":                     2,
		"\xff\xfea\x00\n\x00b":          2,
		"\xff\xfe\x3d\xd8a\x00":         1,
		"\xff\xfe\x00\x00a\x00\x00\x00": 1,
	} {
		_, err := input.Decode([]byte(data))
		if bad, ok := errors.AsType[*input.EncodingError](err); !ok || bad.Line != line {
			t.Errorf("%q: got %v, want an error on line %d", data, err, line)
		}
	}
}

func TestDecodeKeepsAWrittenReplacementCharacter(t *testing.T) {
	text, err := input.Decode([]byte("a\uFFFD"))
	if err != nil || string(text) != "a\uFFFD" {
		t.Errorf("got %q, %v", text, err)
	}
}

func TestName(t *testing.T) {
	longest := strings.Repeat("é", input.MaxName)
	for given, want := range map[string]string{"": "", " etcd\u00a0\u200b": "etcd", "cafe\u0301": "café", "A b": "A b", longest: longest} {
		if got, err := input.Name("store", given); got != want || err != nil {
			t.Errorf("%q: got %q, %v", given, got, err)
		}
	}
	for given, want := range map[string]string{
		"caf\xe9":     `store "caf\xe9" is not valid UTF-8`,
		"a\nb":        `store "a\nb" contains the control character U+000A`,
		"a\u202eb":    `store "a\u202eb" contains the control character U+202E`,
		longest + "x": `store "` + strings.Repeat("é", 60) + `"... is longer than the limit of 256 characters`,
	} {
		if _, err := input.Name("store", given); err == nil || err.Error() != want {
			t.Errorf("%q: got %v, want %s", given, err, want)
		}
	}
}

func TestLookAlikes(t *testing.T) {
	var names input.LookAlikes
	for _, c := range [][2]string{
		{"café a-b", ""}, {"café a-b", ""}, {"cafe a-b", ""},
		{"CAFÉ a-b", "café a-b"}, {"CAFÉ a-b", ""},
		{"cafe\u0301 a-b", "café a-b"}, {"café\u00a0a-b", "café a-b"}, {"café  a\u2013b", "café a-b"},
	} {
		if earlier, found := names.Add(c[0]); earlier != c[1] || found != (c[1] != "") {
			t.Errorf("%q: got %q, %v, want %q", c[0], earlier, found, c[1])
		}
	}
}
