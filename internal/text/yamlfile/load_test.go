package yamlfile

import (
	"fmt"
	"strings"
	"testing"
	"unicode/utf16"

	"github.com/benchctl/benchctl/internal/testing/testenv"
)

func utf16Of(text string, mark uint16) []byte {
	var b []byte
	for _, unit := range append([]uint16{0xfeff}, utf16.Encode([]rune(text))...) {
		if mark == 0xfffe {
			b = append(b, byte(unit>>8), byte(unit))
		} else {
			b = append(b, byte(unit), byte(unit>>8))
		}
	}
	return b
}

func fields(n int, form string) string {
	var b strings.Builder
	for i := range n {
		fmt.Fprintf(&b, form, i)
	}
	return b.String()
}

func indented(levels int) string {
	var b strings.Builder
	for i := range levels {
		b.WriteString(strings.Repeat(" ", i) + "a:\n")
	}
	return b.String()
}

func TestRejectsBinaryAndOversizedInput(t *testing.T) {
	testenv.Slow(t)
	cases := map[string]struct{ source, want string }{
		"nothing":              {"", "x:1:1: the file is empty: a definition begins with a: and b:"},
		"only a mark":          {"\ufeff", "the file is empty"},
		"spaces":               {"  \n\n", "the file is empty"},
		"a mark":               {"\ufeffa: 1\n", ""},
		"line ends of Windows": {"\ufeffa: 1\r\nb: 2\r\n", ""},
		"UTF-16, little end":   {string(utf16Of("a: 1", 0xfeff)), ""},
		"UTF-16, big end":      {string(utf16Of("a: 1", 0xfffe)), ""},
		"UTF-16, no mark":      {"a\x00:\x00", "x:1:1: this is not UTF-8"},
		"zeros":                {strings.Repeat("\x00", 1000), "x:1:1: this is not UTF-8"},
		"Latin-1":              {"a: 1\nb: gr\xf6\xdfe\n", "x:2:1: this is not UTF-8"},
		"too large":            {strings.Repeat("#", 1<<20+1), "YAML file size exceeds the limit of 1 MiB"},
		"open brackets":        {strings.Repeat("[", 100_000), "x:1:65: invalid YAML: YAML nesting depth is 65"},
		"open braces":          {strings.Repeat("{a: ", 100_000), "YAML nesting depth is 65"},
		"brackets below":       {"a: " + strings.Repeat("[\n", 100_000), "YAML nesting depth is 65"},
		"dashes":               {strings.Repeat("- ", 100_000), "YAML nesting depth is 65"},
		"questions":            {strings.Repeat("? ", 100_000), "YAML nesting depth is 65"},
		"both":                 {strings.Repeat("- ? ", 100_000), "YAML nesting depth is 65"},
		"fields":               {fields(20_000, "f%d: 1\n"), "x:5001:1: number of YAML fields exceeds the limit of 5,000"},
		"fields on a line":     {"a: {" + fields(20_000, "f%d: 1, ") + "}", "number of YAML fields"},
		"indented":             {fields(20_000, "- a%d: 1\n"), "number of YAML fields"},
		"a long list":          {"a: [" + strings.Repeat("1, ", 9_999) + "1]", ""},
		"too long a list":      {"a: [" + strings.Repeat("1, ", 10_000) + "1]", "number of YAML list items exceeds the limit of 10,000"},
		"empty items":          {strings.Repeat("-\n", 50_000), "number of YAML list items"},
		"brackets in text":     {"name: x\nkeys: " + strings.Repeat(`["]",`, 100_000) + "1" + strings.Repeat("]", 100_000), "x:2:327: invalid YAML: YAML nesting depth is 65"},
		"unclosed in text":     {"a: |\n" + strings.Repeat("  [0, 1) is: half open\n", 6000), ""},
		"64 levels":            {indented(64), ""},
		"65 levels":            {indented(65), "x:65:66: invalid YAML: YAML nesting depth"},
		"long field name":      {strings.Repeat("k", 500_000) + ": [1, 2]", "longer than the limit of 256 characters"},
		"directive":            {"%YAML 1.2\n---\na: 1\n", ""},
		"much text":            {"a: |\n" + strings.Repeat("  text [that] says {much}\n", 30_000), ""},
	}
	for name, c := range cases {
		t.Run(name, func(t *testing.T) {
			f := &File{Path: "x", Holds: "a definition", Begins: "a: and b:"}
			err := f.Read([]byte(c.source), func(root Node) { f.Entries(root, "it") })
			switch {
			case c.want == "" && err != nil:
				t.Error(err)
			case c.want != "" && (err == nil || !strings.Contains(err.Error(), c.want)):
				t.Errorf("%v, want %s", err, c.want)
			}
		})
	}
}
