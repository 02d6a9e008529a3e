package yamlfile

import (
	"strings"
	"testing"
)

func TestSyntaxErrorsDescribeInput(t *testing.T) {
	const noBreak = "found a no-break space (U+00A0): replace it with an ordinary space"
	for name, c := range map[string]struct{ source, want string }{
		"tab indent":              {"a:\n  r:\n\tdefault: 90\n    help: x\n", "3:1: this line is indented with a tab: indent with spaces, not tabs"},
		"no-break after key":      {"a:\u00a0 session-cache\nb: 1\n", "1:3: " + noBreak},
		"no-break indent":         {"a:\n\u00a0\u00a0b: 1\n", "2:1: " + noBreak},
		"no-break after number":   {"b: 1\u00a0\n", "1:5: " + noBreak},
		"zero-width in name":      {"a\u200b: 1\n", "1:2: found an invisible character (U+200B): delete it"},
		"no space after colon":    {"a:1\nb: 2\n", `1:2: add a space after "a:"`},
		"no space on a last line": {"a: 1\nb:2\n", `2:2: add a space after "b:"`},
		"no space after dash":     {"a:\n  - x\n  -y\n", `3:3: add a space after "-"`},
		"colon in a value":        {"a: etcd: the test\n", `1:8: a value that contains ": " needs quotes`},
		"indented too far":        {"a: x\n  b: 2\n", `2:4: this field is indented too far, or continues a value that contains ": " and needs quotes`},
		"indented too little":     {"a:\n    x: 1\n  y: 2\n", `3:3: cannot read "y: 2": check its indentation, and that each field is written "name: value"`},
		"open quote":              {"a: \"x\nb: 1\n", "1:4: this quotation mark is never closed"},
		"Windows path":            {`a: "C:\data"`, `invalid backslash escape in double quotes: write \\ for a backslash, or use single quotes`},
		"open brace":              {"a: {x: 1\nb: 1\n", `1:4: this "{" has no closing "}"`},
		"wrong bracket":           {"a: [1, 2}\n", `1:4: this "[" has no closing "]"`},
		"missing comma":           {`a: ["x" "y"]`, `1:9: a comma is missing before "\"y\"]", or a value that contains brackets or ": " needs quotes`},
		"two commas":              {"a: [1,, 2]", "a value is missing before this comma"},
		"list on the same line":   {"a: - x\n", "1:4: start a list on a new line, or write it as [a, b]"},
		"reserved character":      {"a: @me\n", "1:4: a value that begins with @, % or ` needs quotes"},
		"Markdown fence":          {"```yaml\na: 1\n```\n", "1:1: this is a Markdown code fence: delete the lines with ```"},
		"field twice":             {"a: 1\nb: 1\na: 2\n", `3:1: field "a" is already set on line 1`},
		"tab in a number":         {"b: 1\t2\n", `1:4: b: "1\t2" is not an integer`},
		"no space in braces":      {"{a:1, b: 2}", `1:3: add a space after "a:"`},
		"no space before comment": {"a: [1]# x\n", "add a space before this comment"},
		"control character":       {"a: 1\n# \x1b[0m\n", "2:3: found a control character (U+001B): delete it"},
		"stray bracket":           {"a: [1]]\n", `1:7: this "]" has no opening "["`},
		"huge value":              {"b: " + strings.Repeat("x", 100_000), `xxx" is not an integer`},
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
