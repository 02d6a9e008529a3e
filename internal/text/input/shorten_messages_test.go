package input_test

import (
	"fmt"
	"strings"
	"testing"
	"unicode/utf8"

	"github.com/benchctl/benchctl/internal/text/input"
)

func TestShorten(t *testing.T) {
	for name, c := range map[string]struct {
		value string
		max   int
	}{
		"a number":      {strings.Repeat("9", 65_537), 100},
		"quoted words":  {fmt.Sprintf("%q", strings.Repeat("a \"b\"\n", 9000)), 100},
		"a list":        {strings.Repeat("key, ", 20_000), 330},
		"wide letters":  {strings.Repeat("数", 5000), 100},
		"an open quote": {`"` + strings.Repeat("a b", 5000), 330},
		"many lines":    {strings.Repeat("a\n", 5000), 100},
	} {
		got := input.Shorten(input.FewLines("invalid " + c.value + ": want less"))
		if utf8.RuneCountInString(got) > c.max || !utf8.ValidString(got) || !strings.HasPrefix(got, "invalid "+c.value[:3]) || !strings.HasSuffix(got, ": want less") {
			t.Errorf("%s: %.500q", name, got)
		}
	}
	ordinary := fmt.Sprintf("store %q: %s\n", strings.Repeat("é", input.MaxName), strings.Repeat("word ", 200))
	if got := input.Shorten(input.FewLines(ordinary)); got != ordinary {
		t.Errorf("an ordinary message became %q", got)
	}
}
