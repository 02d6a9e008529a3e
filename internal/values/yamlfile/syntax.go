package yamlfile

import (
	"errors"
	"fmt"
	"regexp"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"

	"go.yaml.in/yaml/v4"

	"github.com/benchctl/benchctl/internal/values/input"
	"github.com/benchctl/benchctl/internal/values/limits"
)

// failSyntax reports a parser error in terms of the text that the author typed. The
// parser's errors have no codes, so they are matched by wording. Unknown errors get a
// generic message.
func (f *File) failSyntax(err error) {
	problem, ok := errors.AsType[*yaml.LoadError](err)
	if !ok {
		f.Fail(Place{1, 1}, "the file is not valid YAML")
	}
	lines := strings.Split(f.Text, "\n")
	placeOf := func(m yaml.Mark) Place { return Place{min(max(m.Line, 1), len(lines)), max(m.Column, 1)} }
	at, start := placeOf(problem.Mark), placeOf(problem.ContextMark) // `start` is that of the unfinished construct
	has := func(words string) bool { return strings.Contains(problem.ContextMsg+": "+problem.Message, words) }
	switch {
	case has("while increasing"):
		f.Fail(at, "%v", limits.YAMLDepth.Exceeded())
	case has("control characters"):
		f.failControl(lines)
	case has("unknown anchor"):
		f.Fail(at, "%s; a value that begins with * needs quotes", noAliases)
	case has("quoted scalar: found unexpected"):
		f.Fail(start, "this quotation mark is never closed")
	case has("escape") || has("hexadecimal"):
		f.Fail(at, `invalid backslash escape in double quotes: write \\ for a backslash, or use single quotes`)
	case has("expected ':'"):
		at = start
	}
	// Invalid white space often shows only on the next line.
	for n := at.Line; n >= max(at.Line-1, 1); n-- {
		f.checkSpaces(n, lines[n-1])
	}
	line := strings.TrimSpace(lines[at.Line-1])
	rest := from(lines[at.Line-1], at.Column)
	switch {
	case has("tab character") || strings.HasPrefix(rest, "\t"):
		f.Fail(at, "found a tab: use spaces, not tabs")
	case strings.HasPrefix(line, "```"):
		f.Fail(at, "this is a Markdown code fence: delete the lines with ```")
	case has("cannot start any token") && rest != "":
		f.Fail(at, "a value that begins with @, %% or ` needs quotes")
	case has("comment without"):
		f.Fail(at, "add a space before this comment")
	case has("node content") && strings.HasPrefix(rest, ","):
		f.Fail(at, "a value is missing before this comma")
	case has("while parsing a flow"):
		f.checkClosed(lines, start)
	}
	if partner := map[string]string{"]": "[", "}": "{"}[rest[:min(1, len(rest))]]; partner != "" {
		f.Fail(at, "this %q has no opening %q", rest[:1], partner)
	}
	for n := at.Line; n >= max(at.Line-1, 1); n-- {
		if match := noSpace.FindStringSubmatch(lines[n-1]); match != nil {
			f.Fail(Place{n, len(match[1])}, "add a space after %s", input.Quote(strings.TrimSpace(match[1])))
		}
	}
	switch {
	case has("node content") && rest == "":
		f.Fail(at, "the file ends inside brackets or braces: close them")
	case has("while parsing a flow"):
		f.Fail(at, "a comma is missing before %s, or a value that contains brackets or \": \" needs quotes", input.Quote(f.hide(rest)))
	case has("block sequence entries"):
		f.Fail(at, `start a list on a new line, or write it as [a, b]`)
	case has("mapping values are not allowed") && strings.Count(line+" ", ": ") > 1:
		f.Fail(at, `a value that contains ": " needs quotes`)
	case has("mapping values are not allowed"):
		f.Fail(at, `this field is indented too far, or continues a value that contains ": " and needs quotes`)
	}
	f.Fail(at, `cannot read %s: check its indentation, and that each field is written "name: value"`, input.Quote(f.hide(line)))
}

var (
	noSpace = regexp.MustCompile(`^( *(?:- +)?[a-z][\w.-]*:| *-)[^\s-][^:]*$`)
	// structure matches the start of a line, up to the value.
	structure = regexp.MustCompile(`^[\s\pZ\p{Cf}-]*(?:[\w.-]+[\s\pZ\p{Cf}]*:[\s\pZ\p{Cf}]*)?`)
)

// from returns the part of a line that begins at a column.
func from(line string, column int) string {
	characters := []rune(line)
	return string(characters[min(column-1, len(characters)):])
}

// failControl fails at the first character that YAML does not allow.
func (f *File) failControl(lines []string) {
	for n, line := range lines {
		for i, r := range []rune(line) {
			if unicode.IsControl(r) && r != '\t' && r != '\u0085' || r == '\ufffe' || r == '\uffff' {
				f.Fail(Place{n + 1, i + 1}, "found a control character (%U): delete it", r)
			}
		}
	}
}

// checkSpaces fails if a line is indented or separated by anything but plain spaces.
func (f *File) checkSpaces(number int, line string) {
	indenting := true
	for i, r := range []rune(structure.FindString(line)) {
		switch {
		case r == '\t' && indenting:
			f.Fail(Place{number, i + 1}, "this line is indented with a tab: indent with spaces, not tabs")
		case invisible(r):
			f.Fail(Place{number, i + 1}, "%s", describeInvisible(r))
		}
		indenting = indenting && r == ' '
	}
}

// checkClosed fails if the bracket or brace at a position has no partner.
func (f *File) checkClosed(lines []string, at Place) {
	rest := from(lines[at.Line-1], at.Column) + strings.Join(lines[at.Line:], "\n")
	opening := rest[:min(1, len(rest))]
	closing := map[string]string{"[": "]", "{": "}"}[opening]
	if closing != "" && strings.Count(rest, opening) > strings.Count(rest, closing) {
		f.Fail(at, "this %q has no closing %q", opening, closing)
	}
}

// invisible reports whether a character looks like a space or is not displayed at all,
// although YAML treats it as ordinary text.
func invisible(r rune) bool { return r >= utf8.RuneSelf && unicode.In(r, unicode.Z, unicode.Cf) }

func describeInvisible(r rune) string {
	switch {
	case r == '\u00a0' || r == '\u202f':
		return fmt.Sprintf("found a no-break space (%U): replace it with an ordinary space", r)
	case unicode.Is(unicode.Z, r):
		return fmt.Sprintf("found a typographic space (%U): replace it with an ordinary space", r)
	}
	return fmt.Sprintf("found an invisible character (%U): delete it", r)
}

// blameInvisible rewrites an error whose message quotes an invisible character from the
// offending line. The original message would confuse, because the quoted name or value
// looks correct in an editor.
func (e *Error) blameInvisible(line string) {
	if !strings.Contains(e.Msg, `\`) { // nothing is escaped
		return
	}
	for i, r := range []rune(line) {
		if invisible(r) && strings.Contains(e.Msg, strings.Trim(strconv.QuoteRune(r), "'")) {
			e.Column, e.Msg = i+1, describeInvisible(r)
			return
		}
	}
}
