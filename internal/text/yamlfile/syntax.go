package yamlfile

import (
	"errors"
	"fmt"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"

	"go.yaml.in/yaml/v4"
)

// failSyntax reports a parser error with its position. The parser often notices a mistake only on a
// later line, so the message also says where the unfinished construct begins.
func (f *File) failSyntax(err error) {
	problem, ok := errors.AsType[*yaml.LoadError](err)
	if !ok {
		f.Fail(Place{1, 1}, "invalid YAML")
	}
	if problem.Stage == yaml.ReaderStage { // such an error has no position
		f.failControl()
	}
	message := problem.Message
	if start := problem.ContextMark; start.Line > 0 && start != problem.Mark {
		message += fmt.Sprintf(" (%s at %d:%d)", problem.ContextMsg, start.Line, start.Column)
	}
	f.Fail(Place{max(problem.Mark.Line, 1), max(problem.Mark.Column, 1)}, "invalid YAML: %s", message)
}

// failControl fails at the first character that YAML does not allow.
func (f *File) failControl() {
	for n, line := range strings.Split(f.Text, "\n") {
		for i, r := range []rune(line) {
			if unicode.IsControl(r) && r != '\t' && r != '\u0085' || r == '\ufffe' || r == '\uffff' {
				f.Fail(Place{n + 1, i + 1}, "found a control character (%U): delete it", r)
			}
		}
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
