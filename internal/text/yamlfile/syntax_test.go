package yamlfile

import (
	"strings"
	"testing"
)

func TestSyntaxErrorsDescribeInput(t *testing.T) {
	const noBreak = "found a no-break space (U+00A0): replace it with an ordinary space"
	for name, c := range map[string]struct{ source, want string }{
		"no-break indent":       {"a:\n\u00a0\u00a0b: 1\n", "2:1: " + noBreak},
		"no-break after number": {"b: 1\u00a0\n", "1:5: " + noBreak},
		"zero-width in name":    {"a\u200b: 1\n", "1:2: found an invisible character (U+200B): delete it"},
		"no-break in braces":    {"{a:\u00a01}", "1:4: " + noBreak},
		"no-break, one field":   {"a:\u00a01\n", "1:3: " + noBreak},
		"joined emoji":          {"b: \U0001F469\u200d\U0001F4BB", "is not an integer"},
		"field twice":           {"a: 1\nb: 1\na: 2\n", `3:1: field "a" is already set on line 1`},
		"tab in a number":       {"b: 1\t2\n", `1:4: b: "1\t2" is not an integer`},
		"no space in braces":    {"{a:1, b: 2}", `1:3: add a space after "a:"`},
		"control character":     {"a: 1\n# \x1b[0m\n", "2:3: found a control character (U+001B): delete it"},
		"huge value":            {"b: " + strings.Repeat("x", 100_000), `xxx" is not an integer`},
	} {
		t.Run(name, func(t *testing.T) {
			f := &File{Path: "x"}
			err := f.Read([]byte(c.source), func(root Node) {
				f.Field(f.Fields(root, "it", "a", "b"), "b", func(e Entry) { f.Whole(e, 0, 9) })
			})
			if err == nil || !strings.HasSuffix(err.Error(), c.want) || len(err.Error()) > 300 {
				t.Errorf("got  %.400v\nwant %s", err, c.want)
			}
		})
	}
}

func TestPastedCharactersAreBlamedOnlyForTheirOwnErrors(t *testing.T) {
	const tab, noBreak, markdown, parser = "a tab", "U+00A0", "Markdown", "invalid YAML"
	for name, c := range map[string]struct{ source, at, cause string }{
		"tab indent":             {"a:\n  r:\n\tdefault: 90\n", "3:1", tab},
		"tab after spaces":       {"a:\n  - r: 1\n  \ts: 2\n", "3:3", tab},
		"tab before a text":      {"a: |\n\tx\n", "2:1", tab},
		"tab and a later error":  {"a:\n\tb: 1\nc: [\n", "2:1", tab},
		"no-break after a colon": {"a: 1\nb:\u00a01\n\n# c\nc: 1\n", "2:3", noBreak},
		"no-break on line 1":     {"a:\u00a01\nb: 1\n", "1:3", noBreak},
		"no-break before a dash": {"a:\n\u00a0\u00a0- {b: 1, c: 2}\n", "2:1", noBreak},
		"zero-width":             {"a: 1\nb:\u200b 1\nc: 1\n", "2:3", "U+200B"},
		"fence":                  {"```yaml\na: 1\n```\n", "1:1", markdown},
		"closing fence":          {"a: 1\n```\n", "2:1", markdown},
		"tildes":                 {"~~~\na: 1\n~~~\n", "1:1", markdown},
		"fence after prose":      {"Try this.\n```yaml\na: 1\n```\n", "2:1", markdown},
		"harmless tab":           {"a: 1\t# one\nb: c: d\n", "2:5", parser},
		"harmless no-break":      {"a: 5\u00a0ms: slow\n", "1:8", parser},
		"harmless fence":         {"a: |\n  ```\n  x\n  ```\nb: c: d\n", "5:5", parser},
	} {
		t.Run(name, func(t *testing.T) {
			err := (&File{Path: "x"}).Read([]byte(c.source), func(Node) {})
			if err == nil || !strings.HasPrefix(err.Error(), "x:"+c.at+": ") || !strings.Contains(err.Error(), c.cause) {
				t.Errorf("got %v, want %s at %s", err, c.cause, c.at)
			}
		})
	}
}

func TestParserErrorsHaveAPosition(t *testing.T) {
	for name, c := range map[string]struct{ source, at, start string }{
		"colon in a value": {"a: etcd: the test\n", "1:8", ""},
		"Windows path":     {`a: "C:\data"`, "1:7", "1:4"},
		"open quote":       {"a: \"x\nb: 1\n", "3:1", "1:4"},
		"open brace":       {"a: {x: 1\nb: 1\n", "2:2", "1:4"},
		"no space":         {"a: 1\nb:2\n", "3:1", "2:1"},
	} {
		t.Run(name, func(t *testing.T) {
			err := (&File{Path: "x"}).Read([]byte(c.source), func(Node) {})
			if err == nil || !strings.HasPrefix(err.Error(), "x:"+c.at+": ") || !strings.Contains(err.Error(), c.start) {
				t.Errorf("got %v, want the position %s and the start %q", err, c.at, c.start)
			}
		})
	}
}
