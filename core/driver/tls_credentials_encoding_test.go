package driver

import (
	"encoding/binary"
	"os"
	"path/filepath"
	"testing"
	"unicode/utf16"
)

func TestCredentialsFileEncodings(t *testing.T) {
	utf16In := func(order binary.AppendByteOrder, text string) string {
		var data []byte
		for _, unit := range utf16.Encode([]rune(text)) {
			data = order.AppendUint16(data, unit)
		}
		return string(data)
	}
	const line = "root:pä:ss\r\n"
	for name, c := range map[string]struct {
		content string
		valid   bool
	}{
		"UTF-8 with a mark":     {"\ufeff" + line, true},
		"UTF-16LE":              {utf16In(binary.LittleEndian, "\ufeff"+line), true},
		"UTF-16BE":              {utf16In(binary.BigEndian, "\ufeff"+line), true},
		"UTF-16 without a mark": {utf16In(binary.LittleEndian, line), false},
		"truncated UTF-16":      {utf16In(binary.LittleEndian, line)[:9], false},
		"UTF-32":                {"\xff\xfe\x00\x00a\x00\x00\x00:\x00\x00\x00", false},
		"two lines":             {line + line, false},
	} {
		file := filepath.Join(t.TempDir(), "credentials")
		if err := os.WriteFile(file, []byte(c.content), 0o600); err != nil {
			t.Fatal(err)
		}
		user, password, err := Setup{External: true, Options: map[string]string{optionCredentials: file}}.Credentials("s")
		if c.valid != (err == nil) || c.valid && (user != "root" || password != "pä:ss") {
			t.Errorf("%s: %q, %q, %v", name, user, password, err)
		}
	}
}
